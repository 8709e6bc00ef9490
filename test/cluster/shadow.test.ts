/** Shadow mode on a real API server. */
import assert from 'node:assert/strict';
import { bodyOf } from '../../dev/controlplane/http.ts';
import { egressIPs, type Item, markKey } from '../../dev/cluster/objects.ts';
import { openSystem, type System } from '../../dev/cluster/system.ts';

const address = '10.0.7.1';

describe('the publisher in shadow mode', function () {
  this.timeout(90_000);
  let system: System;
  before(async () => {
    system = await openSystem({ env: { SLUICE_MODE: 'shadow' } });
  });
  after(() => system?.stop());

  /** How many events the publisher has written. */
  const eventCount = async (): Promise<number> => (await system.untilIdle())['publisher'] ?? 0;

  it('writes only to the log while nodes fail and EgressIPs change', async () => {
    await system.pool('a', 'a1', 'a2');
    await system.egressIP('web', [address], { pool: 'a' });
    const first = await eventCount();
    assert.ok(first > 0);
    await system.setReady('a1', false);
    await system.setReady('a2', false);
    await system.untilIdle();
    await system.setReady('a2', true);
    await system.egressIP('brief', ['10.0.7.2'], { pool: 'a' });
    await system.untilIdle();
    await system.api.delete(`${egressIPs}/brief`);
    assert.ok((await eventCount()) > first);
    // The only writes are those of the test: two creations and a deletion.
    const seen = system.egressIPs.history.map(
      ({ type, object }) => `${type} ${object.metadata.name}`,
    );
    assert.deepEqual(seen, ['ADDED web', 'ADDED brief', 'DELETED brief']);
    assert.equal(system.events.history.length, 0);
  });

  it('reports no difference once the other controller has written the same', async () => {
    const items: Item[] = [{ egressIP: address, node: 'a2' }];
    const metadata = { annotations: { [markKey]: '50000' } };
    await system.api.patch(`${egressIPs}/web`, { metadata, status: { items } });
    await system.untilIdle();
    const page = await bodyOf(`${system.services.service('publisher').healthUrl}/metrics`);
    assert.match(page, /^sluice_shadow_differences 0$/m);
  });

  it('writes no event after a restart', async () => {
    const before = await system.untilIdle();
    await system.services.service('publisher').restart();
    await system.services.ready(30_000);
    await system.assertIdle(before);
  });
});

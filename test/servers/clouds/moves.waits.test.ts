/** With the chart on a real API server, a move in AWS keeps a session throughout. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { defaultTimes } from '../../../services/aws-sync/actions.ts';
import { steps } from '../../hooks.ts';
import { aws } from './emulated.ts';
import { CloudSite } from './site.ts';

describe('the only router in AWS', () => {
  steps();
  const site = new CloudSite(aws);
  let moved = {};

  before(async () => {
    await site.open({ nodes: 1 });
    await site.configure();
    await site.peered([1]);
  });
  after(() => site.stop());

  it('has its sessions with a new Route Server before the old ones end', async () => {
    const region = site.cloud.emulator;
    const { id } = region.routeServer();
    const subnet = region.endpoints[0]?.subnetId ?? '';
    const endpoint = region.endpoint(id, subnet, { address: '10.0.2.253' });
    moved = { aws: { region: 'us-east-1', routeServerIDs: [id] } };
    await site.apply(moved);
    await site.until('only the new peer is left', () => {
      assert.notDeepEqual(site.sessions(), []);
      return region.livePeers().every(({ endpointId }) => endpointId === endpoint.id);
    });
    await site.says('Available True');
    assert.match(site.sessions().join(), /^worker-1 10\.0\.2\.253 \d+$/);
  });

  it('keeps its session beside a new pool that gets none', async () => {
    const sessions = site.sessions();
    const { answers } = site.cloud;
    const firewalled: typeof answers = (node, ...rest) =>
      node !== 'worker-2' && answers(node, ...rest);
    Object.assign(site.cloud, { answers: firewalled });
    await site.addNode(2, { pool: 'new' });
    await site.apply({ ...moved, routerNodeSelector: { pool: 'new' } });
    await site.says(/keeps its old sessions until the new ones/);
    await site.says(/2 of 3 peers and interfaces ready, 1 pending/);
    // Nothing may happen when the time of grace for an unwanted peer ends.
    await sleep(defaultTimes.graceMs + defaultTimes.pendingMs);
    site.assertKept(sessions);
    assert.deepEqual(site.cloud.addresses().toSorted(), ['10.0.2.1', '10.0.2.2']);
    await site.configure(moved);
    site.assertKept(sessions);
  });
});

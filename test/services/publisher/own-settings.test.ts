/** After an upgrade, the publisher may start before the watcher has reported the new settings. */
import assert from 'node:assert/strict';
import { EGRESSIPS } from '../../../core/kinds.ts';
import { MACHINE_HOOK } from '../../../core/events/machine.ts';
import { wayOf } from '../../../core/ways.ts';
import { addClaim, claimsWorld, reasonOf } from '../../worlds/claims.ts';
import { begin, keepStatus, wayWorld } from '../../worlds/ways.ts';
import type { World } from '../../worlds/world.ts';
import { PublisherHarness } from './harness.ts';

describe('a publisher that finds decisions of earlier settings on the log', () => {
  let world: World | undefined;
  afterEach(() => world?.end());

  it('sends no request for claims if they are off', async () => {
    const own = (world = claimsWorld());
    await own.writesOf(() => [own.start(), addClaim(own, 'shop')]);
    await own.stop(['publisher']);
    await own.writesOf(() => addClaim(own, 'bank'));
    await own.stop();
    own.settings.claims = false;
    const { length } = own.cluster.requests;
    await own.writesOf(() => own.start(['publisher']));
    const paths = own.cluster.requests.slice(length).map(({ request }) => request.path);
    assert.deepEqual(
      paths.filter((path) => !path.includes('/customresourcedefinitions/')),
      [],
    );

    own.settings.claims = true;
    await own.stop();
    await own.writesOf(() => own.start());
    assert.equal(reasonOf(own, 'bank'), 'Assigned');
  });

  it('gives no mark in pools', async () => {
    const own = (world = wayWorld(wayOf('never')));
    own.node('a');
    own.egressIP('web', ['10.0.1.1']);
    await begin(own);
    await own.advance(5_000);
    assert.deepEqual(own.writesTo(EGRESSIPS), []);
    keepStatus(own, true);
    await begin(own, wayOf('pools'));
    await own.advance(5_000);
    assert.deepEqual([own.nodesOf('web'), own.markOf('web')], ['a', undefined]);
  });

  for (const areMachinesOff of [false, true])
    it(areMachinesOff ? 'patches no Machine if they are off' : 'patches a Machine', async () => {
      const harness = new PublisherHarness(undefined, { way: wayOf('ask'), areMachinesOff });
      const machine = { name: 'm', uid: 'u', node: 'a', deletingMs: 0, hooks: [] };
      harness.receive('watcher', { kind: 'MachineObserved', machine });
      harness.receive('aws-sync', { kind: 'MachineDecided', name: 'm', uid: 'u', hook: true });
      await harness.decide();
      const methods = harness.pending.map(({ request }) => request.method);
      assert.deepEqual(methods, areMachinesOff ? [] : ['PATCH']);
    });

  it('leaves a Machine alone that has the hook beside those of others', async () => {
    const harness = new PublisherHarness(undefined, { way: wayOf('ask') });
    harness.receive('aws-sync', { kind: 'MachineDecided', name: 'm', uid: 'u', hook: true });
    for (const others of [[], ['backup'], ['backup', 'audit']]) {
      const hooks = [...others, MACHINE_HOOK.name];
      const machine = { name: 'm', uid: 'u', node: 'a', deletingMs: 0, hooks };
      harness.receive('watcher', { kind: 'MachineObserved', machine });
      await harness.decide();
    }
    assert.deepEqual(harness.pending, []);
  });
});

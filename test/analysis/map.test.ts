/** The map follows the log, and always agrees with `sluice status`. */
import assert from 'node:assert/strict';
import { AssignmentHistory } from '../../analysis/assignment-history.ts';
import { EgressMap, type MapChanges } from '../../analysis/map.ts';
import { statusOf, withHistory } from '../../analysis/status.ts';
import { Timeline } from '../../analysis/timeline.ts';
import type { StoredEvent } from '../../core/events/event.ts';
import { egressIP, node, probe, Scene, seen, synced, where } from '../cli/scene.ts';

const settings = { excluded: undefined };
const production = { tier: 'production' };

/** Nodes fail and come back, an EgressIP is edited, and another one is deleted. */
const scene = new Scene()
  .see(
    synced('grpc'),
    seen(node('worker-1', 1, production)),
    probe('worker-1', true),
    seen(node('worker-2', 2, production)),
    probe('worker-2', true),
    egressIP('web', ['203.0.113.100', '203.0.113.101'], where(production)),
    egressIP('api', ['203.0.113.110'], where(production)),
  )
  .publish()
  .wait(60_000)
  .see(seen(node('worker-1', 1, production, { ready: false })))
  .publish()
  .wait(60_000)
  .see(probe('worker-2', false, '3 probes lost'))
  .wait(1_000)
  .see(seen(node('worker-1', 1, production)))
  .publish()
  .see({ kind: 'EgressIPDeleted', name: 'api', uid: 'uid-api' })
  .see(egressIP('web', ['203.0.113.101', '10.0.0.0/8'], where(production)));

/** What somebody knows who has applied every change. */
class Reader {
  readonly nodes = new Map<string, unknown>();
  readonly egressIPs = new Map<string, unknown>();

  read({ nodes, egressIPs, goneNodes, goneEgressIPs }: MapChanges): void {
    for (const name of goneNodes) this.nodes.delete(name);
    for (const name of goneEgressIPs) this.egressIPs.delete(name);
    for (const one of nodes) this.nodes.set(one.name, one);
    for (const one of egressIPs) this.egressIPs.set(one.name, one);
  }
}

const known = (map: EgressMap): Reader => {
  const reader = new Reader();
  reader.read(map.changes());
  return reader;
};

describe('the map', () => {
  it('is the same whether it follows the log or starts at any event', () => {
    const following = new EgressMap(settings, []);
    const reader = new Reader();
    for (const [index, stored] of scene.events.entries()) {
      following.add(stored);
      reader.read(following.changes());
      const fresh = known(new EgressMap(settings, scene.events.slice(0, index + 1)));
      assert.deepEqual(reader.nodes, fresh.nodes, `nodes after event ${index}`);
      assert.deepEqual(reader.egressIPs, fresh.egressIPs, `EgressIPs after event ${index}`);
    }
  });

  it('has each address on the node that sluice status names, for the same reason', () => {
    const [events, history]: [StoredEvent[], AssignmentHistory] = [[], new AssignmentHistory()];
    for (const stored of scene.events) {
      events.push(stored);
      history.add(stored);
      const snapshot = new Scene().snapshot;
      for (const one of events) snapshot.add(one);
      const expected = statusOf(snapshot, stored.atMs).egressIPs.map((one) =>
        withHistory(one, history),
      );
      const map = new EgressMap(settings, events).changes().egressIPs;
      assert.deepEqual(
        map.map(({ name }) => name).sort(),
        expected.map(({ name }) => name),
      );
      for (const { name, addresses } of expected)
        for (const { address, node: host, statusNode, previous, reason } of addresses) {
          const shown = map.find((one) => one.name === name)?.addresses;
          const found = shown?.find((one) => one.address === address);
          const { node: shownOn, reason: why, ...rest } = found ?? assert.fail(address);
          assert.deepEqual([shownOn, rest.statusNode, rest.previous], [host, statusNode, previous]);
          assert.ok(reason.startsWith(why), `${reason} begins with ${why}`);
        }
    }
  });

  it('reports nothing when nothing has changed', () => {
    const map = new EgressMap(settings, scene.events);
    map.changes();
    const { nodes, egressIPs, goneNodes, goneEgressIPs } = map.changes();
    assert.deepEqual([nodes, egressIPs, goneNodes, goneEgressIPs], [[], [], [], []]);
  });
});

describe('the timeline', () => {
  it('counts trouble as it comes and goes, and each move', () => {
    const timeline = new Timeline();
    for (const stored of scene.events) timeline.add(stored);
    const { moments } = timeline;
    assert.equal(Math.max(...moments.map(({ nodesDown }) => nodesDown)), 2);
    assert.ok(moments.some(({ effect, unassigned }) => effect === 'worse' && unassigned > 0));
    const last = moments.at(-1);
    assert.deepEqual([last?.nodesDown, last?.unassigned], [1, 1], 'worker-2, and the range');
    const moved = scene.events.filter(({ summary }) => / moves /.test(summary));
    assert.ok(moved.length > 0);
  });
});

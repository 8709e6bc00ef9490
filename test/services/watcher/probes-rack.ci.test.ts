/** Most nodes fall silent together: a lost rack, or a prober that is isolated (ADR 38). */
import assert from 'node:assert/strict';
import type { Settings } from '../../../services/watcher/actions.ts';
import { podsOfRelease } from '../../../services/watcher/objects/installation.ts';
import { listed, usualProbes } from './bench.ts';
import { API_SERVER, fastProbes, Timeline } from './probes-timeline.ts';

const racks = [
  [3, 5],
  [4, 6],
  [5, 8],
  [6, 10],
  [3, 4],
  [4, 5],
] as const;

const phases = (stepMs: number): readonly number[] =>
  Array.from({ length: 1000 / stepMs }, (_, index) => 3000 + index * stepMs);

const isolations = ({ watched }: Timeline): readonly boolean[] =>
  watched.written.flatMap(([, fact]) => (fact.kind === 'ProberObserved' ? [fact.isolated] : []));

/** The nodes that could get addresses when the first one was reported as unreachable. */
function usableAtFirstLoss({ watched }: Timeline): readonly string[] {
  const usable = new Set<string>();
  for (const [, fact] of watched.written) {
    if (fact.kind !== 'ReachabilityObserved') continue;
    if (fact.reachable && fact.suspect !== true) usable.add(fact.name);
    else usable.delete(fact.name);
    if (!fact.reachable) break;
  }
  return [...usable].toSorted();
}

function withWatcherOn(nodeName: string): Timeline {
  const pods = podsOfRelease('network/sluice');
  const timeline = new Timeline(4, { ...usualProbes, pods });
  const labels = { 'app.kubernetes.io/component': 'watcher' };
  const metadata = { name: 'watcher-1', uid: 'w', resourceVersion: '1', labels };
  timeline.watched.observe(listed(pods, [{ metadata, spec: { nodeName } }]));
  return timeline;
}

for (const [title, settings, limitMs] of [
  ['the default settings', usualProbes, 2100],
  ['the fast settings', fastProbes, 600],
] as const satisfies readonly (readonly [string, Settings, number])[]) {
  describe(`a lost rack, with ${title}`, () => {
    for (const [lost, nodes] of racks)
      it(`of ${lost} in ${nodes} nodes is unreachable in time, and gets no address`, () => {
        for (const from of phases(50)) {
          const timeline = new Timeline(nodes, settings);
          const rack = timeline.names(0, lost);
          timeline.fail(rack, { from, to: Infinity }).run(from + limitMs);
          assert.deepEqual(timeline.lost.toSorted(), rack, `lost at ${from}`);
          assert.deepEqual(usableAtFirstLoss(timeline), timeline.names(lost, nodes));
          assert.deepEqual(isolations(timeline.run(from + 5000)), []);
        }
      });

    it('gets no address although its nodes fail some milliseconds apart', () => {
      for (const from of phases(25)) {
        const timeline = new Timeline(5, settings);
        for (const [index, name] of timeline.names(0, 3).entries())
          timeline.fail([name], { from: from + index * 50, to: Infinity });
        assert.equal(timeline.run(from + 100 + limitMs).lost.length, 3);
        assert.deepEqual(usableAtFirstLoss(timeline), timeline.names(3, 5), `lost at ${from}`);
      }
    });

    it('is unreachable once the API server answers again', () => {
      for (const from of phases(100)) {
        const timeline = new Timeline(5, settings).fail([API_SERVER], { from, to: from + 5000 });
        timeline.fail(timeline.names(0, 3), { from, to: Infinity }).run(from + 5000);
        assert.deepEqual([timeline.lost, timeline.isolated], [[], true]);
        assert.equal(timeline.run(from + 10_000).lost.length, 3, `lost at ${from}`);
        assert.deepEqual(isolations(timeline), [true, false]);
      }
    });
  });

  describe(`most nodes are silent and none is unreachable, with ${title}`, () => {
    const faults: Readonly<Record<string, (on: Timeline, silent: number, from: number) => void>> = {
      'the watcher is cut off together with its rack': (on, silent, from) =>
        void on.fail([...on.names(0, silent), API_SERVER], { from, to: from + 13_000 }),
      'the watcher reaches only its rack in the pod network': (on, silent, from) =>
        void on.fail(on.names(0, silent), { from, to: from + 13_000, path: 'agent' }),
      'a policy blocks both paths to all nodes': (on, _, from) =>
        void on.fail(on.names(0, Infinity), { from, to: from + 13_000 }),
      'the port is wrong': (on, _, from) =>
        void on.fail(on.names(0, Infinity), {
          from,
          to: from + 13_000,
          path: 'agent',
          refused: true,
        }),
    };
    for (const [what, strike] of Object.entries(faults))
      it(what, () => {
        for (const [silent, nodes] of racks)
          for (const from of phases(200)) {
            const timeline = new Timeline(nodes, settings);
            strike(timeline, silent, from);
            assert.equal(timeline.run(from + 12_900).isolated, true);
            timeline.run(from + 17_000);
            const lost = timeline.watched.sentences.filter((one) => one.endsWith('unreachable'));
            const at = `${silent} of ${nodes} at ${from}`;
            assert.deepEqual([lost, isolations(timeline)], [[], [true, false]], at);
          }
      });
  });
}

describe('three silent nodes of four', () => {
  const after = (timeline: Timeline): readonly [number, boolean] => {
    timeline.fail(timeline.names(0, 3), { from: 5000, to: Infinity }).run(25_000);
    return [timeline.lost.length, timeline.isolated];
  };

  it('are no rack if the fourth runs a watcher, because a policy spares that node', () => {
    assert.deepEqual(after(withWatcherOn('worker-3')), [0, true]);
    assert.deepEqual(after(withWatcherOn('master-0')), [3, false]);
  });

  it('are no rack with a configured share, or without probes of the hosts', () => {
    for (const changed of [{ isolationShare: 50 }, { hostPort: 0 }])
      assert.deepEqual(after(new Timeline(4, { ...usualProbes, ...changed }).restart()), [0, true]);
  });
});

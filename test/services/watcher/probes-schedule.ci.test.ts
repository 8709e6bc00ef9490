/** Which nodes are probed, when, and what a changed node or a takeover means for it. */
import assert from 'node:assert/strict';
import type { Action } from '../../../services/watcher/actions.ts';
import { World } from '../../worlds/world.ts';
import { Timeline } from './probes-timeline.ts';
import {
  EGRESSIPS,
  egressIPObject,
  INFRASTRUCTURES,
  listed,
  NODES,
  nodeObject,
  notServed,
  put,
  usualProbes,
  Watched,
} from './bench.ts';

const isProbe = (action: Action) => action.kind === 'Probe' && action.request.path === 'agent';

function isLost(watched: Watched): boolean {
  const fact = watched.log.get('probe/a');
  return fact?.kind === 'ReachabilityObserved' && !fact.reachable;
}

describe('probes', () => {
  const nodes = Array.from({ length: 5000 }, (_, i) => nodeObject(`worker-${i}`, `u-${i}`, i));
  const egressIPs = listed(EGRESSIPS, [egressIPObject('web', 'w', '10.0.0.100')]);
  const answer = (watched: Watched, actions: readonly Action[], answered = true): void => {
    for (const action of actions) {
      if (action.kind !== 'Probe') continue;
      const { probeId, request } = action;
      const { node, path } = request;
      const result = answered ? 'answered' : 'silent';
      watched.observe({ kind: 'Probed', node, path, probeId, result, because: 'a probe' });
    }
  };

  it('start at once, then ask each of 5,000 nodes once in 10 s, in equal parts', () => {
    const watched = new Watched(usualProbes).observe(egressIPs, listed(NODES, nodes));
    assert.equal(watched.actions.length, 5000);
    answer(watched, watched.actions.splice(0));
    // The hosts are probed once at first, then rarely.
    for (let ticks = 0; ticks < 200; ticks++) {
      watched.tick();
      answer(watched, watched.actions.splice(0));
    }
    const asked = new Map<string, number>();
    for (let ticks = 0; ticks < 40; ticks++) {
      watched.tick();
      const actions = watched.actions.splice(0);
      assert.ok(actions.length > 80 && actions.length < 180, `${actions.length} in tick ${ticks}`);
      for (const action of actions)
        if (action.kind === 'Probe' && isProbe(action))
          asked.set(action.request.node, (asked.get(action.request.node) ?? 0) + 1);
      answer(watched, actions);
    }
    assert.deepEqual([asked.size, new Set(asked.values())], [5000, new Set([1])]);
  });

  for (const [count, groups] of [
    [3, 1],
    [50, 1],
    [51, 4],
  ])
    it(`ask each of ${count} nodes once a second, in ${groups} group(s)`, () => {
      const some = listed(NODES, nodes.slice(0, count));
      const watched = new Watched(usualProbes).observe(egressIPs, some);
      const asked: number[] = [];
      for (let ticks = 0; ticks < 40; ticks++) {
        asked.push(watched.actions.filter(isProbe).length);
        answer(watched, watched.actions.splice(0));
        watched.tick();
      }
      const lastSecond = asked.slice(-4).filter((probes) => probes > 0);
      assert.deepEqual([lastSecond.length, lastSecond.reduce((a, b) => a + b)], [groups, count]);
    });

  it('let EgressIPs be assigned evenly within 2 s to nodes never probed before', async () => {
    const world = new World();
    try {
      for (const name of ['a', 'b', 'c']) world.node(name);
      world.start();
      await world.advance(30_000);
      const names = [1, 2, 3, 4, 5, 6].map(String);
      for (const name of names) world.egressIP(name, [`10.0.1.${name}`]);
      await world.advance(2_000);
      const hosts = names.map((name) => world.nodesOf(name));
      assert.equal(hosts.sort().join(), 'a,a,b,b,c,c');
    } finally {
      await world.end();
    }
  });

  it('go on after an answer that came late', () => {
    for (let lateMs = 100; lateMs < 1200; lateMs += 100) {
      const timeline = new Timeline(1);
      timeline.fail(['worker-0'], { from: 9000, to: 10_000 + lateMs }).run(20_000);
      const before = timeline.probes;
      assert.ok(timeline.run(30_000).probes >= before + 10, `${lateMs} ms late`);
    }
  });

  it('keep their rate while the prober is isolated, and lose no node afterwards', () => {
    const timeline = new Timeline(1_500, usualProbes, 100);
    const outage = { from: 6_000, to: 18_000, path: 'agent' } as const;
    timeline.fail(timeline.names(0, 1_500), outage).run(12_000);
    assert.ok(timeline.isolated);
    const before = timeline.probes;
    const perSecond = (timeline.run(18_000).probes - before) / 6;
    assert.ok(perSecond <= 1_000, `${perSecond} probes of agents and hosts each second`);
    timeline.run(22_000);
    assert.deepEqual([timeline.isolated, timeline.lost, timeline.suspects], [false, [], []]);
  });

  it('skip a node whose last probe is still running', () => {
    const watched = new Watched(usualProbes).observe(egressIPs, listed(NODES, nodes.slice(0, 1)));
    for (let ticks = 0; ticks < 30; ticks++) watched.tick();
    assert.equal(watched.actions.filter(isProbe).length, 1);
  });

  for (const [what, next] of [
    ['replaced', nodeObject('a', 'u-2', 1)],
    ['moved to another management address', nodeObject('a', 'u-1', 2)],
  ] as const) {
    it(`of a node that was ${what} ignore the answers of the old one`, () => {
      const watched = new Watched(usualProbes).observe(
        egressIPs,
        listed(NODES, [nodeObject('a', 'u-1', 1)]),
      );
      const old = watched.actions.splice(0);
      watched.observe(put(NODES, next));
      assert.deepEqual(
        watched.actions.map(({ kind }) => kind),
        ['Forget', 'Probe'],
        'the connection to the old one is dropped first',
      );
      answer(watched, old);
      assert.equal(watched.log.get('probe/a'), undefined);
      answer(watched, watched.actions.splice(0), false);
      assert.ok(isLost(watched));
      answer(watched, old);
      assert.ok(isLost(watched));
    });
  }

  it('start again for a node that was not Ready for a while', () => {
    const watched = new Watched(usualProbes).observe(egressIPs, listed(NODES, nodes.slice(0, 1)));
    answer(watched, watched.actions.splice(0), false);
    watched.observe(put(NODES, nodeObject('worker-0', 'u-0', 0, 'False')));
    assert.equal(watched.log.get('probe/worker-0')?.kind, 'ReachabilityForgotten');
    watched.actions = [];
    watched.observe(put(NODES, nodeObject('worker-0', 'u-0', 0)));
    assert.equal(watched.actions.filter(isProbe).length, 1);
    assert.equal(watched.log.get('probe/worker-0')?.kind, 'ReachabilityForgotten');
    assert.equal(watched.notReadyReason, 'the platform of the cluster');
    watched.observe(notServed(INFRASTRUCTURES));
    assert.equal(watched.notReadyReason, 'the first answer of each probed node');
  });

  it('of nodes that were deleted while the watcher was down are forgotten', () => {
    const watched = new Watched(usualProbes).observe(egressIPs, listed(NODES, nodes.slice(0, 2)));
    answer(watched, watched.actions.splice(0));
    // It had no time to say the end of a probe after that of the node.
    watched.log.set('node/worker-0', { kind: 'NodeDeleted', name: 'worker-0', uid: 'u-0' });
    watched.restart().observe(egressIPs);
    watched.observe(listed(NODES, []));
    for (const name of ['worker-0', 'worker-1']) {
      assert.equal(watched.log.get(`node/${name}`)?.kind, 'NodeDeleted');
      assert.equal(watched.log.get(`probe/${name}`)?.kind, 'ReachabilityForgotten', name);
    }
  });

  it('use changed settings at once', () => {
    const watched = new Watched(usualProbes).observe(egressIPs, listed(NODES, nodes.slice(0, 1)));
    answer(watched, watched.actions.splice(0));
    watched.observe({ kind: 'Tuned', tuning: { ...usualProbes, deadlineMs: 2000 } });
    while (!watched.actions.some(isProbe)) watched.tick();
    const action = watched.actions.find(isProbe);
    assert.ok(action?.kind === 'Probe' && action.request.deadlineMs === 2000);
  });
});

describe('a prober that reaches no node when Sluice takes over', () => {
  const names = ['a', 'b', 'c', 'd'];

  /** Four nodes are probed, and an address is assigned to node a or to none. */
  function takeOver(assigned: boolean): { watched: Watched; count: (kind: string) => number } {
    const items = assigned ? [{ egressIP: '10.0.0.100', node: 'a' }] : [];
    const web = { ...egressIPObject('web', 'w', '10.0.0.100'), status: { items } };
    const nodes = names.map((name, index) => nodeObject(name, `uid-${name}`, index));
    const watched = new Watched({ ...usualProbes, platform: 'None' });
    watched.observe(listed(NODES, nodes)).observe(listed(EGRESSIPS, [web]));
    answerTogether(watched, false);
    const count = (kind: string): number =>
      [...watched.log.values()].filter((fact) => fact.kind === kind).length;
    return { watched, count };
  }

  const answerTogether = (watched: Watched, answered: boolean): void => {
    const probes = watched.actions.splice(0).filter((action) => action.kind === 'Probe');
    assert.ok(probes.length > 0, 'nodes are probed');
    const result = answered ? 'answered' : 'silent';
    watched.observe(
      ...probes.map(({ probeId, request: { node, path } }) => {
        return { kind: 'Probed', probeId, node, path, result, because: 'port 9107' } as const;
      }),
    );
  };

  it('reports that it is isolated, and the watcher waits until the nodes answer', () => {
    const { watched, count } = takeOver(true);
    assert.deepEqual([count('ReachabilityObserved'), count('Synced')], [0, 0]);
    assert.deepEqual(watched.log.get('prober/cluster'), {
      kind: 'ProberObserved',
      isolated: true,
      because: '4 of 4 probed nodes stopped answering together: a, b, c and 1 more',
    });
    for (let slot = 0; slot < 40; slot++) watched.tick();
    answerTogether(watched, true);
    assert.deepEqual([count('ReachabilityObserved'), count('Synced')], [4, 1]);
  });

  it('reports the nodes as unreachable if no address is assigned', () => {
    const { count } = takeOver(false);
    assert.deepEqual([count('ReachabilityObserved'), count('Synced')], [4, 1]);
  });
});

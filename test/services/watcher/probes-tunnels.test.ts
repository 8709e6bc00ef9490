/** Hosts answer and their agents do not: the watcher doubts its own pod network first (ADR 38). */
import assert from 'node:assert/strict';
import { usualProbes } from './bench.ts';
import { Timeline } from './probes-timeline.ts';

const others = ['worker-1', 'worker-2'];
const noTunnel = { from: 3_000, to: Infinity, path: 'agent' } as const;
const threeNodes = () => new Timeline(3, { ...usualProbes, ownNode: 'worker-0' });

function factOn({ watched }: Timeline, node: string) {
  const fact = watched.log.get(`probe/${node}`);
  assert.equal(fact?.kind, 'ReachabilityObserved');
  return fact;
}

describe('a watcher on one of three egress nodes', () => {
  it('is isolated while it reaches only its own agent, also after a restart', () => {
    const timeline = threeNodes().fail(others, { ...noTunnel, to: 60_000 });
    assert.deepEqual([timeline.run(30_000).isolated, timeline.lost], [true, []]);
    assert.deepEqual([timeline.restart().run(59_000).isolated, timeline.lost], [true, []]);
    assert.deepEqual([timeline.run(63_000).isolated, timeline.lost], [false, []]);
  });

  it('is isolated if it takes over without tunnels', () => {
    const timeline = threeNodes().fail(others, { ...noTunnel, from: 0 });
    timeline.watched.log.clear();
    timeline.status = { items: [{ egressIP: '10.0.0.100', node: 'worker-1' }] };
    assert.deepEqual([timeline.restart().run(30_000).isolated, timeline.lost], [true, []]);
  });

  it('finds two dead nodes within two seconds', () => {
    const timeline = threeNodes().fail(others, { from: 3_000, to: Infinity });
    assert.deepEqual(timeline.run(5_100).lost.toSorted(), others);
    assert.equal(factOn(timeline, 'worker-1').host, undefined);
  });

  it('finds two agents that have stopped, because their refusals cross the pod network', () => {
    const timeline = threeNodes().fail(others, { ...noTunnel, refused: true });
    assert.deepEqual(timeline.run(15_000).lost.toSorted(), others);
  });

  it('finds one silent agent, and reports for how long its host answers', () => {
    const timeline = threeNodes().fail(['worker-1'], noTunnel, { from: 20_000, to: Infinity });
    const first = factOn(timeline.run(15_000), 'worker-1');
    assert.equal(first.because, 'agent silent, asked from worker-0; its host answers');
    const { reachable, host, wasReachable } = factOn(timeline.run(30_000), 'worker-1');
    assert.deepEqual([reachable, host, wasReachable], [false, 'unknown', true]);
  });
});

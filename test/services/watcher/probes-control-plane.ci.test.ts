/** A verdict needs an answer of the control plane, which must not slow a common failover. */
import assert from 'node:assert/strict';
import { draw } from '../../simulator/draw.ts';
import type { Settings } from '../../../services/watcher/actions.ts';
import { usualProbes } from './bench.ts';
import { API_SERVER, fastProbes, Timeline } from './probes-timeline.ts';

const moments = Array.from({ length: 10 }, (_, index) => 10_000 + 100 * index);

/** Returns the longest time from the death of the first node to its verdict. */
function slowestVerdictMs(
  nodes: number,
  prepare: (timeline: Timeline, from: number) => void,
  settings: Settings = usualProbes,
): number {
  const times = moments.map((from) => {
    const timeline = new Timeline(nodes, settings).fail(['worker-0'], { from, to: Infinity });
    prepare(timeline, from);
    return timeline.until(() => timeline.lost.length > 0, 60_000) - from;
  });
  return Math.max(...times);
}

const timeouts: Readonly<Record<string, Settings>> = {
  'the default timeout': usualProbes,
  'a timeout of 5 s': { ...usualProbes, deadlineMs: 5_000 },
  'the fast settings': fastProbes,
};

describe('the control plane as a witness', () => {
  const usualMs = (): number => slowestVerdictMs(3, () => undefined);

  it('lets a watcher that is cut off with other nodes declare no node dead', () => {
    for (const controlPlane of [0, 1, 3])
      for (const to of [12_500, 14_000, 40_000]) {
        const timeline = Object.assign(new Timeline(5), { controlPlane }).restart();
        timeline.fail(['worker-0', 'worker-1', API_SERVER], { from: 10_000, to });
        timeline.until(() => timeline.lost.length > 0, 60_000);
        assert.deepEqual(timeline.lost, [], `${controlPlane} nodes, until ${to}`);
      }
  });

  for (const calls of ['hang', 'are reset'])
    it(`is not misled between two outages of its own link, in which calls ${calls}`, () => {
      const random = draw(1, calls);
      const misled = Array.from({ length: 200 }, () => {
        const from = random.between(3_000, 4_000);
        const backMs = from + random.between(2_000, 5_000);
        const againMs = backMs + random.between(50, 900);
        const outages = [
          { from, to: backMs },
          { from: againMs, to: againMs + random.between(1_000, 5_000) },
        ];
        const timeline = new Timeline(3).fail(['worker-0', API_SERVER], ...outages);
        const isCut = (): boolean =>
          outages.some((one) => one.from <= timeline.nowMs && timeline.nowMs < one.to);
        if (calls === 'are reset') timeline.isRefused = isCut;
        timeline.until(() => timeline.lost.length > 0, 18_000);
        return timeline.lost.length > 0 ? [outages] : [];
      }).flat();
      assert.equal(misled.length, 0, `${misled.length} times: ${JSON.stringify(misled[0])}`);
    });

  for (const [title, settings] of Object.entries(timeouts)) {
    it(`costs nothing if the API server refuses one call, with ${title}`, () => {
      const refuseOne = (timeline: Timeline): void => {
        timeline.isRefused = () => timeline.questionsMs.length === 1;
      };
      const healthyMs = slowestVerdictMs(3, () => undefined, settings);
      assert.equal(slowestVerdictMs(3, refuseOne, settings), healthyMs);
    });

    it(`asks a refusing API server three to five times a second, with ${title}`, () => {
      const timeline = new Timeline(20, settings);
      timeline.isRefused = () => true;
      for (const [index, node] of timeline.names(0, 8).entries())
        timeline.fail([node], { from: 3_000 + 130 * index, to: Infinity });
      const { questionsMs } = timeline.run(20_000);
      const rates = questionsMs
        .filter((fromMs) => fromMs < 19_000)
        .map((fromMs) => questionsMs.filter((ms) => fromMs <= ms && ms < fromMs + 1_000).length);
      assert.ok(Math.min(...rates) >= 3 && Math.max(...rates) <= 5, rates.join());
    });

    it(`is asked at most three times a second by an isolated prober, with ${title}`, () => {
      const timeline = new Timeline(240, { ...settings, slotMs: 50 });
      timeline.fail(timeline.names(0, 240), { from: 2_000, to: Infinity }).run(10_000);
      assert.ok(timeline.isolated);
      const before = timeline.questionsMs.length;
      const asked = timeline.run(20_000).questionsMs.length - before;
      assert.ok(asked <= 30, `${asked} questions in 10 s`);
    });
  }

  it('is no longer awaited once the prober is isolated', () => {
    const timeline = Object.assign(new Timeline(5), { isRefused: () => true });
    const isAwaited = (): boolean => {
      const fact = timeline.watched.log.get('probe/worker-0');
      return fact?.kind === 'ReachabilityObserved' && fact.awaitsControlPlane === true;
    };
    timeline.fail(['worker-0'], { from: 3_000, to: Infinity }).run(8_000);
    assert.ok(isAwaited());
    timeline.fail(timeline.names(1, 5), { from: 8_000, to: Infinity }).run(12_000);
    assert.deepEqual([timeline.isolated, isAwaited()], [true, false]);
  });

  it('costs a timeout of 5 s nothing if the API server refuses all calls for 3 s', () => {
    const settings = { ...usualProbes, deadlineMs: 5_000 };
    const refuse = (timeline: Timeline, from: number): void => {
      timeline.isRefused = () => timeline.nowMs < from + 3_000;
    };
    const healthyMs = slowestVerdictMs(3, () => undefined, settings);
    assert.equal(slowestVerdictMs(3, refuse, settings), healthyMs);
  });

  it('reports a silent node at once, with or without other nodes that answer', () => {
    for (const from of moments)
      for (const nodes of [1, 2, 3])
        for (const isRefused of [false, true]) {
          const timeline = Object.assign(new Timeline(nodes), { isRefused: () => isRefused });
          timeline.fail(['worker-0', API_SERVER], { from, to: Infinity }).run(from + 2_100);
          assert.deepEqual([timeline.suspects, timeline.lost], [['worker-0'], []]);
        }
  });

  it('costs a compact cluster nothing, even if the API server falls silent with the node', () => {
    const compactMs = slowestVerdictMs(3, (timeline, from) => {
      timeline.controlPlane = 3;
      timeline.restart().fail([API_SERVER], { from, to: Infinity });
    });
    assert.equal(compactMs, usualMs());
  });

  it('costs nothing if the connection to the API server has died with the node', () => {
    assert.equal(
      slowestVerdictMs(3, (timeline) => void (timeline.deadConnections = 1)),
      usualMs(),
    );
  });

  it('costs a second death nothing while the first question hangs', () => {
    const timeline = Object.assign(new Timeline(6, fastProbes), { deadConnections: 1 });
    timeline.fail(['worker-0'], { from: 10_000, to: Infinity });
    timeline.fail(['worker-1'], { from: 10_400, to: Infinity });
    assert.deepEqual(timeline.run(11_000).lost, ['worker-0', 'worker-1']);
  });

  it('gives a verdict however long the API server takes for an answer', () => {
    const slowestMs = slowestVerdictMs(3, (timeline) => void (timeline.apiServerMs = 15_000));
    assert.ok(slowestMs <= 35_000, `${slowestMs} ms`);
  });

  it('asks on while further connections are dead', () => {
    const slowestMs = slowestVerdictMs(3, (timeline) => void (timeline.deadConnections = 2));
    assert.ok(slowestMs <= usualMs() + 3_000, `${slowestMs} ms`);
  });

  it('waits for an overloaded API server', () => {
    const slowestMs = slowestVerdictMs(3, (timeline) => void (timeline.apiServerMs = 3_000));
    assert.ok(slowestMs <= usualMs() + 7_000, `${slowestMs} ms`);
  });

  it('finds the dead node soon after the API server has returned', () => {
    const slowestMs = slowestVerdictMs(3, (timeline, from) => {
      timeline.fail([API_SERVER], { from, to: from + 20_000 });
    });
    assert.ok(slowestMs > 20_000 && slowestMs <= 23_100, `${slowestMs} ms`);
  });
});

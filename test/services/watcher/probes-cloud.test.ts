/** On a cloud, a pause of a node costs less than a move. */
import assert from 'node:assert/strict';
import { readConfig } from '../../../runtime/config/config.ts';
import { readProbeSettings, tuningOf } from '../../../runtime/config/probe-file.ts';
import type { Tuning } from '../../../services/watcher/actions.ts';
import { usualProbes } from './bench.ts';
import { Timeline } from './probes-timeline.ts';

const usual: Tuning = tuningOf(readConfig({}));

function silentFor(ms: number, tuning: Tuning = usual, from = 3_000): Timeline {
  const timeline = new Timeline(2, { ...usualProbes, ...tuning, platform: 'AWS' });
  return timeline.fail(['worker-0'], { from, to: from + ms });
}

const isLostBy = (timeline: Timeline, atMs: number): boolean => {
  while (timeline.nowMs < atMs && timeline.lost.length === 0) timeline.run(timeline.nowMs + 25);
  return timeline.lost.length > 0;
};

describe('a silent node on a cloud', () => {
  for (const from of [3_000, 3_100, 3_900])
    it(`outlasts a pause from ${from} ms on, and is unreachable 7 s after its death`, () => {
      assert.equal(isLostBy(silentFor(4_975, usual, from), 20_000), false);
      assert.equal(isLostBy(silentFor(Infinity, usual, from), from + 7_000), true);
    });

  it('has the same time after a loss of the log', () => {
    const timeline = silentFor(Infinity, usual, 0);
    timeline.status = { items: [{ egressIP: '10.0.0.100', node: 'worker-0' }] };
    timeline.watched.log.clear();
    assert.equal(isLostBy(timeline.restart(), 5_000), false);
    assert.equal(isLostBy(timeline, 7_000), true);
  });

  it('has only the timeout that the user has set', () => {
    const byVariable = tuningOf(readConfig({ SLUICE_PROBE_TIMEOUT: '1' }));
    for (const tuning of [byVariable, readProbeSettings('timeout: 1', usual)])
      assert.equal(isLostBy(silentFor(3_000, tuning), 5_100), true);
  });
});

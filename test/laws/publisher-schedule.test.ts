/** When the publisher's dates become due, if it only wakes up when the schedule asks for it. */
import assert from 'node:assert/strict';
import { Schedule } from '../../services/publisher/state/schedule.ts';

/** With one date in each millisecond. */
function run(dates: number): { readonly lateMs: readonly number[]; readonly wakeUps: number } {
  const schedule = new Schedule();
  const queue = new Set<{ readonly atMs: number }>();
  for (let atMs = dates; atMs > 0; atMs--) schedule.set(queue, { atMs }, atMs);
  const lateMs: number[] = [];
  let wakeUps = 0;
  for (let nowMs = schedule.nextMs; nowMs < Infinity; nowMs = schedule.nextMs) {
    schedule.advance(nowMs);
    for (const { atMs } of queue) lateMs.push(nowMs - atMs);
    queue.clear();
    wakeUps++;
  }
  assert.equal(lateMs.length, dates);
  return { lateMs, wakeUps };
}

describe('the schedule of the publisher', () => {
  it('is on time with up to 1,000 dates', () => {
    assert.deepEqual(new Set(run(1_000).lateMs), new Set([0]));
  });

  it('wakes up less often with more, never early and at most 250 ms late', () => {
    const { lateMs, wakeUps } = run(5_000);
    assert.ok(lateMs.every((ms) => ms >= 0 && ms <= 250));
    assert.ok(wakeUps <= 1_000 + 4_000 / 250, `${wakeUps} wake-ups`);
  });
});

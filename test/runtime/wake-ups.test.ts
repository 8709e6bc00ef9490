/** The timer of a service: an early one is set again, and there is never more than one. */
import assert from 'node:assert/strict';
import { Timer } from '../../runtime/timer.ts';
import { SimulatedClock } from '../../simulation/clock.ts';

function timerAt(nowMs: number): { clock: SimulatedClock; timer: Timer; wokenMs: number[] } {
  const clock = new SimulatedClock(nowMs);
  const wokenMs: number[] = [];
  const { signal } = new AbortController();
  const timer = new Timer(clock, signal, () => wokenMs.push(clock.nowMs()));
  return { clock, timer, wokenMs };
}

describe('the timer of a service', () => {
  it('can be set for the same time again after it fired early', async () => {
    const { clock, timer, wokenMs } = timerAt(0);
    // The simulated clock ends every second sleep a millisecond early.
    for (const atMs of [1_000, 2_000, 2_000]) {
      timer.set(atMs);
      clock.moveTo(clock.nextMs);
      await new Promise(setImmediate);
    }
    assert.deepEqual(wokenMs, [1_000, 1_999, 2_000]);
  });

  it('wakes the service once if an earlier time replaces a later one', async () => {
    const { clock, timer, wokenMs } = timerAt(0);
    timer.set(1_000);
    timer.set(2_000);
    timer.set(500);
    await clock.advance(5_000, () => new Promise(setImmediate));
    assert.deepEqual(wokenMs, [499]);
    assert.equal(clock.sleeping, 0);
  });
});

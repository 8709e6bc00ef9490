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
    for (let count = 0; count < 3; count++) {
      timer.set(1_000);
      clock.moveTo(clock.nextMs);
      await new Promise(setImmediate);
    }
    assert.equal(wokenMs.length, 3);
  });

  it('wakes the service once if an earlier time replaces a later one', async () => {
    const { clock, timer, wokenMs } = timerAt(0);
    timer.set(1_000);
    timer.set(2_000);
    timer.set(500);
    clock.moveTo(5_000);
    await new Promise(setImmediate);
    assert.equal(wokenMs.length, 1);
    assert.equal(clock.sleeping, 0);
  });
});

import assert from 'node:assert/strict';
import { DutyCycle } from '../../core/duty-cycle.ts';

describe('a duty cycle', () => {
  it('allows a burst after each rest, and then only its share', () => {
    const cycle = new DutyCycle(0.1, 1_000);
    let nowMs = 0;
    const work = (): number => {
      const waitMs = cycle.waitMs(nowMs);
      nowMs += waitMs + 500;
      cycle.charge(500, nowMs);
      return waitMs;
    };
    for (const restMs of [0, 3_600_000]) {
      nowMs += restMs;
      assert.deepEqual(Array.from({ length: 6 }, work), [0, 0, 0, 3_500, 4_500, 4_500]);
    }
  });
});

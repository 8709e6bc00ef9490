/** The pace of a service, by a clock that is put back. */
import assert from 'node:assert/strict';
import { RateLimiter } from '../../runtime/cycle/rate-limiter.ts';

/** A clock that tests set. */
function clockAt(startMs: number) {
  const clock = { atMs: startMs, yields: 0, sleptMs: 0 };
  const port = {
    nowMs: () => clock.atMs,
    yieldToEventLoop: async () => {
      clock.yields++;
    },
    sleep: async (ms: number) => void (clock.sleptMs = ms),
  };
  return { clock, pace: new RateLimiter(port, 500, new AbortController().signal) };
}

describe('the rate limiter of a service', () => {
  it('delays new events right after the last ones', () => {
    const { clock, pace } = clockAt(1_000_000);
    pace.sent(1);
    clock.atMs += 100;
    assert.equal(pace.sendAtMs, 1_000_500);
  });

  it('delays nothing when the clock was set back by minutes', () => {
    const { clock, pace } = clockAt(1_000_000);
    pace.sent(1);
    clock.atMs -= 350_000;
    assert.equal(pace.sendAtMs, 0);
  });

  it('pauses longer during a flood of events, and as usual after it', async () => {
    const { clock, pace } = clockAt(1_000_000);
    const pauseAfter = async (events: number): Promise<number> => {
      pace.sent(events);
      await pace.pause(clock.atMs);
      return clock.sleptMs;
    };
    assert.deepEqual([await pauseAfter(10), await pauseAfter(5_000)], [500, 3_000]);
    clock.atMs += 6_000;
    assert.equal(await pauseAfter(10), 500);
  });

  it('still yields to the event loop when the clock was set back', async () => {
    const { clock, pace } = clockAt(1_000_000);
    clock.atMs -= 350_000;
    await pace.yieldToEventLoop();
    assert.equal(clock.yields, 1);
  });
});

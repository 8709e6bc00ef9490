/** How often a component asks the API server whether it is there. */
import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { silenceOf } from '../../runtime/dependency-health.ts';

describe('the check of the API server', () => {
  beforeEach(() => mock.timers.enable({ apis: ['setTimeout'] }));
  afterEach(() => mock.timers.reset());

  for (const [standby, times] of [
    ['expected', 11],
    ['none', 3],
  ] as const)
    it(`asks ${times} times in ten seconds with SLUICE_STANDBY=${standby}`, async () => {
      const stop = new AbortController();
      const answers = mock.fn(async () => true);
      silenceOf(answers, stop.signal, standby);
      for (let second = 0; second < 10; second++) {
        await turn();
        mock.timers.tick(1_000);
      }
      await turn();
      stop.abort();
      assert.equal(answers.mock.callCount(), times);
    });
});

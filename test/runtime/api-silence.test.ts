/** How often a component asks the API server whether it is there, and what silence means. */
import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { silenceOf, watchDependency } from '../../runtime/dependency-health.ts';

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

  it('fails after 15 s of silence, although no request has failed', () => {
    const logger = { debug: mock.fn(), info: mock.fn(), warn: mock.fn(), error: mock.fn() };
    const { check } = watchDependency('the API', async () => false, logger, AbortSignal.abort());
    assert.deepEqual(check(14_999), { name: 'the API', ok: true, state: 'answers' });
    const state = 'the API has not answered for 15 s';
    assert.deepEqual(check(15_000), { name: 'the API', ok: false, state });
  });
});

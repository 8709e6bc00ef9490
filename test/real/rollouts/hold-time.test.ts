/** FRR agrees on a hold time only when a session opens. */
import assert from 'node:assert/strict';
import { describeOneGroup } from './one-group.ts';

describeOneGroup('a new hold time', (site) => {
  const agreed = (): Promise<number[]> =>
    Promise.all(site().rig.upstreams.map((upstream) => upstream.agreedHoldSeconds()));

  it('is in force after one reset of each session', async () => {
    assert.deepEqual(await agreed(), [180, 180]);
    await site().edit({ holdTime: '30s' });
    await site().untilCondition('ReplacingSessions');
    await site().untilSettled();
    await site().untilRoutes('ab');
    assert.deepEqual(await agreed(), [30, 30]);
    assert.deepEqual(await site().connections(), [2, 2]);
  });
});

/** FRR agrees on a hold time only when a session opens. */
import assert from 'node:assert/strict';
import { describeOneGroup } from './one-group.ts';

describeOneGroup('a new hold time', (site) => {
  it('is in force after one reset of each session', async () => {
    assert.deepEqual(await site().ofSessions('holdSeconds'), [30, 30, 30, 30]);
    await site().rollOut({ holdTime: '60s' });
    assert.deepEqual(await site().ofSessions('holdSeconds'), [60, 60, 60, 60]);
    assert.deepEqual(await site().connections(), [2, 2, 2, 2]);
  });
});

/** BFD is switched on for sessions that already carry routes. */
import assert from 'node:assert/strict';
import { describeOneGroup } from './one-group.ts';

describeOneGroup('BFD', (site) => {
  it('comes up on each session', async () => {
    assert.ok(!(await site().ofSessions('bfdState')).includes('Up'));
    await site().rollOut({ livenessDetection: 'bfd' });
    assert.deepEqual(await site().ofSessions('bfdState'), ['Up', 'Up', 'Up', 'Up']);
  });
});

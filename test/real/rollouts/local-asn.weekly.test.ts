/** For a new local ASN, FRR deletes its BGP instance. Some releases then advertise nothing. */
import assert from 'node:assert/strict';
import { describeOneGroup } from './one-group.ts';

describeOneGroup('a new local ASN that the neighbors accept', (site) => {
  it('is in force after one reset of each session', async () => {
    await site().rollOut({ localASN: 65_002 });
    assert.deepEqual(await site().ofSessions('nodeAsn'), [65_002, 65_002, 65_002, 65_002]);
    assert.deepEqual(await site().connections(), [2, 2, 2, 2]);
  });
});

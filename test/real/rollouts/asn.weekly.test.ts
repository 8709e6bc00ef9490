/** A mistyped ASN reaches only the first router of a group. */
import assert from 'node:assert/strict';
import { describeOneGroup, untilStopped, untilUndone } from './one-group.ts';

describeOneGroup('a mistyped ASN', (site) => {
  it('stops at the first router', async () => {
    await site().edit({ remoteASN: 64_521 });
    const { message, other } = await untilStopped(site());
    assert.deepEqual(site().tables.byNeighbor(), [other, other]);
    assert.match(message, /to undo the edit/);
    assert.equal((await site().sluice('status')).status, 1);
  });

  it('is undone without a reset of the second router', async () => {
    await untilUndone(site(), () => site().edit());
    assert.deepEqual(new Set(await site().connections()), new Set([1, 2]));
  });
});

/** A session with one neighbor does not prove an edit for the other. */
import assert from 'node:assert/strict';
import { describeOneGroup, untilStopped, untilUndone } from './one-group.ts';

describeOneGroup('a typo in the ASN of one neighbor', (site) => {
  it('stops at the first router, and names that neighbor', async () => {
    await site().edit({ remoteASNs: { '10.0.1.118': 64_521 } });
    const { message, other } = await untilStopped(site());
    assert.deepEqual(site().tables.byNeighbor(), ['ab', other]);
    assert.match(message, /10\.0\.1\.118/);
    assert.equal((await site().sluice('status')).status, 1);
  });

  it('is undone without a reset of the second router', async () => {
    await untilUndone(site(), () => site().edit());
  });
});

/** Nobody undoes a mistyped ASN. */
import assert from 'node:assert/strict';
import { describeOneGroup, untilStopped } from './one-group.ts';

describeOneGroup('a typo that stays', (site) => {
  it('costs the first router its sessions for a limited time, and reaches no other', async () => {
    const begunMs = performance.now();
    await site().edit({ remoteASN: 64_521 });
    await untilStopped(site());
    await site().untilRoutes('ab');
    console.log(
      `    the router is back after ${Math.round((performance.now() - begunMs) / 1_000)} s`,
    );
    assert.deepEqual(new Set(await site().connections()), new Set([1, 2]));
    assert.match(await site().untilCondition('RolloutStopped'), /steps in with the old ones/);
  });
});

/** Restores of etcd, after which the kinds are listed in any order. */
import assert from 'node:assert/strict';
import { assertNoneFailed, assertSometimes } from './passing.ts';
import { FIRST_RESTORE_SEED, planOf } from './plan.ts';
import { simulate } from './simulate.ts';
import { simulateMany } from './threads.ts';

/** `make simulate SUBJECT=restores` runs more of them. */
const SEEDS: number = 60;

describe('restores of etcd, in simulations', () => {
  it('destroy no network, and the cluster converges', async () => {
    const tally = await simulateMany(FIRST_RESTORE_SEED, SEEDS);
    assertNoneFailed(tally);
    assertSometimes(tally, ['a deleted network was restored']);
  });

  it('leave no FRRConfiguration of a config that is newer than the backup', async () => {
    const { failure } = await simulate(planOf(3_742_812, new Set([1, 11])));
    assert.equal(failure, undefined);
  });

  it('come to rest if they remove a config that has peers in a cloud', async () => {
    const { failure } = await simulate(planOf(3_943_327));
    assert.equal(failure, undefined);
  });
});

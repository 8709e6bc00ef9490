/** Restores of etcd, after which the kinds are listed in any order. */
import { assertNoneFailed, assertSometimes } from './passing.ts';
import { FIRST_RESTORE_SEED } from './plan.ts';
import { simulateMany } from './threads.ts';

/** `make simulate SUBJECT=restores` runs more of them. */
const SEEDS: number = 60;

describe('restores of etcd, in simulations', () => {
  it('destroy no network, and the cluster converges', async () => {
    const tally = await simulateMany(FIRST_RESTORE_SEED, SEEDS);
    assertNoneFailed(tally);
    assertSometimes(tally, ['a deleted network was restored']);
  });
});

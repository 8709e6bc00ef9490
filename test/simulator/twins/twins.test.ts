/** Random faults in a cluster with Sluice in assist, and in its twin without Sluice. */
import { assertNoneFailed, assertSometimes } from '../passing.ts';
import { FIRST_TWIN_SEED } from '../plan.ts';
import { simulateMany } from '../threads.ts';

/** `make simulate FROM=6000000` runs more of them. */
const SEEDS = 40;

describe('twin runs', function () {
  this.timeout(600_000);

  it('show that an EgressIP that works without Sluice also works with it', async () => {
    const tally = await simulateMany(FIRST_TWIN_SEED, SEEDS);
    assertNoneFailed(tally);
    assertSometimes(tally, ['Sluice saved traffic']);
  });
});

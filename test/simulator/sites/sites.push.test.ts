/** Random histories of clusters with sites, with Sluice in assist and without it. */
import { assertNoneFailed, assertSometimes } from '../passing.ts';
import { FIRST_SITES_SEED } from '../plan.ts';
import { simulateMany } from '../threads.ts';
import { classes } from './histories.ts';

describe('twin runs with sites', function () {
  this.timeout(600_000);

  // `make simulate SUBJECT=sites` runs more of them.
  it('spare healthy nodes, and cost traffic only within the stated limits', async () => {
    const tally = await simulateMany(FIRST_SITES_SEED, 5 * classes.length);
    assertNoneFailed(tally);
    assertSometimes(tally, ['Sluice saved traffic']);
  });
});

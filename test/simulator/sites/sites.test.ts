/** Random histories of clusters with sites, with Sluice in assist and without it. */
import { assertNoneFailed, assertSometimes } from '../passing.ts';
import { FIRST_SITES_SEED } from '../plan.ts';
import { simulateMany } from '../threads.ts';
import { POOL_SEED_OFFSET } from '../twins/pools.ts';
import { classes } from './histories.ts';

describe('twin runs with sites', function () {
  // `make simulate SUBJECT=sites` runs more of them.
  const firstSeeds = {
    '1.3': FIRST_SITES_SEED,
    '1.5 with node pools': FIRST_SITES_SEED + POOL_SEED_OFFSET,
  };
  for (const [platform, first] of Object.entries(firstSeeds))
    it(`spare healthy nodes, and cost traffic only within the limits, on ${platform}`, async () => {
      const tally = await simulateMany(first, 5 * classes.length);
      assertNoneFailed(tally);
      assertSometimes(tally, ['Sluice saved traffic']);
    });
});

/** Edits, undos and drains beside a slow frr-k8s, judged by the router's table. */
import { TIMEOUT_MS } from '../seeds.ts';
import { assertNoneFailed, assertSometimes } from './passing.ts';
import { FIRST_ROLLOUT_SEED } from './plan.ts';
import { simulateMany } from './threads.ts';

/** `make simulate FROM=5000000` runs more of them. */
const SEEDS = 200;

describe('edits and drains of a routed network, in simulations', function () {
  this.timeout(TIMEOUT_MS * 1.5);

  it('take the last path only where nothing else is possible, and come to an end', async () => {
    const tally = await simulateMany(FIRST_ROLLOUT_SEED, SEEDS);
    assertNoneFailed(tally);
    assertSometimes(tally, [
      ...['named', 'aws', 'azure', 'gcp'].map(
        (kind) => `all routers were current with ${kind} neighbors`,
      ),
      'plan announced the loss of the only path',
      'a neighbor kept one of two routes',
      'a mistake stopped a rollout',
      'a drain held a rollout',
      'a zone got its session back',
      'a drained router left',
      'a withdrawal ended',
      'a router was opened anew',
      'a Layer3 network was Ready',
      'a router that loads nothing was noticed',
      'a routing stayed Ready while a router booted',
    ]);
  });
});

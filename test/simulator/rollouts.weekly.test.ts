/** Edits, undos and drains beside a slow frr-k8s, judged by the router's table. */
import assert from 'node:assert/strict';
import { TIMEOUT_MS } from '../seeds.ts';
import { lossKinds } from './checkers/lost-routes.ts';
import { assertNoneFailed, assertSometimes } from './passing.ts';
import { FIRST_ROLLOUT_SEED } from './plan.ts';
import { simulateMany } from './threads.ts';

/** `make simulate FROM=5000000` runs more of them. */
const SEEDS = 200;

/** docs/dev/benchmarks.md has the measured sums. Any change of timing moves them a little. */
const MAX_LOST_SECONDS = [
  [lossKinds.one, 13_000],
  [lossKinds.several, 600],
  [lossKinds.cloud, 300],
] as const;

describe('edits and drains of a routed network, in simulations', function () {
  this.timeout(TIMEOUT_MS * 1.5);

  it('take the last path only where nothing else is possible, and come to an end', async () => {
    const tally = await simulateMany(FIRST_ROLLOUT_SEED, SEEDS);
    assertNoneFailed(tally);
    for (const [kind, limit] of MAX_LOST_SECONDS) {
      const seconds = tally.measures.get(kind) ?? Infinity;
      assert.ok(seconds <= limit, `${seconds} ${kind}, and the limit is ${limit}`);
    }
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

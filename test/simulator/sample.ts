/** Runs some seeds of the simulation as tests. */
import assert from 'node:assert/strict';
import { planOf } from './plan.ts';
import { simulate } from './simulate.ts';

/** The keys are the titles of the tests. */
export function describeSeeds(samples: Readonly<Record<string, readonly number[]>>) {
  describe('the services under simulated faults pass all checks', () => {
    for (const [title, seeds] of Object.entries(samples))
      it(title, async () => {
        for (const seed of seeds) {
          const { failure } = await simulate(planOf(seed));
          assert.ok(
            !failure,
            `make simulate SEED=${seed} → ${failure?.checker}: ${failure?.sentence}`,
          );
        }
      });
  });
}

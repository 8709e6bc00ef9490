/** A few seeds of the simulation for `make test`: each way, and each cloud. */
import assert from 'node:assert/strict';
import {
  FIRST_BESIDE_SEED,
  FIRST_CLAIM_SEED,
  FIRST_CLOUD_SEED,
  FIRST_ROLLOUT_SEED,
  planOf,
} from './plan.ts';
import { simulate } from './simulate.ts';

const samples = {
  'alone, with and without BGP and AWS': [1, 2, 3, 4, 5, 6],
  'in assist': [FIRST_BESIDE_SEED],
  'in pools': [FIRST_BESIDE_SEED + 1],
  'on Azure': [FIRST_CLOUD_SEED],
  'on Google Cloud': [FIRST_CLOUD_SEED + 1],
  'with claims': [FIRST_CLAIM_SEED],
  'with a rollout outside a cloud': [FIRST_ROLLOUT_SEED + 20, FIRST_ROLLOUT_SEED + 21],
  'with edits and drains of routers': Array.from(
    { length: 20 },
    (_, index) => FIRST_ROLLOUT_SEED + index,
  ),
};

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

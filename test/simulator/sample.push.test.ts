/** The quickest seeds of the simulation. */
import { FIRST_BESIDE_SEED, FIRST_CLAIM_SEED, FIRST_ROLLOUT_SEED } from './plan.ts';
import { describeSeeds } from './sample.ts';

describeSeeds({
  'in assist': [FIRST_BESIDE_SEED],
  'in pools': [FIRST_BESIDE_SEED + 1],
  'with claims': [FIRST_CLAIM_SEED],
  'with a rollout outside a cloud': [FIRST_ROLLOUT_SEED + 20, FIRST_ROLLOUT_SEED + 21],
});

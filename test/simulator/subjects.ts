/** The names of the ranges of seeds that `plan.ts` describes. */
import * as plan from './plan.ts';

export interface Subject {
  readonly name: string;
  readonly first: number;
  /** This is the first seed after its range. */
  readonly end: number;
}

/** The last range has no end of its own. */
const LAST_RANGE_SIZE: number = 1_000_000;

export const subjects: readonly Subject[] = Object.entries({
  alone: 1,
  returns: plan.FIRST_RETURN_SEED,
  partitions: plan.FIRST_PARTITION_SEED,
  beside: plan.FIRST_BESIDE_SEED,
  drains: plan.FIRST_DRAIN_SEED,
  clouds: plan.FIRST_CLOUD_SEED,
  edits: plan.FIRST_EDIT_SEED,
  restores: plan.FIRST_RESTORE_SEED,
  claims: plan.FIRST_CLAIM_SEED,
  rollouts: plan.FIRST_ROLLOUT_SEED,
  twins: plan.FIRST_TWIN_SEED,
  'cloud-twins': plan.FIRST_CLOUD_TWIN_SEED,
  sites: plan.FIRST_SITES_SEED,
}).map(([name, first], index, all) => ({
  name,
  first,
  end: all[index + 1]?.[1] ?? first + LAST_RANGE_SIZE,
}));

export const seedsOf = ({ first, end }: Subject, seeds: readonly number[]): readonly number[] =>
  seeds.filter((seed) => seed >= first && seed < end);

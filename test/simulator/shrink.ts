/** Makes a failing seed as small as it can be: which faults and steps does the failure need? */
import type { Checker } from './checker.ts';
import { checkersOf } from './checkers/all.ts';
import { type Plan, planOf } from './plan.ts';
import { simulate } from './simulate.ts';

/** The shares and steps of a plan, counted through. */
export const sizeOf = (plan: Plan): number => plan.shares.length + plan.steps.length;

/** As long as the same check fails. `most` = maximum number of runs. */
export function shrink(
  seed: number,
  checker: string,
  most = 300,
  checkers: () => readonly Checker[] = () => checkersOf(planOf(seed).shape),
): Promise<readonly number[]> {
  return fewest(sizeOf(planOf(seed)), most, async (keep) => {
    const { failure } = await simulate(planOf(seed, keep), undefined, checkers());
    return failure?.checker === checker;
  });
}

// Delta debugging: which few of many parts are enough for something to go wrong?

/**
 * Delta debugging: removes ever smaller groups of the parts 0 to `count` - 1 while the rest still
 * fails. Returns the parts to keep. `most` = maximum number of calls of `fails`.
 */
export async function fewest(
  count: number,
  most: number,
  fails: (kept: ReadonlySet<number>) => Promise<boolean>,
): Promise<readonly number[]> {
  let kept = Array.from({ length: count }, (_, index) => index);
  let asked = 0;
  for (let parts = 2; kept.length > 0 && asked < most;) {
    const size = Math.ceil(kept.length / parts);
    let smaller: readonly number[] | undefined;
    for (let from = 0; from < kept.length && smaller === undefined && asked < most; from += size) {
      const rest = kept.filter((_, at) => at < from || at >= from + size);
      asked++;
      if (await fails(new Set(rest))) smaller = rest;
    }
    if (smaller !== undefined) {
      kept = [...smaller];
      parts = Math.max(2, parts - 1);
    } else if (size <= 1) break;
    else parts = Math.min(kept.length, parts * 2);
  }
  return kept;
}

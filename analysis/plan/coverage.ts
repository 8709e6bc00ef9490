/** Whether every pod that one selector matches is matched by one of some others. */
import type { LabelSelector, Requirement } from '../../core/events/fact.ts';
import { areSatisfiable, requirementsOf } from '../../services/watcher/selection/selectors.ts';

/** After this many combinations the answer is no, because a plan must not guess that it is safe. */
const MOST_TRIES = 10_000;

const opposites: Readonly<Record<string, string>> = {
  In: 'NotIn',
  NotIn: 'In',
  Exists: 'DoesNotExist',
  DoesNotExist: 'Exists',
};

const oppositeOf = (one: Requirement): Requirement => ({
  ...one,
  operator: opposites[one.operator] ?? one.operator,
});

/** All selectors are valid. It searches for labels that match `own` and fail each other one. */
export function isCovered(own: LabelSelector, others: readonly LabelSelector[]): boolean {
  let tries = 0;
  const escapes = (labels: readonly Requirement[], index: number): boolean => {
    if (++tries > MOST_TRIES) return true;
    if (!areSatisfiable(labels)) return false;
    const other = others[index];
    if (other === undefined) return true;
    const requirements = requirementsOf(other);
    if (!areSatisfiable([...labels, ...requirements])) return escapes(labels, index + 1);
    return requirements.some((one) => escapes([...labels, oppositeOf(one)], index + 1));
  };
  return others.length <= MOST_OTHERS && !escapes(requirementsOf(own), 0);
}

/** The search goes one level deeper for each selector. */
const MOST_OTHERS = 1_000;

/** What the cluster has, and what Sluice would make of it: `sluice diff` and `verify`. */
import type { AnyTargetKind, Difference } from '../reconcile/kind.ts';
import { egressKinds, routingKinds, type State, written } from '../targets/kinds.ts';

export type { Difference };

/** Everything that differs now: egress IPs by name, then BGP routing by kind and name. */
export function allDifferences(state: State): readonly Difference[] {
  const of = (kind: AnyTargetKind<State>): readonly Difference[] =>
    [...kind.targets(state)].flatMap((target) => kind.compare(state, target).differences);
  return [
    ...written(egressKinds).flatMap((kind) => sorted(of(kind))),
    ...(state.isBgpOff ? [] : sorted(written(routingKinds).flatMap(of))),
  ];
}

const keyOf = ({ kind, name }: Difference): string => `${kind} ${name}`;

const sorted = (differences: readonly Difference[]): readonly Difference[] =>
  differences.toSorted((a, b) => (keyOf(a) < keyOf(b) ? -1 : keyOf(a) > keyOf(b) ? 1 : 0));

/** The same with the words that people read. */
export function forPeople(difference: Difference): Difference {
  const { what, cluster, sluice } = difference;
  if (what !== 'object' && what !== 'finalizer') return difference;
  return { ...difference, cluster: cluster && 'present', sluice: sluice && 'present' };
}

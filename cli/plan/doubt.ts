/** Whether a plan depends on what was applied before, when the cluster cannot say. */
import { bgpPlanOf, namespacePlanOf, type Plan, planOf } from '../../analysis/plan.ts';
import type { Snapshot } from '../../analysis/snapshot.ts';
import { list } from '../../core/sentences.ts';
import type { Draft } from './draft.ts';

export interface Doubt {
  readonly sentence: string;
  /** Traffic may be cut. */
  readonly isUnsafe: boolean;
}

export type Outcome = Pick<Plan, 'addresses'> & {
  readonly cutOff: readonly string[];
  readonly deselected: readonly string[];
};

/** `worst` has the same changes as `found`, with the opposite of what is `assumed`. */
export function doubtOf(
  snapshot: Snapshot,
  found: Outcome,
  worst: Draft,
  assumed: readonly string[],
  nowMs: number,
): Doubt | undefined {
  const known = new Set(found.addresses.map(({ address, to }) => `${address} ${to}`));
  const others = planOf(snapshot, worst.facts, nowMs).addresses.filter(
    ({ address, to }) => !known.has(`${address} ${to}`),
  );
  const lost = others.filter(({ what }) => what === 'unassigned');
  const cutOff = worst.hasBgpConfig ? bgpPlanOf(snapshot, worst.facts, nowMs).cutOff : [];
  const zones = cutOff.filter((zone) => !found.cutOff.includes(zone));
  const left = namespacePlanOf(snapshot, worst.facts, []).deselected.filter(
    (name) => !found.deselected.includes(name),
  );
  if (others.length + zones.length + left.length === 0) return undefined;
  const named = list(
    (lost.length > 0 ? lost : others).map((one) => `${one.address} of ${one.egressIP}`),
  );
  const result =
    left.length > 0
      ? `no EgressIP selects namespace ${list(left)}`
      : lost.length === 0 && zones.length > 0
        ? `no BGP session is left in ${list(zones)}`
        : `the result for ${named} is ${lost.length > 0 ? 'no node' : 'another'}`;
  return {
    isUnsafe: lost.length + zones.length + left.length > 0,
    sentence:
      `this plan assumes that ${list(assumed, 10)}. kubectl may do the opposite, depending on ` +
      `what was applied before; then ${result}. With a kubeconfig for this cluster, plan knows`,
  };
}

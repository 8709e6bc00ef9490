/** Whether a plan depends on what was applied before, when the cluster cannot say. */
import { type Forecast, forecastOf } from '../../analysis/plan.ts';
import type { Snapshot } from '../../analysis/snapshot.ts';
import { list } from '../../core/sentences.ts';
import type { Draft } from './draft.ts';

export interface Doubt {
  readonly sentence: string;
  /** Traffic may be cut. */
  readonly isUnsafe: boolean;
}

/** `worst` has the same changes as `found`, with the opposite of what is `assumed`. */
export function doubtOf(
  snapshot: Snapshot,
  found: Forecast,
  worst: Draft,
  assumed: readonly string[],
  nowMs: number,
): Doubt | undefined {
  const { plan, problems } = forecastOf(snapshot, worst.facts, nowMs, worst.hasBgpConfig);
  const known = new Set(found.plan.addresses.map(({ address, to }) => `${address} ${to}`));
  const others = plan.addresses.filter(({ address, to }) => !known.has(`${address} ${to}`));
  const causes = new Set(found.problems.map(({ cause }) => cause));
  const harm = problems.filter((one) => one.kind.severity === 'problem' && !causes.has(one.cause));
  if (others.length + harm.length === 0) return undefined;
  const lost = others.filter(({ what }) => what === 'unassigned');
  const named = list(
    (lost.length > 0 ? lost : others).map((one) => `${one.address} of ${one.egressIP}`),
  );
  const result =
    lost.length === 0 && harm.length > 0
      ? list(harm.map(({ cause }) => cause))
      : `the result for ${named} is ${lost.length > 0 ? 'no node' : 'another'}`;
  const source = snapshot.knows('components')
    ? 'a kubeconfig for this cluster'
    : '--direct, or a dump from kubectl get --show-managed-fields';
  return {
    isUnsafe: harm.length > 0,
    sentence:
      `this plan assumes that ${list(assumed, 10)}. The apply may do the opposite, depending on ` +
      `what was applied before; then ${result}. Write what must stay into the file, or let plan ` +
      `read who owns the fields: it needs ${source}`,
  };
}

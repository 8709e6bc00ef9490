/** The times of conditions: since when the status of each is what it is. */
import type { Condition, ObservedCondition } from '../../../core/events/bgp.ts';

/** A condition, and since when its status is what it is. */
export interface TimedCondition extends Condition {
  readonly observedGeneration: number;
  readonly sinceMs: number;
}

/** It keeps its time from the first of the `known` with its type and status, or begins `atMs`. */
export function timedCondition(
  { type, status, reason, message }: Condition,
  observedGeneration: number,
  atMs: number,
  known: readonly ObservedCondition[],
): TimedCondition {
  const before = known.find((one) => one.type === type && one.status === status && one.sinceMs > 0);
  // Kubernetes keeps whole seconds.
  const sinceMs = before?.sinceMs ?? Math.floor(atMs / 1_000) * 1_000;
  return { type, status, reason, message, observedGeneration, sinceMs };
}

/** As it is written; without `observedGeneration` where that is 0. */
export const conditionBody = ({
  observedGeneration,
  sinceMs,
  ...rest
}: TimedCondition): object => ({
  ...rest,
  ...(observedGeneration !== 0 && { observedGeneration }),
  lastTransitionTime: new Date(sinceMs).toISOString().replace(/\.\d+Z$/, 'Z'),
});

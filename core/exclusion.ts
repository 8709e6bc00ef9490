/** The term by which `sluice rebalance` keeps an EgressIP off some nodes for a moment (ADR 51). */
import { HOSTNAME, REBALANCING } from './annotations.ts';
import type { EgressIP, LabelSelector, Requirement } from './events/fact.ts';
import { listOf, property } from './json.ts';

/** As the first value, it tells the term from those of the owner. */
export const REBALANCER: string = 'sluice-rebalance';

export const exclusionOf = (hostnames: readonly string[]): Requirement => ({
  key: HOSTNAME,
  operator: 'NotIn',
  values: [REBALANCER, ...hostnames],
});

export const isExclusion = (term: unknown): boolean =>
  property(term, 'key') === HOSTNAME && listOf(property(term, 'values'))[0] === REBALANCER;

export function withoutExclusion(selector: LabelSelector | undefined): LabelSelector | undefined {
  const terms = selector?.matchExpressions.filter((term) => !isExclusion(term)) ?? [];
  return selector && { ...selector, matchExpressions: terms };
}

export const isRebalancing = ({ annotations, nodeSelector }: EgressIP): boolean =>
  REBALANCING in annotations || nodeSelector?.matchExpressions.some(isExclusion) === true;

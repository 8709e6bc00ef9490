/** Which namespaces and pods an EgressIP selects, by the rules of OVN-Kubernetes. */
import type { Labels } from '../../../core/annotations.ts';
import type { EgressIP, LabelSelector } from '../../../core/events/fact.ts';
import { everything } from '../../../core/events/label-selector.ts';
import { omittedCount } from '../../../core/limits.ts';
import { compile, type Selector } from '../../../core/selector.ts';

export { areSatisfiable, everything, requirementsOf } from '../../../core/events/label-selector.ts';

export type Selecting = Pick<
  EgressIP,
  'name' | 'uid' | 'namespaceSelector' | 'podSelector' | 'trafficSelector'
>;

export interface PodSelection {
  readonly namespaces: Selector;
  readonly pods: Selector;
  /** The result of `trafficOf`. */
  readonly traffic: string;
  /** `its podSelector is invalid: …`, or ''. Such an EgressIP selects nothing. */
  readonly invalid: string;
}

export const isEmpty = ({ matchLabels, matchExpressions }: LabelSelector): boolean =>
  matchExpressions.length === 0 && Object.keys(matchLabels).length === 0;

const isOmitted = ({ matchExpressions }: LabelSelector): boolean =>
  matchExpressions.some(({ key }) => omittedCount(key) !== undefined);

/** An empty or missing selector matches all. */
export function selectorFor(noun: 'namespace' | 'pod', selector = everything): Selector {
  const compiled = compile(selector);
  return isEmpty(selector) ? { ...compiled, description: `every ${noun}` } : compiled;
}

/**
 * The EgressTrafficClasses that it selects, in words; '' = all traffic. EgressIPs that differ in
 * this may share pods: OVN-Kubernetes itself reports destinations that overlap.
 */
export function trafficOf({ trafficSelector }: Selecting): string {
  if (trafficSelector === undefined) return '';
  return isEmpty(trafficSelector) ? 'every class' : compile(trafficSelector).description;
}

/** Undefined = unknown: an earlier release observed it, or a selector is too large for the log. */
export function podSelectionOf(egressIP: Selecting): PodSelection | undefined {
  const { namespaceSelector, podSelector = everything } = egressIP;
  if (namespaceSelector === undefined || [namespaceSelector, podSelector].some(isOmitted))
    return undefined;
  const namespaces = selectorFor('namespace', namespaceSelector);
  const pods = selectorFor('pod', podSelector);
  const problem = namespaces.problem ?? pods.problem;
  const field = namespaces.problem === undefined ? 'podSelector' : 'namespaceSelector';
  const invalid = problem === undefined ? '' : `its ${field} is invalid: ${problem}`;
  return { namespaces, pods, traffic: trafficOf(egressIP), invalid };
}

export const selectsNamespace = (selection: PodSelection, labels: Labels): boolean =>
  selection.invalid === '' && selection.namespaces.matches(labels);

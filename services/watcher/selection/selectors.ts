/** Which namespaces and pods an EgressIP selects, by the rules of OVN-Kubernetes. */
import type { Labels } from '../../../core/annotations.ts';
import type { EgressIP, LabelSelector, Requirement } from '../../../core/events/fact.ts';
import { omittedCount } from '../../../core/limits.ts';
import { compile, type Selector } from '../../../core/selector.ts';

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

export const everything: LabelSelector = { matchLabels: {}, matchExpressions: [] };

/** All requirements of a selector, `matchLabels` included. */
export const requirementsOf = (selector: LabelSelector): readonly Requirement[] => [
  ...Object.entries(selector.matchLabels).map(
    ([key, value]): Requirement => ({ key, operator: 'In', values: [value] }),
  ),
  ...selector.matchExpressions,
];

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

/** Whether some labels satisfy all of these valid requirements. */
export const areSatisfiable = (requirements: readonly Requirement[]): boolean =>
  Map.groupBy(requirements, ({ key }) => key)
    .values()
    .every(hasValue);

/** The same for requirements on one key. */
function hasValue(requirements: readonly Requirement[]): boolean {
  const valuesOf = (wanted: string): readonly (readonly string[])[] =>
    requirements.filter(({ operator }) => operator === wanted).map(({ values }) => values);
  const [first, ...others] = valuesOf('In');
  if (valuesOf('DoesNotExist').length > 0)
    return first === undefined && valuesOf('Exists').length === 0;
  if (first === undefined) return true;
  const allowed = others.map((values) => new Set(values));
  const excluded = new Set(valuesOf('NotIn').flat());
  return first.some((value) => !excluded.has(value) && allowed.every((set) => set.has(value)));
}

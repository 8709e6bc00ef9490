/**
 * Which nodes an FRRConfiguration of Sluice selects. Beside the nodes of its zone, the selector may
 * have two temporary terms: one leaves drained routers out, and one closes all sessions.
 */
import { CLOSED, HOSTNAME, type Labels } from '../annotations.ts';
import type { LabelSelector } from '../events/label-selector.ts';
import { parseFrrSpec, withNodeSelector } from './frr-spec.ts';

export interface NodeChoice {
  readonly matchLabels: Labels;
  /** Host names; empty = all nodes that the labels match. */
  readonly hosts: readonly string[];
}

interface Nodes {
  readonly nodes: ReadonlyMap<string, Labels>;
}

type Term = LabelSelector['matchExpressions'][number];

export const hostOf = ({ nodes }: Nodes, node: string): string =>
  nodes.get(node)?.[HOSTNAME] ?? node;

export const matches = (
  { matchLabels, hosts }: NodeChoice,
  name: string,
  labels: Labels,
): boolean =>
  Object.entries(matchLabels).every(([key, value]) => has(labels, key, value)) &&
  (hosts.length === 0 || hosts.includes(labels[HOSTNAME] ?? name));

const has = (labels: Labels, key: string, value: string): boolean =>
  Object.hasOwn(labels, key) && labels[key] === value;

/** The names of the selected nodes, sorted. */
export function nodesOf({ nodes }: Nodes, selector: NodeChoice): readonly string[] {
  const names: string[] = [];
  for (const [name, labels] of nodes) if (matches(selector, name, labels)) names.push(name);
  return names.sort();
}

/** Selects the nodes by name, and by those of the labels that all of them have. */
export function choiceByName(cluster: Nodes, names: readonly string[], labels: Labels): NodeChoice {
  const shared = Object.entries(labels).filter(([key, value]) =>
    names.every((name) => cluster.nodes.get(name)?.[key] === value),
  );
  const hosts = names.map((name) => hostOf(cluster, name)).toSorted();
  return { matchLabels: Object.fromEntries(shared), hosts };
}

const hostTerm = (operator: string, hosts: Iterable<string>): Term => ({
  key: HOSTNAME,
  operator,
  values: [...hosts].toSorted(),
});

export const nodeSelectorOf = ({ matchLabels, hosts }: NodeChoice): LabelSelector => ({
  matchLabels,
  matchExpressions: hosts.length === 0 ? [] : [hostTerm('In', hosts)],
});

const termsOf = (spec: string): readonly Term[] => parseFrrSpec(spec).nodeSelector.matchExpressions;

const withTerms = (spec: string, matchExpressions: readonly Term[]): string =>
  withNodeSelector(spec, { ...parseFrrSpec(spec).nodeSelector, matchExpressions });

const isExclusion = ({ key, operator }: Term): boolean => key === HOSTNAME && operator === 'NotIn';
const isClosure = ({ key }: Term): boolean => key === CLOSED;
const isLasting = (term: Term): boolean => !isExclusion(term) && !isClosure(term);

/** The nodes of the object, drained or not. A closed object requires a label that no node has. */
export function selectorOf(spec: string): NodeChoice {
  const { matchLabels } = parseFrrSpec(spec).nodeSelector;
  const hosts = termsOf(spec).find(isLasting)?.values ?? [];
  return {
    matchLabels: isClosed(spec) ? { ...matchLabels, [CLOSED]: 'true' } : matchLabels,
    hosts,
  };
}

/** The spec with its drained routers. Rollouts and conditions compare specs in this form. */
export const wholeZone = (spec: string): string => excluding(spec, new Set());

export function withoutClosure(spec: string): string {
  const others = termsOf(spec).filter((term) => !isClosure(term));
  return isClosed(spec) ? withTerms(spec, others) : spec;
}

export const exclusionOf = (spec: string): ReadonlySet<string> =>
  new Set(termsOf(spec).find(isExclusion)?.values);

/** The spec with exactly these hosts left out. */
export function excluding(spec: string, hosts: ReadonlySet<string>): string {
  if (hosts.size === 0 && exclusionOf(spec).size === 0) return spec;
  const others = termsOf(spec).filter((term) => !isExclusion(term));
  return withTerms(spec, hosts.size === 0 ? others : [...others, hostTerm('NotIn', hosts)]);
}

export const onlyFor = (spec: string, hosts: ReadonlySet<string>): string =>
  withTerms(spec, [hostTerm('In', hosts)]);

export const isClosed = (spec: string): boolean => termsOf(spec).some(isClosure);

export const withSessionsClosed = (spec: string): string =>
  withTerms(spec, [...termsOf(spec), { key: CLOSED, operator: 'In', values: ['true'] }]);

/** The term in the selector of a zone's FRRConfiguration that leaves its drained routers out. */
import { HOSTNAME } from '../../../core/annotations.ts';
import {
  canonicalJson,
  isObject,
  listOf,
  parseJson,
  property,
  textOf,
} from '../../../core/json.ts';
import { keyOf, type State } from '../state.ts';

export const hostOf = ({ nodes }: State, node: string): string =>
  nodes.get(node)?.[HOSTNAME] ?? node;

const termsOf = (spec: string): readonly unknown[] =>
  listOf(property(parseJson(spec), 'nodeSelector', 'matchExpressions'));

const isExclusion = (term: unknown): boolean =>
  property(term, 'key') === HOSTNAME && property(term, 'operator') === 'NotIn';

export function exclusionOf(spec: string): ReadonlySet<string> {
  // Each cycle asks this many times, and few specs need to be parsed for it.
  if (!spec.includes('NotIn')) return new Set();
  return new Set(listOf(property(termsOf(spec).find(isExclusion), 'values')).map(textOf));
}

/** The hosts that the FRRConfiguration leaves out, or will leave out after a pending write. */
export function excludedHosts(state: State, name: string): ReadonlySet<string> {
  const observed = state.object('FRRConfiguration', name);
  const decided = state.objectsDecided.get(keyOf('FRRConfiguration', name));
  return exclusionOf(observed?.spec ?? '').union(exclusionOf(decided?.spec ?? ''));
}

/** The spec with exactly these hosts left out. */
export function excluding(spec: string, hosts: ReadonlySet<string>): string {
  if (hosts.size === 0 && exclusionOf(spec).size === 0) return spec;
  const others = termsOf(spec).filter((term) => !isExclusion(term));
  return withTerms(spec, hosts.size === 0 ? others : [...others, hostTerm('NotIn', hosts)]);
}

/** The spec for the whole zone. Rollouts and conditions compare specs in this form. */
export const withoutExclusion = (spec: string): string => excluding(spec, new Set());

export const onlyFor = (spec: string, hosts: ReadonlySet<string>): string =>
  withTerms(spec, [hostTerm('In', hosts)]);

const hostTerm = (operator: string, hosts: ReadonlySet<string>): object => ({
  key: HOSTNAME,
  operator,
  values: [...hosts].toSorted(),
});

function withTerms(spec: string, matchExpressions: readonly unknown[]): string {
  const parsed = parseJson(spec);
  const matchLabels = property(parsed, 'nodeSelector', 'matchLabels');
  const nodeSelector = {
    ...(matchLabels !== undefined && { matchLabels }),
    ...(matchExpressions.length > 0 && { matchExpressions }),
  };
  return canonicalJson({ ...(isObject(parsed) && parsed), nodeSelector });
}

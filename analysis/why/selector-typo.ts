/** Finds the label that was probably meant, where a selector matches no node. */
import { EGRESS_ASSIGNABLE, type Labels } from '../../core/annotations.ts';
import type { LabelSelector, Requirement } from '../../core/events/fact.ts';
import { nearest } from '../../core/names.ts';
import { compile, isDefaultSelector } from '../../core/selector.ts';
import type { EgressIPState } from '../../services/assigner/state/entities.ts';
import type { State } from '../../services/assigner/state/state.ts';
import { requirementsOf } from '../../services/watcher/selection/selectors.ts';

export { requirementsOf };

export interface SelectorCorrection {
  /** The selector as it was probably meant. */
  readonly text: string;
  /** How many nodes it matches. */
  readonly nodes: number;
}

/**
 * The selector with one key or value replaced by a similar one that nodes have. Undefined where
 * nodes match already, or where no label is similar.
 */
export function correctSelector(
  state: State,
  selector: LabelSelector | undefined,
): SelectorCorrection | undefined {
  if (selector === undefined) return undefined;
  const all = [...state.nodes.values()].filter(({ exists }) => exists).map(({ labels }) => labels);
  const countMatches = (one: LabelSelector): number => all.filter(compile(one).matches).length;
  if (countMatches(selector) > 0) return undefined;
  const requirements = requirementsOf(selector);
  for (const [index, requirement] of requirements.entries()) {
    for (const similar of similarTo(requirement, all)) {
      const corrected = { matchLabels: {}, matchExpressions: requirements.with(index, similar) };
      const nodes = countMatches(corrected);
      if (nodes > 0) return { text: compile(corrected).text, nodes };
    }
  }
  return undefined;
}

/**
 * The selector without the CRD's default, if only that term keeps it from matching nodes. A merge
 * leaves the term beside the labels of a file that has no `matchExpressions`.
 */
export function withoutDefaultTerm(
  { nodes }: State,
  { observed, group }: EgressIPState,
): SelectorCorrection | undefined {
  const selector = observed?.nodeSelector;
  if (selector === undefined || observed?.selectorSource !== undefined) return undefined;
  const { matchLabels, matchExpressions } = selector;
  const isMerged = Object.keys(matchLabels).length > 0 && matchExpressions.length > 0;
  if (!isMerged || !isDefaultSelector({ matchLabels: {}, matchExpressions })) return undefined;
  const { text, matches } = compile({ matchLabels, matchExpressions: [] });
  const { length } = [...nodes.values()].filter((node) => node.exists && matches(node.labels));
  return length > 0 && group?.matching === 0 ? { text, nodes: length } : undefined;
}

/** The same with another key where no node has this one, else with other values. */
function similarTo(
  { key, operator, values }: Requirement,
  all: readonly Labels[],
): readonly Requirement[] {
  if (operator !== 'In' && operator !== 'Exists') return [];
  const keys = new Set(all.flatMap((labels) => Object.keys(labels)));
  if (!keys.has(key)) {
    // OVN-Kubernetes defines this key, so a similar one is the mistake of the nodes.
    const similar = key === EGRESS_ASSIGNABLE ? undefined : similarKey(key, keys);
    return similar === undefined ? [] : [{ key: similar, operator, values }];
  }
  const known = new Set(
    all.flatMap((labels) => (Object.hasOwn(labels, key) ? (labels[key] ?? '') : [])),
  );
  const similar = values.flatMap((value) => nearest(value, known) ?? []);
  return similar.length === 0 ? [] : [{ key, operator, values: similar }];
}

/** The key on some nodes that was probably meant to be the egress label. */
export function misspeltEgressLabel({ nodes }: State): string | undefined {
  const keys = new Set(nodes.values().flatMap(({ labels }) => Object.keys(labels)));
  keys.delete(EGRESS_ASSIGNABLE);
  return similarKey(EGRESS_ASSIGNABLE, keys);
}

/** A long prefix that two keys share does not make them similar, as with the roles of nodes. */
function similarKey(key: string, keys: ReadonlySet<string>): string | undefined {
  const prefix = key.slice(0, key.indexOf('/') + 1);
  const hasSimilarName = (other: string): boolean =>
    nearest(key.slice(prefix.length), [other.slice(prefix.length)]) !== undefined;
  return nearest(
    key,
    keys.values().filter((other) => !other.startsWith(prefix) || hasSimilarName(other)),
  );
}

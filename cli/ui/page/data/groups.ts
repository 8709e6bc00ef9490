/** Nodes in groups: by zone, or by another label that divides them. */
import { HOSTNAME, ZONE } from '../../../../core/annotations.ts';
import type { MapNode } from '../../wire.ts';
import { compareNames, isDown, type Model } from './model.ts';

export interface Group {
  /** The value of the label; '' = the nodes without it. */
  readonly name: string;
  readonly nodes: readonly MapNode[];
}

/** With more groups, a label is no way to group nodes. */
const MOST_GROUPS = 40;

/** The labels that divide the nodes, the zone first. */
export function groupKeys(nodes: Model['nodes']): readonly string[] {
  const values = new Map<string, Set<string>>();
  for (const { labels } of nodes.values())
    for (const [key, value] of Object.entries(labels)) {
      if (key === HOSTNAME) continue;
      const known = values.get(key);
      if (known === undefined) values.set(key, new Set([value]));
      else if (known.size <= MOST_GROUPS) known.add(value);
    }
  const keys = [...values]
    .filter(([key, { size }]) => key === ZONE || (size > 1 && size <= MOST_GROUPS))
    .map(([key]) => key);
  return keys.sort((a, b) => Number(b === ZONE) - Number(a === ZONE) || compareNames(a, b));
}

export function groupNodes(nodes: Model['nodes'], key: string): readonly Group[] {
  const groups = Map.groupBy(nodes.values(), ({ labels }) => labels[key] ?? '');
  const sorted = [...groups].sort(
    ([a], [b]) => Number(a === '') - Number(b === '') || compareNames(a, b),
  );
  return sorted.map(([name, own]) => ({
    name,
    nodes: own.sort(
      (a, b) => Number(isDown(b)) - Number(isDown(a)) || compareNames(a.name, b.name),
    ),
  }));
}

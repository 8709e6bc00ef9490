/** Which namespaces would gain or lose an address, and which EgressIPs would overlap. */
import type { EgressIP, Fact } from '../../core/events/fact.ts';
import { type Namespace, type Selection, warningOf } from '../../core/events/selection.ts';
import { same } from '../../core/json.ts';
import { LabelIndex } from '../../services/watcher/selection/by-label.ts';
import { compareAll } from '../../services/watcher/selection/compare.ts';
import type { Snapshot } from '../snapshot.ts';
import {
  egressIPsIn,
  hasNamespaces,
  namespacesIn,
  NO_NAMESPACES,
  podSelectionOf,
  selectedBy,
  type SelectionWarning,
} from '../why/selections.ts';

export interface NamespaceChange {
  readonly egressIP: string;
  /** `other pods`: the namespaces keep the addresses, but its `podSelector` changes. */
  readonly what: 'gain' | 'lose' | 'other pods';
  readonly addresses: readonly string[];
  readonly namespaces: readonly string[];
}

export interface NamespacePlan {
  readonly changes: readonly NamespaceChange[];
  /** Those that the change causes. */
  readonly warnings: readonly SelectionWarning[];
  /** Namespaces that an edit of selectors or labels leaves without any EgressIP. */
  readonly deselected: readonly string[];
  /** There are such namespaces, or new EgressIPs that can select the same pods. */
  readonly isUnsafe: boolean;
  /** Why a change of selectors or labels was not judged, or ''. */
  readonly unjudged: string;
}

/** An address with its node after the change; '' = none. */
interface Result {
  readonly egressIP: string;
  readonly address: string;
  readonly to: string;
}

interface World {
  readonly egressIPs: Map<string, EgressIP>;
  readonly namespaces: Map<string, Namespace>;
}

const byName = <T extends { readonly name: string }>(all: readonly T[]): Map<string, T> =>
  new Map(all.map((one) => [one.name, one]));

function worldOf(snapshot: Snapshot, facts: readonly Fact[]): World {
  const [egressIPs, namespaces] = [byName(egressIPsIn(snapshot)), byName(namespacesIn(snapshot))];
  for (const fact of facts) {
    if (fact.kind === 'EgressIPObserved') egressIPs.set(fact.egressIP.name, fact.egressIP);
    if (fact.kind === 'EgressIPDeleted') egressIPs.delete(fact.name);
    if (fact.kind === 'NamespaceLabelsObserved')
      namespaces.set(fact.namespace.name, fact.namespace);
  }
  return { egressIPs, namespaces };
}

const selectorsOf = (one: EgressIP | undefined): readonly unknown[] => [
  one?.namespaceSelector,
  one?.podSelector,
];

export function namespacePlanOf(
  snapshot: Snapshot,
  facts: readonly Fact[],
  results: readonly Result[],
): NamespacePlan {
  const [before, after] = [worldOf(snapshot, []), worldOf(snapshot, facts)];
  const edited = [...after.egressIPs.values()]
    .filter((one) => !same(selectorsOf(one), selectorsOf(before.egressIPs.get(one.name))))
    .map(({ name }) => name);
  const relabelled = [...after.namespaces.values()]
    .filter(({ name, labels }) => !same(labels, before.namespaces.get(name)?.labels))
    .map(({ name }) => name);
  if (!hasNamespaces(snapshot)) {
    const isEdit = edited.some((name) => before.egressIPs.get(name)?.namespaceSelector);
    const unjudged = isEdit ? NO_NAMESPACES : '';
    return { changes: [], warnings: [], deselected: [], isUnsafe: false, unjudged };
  }
  const edits = { edited: new Set(edited), relabelled };
  const changes = changesOf(snapshot, [before, after], edits, results);
  const isEdit = edited.length + relabelled.length > 0;
  const warnings = isEdit ? newWarnings(before, after) : [];
  const deselected = deselectedBy(changes, after);
  const overlaps = warnings?.some(({ reason }) => reason === 'OverlappingSelectors') === true;
  const unjudged = warnings ? '' : 'there are too many combinations to compare all selectors';
  const isUnsafe = overlaps || deselected.length > 0;
  return { changes, warnings: warnings ?? [], deselected, isUnsafe, unjudged };
}

function changesOf(
  snapshot: Snapshot,
  worlds: readonly [World, World],
  { edited, relabelled }: { edited: ReadonlySet<string>; relabelled: readonly string[] },
  results: readonly Result[],
): readonly NamespaceChange[] {
  const byEgressIP = Map.groupBy(results, ({ egressIP }) => egressIP);
  const sides = worlds.map(({ egressIPs, namespaces }) => ({
    egressIPs,
    all: new LabelIndex(namespaces.values()),
    few: new LabelIndex(relabelled.flatMap((name) => namespaces.get(name) ?? [])),
  }));
  const names = new Set(worlds.flatMap(({ egressIPs }) => [...egressIPs.keys()]));
  return [...names].sort().flatMap((name) => {
    const [had, has] = addressesOf(snapshot, name, byEgressIP.get(name) ?? []);
    const isChanged = edited.has(name) || had.symmetricDifference(has).size > 0;
    if (!isChanged && relabelled.length === 0) return [];
    const [was, is] = sides.map(({ egressIPs, all, few }) => {
      const egressIP = egressIPs.get(name);
      return egressIP === undefined ? [] : selectedBy(egressIP, isChanged ? all : few);
    });
    if (was === undefined || is === undefined) return [];
    const [old, now] = worlds.map(({ egressIPs }) => egressIPs.get(name)?.podSelector);
    return changesFor(name, [new Set(was), new Set(is)], [had, has], !same(old, now));
  });
}

type Sets = readonly [before: ReadonlySet<string>, after: ReadonlySet<string>];

/** The addresses of an EgressIP that have a node. */
function addressesOf(snapshot: Snapshot, name: string, results: readonly Result[]): Sets {
  const event = snapshot.latest('assigner', 'egressip', name)?.event;
  const placements = event?.kind === 'EgressIPDecided' ? event.placements : [];
  const had = new Set(placements.map(({ address }) => address));
  const has = new Set(had);
  for (const { address, to } of results)
    if (to === '') has.delete(address);
    else has.add(address);
  return [had, has];
}

function changesFor(
  egressIP: string,
  [was, is]: Sets,
  [had, has]: Sets,
  hasOtherPods: boolean,
): readonly NamespaceChange[] {
  const stay = was.intersection(is);
  const change = (what: NamespaceChange['what'], [namespaces, addresses]: Sets) =>
    namespaces.size === 0 || addresses.size === 0
      ? []
      : [{ egressIP, what, addresses: [...addresses], namespaces: [...namespaces].sort() }];
  return [
    ...change('lose', [was.difference(is), had]),
    ...change('lose', [stay, had.difference(has)]),
    ...change('gain', [is.difference(was), has]),
    ...change('gain', [stay, has.difference(had)]),
    ...(hasOtherPods ? change('other pods', [stay, has.intersection(had)]) : []),
  ];
}

/** Who deletes an EgressIP means its namespaces to lose it. */
function deselectedBy(changes: readonly NamespaceChange[], after: World): readonly string[] {
  const left = new Set(
    changes.flatMap(({ egressIP, what, namespaces }) =>
      what === 'lose' && after.egressIPs.has(egressIP) ? namespaces : [],
    ),
  );
  const index = new LabelIndex([...left].flatMap((name) => after.namespaces.get(name) ?? []));
  const seen = new Set<string>();
  for (const egressIP of after.egressIPs.values()) {
    const selection = left.size === 0 ? undefined : podSelectionOf(egressIP);
    if (selection?.invalid !== '' || seen.has(selection.namespaces.text)) continue;
    seen.add(selection.namespaces.text);
    for (const name of selectedBy(egressIP, index) ?? []) left.delete(name);
  }
  return [...left].sort();
}

/** Undefined = there are too many combinations. */
function newWarnings(before: World, after: World): readonly SelectionWarning[] | undefined {
  const [known, found] = [before, after].map(({ egressIPs, namespaces }) =>
    compareAll([...egressIPs.values()], [...namespaces.values()]),
  );
  if (known === undefined || found === undefined) return undefined;
  return [...found.values()]
    .filter((selection) => isWorse(known.get(selection.name), selection))
    .map((selection) => {
      const { reason, note } = warningOf(selection);
      return { egressIP: selection.name, reason, message: note };
    });
}

function isWorse(before: Selection | undefined, now: Selection): boolean {
  if (before === undefined || now.overlaps.length === 0) return !same(before, now);
  // Of a long list only the beginning is known.
  if (before.hasMoreOverlaps) return false;
  const known = new Set(before.overlaps.map(({ egressIP }) => egressIP));
  return now.hasMoreOverlaps || now.overlaps.some(({ egressIP }) => !known.has(egressIP));
}

/** Ranges and claims as watched kinds, with the sentences about their changes. */
import { type Claim, claimKey, END_ALL_HELD, type Range } from '../../../core/events/claims.ts';
import type { Namespace } from '../../../core/events/selection.ts';
import { property, same, textOf } from '../../../core/json.ts';
import { kinds } from '../../../core/kinds.ts';
import type { KubeObject } from '../../../core/ports.ts';
import { count, list } from '../../../core/sentences.ts';
import type { ObservedObject, WatchedKind } from './kinds.ts';
import { claimOf, rangeOf } from './project-claims.ts';
import { conditionChanges } from './sentences.ts';

/** `name` is the key of the claim. */
export interface Keyed extends ObservedObject {
  readonly claim: Claim;
}

const keyed = (claim: Claim): Keyed => ({ name: claimKey(claim), uid: claim.uid, claim });

const keyOf = ({ metadata }: KubeObject): string =>
  claimKey({ namespace: textOf(property(metadata, 'namespace')), name: metadata.name });

export const rangeKind: WatchedKind<Range> = {
  ...kinds.EgressIPRange,
  written: true,
  project: rangeOf,
  toFact: (range) => ({ kind: 'RangeObserved', range }),
  toDeletion: (name, uid) => ({ kind: 'RangeDeleted', name, uid }),
  fromFact: (fact) => (fact?.kind === 'RangeObserved' ? fact.range : undefined),
  describe: rangeChange,
  edited: (before, now) => rangeEdits(before, now).map((field) => ['spec', field]),
};

export const claimKindIn = (namespaces: ReadonlyMap<string, Namespace>): WatchedKind<Keyed> => ({
  ...kinds.EgressIPClaim,
  written: true,
  keyOf,
  project: (object) => keyed(claimOf(object)),
  // The deletion of a namespace may be seen before that of its claims.
  recall: (before, { claim }) => {
    const known = before?.uid === claim.uid ? before.claim : claim;
    const {
      uid = known.namespaceUid,
      labels = known.namespaceLabels,
      createdMs = known.namespaceCreatedMs,
    } = namespaces.get(claim.namespace) ?? {};
    return keyed({
      ...claim,
      namespaceUid: uid,
      namespaceLabels: labels,
      namespaceCreatedMs: createdMs,
    });
  },
  toFact: ({ claim }) => ({ kind: 'ClaimObserved', claim }),
  toDeletion: (name, uid) => ({ kind: 'ClaimDeleted', name, uid }),
  fromFact: (fact) => (fact?.kind === 'ClaimObserved' ? keyed(fact.claim) : undefined),
  describe: (before, now) => claimChange(before?.claim, now.claim),
  edited: (before, now) =>
    same(before.claim.podSelector, now.claim.podSelector) ? [] : [['spec', 'podSelector']],
});

const rangeFields = [
  ['groups', 'groups'],
  ['namespaceSelector', 'namespaceSelector'],
  ['maxPerNamespace', 'maxPerNamespace'],
  ['holdForMs', 'holdFor'],
  ['endHolds', 'endHolds'],
  ['handOver', 'handOver'],
  ['nodeSelector', 'egressNodeSelector'],
] as const;

const rangeEdits = (before: Range, now: Range): readonly string[] =>
  rangeFields.filter(([key]) => !same(before[key], now[key])).map(([, field]) => field);

function rangeChange(before: Range | undefined, now: Range): string {
  const entries = `[${list(now.groups.flatMap(({ addresses }) => addresses))}]`;
  const groups = `${entries} in ${count(now.groups.length, 'group')}`;
  if (before?.uid !== now.uid) return `${before ? 'was replaced' : 'appeared'}: ${groups}`;
  const counts = ({ status }: Range): string =>
    status ? `${status.used} used, ${status.held} held, ${status.free} free` : 'empty';
  const changes = [
    ...rangeEdits(before, now).map((field) =>
      field === 'groups' ? `has ${groups}` : `${field} changed`,
    ),
    ...(before.record === now.record ? [] : ['its record changed']),
    ...(before.endAllHeldMs === now.endAllHeldMs ? [] : [`${END_ALL_HELD} changed`]),
    ...(counts(before) === counts(now) ? [] : [`status is ${counts(now)}`]),
    ...conditionChanges(before.status?.conditions ?? [], now.status?.conditions ?? []),
  ];
  return changes.join(', ') || 'changed';
}

function claimChange(before: Claim | undefined, now: Claim): string {
  const asked = now.addresses.length === 0 ? 'addresses' : list(now.addresses);
  if (before?.uid !== now.uid)
    return `${before ? 'was replaced' : 'appeared'}: asks for ${asked} of range ${now.range}`;
  const addresses = ({ status }: Claim): string => list(status?.addresses ?? []);
  const isAlike = (field: keyof Claim): boolean => same(before[field], now[field]);
  const changes = [
    ...(isAlike('podSelector') ? [] : ['podSelector changed']),
    ...(isAlike('namespaceUid') ? [] : ['its namespace appeared']),
    ...(isAlike('namespaceLabels') ? [] : ['its namespace has other labels']),
    ...(isAlike('receipt') ? [] : ['its annotations for a restore changed']),
    ...(addresses(before) === addresses(now) ? [] : [`has [${addresses(now)}]`]),
    ...conditionChanges(before.status?.conditions ?? [], now.status?.conditions ?? []),
  ];
  return changes.join(', ') || 'changed';
}

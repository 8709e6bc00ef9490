/** Turns ranges and claims into facts. What exceeds a limit makes the object invalid. */
import {
  claimStatusOf,
  LONGEST,
  rangeStatusOf,
  receiptOf,
  recordIn,
  textAt,
} from '../../../core/events/claim-status.ts';
import {
  type Claim,
  END_ALL_HELD,
  type Group,
  type HandOver,
  MOST_ENTRIES,
  MOST_GROUPS,
  MOST_HOLDS,
  type Range,
} from '../../../core/events/claims.ts';
import type { LabelSelector } from '../../../core/events/fact.ts';
import type { Namespace } from '../../../core/events/selection.ts';
import { isObject, listOf, property, textOf } from '../../../core/json.ts';
import { integerOf, parseDuration, parseTimeMs } from '../../../core/kube-object.ts';
import { atMost, omitted } from '../../../core/limits.ts';
import type { KubeObject } from '../../../core/ports.ts';
import { unknownKeysIn } from '../../../core/unknown-keys.ts';
import { isEmpty } from '../selection/selectors.ts';
import { limitedSelectorOf } from './project.ts';

/** `FIRST-LAST` of IPv6 has at most 91 characters. */
const LONGEST_ENTRY = 100;
/** A Go duration ends at 292 years. */
const LONGEST_HOLD_MS = 9e12;

/** The schema requires the selector. Without it, no namespace is allowed. */
const noNamespace: LabelSelector = {
  matchLabels: {},
  matchExpressions: [{ key: 'kubernetes.io/metadata.name', operator: 'In', values: [] }],
};

export function rangeOf({ metadata, spec, status }: KubeObject): Range {
  const namespaces = property(spec, 'namespaceSelector');
  const nodes = property(spec, 'egressNodeSelector');
  return {
    ...identityOf(metadata),
    ...unknownKeysIn(metadata),
    groups: groupsOf(listOf(property(spec, 'groups'))),
    namespaceSelector: isObject(namespaces) ? limitedSelectorOf(namespaces) : noNamespace,
    maxPerNamespace: integerOf(property(spec, 'maxPerNamespace') ?? 1),
    holdForMs: durationMs(textOf(property(spec, 'holdFor') ?? '168h')),
    endHolds: atMost(listOf(property(spec, 'endHolds')), MOST_HOLDS, LONGEST.word),
    handOver: listOf(property(spec, 'handOver')).slice(0, MOST_HOLDS).map(handOverOf),
    record: recordIn(metadata),
    endAllHeldMs: parseTimeMs(property(metadata, 'annotations', END_ALL_HELD)) || undefined,
    nodeSelector: isObject(nodes) ? limitedSelectorOf(nodes) : undefined,
    status: rangeStatusOf(status),
  };
}

const handOverOf = (entry: unknown): HandOver => ({
  address: textAt(entry, 'address'),
  claim: textAt(entry, 'claim', 2 * LONGEST.word).replace('/', ':'),
});

/** `namespace` is the one of the claim, if it is known. */
export function claimOf(
  { metadata, spec, status }: KubeObject,
  namespace?: Pick<Namespace, 'uid' | 'labels'>,
): Claim {
  const pods = limitedSelectorOf(property(spec, 'podSelector') ?? {});
  return {
    ...identityOf(metadata),
    ...unknownKeysIn(metadata),
    namespace: textOf(property(metadata, 'namespace')),
    namespaceUid: namespace?.uid ?? '',
    namespaceLabels: namespace?.labels ?? {},
    receipt: receiptOf({ metadata }),
    range: textAt(spec, 'range', LONGEST.name),
    podSelector: isEmpty(pods) ? undefined : pods,
    addresses: atMost(listOf(property(spec, 'addresses')), MOST_GROUPS, LONGEST.word),
    status: claimStatusOf(status),
  };
}

const identityOf = (
  metadata: KubeObject['metadata'],
): Pick<Range, 'name' | 'uid' | 'createdMs' | 'generation'> => ({
  name: metadata.name,
  uid: metadata.uid,
  createdMs: parseTimeMs(property(metadata, 'creationTimestamp')),
  generation: integerOf(property(metadata, 'generation')),
});

function groupsOf(all: readonly unknown[]): readonly Group[] {
  const groups = all.slice(0, MOST_GROUPS).map((one) => ({
    name: textAt(one, 'name'),
    addresses: atMost(listOf(property(one, 'addresses')), MOST_ENTRIES, LONGEST_ENTRY),
  }));
  const rest = omitted(all.length, MOST_GROUPS);
  return all.length > MOST_GROUPS ? [...groups, { name: rest, addresses: [rest] }] : groups;
}

/** -1 = it is no duration, or too long. */
function durationMs(text: string): number {
  const ms = text.length > LONGEST.word ? -1 : (parseDuration(text) ?? -1);
  return ms > LONGEST_HOLD_MS ? -1 : Math.round(ms);
}

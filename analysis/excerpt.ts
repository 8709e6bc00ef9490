/**
 * Which subjects a question about one namespace needs: all, except those that are known to be about
 * other objects. So a new kind or diagnostic needs no change in a command (ADR 55).
 */
import { canonicalAddress, parseAddress } from '../core/address.ts';
import { markOf } from '../core/annotations.ts';
import { cloudName } from '../core/cloud-private-ip.ts';
import { claimKey } from '../core/events/claims.ts';
import type { EgressIP } from '../core/events/fact.ts';
import { isToken } from '../core/events/subject.ts';
import { type TopicKind, topicKinds } from '../core/kinds.ts';
import { addressStatuses } from './account.ts';
import type { Snapshot, Subject } from './snapshot.ts';

export interface Focus {
  readonly namespace: string;
  /** The node of the pod, or ''. */
  readonly node: string;
  readonly egressIPs: readonly EgressIP[];
}

/** For more names than this, reading the whole kind is quicker. */
const MAX_NAMES = 40;

/** The EgressIPs, and those that they may be in conflict with. */
export function withRelated(
  own: readonly EgressIP[],
  all: readonly EgressIP[],
): readonly EgressIP[] {
  if (own.length === 0) return [];
  const marks = new Set(own.map(markOf));
  const addresses = new Set(own.flatMap((egressIP) => egressIP.addresses).map(canonicalAddress));
  const isShared = (text: string): boolean =>
    addresses.has(text.includes(':') ? canonicalAddress(text) : text);
  const marked = all.filter((other) => markOf(other) !== undefined);
  return [
    ...new Set([
      ...own,
      ...all.filter((other) => other.addresses.some(isShared)),
      ...marked.filter((other) => marks.has(markOf(other))),
      // A missing mark matters only where others have one.
      ...(marks.has(undefined) ? marked.slice(0, 1) : []),
    ]),
  ];
}

/** What the snapshot still lacks. Ask again after reading it, until nothing is left. */
export function unreadFor(snapshot: Snapshot, focus: Focus): readonly Subject[] {
  const names = namesFor(snapshot, focus);
  return [...new Set(topicKinds.values())]
    .flatMap((kind): readonly Subject[] => {
      const own = names[kind];
      if (own === undefined || own.length > MAX_NAMES) return [{ kind }];
      return own.filter(isToken).map((name) => ({ kind, name }));
    })
    .filter((subject) => !snapshot.hasRead(subject));
}

/** The kinds that can have thousands of objects, with the names that matter; undefined = all. */
function namesFor(
  snapshot: Snapshot,
  focus: Focus,
): Partial<Record<TopicKind, readonly string[] | undefined>> {
  const { namespace, egressIPs } = focus;
  const own = egressIPs.map(({ name }) => name);
  const nodes = nodesFor(snapshot, focus);
  const addresses = egressIPs.flatMap((egressIP) => egressIP.addresses);
  const configs = addresses.flatMap((text) => parseAddress(text) ?? []).map(cloudName);
  return {
    egressip: own,
    selection: own,
    egressipclaim: egressIPs.flatMap(({ claim }) => (claim ? claimKey(claim) : [])),
    namespacelabels: [namespace],
    node: nodes,
    probe: nodes,
    cloudprivateipconfig: nodes && configs,
  };
}

/** A route, and the reason why an address has no node, depend on all nodes. */
function nodesFor(snapshot: Snapshot, { node, egressIPs }: Focus): readonly string[] | undefined {
  if (snapshot.bgp.objectsOf('RouteAdvertisements').length > 0) return undefined;
  const statuses = egressIPs
    .filter(({ name }) => snapshot.assigner.egressIPs.get(name)?.observed !== undefined)
    .flatMap(({ name }) => [...addressStatuses(snapshot, name).values()]);
  if (statuses.some(({ decided }) => decided === '')) return undefined;
  const written = egressIPs.flatMap(({ items }) => items.map((item) => item.node));
  return [...new Set([node, ...written, ...statuses.map(({ decided }) => decided)])];
}

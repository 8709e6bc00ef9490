/** Each address that pods may use as their source, and whose pods these are. */
import { parseAddress } from '../core/address.ts';
import type { Claim } from '../core/events/claims.ts';
import type { Refusal } from '../core/events/decision.ts';
import type { EgressIP } from '../core/events/fact.ts';
import type { LabelIndex } from '../services/watcher/selection/by-label.ts';
import { everything, podSelectionOf } from '../services/watcher/selection/selectors.ts';
import type { Snapshot } from './snapshot.ts';
import { egressIPsIn, selectedBy, selectedOf } from './why/selections.ts';

export interface Allowed {
  /** Canonical. */
  readonly address: string;
  /** '' = the EgressIP of the claim does not have the address yet. */
  readonly egressIP: string;
  /** `NAMESPACE/NAME`, or ''. */
  readonly claim: string;
  /** Whether a status has it on a node. */
  readonly assigned: boolean;
  /** Both are absent if a selector is too large for the log. */
  readonly namespaces?: readonly string[];
  readonly podSelector?: string;
}

export interface AllowList {
  /** By EgressIP or claim, so that a failover changes no order. */
  readonly addresses: readonly Allowed[];
  /** A sentence for each address that is left out, or whose pods are unknown. */
  readonly warnings: readonly string[];
}

export function allowListOf(snapshot: Snapshot, index: LabelIndex): AllowList {
  const warnings: string[] = [];
  const namespacesOf = sharedSelections(index);
  const requested = new Set<string>();
  const ofEgressIPs = egressIPsIn(snapshot).flatMap((egressIP) => {
    const { name, claim } = egressIP;
    const { namespaces, podSelector } = selectedOf(egressIP, namespacesOf(egressIP)) ?? {};
    const isKnown = namespaces !== undefined && podSelector !== undefined;
    if (!isKnown) warnings.push(`the selectors of EgressIP ${name} are too large to be known`);
    const owner = { egressIP: name, claim: claim ? `${claim.namespace}/${claim.name}` : '' };
    const { usable, leftOut } = addressesOf(egressIP, refusalsOf(snapshot, egressIP));
    warnings.push(...leftOut);
    for (const address of [...egressIP.addresses, ...usable.keys()])
      requested.add(`${address} ${owner.claim}`);
    return [...usable].map(([address, assigned]): Allowed => {
      return { address, ...owner, assigned, ...(isKnown && { namespaces, podSelector }) };
    });
  });
  const used = new Set(ofEgressIPs.map(({ address }) => address));
  const waiting = [...snapshot].flatMap(({ event }) =>
    event.kind === 'ClaimObserved' ? ofClaim(event.claim, requested, used, warnings) : [],
  );
  const keyOf = ({ egressIP, claim, address }: Allowed): string =>
    `${egressIP} ${claim} ${address}`;
  const addresses = [...ofEgressIPs, ...waiting].sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1));
  return { addresses, warnings };
}

/** EgressIPs with the same selectors share one list, which may have thousands of namespaces. */
function sharedSelections(index: LabelIndex): (of: EgressIP) => readonly string[] | undefined {
  const known = new Map<string, readonly string[] | undefined>();
  return (egressIP) => {
    const key = JSON.stringify([egressIP.namespaceSelector, egressIP.podSelector]);
    return known.getOrInsertComputed(key, () => selectedBy(egressIP, index));
  };
}

function refusalsOf(snapshot: Snapshot, { name, uid }: EgressIP): readonly Refusal[] {
  const event = snapshot.latest('assigner', 'egressip', name)?.event;
  return event?.kind === 'EgressIPDecided' && event.uid === uid ? event.refusals : [];
}

interface Addresses {
  /** Whether each one is assigned. */
  readonly usable: ReadonlyMap<string, boolean>;
  readonly leftOut: readonly string[];
}

/**
 * An address without a node stays, because it returns without notice. So does one that has left
 * only the spec. That of a host or of another EgressIP would let the wrong traffic in.
 */
function addressesOf(
  { name, addresses, items }: EgressIP,
  refusals: readonly Refusal[],
): Addresses {
  const assigned = items.flatMap(({ egressIP }) => parseAddress(egressIP)?.text ?? []);
  const usable = new Map(assigned.map((address) => [address, true]));
  const conflicts = new Map(refusals.filter(isOfAnother).map((one) => [one.address, one.reason]));
  const leftOut: string[] = [];
  for (const text of addresses) {
    const address = parseAddress(text)?.text;
    if (address !== undefined && usable.has(address)) continue;
    const conflict = conflicts.get(address ?? '');
    if (address !== undefined && conflict === undefined) usable.set(address, false);
    else
      leftOut.push(
        `${text} of EgressIP ${name} is left out: ${conflict ?? 'it is not an address'}`,
      );
  }
  return { usable, leftOut };
}

/** In assist, the node that hosted an address last may block it by still listing it. */
const isOfAnother = ({ reason, node, previous, role }: Refusal): boolean =>
  reason === 'AddressInUse' ||
  (reason === 'HostConflict' && (node !== previous || role !== undefined));

/**
 * A claim keeps its addresses while its EgressIP is missing, as after a restore. `requested` has
 * `ADDRESS CLAIM` for those of its EgressIP, and `used` the addresses of all EgressIPs.
 */
function ofClaim(
  { namespace, name, uid, status, podSelector = everything }: Claim,
  requested: ReadonlySet<string>,
  used: ReadonlySet<string>,
  warnings: string[],
): readonly Allowed[] {
  const claim = `${namespace}/${name}`;
  const addresses = (status?.addresses ?? []).flatMap((text) => {
    const address = parseAddress(text)?.text;
    if (requested.has(`${address ?? text} ${claim}`)) return [];
    if (address !== undefined && !used.has(address)) return address;
    const because = address === undefined ? 'it is not an address' : 'AddressInUse';
    warnings.push(`${text} of claim ${claim} is left out: ${because}`);
    return [];
  });
  if (addresses.length === 0) return [];
  const pods = podSelectionOf({ name, uid, namespaceSelector: everything, podSelector })?.pods;
  if (pods === undefined) warnings.push(`the selector of claim ${claim} is too large to be known`);
  const selected = pods && { namespaces: [namespace], podSelector: pods.description };
  const row = { egressIP: '', claim, assigned: false, ...selected };
  return addresses.map((address) => ({ address, ...row }));
}

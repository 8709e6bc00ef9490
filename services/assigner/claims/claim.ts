/** Decides on one claim: it keeps, gets or releases its addresses. */
import { canonicalAddress } from '../../../core/address.ts';
import type { Condition } from '../../../core/events/bgp.ts';
import {
  type Allocation,
  type Claim,
  type ClaimDecided,
  egressIPNameOf,
} from '../../../core/events/claims.ts';
import { list } from '../../../core/sentences.ts';
import { describeIncomplete } from '../assist/obstacles.ts';
import { ownerOf } from '../placement/ownership.ts';
import type { State } from '../state/state.ts';
import { ASK, limitRefusal, podRefusal, rangeRefusal, type Refusal } from './checks.ts';
import { chooseAddresses, NO_NODE, UNAVAILABLE } from './choose.ts';
import { areRecorded, userOf } from './holds.ts';
import { hostsOf, nodesFor } from './hosts.ts';
import type { Entry } from './state.ts';

export interface Verdict extends Pick<ClaimDecided, 'allocation' | 'write' | 'isGranted'> {
  /** Undefined = it is Ready. */
  readonly refusal: Refusal | undefined;
  readonly warning?: Condition | undefined;
  /** The nodes that its EgressIP will need. */
  readonly nodes?: readonly string[];
  readonly isReleasing?: true;
}

export const ASSIGNING: Refusal = {
  reason: 'Assigning',
  message: 'waiting until each address has a node',
};

const refused = (refusal: Refusal): Verdict => ({ write: 'nothing', isGranted: false, refusal });

export function verdictOn(state: State, entry: Entry): Verdict {
  const { observed: claim, egressIP } = entry;
  const granted = claim && grantOf(entry, claim);
  const earlier = granted ?? earlierOf(entry);
  if (earlier === undefined)
    return claim === undefined ? refused(ASSIGNING) : allocate(state, entry, claim);
  if (claim !== undefined && (granted !== undefined || fits(state, entry, claim, earlier)))
    return keep(state, entry, claim, earlier, granted !== undefined || egressIP !== undefined);
  const isHeld = areRecorded(state, entry, earlier);
  if (isHeld && egressIP === undefined) return refused(ASSIGNING);
  return {
    ...refused(ASSIGNING),
    allocation: earlier,
    write: isHeld ? 'delete' : 'nothing',
    isReleasing: true,
  };
}

/** The addresses that this very claim was given. They never change. */
function grantOf({ decided, egressIP }: Entry, claim: Claim): Allocation | undefined {
  const { range, namespaceUid, status, uid } = claim;
  if (
    decided?.uid === uid &&
    decided.isGranted &&
    decided.allocation?.namespaceUid === namespaceUid
  )
    return decided.allocation;
  const addresses = status?.addresses.map(canonicalAddress) ?? [];
  // The fact on a deleted claim may name the successor of its namespace for a moment.
  const own = egressIP?.claim?.namespaceUid ?? namespaceUid;
  return addresses.length === 0 ? undefined : { range, namespaceUid: own, addresses };
}

function earlierOf({ egressIP, decided }: Entry): Allocation | undefined {
  if (egressIP?.claim === undefined) return decided?.allocation;
  const { range, namespaceUid } = egressIP.claim;
  return { range, namespaceUid, addresses: egressIP.addresses.map(canonicalAddress) };
}

/** Whether a claim may take over what was meant for it, or for an earlier one of its name. */
function fits(
  state: State,
  entry: Entry,
  claim: Claim,
  { range, namespaceUid, addresses }: Allocation,
): boolean {
  const own = entry.egressIP && state.egressIPs.get(entry.egressIP.name);
  // A creation that was under way when the log was lost may have given an address twice.
  const isLost = (address: string): boolean =>
    own === undefined
      ? userOf(state, address, entry) !== ''
      : (ownerOf(state, address) ?? own) !== own;
  return (
    range === claim.range &&
    namespaceUid === claim.namespaceUid &&
    addresses.length > 0 &&
    claim.addresses.every((one) => addresses.includes(canonicalAddress(one))) &&
    !addresses.some(isLost)
  );
}

function allocate(state: State, entry: Entry, claim: Claim): Verdict {
  const range = state.claims.layout.ranges.get(claim.range);
  const refusal =
    rangeRefusal(claim, range) ??
    (range && limitRefusal(state, entry, claim, range)) ??
    podRefusal(state, entry, claim);
  if (refusal !== undefined || range === undefined) return refused(refusal ?? ASSIGNING);
  const addresses = chooseAddresses(state, entry, claim, range);
  if ('reason' in addresses) return refused(addresses);
  const verdict = keep(
    state,
    entry,
    claim,
    { range: claim.range, namespaceUid: claim.namespaceUid, addresses },
    false,
  );
  return verdict.write === 'create' ? verdict : refused(verdict.refusal ?? ASSIGNING);
}

function keep(
  state: State,
  entry: Entry,
  claim: Claim,
  earlier: Allocation,
  isGranted: boolean,
): Verdict {
  const { egressIP } = entry;
  const range = state.claims.layout.ranges.get(claim.range);
  const { addresses } = earlier;
  const pods = podRefusal(state, entry, claim);
  // What is invalid or refused is not passed on: the EgressIP keeps what it has.
  const last = egressIP ?? entry.decided?.allocation;
  const podSelector = pods === undefined ? claim.podSelector : last?.podSelector;
  const nodeSelector = range?.invalid === '' ? range.spec.nodeSelector : last?.nodeSelector;
  const allocation = {
    range: claim.range,
    namespaceUid: earlier.namespaceUid,
    addresses,
    ...(podSelector && { podSelector }),
    ...(nodeSelector && { nodeSelector }),
  };
  const warning = isGranted ? warningOf(state, claim, addresses) : undefined;
  const kept = { allocation, isGranted, warning, write: 'update' } as const;
  if (egressIP !== undefined) {
    const placed = new Set(egressIP.items.map((item) => canonicalAddress(item.egressIP)));
    return {
      ...kept,
      refusal:
        pods ??
        (addresses.every((one) => placed.has(one)) ? undefined : unplaced(state, egressIP.name)),
    };
  }
  const refusal = (isGranted ? undefined : rangeRefusal(claim, range)) ?? pods;
  if (refusal !== undefined) return { ...kept, refusal };
  if (addresses.some((one) => userOf(state, one, entry) !== ''))
    return { ...kept, refusal: UNAVAILABLE };
  if (state.egressIPs.get(egressIPNameOf(claim))?.observed !== undefined)
    return { ...kept, refusal: NAME_TAKEN };
  const isStuck = state.roles.chooses === 'built-in' && describeIncomplete(state) !== '';
  const nodes = isStuck ? undefined : nodesFor(state, hostsOf(state, nodeSelector), addresses);
  if (nodes === undefined) return { ...kept, refusal: NO_NODE };
  return { ...kept, write: 'create', refusal: ASSIGNING, nodes };
}

const NAME_TAKEN: Refusal = {
  reason: 'AddressUnavailable',
  message: `an EgressIP that Sluice does not manage has the name for this claim; ${ASK}`,
};

/** The built-in controller needs a moment, and then the decision says `NotAssigned`. */
function unplaced({ egressIPs }: State, name: string): Refusal {
  const reasons = egressIPs.get(name)?.decided?.refusals.map(({ reason }) => reason) ?? [];
  if (reasons.includes('AddressInUse') || reasons.includes('HostConflict')) return UNAVAILABLE;
  return reasons.some((reason) => reason !== 'NotAssigned') ? NO_NODE : ASSIGNING;
}

/** It keeps addresses that it would no longer get. */
function warningOf(
  { claims: { layout } }: State,
  claim: Claim,
  addresses: readonly string[],
): Condition | undefined {
  const range = layout.ranges.get(claim.range);
  if (range !== undefined && range.invalid !== '') return undefined;
  const outside = addresses.filter((one) => layout.groupOf(one)?.range !== claim.range);
  const left =
    outside.length === 0
      ? undefined
      : { reason: 'OutsideRange', message: `range ${claim.range} no longer has ${list(outside)}` };
  const refusal = rangeRefusal(claim, range) ?? left;
  return (
    refusal && {
      type: 'InRange',
      status: 'False',
      reason: refusal.reason,
      message: `the claim keeps its addresses, but ${refusal.message}`,
    }
  );
}

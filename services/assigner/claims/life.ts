/** The life of a claim: its states, and all that leads from one to the next (ADR 78). */
import { canonicalAddress, parseAddress } from '../../../core/address.ts';
import {
  type Allocation,
  type Claim,
  type ClaimDecided,
  egressIPNameOf,
  type Stage,
  type Trial,
} from '../../../core/events/claims.ts';
import type { LabelSelector } from '../../../core/events/fact.ts';
import { compile } from '../../../core/selector.ts';
import { describeIncomplete } from '../assist/obstacles.ts';
import type { State } from '../state/state.ts';
import { limitRefusal, podRefusal, rangeRefusal, type Refusal } from './checks.ts';
import { askRefusal, chooseAddresses, type Choice, replaceAddresses } from './choose.ts';
import {
  ASSIGNING,
  JOINING,
  NAME_TAKEN,
  NO_NODE,
  RELEASING,
  UNAVAILABLE,
  unready,
} from './conditions.ts';
import { grantRefusal } from './grant.ts';
import { areRecorded, tenantOf, userOf } from './holds.ts';
import { hostsOf, nodesFor, selectorOfClaim } from './hosts.ts';
import { addressesIn, type Entry, type Release } from './state.ts';

export interface Verdict extends Pick<ClaimDecided, 'allocation' | 'write' | 'isGranted'> {
  /**
   * `Refused`: it breaks a rule, and has and blocks nothing. A claim that is gone ends here.
   * `Waiting`: for addresses or nodes. It counts for its limit, and reserves what it asks for.
   * `Creating`: it has addresses, but no EgressIP yet, or no longer.
   * `Bound`: its EgressIP exists.
   * `Replacing`: its EgressIP loses an address, once the hold of that address is recorded.
   * `Releasing`: the EgressIP is no longer wanted, and goes once its holds are recorded.
   */
  readonly stage: Stage;
  /** Undefined = it is Ready. */
  readonly refusal: Refusal | undefined;
  readonly trial?: Trial | undefined;
  /** The nodes that its EgressIP will need. */
  readonly nodes?: readonly string[];
  readonly release?: Release;
}

/** The state follows from the cluster and the last decision, so a lost log loses none. */
export function verdictOn(state: State, entry: Entry): Verdict {
  const { observed: claim, egressIP, decided } = entry;
  const granted = claim && grantOf(entry, claim);
  const earlier: Release | undefined = egressIP?.claim
    ? { range: egressIP.claim.range, addresses: addressesIn(egressIP) }
    : decided?.allocation;
  if (claim === undefined) return earlier ? releasing(state, entry, earlier) : NOTHING;
  const addresses =
    granted ?? (earlier && fits(state, entry, claim, earlier) ? earlier.addresses : undefined);
  if (addresses === undefined)
    return earlier ? releasing(state, entry, earlier) : admit(state, entry, claim);
  const choice = { addresses, trial: decided?.uid === claim.uid ? decided.trial : undefined };
  return egressIP === undefined
    ? creating(state, entry, claim, choice, granted !== undefined)
    : bound(state, entry, claim, replaceAddresses(state, entry, claim, choice));
}

const without = (stage: 'Refused' | 'Waiting', refusal: Refusal): Verdict => ({
  stage,
  write: 'nothing',
  isGranted: false,
  refusal,
});

/** All is released. A claim that exists is decided again, as a new one. */
const NOTHING: Verdict = without('Refused', ASSIGNING);

/** The addresses that this very claim was given. */
function grantOf(
  { decided }: Entry,
  { namespaceUid, status, uid }: Claim,
): readonly string[] | undefined {
  if (
    decided?.uid === uid &&
    decided.isGranted &&
    decided.allocation?.namespaceUid === namespaceUid
  )
    return decided.allocation.addresses;
  return status?.addresses.length ? status.addresses.map(canonicalAddress) : undefined;
}

/** Whether a claim may take over what was meant for it, or for an earlier one of its tenant. */
function fits(state: State, entry: Entry, claim: Claim, { range, addresses }: Release): boolean {
  const { key, egressIP, decided } = entry;
  if (!egressIP && (decided?.uid !== claim.uid || decided.stage === 'Releasing')) return false;
  const namespaceUid = decided?.allocation?.namespaceUid ?? '';
  const tenant = egressIP ? tenantOf(key, egressIP) : { claim: key, namespaceUid };
  return (
    range === claim.range &&
    addresses.length > 0 &&
    claim.addresses.every((address) => addresses.includes(canonicalAddress(address))) &&
    !addresses.some((address) => grantRefusal(state, claim, address, { ...tenant, range }))
  );
}

/** From nothing to `Refused`, `Waiting` or `Creating`. */
function admit(state: State, entry: Entry, claim: Claim): Verdict {
  const range = state.claims.layout.ranges.get(claim.range);
  const refusal =
    rangeRefusal(claim, range) ??
    (range && (limitRefusal(state, entry, claim, range) ?? askRefusal(state, claim, range)));
  if (refusal !== undefined || range === undefined) return without('Refused', refusal ?? ASSIGNING);
  const pods = podRefusal(state, entry, claim);
  // In a migration, the claim waits for the address of the EgressIP that has its pods.
  if (pods !== undefined)
    return without(
      pods.reason === 'SelectsSamePods' && claim.addresses.length > 0 ? 'Waiting' : 'Refused',
      pods,
    );
  const choice = chooseAddresses(state, claim, range);
  if ('reason' in choice) return without('Waiting', choice);
  const verdict = creating(state, entry, claim, choice, false);
  return verdict.write === 'create' ? verdict : without('Waiting', verdict.refusal ?? ASSIGNING);
}

function creating(
  state: State,
  entry: Entry,
  claim: Claim,
  { addresses, trial }: Choice,
  isGranted: boolean,
): Verdict {
  const pods = podRefusal(state, entry, claim);
  const allocation = allocationOf(state, entry, claim, addresses, pods);
  const kept = { stage: 'Creating', allocation, isGranted, trial, write: 'update' } as const;
  if (pods !== undefined) return { ...kept, refusal: pods };
  if (addresses.some((one) => userOf(state, one, entry) !== ''))
    return { ...kept, refusal: UNAVAILABLE };
  if (state.egressIPs.get(egressIPNameOf(claim))?.observed !== undefined)
    return { ...kept, refusal: NAME_TAKEN };
  if (state.roles.chooses === 'built-in' && describeIncomplete(state) !== '')
    return { ...kept, refusal: JOINING };
  const nodes = nodesFor(state, hostsOf(state, allocation.nodeSelector), addresses);
  if (nodes === undefined) return { ...kept, refusal: NO_NODE };
  return { ...kept, write: 'create', refusal: ASSIGNING, nodes };
}

/** `Bound`, or `Replacing` while the EgressIP has an address that the claim has not. */
function bound(state: State, entry: Entry, claim: Claim, { addresses, trial }: Choice): Verdict {
  const pods = podRefusal(state, entry, claim);
  const allocation = allocationOf(state, entry, claim, addresses, pods);
  const kept = {
    allocation,
    isGranted: true,
    trial,
    refusal: pods ?? unready(state, entry, addresses),
  };
  const release = releaseOf(
    claim.range,
    addressesIn(entry.egressIP).filter((one) => !addresses.includes(one)),
  );
  if (release.addresses.length === 0) return { ...kept, stage: 'Bound', write: 'update' };
  const write = areRecorded(state, entry, 'Replacing', release) ? 'update' : 'nothing';
  return { ...kept, stage: 'Replacing', write, release };
}

function releasing(state: State, entry: Entry, earlier: Release): Verdict {
  const { egressIP, decided } = entry;
  const release = releaseOf(earlier.range, earlier.addresses);
  const isRecorded = areRecorded(state, entry, 'Releasing', release);
  if (isRecorded && egressIP === undefined) return NOTHING;
  const { namespaceUid = '', keyDigest } = egressIP?.claim ?? decided?.allocation ?? {};
  const allocation = { ...release, namespaceUid, ...(keyDigest && { keyDigest }) };
  const write = isRecorded ? 'delete' : 'nothing';
  return { stage: 'Releasing', allocation, write, isGranted: false, refusal: RELEASING, release };
}

const releaseOf = (range: string, all: readonly string[]): Release => ({
  range,
  addresses: all.filter((one) => parseAddress(one) !== undefined),
});

/** What is invalid or refused is not passed on: the EgressIP keeps what it has. */
function allocationOf(
  state: State,
  { key, egressIP, decided }: Entry,
  claim: Claim,
  addresses: readonly string[],
  pods: Refusal | undefined,
): Allocation {
  const range = state.claims.layout.ranges.get(claim.range);
  const last = egressIP ?? decided?.allocation;
  const podSelector = pods === undefined ? claim.podSelector : usable(last?.podSelector);
  const pool = range?.invalid === '' ? range.spec.nodeSelector : last?.nodeSelector;
  const nodeSelector = pool && selectorOfClaim(state, key, pool);
  return {
    range: claim.range,
    namespaceUid: claim.namespaceUid,
    addresses,
    ...(claim.receipt?.hasKey && { keyDigest: claim.receipt.keyDigest }),
    ...(podSelector && { podSelector }),
    ...(nodeSelector && { nodeSelector }),
  };
}

/** Version 0.3.0 passed on some selectors that can keep `ovnkube-node` from starting. */
const usable = (selector: LabelSelector | undefined): LabelSelector | undefined =>
  selector && compile(selector).problem !== undefined
    ? { matchLabels: { 'sluice.dev/no-pod': 'true' }, matchExpressions: [] }
    : selector;

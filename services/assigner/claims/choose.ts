/** Chooses addresses: those that a claim is handed, asks for or had, or the lowest free ones. */
import { canonicalAddress } from '../../../core/address.ts';
import {
  type Claim,
  claimKey,
  MOST_GROUPS,
  restoreAnnotations,
  type Trial,
} from '../../../core/events/claims.ts';
import type { State } from '../state/state.ts';
import { addressOf, within } from './blocks.ts';
import { ASK, rangeRefusal, type Refusal } from './checks.ts';
import { ALL_HELD, cloudRefusal, NO_NODE } from './conditions.ts';
import { grantRefusal } from './grant.ts';
import { areAllHeld, askedBy, ownHolds } from './holds.ts';
import { hostsOf } from './hosts.ts';
import type { GroupLayout, RangeLayout } from './layout.ts';
import type { Entry } from './state.ts';

export interface Choice {
  readonly addresses: readonly string[];
  readonly trial: Trial | undefined;
}

/** Of one namespace, so that a fault of the cloud does not use up a range. */
const MOST_REFUSED = 8;

/** The cloud would say the same about any other address. */
const NOT_THE_ADDRESS =
  /limit|quota|throttl|capacity|authori[sz]|forbidden|denied|credential|time(d ?)?out|deadline/i;

/** The tenant of a copy may not know that it asks for the addresses of the original. */
function withAdvice(claim: Claim, refusal: Refusal): Refusal {
  if (refusal === ALL_HELD || askedBy(claim).length <= claim.addresses.length) return refusal;
  const advice = `to take other addresses, remove the annotation ${restoreAnnotations.addresses}`;
  return { ...refusal, message: `${refusal.message}; ${advice}` };
}

/** Why the claim may not even wait for what it asks for. */
export function askRefusal(state: State, claim: Claim, range: RangeLayout): Refusal | undefined {
  const asked = askedBy(claim);
  const outside = asked
    .map((address) => grantRefusal(state, claim, address))
    .find((refusal) => refusal?.reason === 'InvalidAddresses');
  if (outside !== undefined) return withAdvice(claim, outside);
  const groupOf = (address: string): unknown => state.claims.layout.groupOf(address) ?? address;
  if (new Set(asked.map(groupOf)).size < asked.length) {
    const message = `ask for at most one address of each group of range ${claim.range}`;
    return withAdvice(claim, { reason: 'InvalidAddresses', message });
  }
  // A claim that asks for new addresses each time would leave a hold each time.
  const own = ownHolds(state.claims, claim);
  const due = [...own, ...(range.handedTo.get(claimKey(claim)) ?? [])];
  const fresh = asked.filter((address) => !due.includes(address)).map(groupOf);
  const left = own.find((address) => fresh.includes(groupOf(address)));
  const message = `${left} is still held for this claim; ask for it, or ${ASK} to end the hold`;
  return left === undefined ? undefined : withAdvice(claim, { reason: 'TooManyHolds', message });
}

export function chooseAddresses(state: State, claim: Claim, range: RangeLayout): Choice | Refusal {
  const { claims } = state;
  const asked = askedBy(claim);
  const own = ownHolds(claims, claim).filter((one) => !range.handOver.has(one));
  const handed = range.handedTo.get(claimKey(claim)) ?? [];
  const wanted = [...claim.addresses.map(canonicalAddress), ...handed, ...asked, ...own];
  // A restored claim keeps what its range has lost, as the original would have.
  const fixed = asked.some((one) => claims.layout.groupOf(one)?.range !== claim.range)
    ? asked
    : range.groups.map(
        (group) => wanted.find((one) => claims.layout.groupOf(one) === group) ?? group,
      );
  const addresses: string[] = [];
  for (const wish of fixed) {
    const address = typeof wish === 'string' ? wish : lowestFree(state, claim, range, wish);
    if (typeof address !== 'string') return address;
    const refusal = grantRefusal(state, claim, address);
    if (refusal !== undefined) return withAdvice(claim, refusal);
    addresses.push(address);
  }
  const untried = state.cloud ? addresses.filter((one) => !wanted.includes(one)) : [];
  return { addresses, trial: untried.length === 0 ? undefined : { untried, refused: [] } };
}

/** The only two ways in which an address of a claim changes: a hand-over, and a cloud's refusal. */
export function replaceAddresses(state: State, entry: Entry, claim: Claim, now: Choice): Choice {
  const { layout, leftBy } = state.claims;
  const placed = entry.egressIP?.items.map(({ egressIP }) => canonicalAddress(egressIP)) ?? [];
  const untried = new Set(now.trial?.untried).difference(new Set(placed));
  const refused = [...(now.trial?.refused ?? [])];
  const range = layout.ranges.get(claim.range);
  const isOpen = range !== undefined && rangeRefusal(claim, range) === undefined;
  const addresses = withHanded(state, claim, now.addresses).map((address) => {
    const why = untried.has(address) ? cloudRefusal(state, entry, address) : '';
    const group = why === '' || NOT_THE_ADDRESS.test(why) ? undefined : layout.groupOf(address);
    if (!isOpen || group?.range !== claim.range) return address;
    const skipped = leftBy.get(claim.namespaceUid)?.filter((one) => one.state === 'refused') ?? [];
    if (Math.max(refused.length, skipped.length) >= MOST_REFUSED) return address;
    const next = lowestFree(state, claim, range, group);
    if (typeof next !== 'string') return address;
    refused.push(address);
    untried.add(next);
    return next;
  });
  const trial = { untried: addresses.filter((one) => untried.has(one)), refused };
  return { addresses, trial: trial.untried.length === 0 ? undefined : trial };
}

/** A handed address replaces that of its group, or one of its family that the range has lost. */
function withHanded(state: State, claim: Claim, now: readonly string[]): readonly string[] {
  const { layout } = state.claims;
  const handed = layout.ranges.get(claim.range)?.handedTo.get(claimKey(claim)) ?? [];
  const pinned = [...claim.addresses.map(canonicalAddress), ...handed];
  return handed.reduce((addresses, address) => {
    const group = layout.groupOf(address);
    if (group === undefined || grantRefusal(state, claim, address)) return addresses;
    const isLost = (one: string): boolean =>
      layout.groupOf(one)?.range !== claim.range && one.includes(':') === address.includes(':');
    const old = addresses.find((one) => layout.groupOf(one) === group) ?? addresses.find(isLost);
    if (old === undefined) return [...addresses, address].slice(0, MOST_GROUPS);
    return pinned.includes(old) ? addresses : addresses.with(addresses.indexOf(old), address);
  }, now);
}

/** It goes on where the last search ended, so each taken address is passed once. */
function lowestFree(
  state: State,
  claim: Claim,
  range: RangeLayout,
  group: GroupLayout,
): string | Refusal {
  const { claims } = state;
  const blocks = within(group.blocks, hostsOf(state, range.spec.nodeSelector).working);
  if (blocks.length === 0 && group.blocks.length > 0) return NO_NODE;
  if (areAllHeld(claims, group.range)) return { ...ALL_HELD, reason: 'RangeFull' };
  const isFree = (address: string): boolean =>
    !claims.allocated.has(address) &&
    ![...claims.asked.of(address)].some(({ observed }) => observed?.range === group.range) &&
    grantRefusal(state, claim, address) === undefined;
  let next = claims.lowest.get(group) ?? 0n;
  for (const { first, last } of blocks) {
    if (next < first) next = first;
    while (next <= last && !isFree(addressOf(next).text)) next++;
    claims.lowest.set(group, next);
    if (next <= last) return addressOf(next).text;
  }
  const message = `range ${group.range} has no free address; ${ASK} to add some`;
  return { reason: 'RangeFull', message };
}

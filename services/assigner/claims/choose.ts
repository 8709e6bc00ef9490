/** Chooses the addresses of a new claim: those it asks for or had, or the lowest free ones. */
import { parseAddress } from '../../../core/address.ts';
import type { Claim } from '../../../core/events/claims.ts';
import type { State } from '../state/state.ts';
import { addressOf, type Block, within } from './blocks.ts';
import { ASK, type Refusal } from './checks.ts';
import { userOf } from './holds.ts';
import { hostsOf } from './hosts.ts';
import type { GroupLayout, RangeLayout } from './layout.ts';
import type { Entry } from './state.ts';

export const NO_NODE: Refusal = {
  reason: 'NoNode',
  message: `no node can host the addresses now; wait, or ${ASK}`,
};

export const UNAVAILABLE: Refusal = {
  reason: 'AddressUnavailable',
  message: `an address of this claim is used or held by others; ${ASK}, or claim another`,
};

export function chooseAddresses(
  state: State,
  entry: Entry,
  claim: Claim,
  range: RangeLayout,
): readonly string[] | Refusal {
  const { claims } = state;
  const hosts = hostsOf(state, range.spec.nodeSelector);
  const areAllHeld = (claims.ranges.get(claim.range)?.decided?.status.allHeldSinceMs ?? 0) > 0;
  const own = (claims.heldIn.get(claim.namespaceUid) ?? [])
    .filter((one) => one.claim === entry.key)
    .map(({ address }) => address);
  const isHeld = (address: string): boolean =>
    !range.endHolds.has(address) &&
    (areAllHeld || claims.holds.has(address) || claims.others.has(address));
  const isFree = (address: string): boolean =>
    userOf(state, address) === '' &&
    !hosts.reserved.has(address) &&
    (own.includes(address) || !isHeld(address));
  const groupOf = (address: string): GroupLayout | undefined => claims.layout.groupOf(address);
  const asked = claim.addresses.map((text) => parseAddress(text)?.text ?? text);
  const askedIn = new Set(asked.map(groupOf).filter((group) => group?.range === claim.range));
  if (askedIn.size < asked.length) {
    const message = `ask for at most one address of each group of range ${claim.range}`;
    return { reason: 'InvalidAddresses', message };
  }
  // A claim that asks for new addresses each time would leave a hold each time.
  const left = own.find((one) => !asked.includes(one) && askedIn.has(groupOf(one)));
  if (left !== undefined)
    return {
      reason: 'TooManyHolds',
      message: `${left} is still held for this claim; ask for it, or ${ASK} to end the hold`,
    };
  const chosen: string[] = [];
  for (const group of range.groups) {
    const fixed = [...asked, ...own].find((one) => groupOf(one) === group);
    if (fixed !== undefined && !isFree(fixed)) return UNAVAILABLE;
    const address = fixed ?? lowestFree(state, group, within(group.blocks, hosts.working), isFree);
    if (address !== undefined) chosen.push(address);
    else if (within(group.blocks, hosts.working).length === 0 && group.blocks.length > 0)
      return NO_NODE;
    else
      return {
        reason: 'RangeFull',
        message: `range ${claim.range} has no free address; ${ASK} to add some`,
      };
  }
  return chosen;
}

/** It goes on where the last search ended, so each taken address is passed once. */
function lowestFree(
  { claims }: State,
  group: GroupLayout,
  blocks: readonly Block[],
  isFree: (address: string) => boolean,
): string | undefined {
  if ((claims.ranges.get(group.range)?.decided?.status.allHeldSinceMs ?? 0) > 0) return undefined;
  let next = claims.lowest.get(group) ?? 0n;
  let found: string | undefined;
  for (const { first, last } of blocks) {
    if (next < first) next = first;
    while (next <= last && !isFree(addressOf(next).text)) next++;
    if (next > last) continue;
    found = addressOf(next).text;
    break;
  }
  claims.lowest.set(group, next);
  return found;
}

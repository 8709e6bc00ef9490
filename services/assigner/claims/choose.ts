/** Chooses addresses: those that a claim is handed, asks for or had, or the lowest free ones. */
import { canonicalAddress } from '../../../core/address.ts';
import { type Claim, claimKey, MOST_GROUPS, type Trial } from '../../../core/events/claims.ts';
import type { State } from '../state/state.ts';
import { addressOf, within } from './blocks.ts';
import { ASK, orRemoveReceipt, rangeRefusal, type Refusal } from './checks.ts';
import { cloudRefusal, describeEarlier, NO_NODE, UNAVAILABLE } from './conditions.ts';
import { askedBy, isSameTenant, ownHolds, userOf } from './holds.ts';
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

/** The rule: an address changes its tenant only after its hold, or by an administrator's word. */
function mayGet(state: State, range: RangeLayout, address: string, claim?: Claim): boolean {
  const { ledger, ranges, asked } = state.claims;
  if (userOf(state, address) !== '') return false;
  if (hostsOf(state, range.spec.nodeSelector).reserved.has(address)) return false;
  const receiver = range.handOver.get(address);
  if (receiver !== undefined) return claim !== undefined && receiver === claimKey(claim);
  if (claim === undefined && asked.has(address)) return false;
  if (range.endHolds.has(address)) return true;
  const last = ledger.get(address);
  if (last !== undefined)
    return last.state === 'held' && claim !== undefined && isSameTenant(last, claim);
  return !ranges.get(range.spec.name)?.decided?.status.allHeldSinceMs;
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
  for (const one of fixed) {
    const address =
      typeof one === 'string'
        ? fixedAddress(state, claim, range, one)
        : lowestFree(state, range, one);
    if (typeof address !== 'string') return address;
    addresses.push(address);
  }
  const untried = state.cloud ? addresses.filter((one) => !wanted.includes(one)) : [];
  return { addresses, trial: untried.length === 0 ? undefined : { untried, refused: [] } };
}

function fixedAddress(
  state: State,
  claim: Claim,
  range: RangeLayout,
  address: string,
): string | Refusal {
  if (mayGet(state, range, address, claim)) return address;
  const last = state.claims.ledger.get(address);
  const isEarlier =
    last?.claim === claimKey(claim) && last.state === 'held' && !isSameTenant(last, claim);
  const message = isEarlier ? describeEarlier(address) : UNAVAILABLE.message;
  return { ...UNAVAILABLE, message: message + orRemoveReceipt(claim) };
}

/** The only two ways in which an address of a claim changes: a hand-over, and a cloud's refusal. */
export function replaceAddresses(state: State, entry: Entry, claim: Claim, now: Choice): Choice {
  const { layout, leftBy } = state.claims;
  const placed = entry.egressIP?.items.map(({ egressIP }) => canonicalAddress(egressIP)) ?? [];
  const untried = new Set(now.trial?.untried).difference(new Set(placed));
  const refused = [...(now.trial?.refused ?? [])];
  const range = layout.ranges.get(claim.range);
  const isOpen = range !== undefined && rangeRefusal(claim, range) === undefined;
  const addresses = (isOpen ? withHanded(state, claim, range, now.addresses) : now.addresses).map(
    (address) => {
      const why = untried.has(address) ? cloudRefusal(state, entry, address) : '';
      const group = why === '' || NOT_THE_ADDRESS.test(why) ? undefined : layout.groupOf(address);
      if (!isOpen || group?.range !== claim.range) return address;
      const skipped =
        leftBy.get(claim.namespaceUid)?.filter((one) => one.state === 'refused') ?? [];
      if (Math.max(refused.length, skipped.length) >= MOST_REFUSED) return address;
      const next = lowestFree(state, range, group);
      if (typeof next !== 'string') return address;
      refused.push(address);
      untried.add(next);
      return next;
    },
  );
  const trial = { untried: addresses.filter((one) => untried.has(one)), refused };
  return { addresses, trial: trial.untried.length === 0 ? undefined : trial };
}

/** A handed address replaces that of its group, or one of its family that the range has lost. */
function withHanded(
  state: State,
  claim: Claim,
  range: RangeLayout,
  now: readonly string[],
): readonly string[] {
  const { layout } = state.claims;
  const handed = range.handedTo.get(claimKey(claim)) ?? [];
  const pinned = [...claim.addresses.map(canonicalAddress), ...handed];
  return handed.reduce((addresses, address) => {
    const group = layout.groupOf(address);
    if (group?.range !== claim.range || !mayGet(state, range, address, claim)) return addresses;
    const isLost = (one: string): boolean =>
      layout.groupOf(one)?.range !== claim.range && one.includes(':') === address.includes(':');
    const old = addresses.find((one) => layout.groupOf(one) === group) ?? addresses.find(isLost);
    if (old === undefined) return [...addresses, address].slice(0, MOST_GROUPS);
    return pinned.includes(old) ? addresses : addresses.with(addresses.indexOf(old), address);
  }, now);
}

/** It goes on where the last search ended, so each taken address is passed once. */
function lowestFree(state: State, range: RangeLayout, group: GroupLayout): string | Refusal {
  const { claims } = state;
  const blocks = within(group.blocks, hostsOf(state, range.spec.nodeSelector).working);
  if (blocks.length === 0 && group.blocks.length > 0) return NO_NODE;
  const message = `range ${group.range} has no free address; ${ASK} to add some`;
  const full = { reason: 'RangeFull', message };
  if (claims.ranges.get(group.range)?.decided?.status.allHeldSinceMs) return full;
  let next = claims.lowest.get(group) ?? 0n;
  let found: string | undefined;
  for (const { first, last } of blocks) {
    if (next < first) next = first;
    while (next <= last && !mayGet(state, range, addressOf(next).text)) next++;
    if (next > last) continue;
    found = addressOf(next).text;
    break;
  }
  claims.lowest.set(group, next);
  return found ?? full;
}

/** Who has an address, and which released addresses nobody else may get yet. */
import {
  type Allocation,
  egressIPNameOf,
  claimOfKey,
  type Hold,
  MOST_HOLDS,
  type RangeStatus,
  textOfClaimKey,
} from '../../../core/events/claims.ts';
import type { State } from '../state/state.ts';
import type { RangeLayout } from './layout.ts';
import type { Claims, Entry } from './state.ts';

/** `claim shop/web`, `egressip/web`, `node/worker-1`, `gateway`; '' = nobody but `own`. */
export function userOf(state: State, address: string, own?: Entry): string {
  for (const { key } of state.claims.allocated.of(address))
    if (key !== own?.key) return `claim/${textOfClaimKey(key)}`;
  for (const { name, observed } of state.requesters.of(address)) {
    const claim = observed?.claim;
    if (claim === undefined) return `egressip/${name}`;
    if (own === undefined || name !== egressIPNameOf(claimOfKey(own.key)))
      return `claim/${claim.namespace}/${claim.name}`;
  }
  // A node may list an address that it has hosted for the claim, and so may the cloud.
  if (own?.addresses.includes(address) === true) return '';
  for (const { name } of state.hostAddresses.of(address)) return `node/${name}`;
  for (const { reserved } of state.reservedAddresses.of(address))
    return reserved.get(address) ?? '';
  return state.cloudConfigs.has(address) ? 'cloud' : '';
}

export const endMs = ({ spec }: RangeLayout, sinceMs: number): number =>
  spec.holdForMs < 0 ? Infinity : sinceMs + spec.holdForMs;

const mayHold = ({ spec, endHolds }: RangeLayout, address: string): boolean =>
  spec.holdForMs !== 0 && !endHolds.has(address);

/** The range whose status has the hold of an address that a claim releases. */
function holderOf(
  { layout }: Claims,
  address: string,
  { range }: Allocation,
): RangeLayout | undefined {
  const holder = layout.ranges.get(layout.groupOf(address)?.range ?? range);
  return holder && mayHold(holder, address) ? holder : undefined;
}

/** Traffic flows until the EgressIP is gone. If that takes a minute, the hold begins anew. */
const isRecent = ({ nowMs }: State, sinceMs: number): boolean => nowMs - sinceMs < 60_000;

/** Whether the cluster has the holds of these addresses, so that their EgressIP may go. */
export function areRecorded(state: State, entry: Entry, allocation: Allocation): boolean {
  return allocation.addresses.every((address) => {
    const holder = holderOf(state.claims, address, allocation);
    if (holder === undefined || userOf(state, address, entry) !== '') return true;
    const { observed, decided } = state.claims.ranges.get(holder.spec.name) ?? {};
    const sinceMs = state.claims.holds.get(address)?.sinceMs;
    const [written, wanted] = [observed?.status, decided?.status];
    if (sinceMs !== undefined)
      return isRecent(state, sinceMs) && recordedIn(written).get(address) === sinceMs;
    return (wanted?.allHeldSinceMs ?? 0) > 0 && written?.allHeldSinceMs === wanted?.allHeldSinceMs;
  });
}

/** A status never changes, and thousands of claims may ask about one. */
const recorded = new WeakMap<RangeStatus, ReadonlyMap<string, number>>();

function recordedIn(status: RangeStatus | undefined): ReadonlyMap<string, number> {
  if (status === undefined) return new Map();
  const times =
    recorded.get(status) ?? new Map(status.holds.map((one) => [one.address, one.sinceMs]));
  recorded.set(status, times);
  return times;
}

export type Holds = Pick<RangeStatus, 'holds' | 'allHeldSinceMs'>;

/** What the cluster has recorded and what was decided, with the releases since, until they end. */
export function holdsOf(state: State, range: RangeLayout): Holds {
  const { claims, nowMs } = state;
  const { name, uid } = range.spec;
  const { observed, decided } = claims.ranges.get(name) ?? {};
  const own = decided?.uid === uid ? decided.status : undefined;
  const records = [observed?.status, own].filter((one) => one !== undefined);
  const known = new Map(records.flatMap(({ holds }) => holds).map((one) => [one.address, one]));
  const sinceMs = Math.ceil(nowMs / 1_000) * 1_000;
  const dropped = [...((own ?? observed?.status)?.others ?? [])];
  for (const [address, of] of claims.others) if (of === name) dropped.push(address);
  for (const address of dropped)
    if (!state.requesters.has(address))
      known.set(address, { address, sinceMs, claim: '', namespaceUid: '' });
  const holds = new Map(
    [...known].filter(
      ([address, one]) =>
        mayHold(range, address) && endMs(range, one.sinceMs) > nowMs && !isTaken(state, one),
    ),
  );
  for (const [entry, allocation] of claims.releasing)
    for (const address of allocation.addresses) {
      if (holderOf(claims, address, allocation) !== range || userOf(state, address, entry) !== '')
        continue;
      // A hold that only an outdated status has may be of an earlier release of the address.
      const before = recordedIn(own ?? observed?.status).get(address) ?? -Infinity;
      const { namespaceUid } = allocation;
      holds.set(address, {
        address,
        sinceMs: isRecent(state, before) ? before : sinceMs,
        claim: entry.key,
        namespaceUid,
      });
    }
  return limited(
    [...holds.values()],
    range,
    nowMs,
    Math.max(0, ...records.map((one) => one.allHeldSinceMs)),
  );
}

/** Until its own claim is granted the address again, that claim may still be releasing it. */
function isTaken(state: State, { address, claim }: Hold): boolean {
  if (!state.requesters.has(address) && !state.claims.allocated.has(address)) return false;
  const own = state.claims.entries.get(claim);
  return own?.decided?.isGranted === true || userOf(state, address, own) !== '';
}

/** Holds that do not fit into the status are replaced by one on all free addresses. */
function limited(all: Hold[], range: RangeLayout, nowMs: number, allSinceMs: number): Holds {
  all.sort((a, b) => a.sinceMs - b.sinceMs || (a.address < b.address ? -1 : 1));
  const sinceMs = Math.max(allSinceMs, all.length > MOST_HOLDS ? (all.at(-1)?.sinceMs ?? 0) : 0);
  return {
    holds: all.slice(0, MOST_HOLDS).sort((a, b) => (a.address < b.address ? -1 : 1)),
    allHeldSinceMs: range.spec.holdForMs !== 0 && endMs(range, sinceMs) > nowMs ? sinceMs : 0,
  };
}

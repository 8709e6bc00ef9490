/**
 * Works out who has or had each address, from the records of all ranges. A hold belongs to its
 * address: it is kept by the range that has the address now, or else where it was.
 */
import { parseAddress } from '../../../core/address.ts';
import { MOST_HOLDS, type Range } from '../../../core/events/claims.ts';
import type { State } from '../state/state.ts';
import { endMs, homeOf, isRecent, mayHold, tenantOf, userOf } from './holds.ts';
import { parseRecord, type Tenancy, type Tenant } from './record.ts';
import { addressesIn, type Entry, type RangeEntry } from './state.ts';

type Ledger = Map<string, Tenancy>;

/** The tenant of an EgressIP that an administrator has made. */
const OTHERS: Tenant = { claim: '', namespaceUid: '' };

const wholeSecond = ({ nowMs }: State): number => Math.ceil(nowMs / 1_000) * 1_000;

export interface Account {
  readonly ledger: ReadonlyMap<string, Tenancy>;
  /** By range: since when all its free addresses are held, because some holds are not known. */
  readonly allHeld: ReadonlyMap<string, number>;
}

export function accountOf(state: State): Account {
  const { claims, nowMs } = state;
  const before = recalled(state);
  const ledger = uses(state, before);
  const sinceMs = wholeSecond(state);
  const put = (one: Tenancy): void => {
    const range = homeOf(claims, one.address, one.range);
    if (mayHold(claims, range, one.address) && endMs(claims, range, one.sinceMs) > nowMs)
      ledger.set(one.address, { ...one, range });
  };
  for (const one of before.values()) {
    if (one.state === 'refused') skip(state, ledger, one);
    else if (one.state === 'held' && !isTaken(state, one)) put(one);
    else if (one.state === 'used' && !ledger.has(one.address))
      put({ ...one, state: 'held', sinceMs });
  }
  for (const [entry, { addresses, range }] of claims.releasing)
    for (const address of addresses) {
      if (userOf(state, address, entry) !== '') continue;
      const known = before.get(address);
      const own = known?.claim === entry.key ? known : undefined;
      const one = { address, range, ...tenantIn(entry, own) };
      if (entry.decided?.trial?.refused.includes(address))
        skip(state, ledger, { ...one, state: 'refused', sinceMs: 0 });
      else
        put({
          ...one,
          state: 'held',
          sinceMs: own && isRecent(state, own.sinceMs) ? own.sinceMs : sinceMs,
        });
    }
  return { ledger, allHeld: allHeldOf(state, before, ledger) };
}

/** The publisher has verified the labels of an EgressIP, but not what was only decided. */
function tenantIn({ key, egressIP, decided, observed }: Entry, known: Tenant | undefined): Tenant {
  if (egressIP !== undefined) return tenantOf(key, egressIP);
  const tenant: Partial<Tenant> | undefined = known?.claim === key ? known : decided?.allocation;
  const { namespaceUid = observed?.namespaceUid ?? '', keyDigest, createdMs } = tenant ?? {};
  return { claim: key, namespaceUid, keyDigest, createdMs };
}

function uses({ claims, egressIPs }: State, before: Ledger): Ledger {
  const ledger: Ledger = new Map();
  const use = (address: string, tenant: Tenant, last = before.get(address)?.range ?? ''): void => {
    const range = homeOf(claims, address, last);
    if (range !== '' && parseAddress(address) !== undefined)
      ledger.set(address, { address, range, state: 'used', sinceMs: 0, ...tenant });
  };
  for (const entry of claims.entries.values()) {
    const { egressIP, decided, observed } = entry;
    const granted = decided?.isGranted === false ? [] : entry.addresses;
    for (const address of new Set([...addressesIn(egressIP), ...granted]))
      use(address, tenantIn(entry, before.get(address)), egressIP?.claim?.range ?? observed?.range);
  }
  for (const { observed, requested } of claims.ranges.size === 0 ? [] : egressIPs.values())
    if (observed?.claim === undefined) for (const address of requested.keys()) use(address, OTHERS);
  return ledger;
}

/** A refusal counts until an administrator ends it, or the address gets another user. */
function skip(state: State, ledger: Ledger, one: Tenancy): void {
  const { layout } = state.claims;
  const range = layout.groupOf(one.address)?.range;
  if (range === undefined || layout.ranges.get(range)?.endHolds.has(one.address)) return;
  if (!isTaken(state, one)) ledger.set(one.address, { ...one, range });
}

/** Until its own claim is granted the address again, that claim may still be releasing it. */
function isTaken({ claims, requesters }: State, { address, claim }: Tenancy): boolean {
  const own = claims.entries.get(claim)?.egressIP?.name;
  return (
    [...requesters.of(address)].some(({ name }) => name !== own) ||
    [...claims.allocated.of(address)].some(
      ({ decided }) => decided?.isGranted && decided.allocation?.addresses.includes(address),
    )
  );
}

/** The status is written first, and also by version 0.3.0. The record knows more of each tenant. */
function tenanciesIn(range: string, of: Pick<Range, 'record' | 'status'> = {}): Ledger {
  const all = new Map(parseRecord(range, of.record).tenancies.map((one) => [one.address, one]));
  for (const address of of.status?.others ?? [])
    all.set(address, { address, range, state: 'used', sinceMs: 0, ...OTHERS });
  for (const hold of of.status?.holds ?? []) {
    const known = all.get(hold.address);
    const isSame = known?.claim === hold.claim && known.namespaceUid === hold.namespaceUid;
    all.set(hold.address, { ...(isSame && known), ...hold, range, state: 'held' });
  }
  return all;
}

export const isRestored = ({ observed }: RangeEntry): boolean =>
  Boolean(observed?.record) &&
  parseRecord('', observed?.record?.split('\n', 1)[0]).uid !== observed?.uid;

/** What the cluster has recorded, and over that, what was decided since. */
export function recalled({ claims }: State): Ledger {
  const ledger: Ledger = new Map();
  for (const [name, range] of claims.ranges) {
    const isNews = range.decided?.record === undefined || isRestored(range);
    for (const one of tenanciesIn(name, range.observed).values())
      if (
        one.state === 'held'
          ? one.sinceMs > (ledger.get(one.address)?.sinceMs ?? 0)
          : isNews && !ledger.has(one.address)
      )
        ledger.set(one.address, one);
  }
  for (const [name, { decided }] of claims.ranges)
    for (const one of tenanciesIn(name, decided).values()) {
      const known = ledger.get(one.address);
      const isSame = known?.claim === one.claim && known.namespaceUid === one.namespaceUid;
      ledger.set(
        one.address,
        isSame ? { ...one, keyDigest: one.keyDigest ?? known.keyDigest } : one,
      );
    }
  // A record may have had no room for these.
  for (const one of claims.ledger.values()) if (one.state !== 'held') ledger.set(one.address, one);
  return ledger;
}

function allHeldOf(state: State, before: Ledger, ledger: Ledger): ReadonlyMap<string, number> {
  const { claims, nowMs } = state;
  const times = new Map<string, number>();
  const raise = (name: string, sinceMs = 0): void => {
    const lasts = endMs(claims, name, sinceMs) > Math.max(nowMs, sinceMs);
    if (lasts && sinceMs > (times.get(name) ?? 0)) times.set(name, sinceMs);
  };
  for (const [name, range] of claims.ranges) {
    const { observed, decided } = range;
    for (const one of [observed, decided]) raise(name, one?.status?.allHeldSinceMs);
    const isLacking = isRestored(range) && !parseRecord(name, observed?.record).isComplete;
    if (isLacking && !times.has(name)) raise(name, wholeSecond(state));
  }
  const holds = [...ledger.values()].filter((one) => one.state === 'held');
  for (const { address, range } of holds) raise(range, times.get(before.get(address)?.range ?? ''));
  // A time that changed with each decision would never be seen as written.
  for (const [name, own] of Map.groupBy(holds, ({ range }) => range))
    if (own.length > MOST_HOLDS && !isRecent(state, times.get(name) ?? 0))
      raise(name, wholeSecond(state));
  return times;
}

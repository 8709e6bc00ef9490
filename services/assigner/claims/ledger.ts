/**
 * Works out who has or had each address, from the records of all ranges. A hold belongs to its
 * address: it is kept by the range that has the address now, or else where it was.
 */
import { parseAddress } from '../../../core/address.ts';
import { sealOf } from '../../../core/events/claim-status.ts';
import type { Range, Tenant } from '../../../core/events/claims.ts';
import type { State } from '../state/state.ts';
import { endMs, homeOf, isRecent, mayHold, tenantOf, userOf, wholeSecond } from './holds.ts';
import { isRestored, parseRecord } from './record.ts';
import { addressesIn, type Entry, NOBODY, type Tenancy } from './state.ts';

type Ledger = ReadonlyMap<string, Tenancy>;
type Stored = Pick<Range, 'record' | 'status'>;
type Source = (state: State, before: Ledger) => Iterable<Tenancy>;

/** The precedence: each source overrides those above it. A tenant can write none of them. */
const sources: Readonly<Record<'past' | 'present', readonly Source[]>> = {
  past: [
    inCluster, // The records of the ranges, and over them their statuses.
    onLog, // The last decisions on the ranges, which may not be written yet.
    inMemory, // The last uses and refusals, with the names for which a record has no room.
  ],
  present: [
    ended, // What was in use is held from now on, unless a later source has it.
    inUse, // The EgressIPs, and what claims were granted.
    lasting, // The holds and refusals of the past whose address nobody else has taken.
    released, // What claims are giving up.
  ],
};

export function recalled(state: State): Ledger {
  const ledger = new Map<string, Tenancy>();
  for (const source of sources.past) override(ledger, source(state, ledger));
  return ledger;
}

export function ledgerOf(state: State): Ledger {
  const before = recalled(state);
  const ledger = new Map<string, Tenancy>();
  for (const source of sources.present)
    for (const tenancy of source(state, before)) ledger.set(tenancy.address, tenancy);
  return ledger;
}

/** A status has no proof of a tenant, so it keeps that of the same tenancy in a record. */
function override(ledger: Map<string, Tenancy>, tenancies: Iterable<Tenancy>): Ledger {
  for (const next of tenancies) {
    const known =
      (next.keyDigest ?? next.createdMs ?? next.seal) ? undefined : ledger.get(next.address);
    const isSame = known?.claim
      ? known.claim === next.claim && known.namespaceUid === next.namespaceUid
      : next.state === 'held' && known?.sinceMs === next.sinceMs;
    const { keyDigest, createdMs, seal } = known ?? next;
    ledger.set(next.address, isSame ? { ...next, keyDigest, createdMs, seal } : next);
  }
  return ledger;
}

/** The status is written first, and also by version 0.3.0. */
function* storedIn(
  range: string,
  withUses: boolean,
  { record = '', status }: Stored = {},
): Generator<Tenancy> {
  yield* parseRecord(range, record, withUses);
  for (const address of (withUses && status?.others) || [])
    yield { address, range, state: 'used', sinceMs: 0, ...NOBODY };
  for (const held of status?.holds ?? []) yield { ...held, range, state: 'held' };
}

/** Among ranges, the latest hold counts. Uses are news only after a restore or a lost log. */
function inCluster({ claims }: State): readonly Tenancy[] {
  const all = [...claims.ranges].flatMap(([name, { observed, decided }]) => {
    const isNews = decided?.record === undefined || isRestored(observed);
    return [...override(new Map(), storedIn(name, isNews, observed)).values()];
  });
  return all.sort((a, b) => a.sinceMs - b.sinceMs);
}

function* onLog({ claims }: State): Generator<Tenancy> {
  for (const [name, { decided }] of claims.ranges)
    yield* storedIn(name, claims.ledger.size === 0, decided);
}

function inMemory({ claims }: State): Iterable<Tenancy> {
  return claims.ledger.values().filter(({ state }) => state !== 'held');
}

function* lasting(state: State, before: Ledger): Generator<Tenancy> {
  for (const last of before.values()) {
    if (last.state === 'refused') yield* refusal(state, last);
    if (last.state !== 'held' || isTaken(state, last)) continue;
    yield* hold(state, last, wasReplacedUnseen(state, last) ? state.nowMs : last.sinceMs);
  }
}

/** A replacement ended while the assigner was down, so the claim may just have used the address. */
function wasReplacedUnseen({ claims }: State, { claim }: Tenancy): boolean {
  const entry = claims.entries.get(claim);
  if (entry?.decided?.stage !== 'Replacing' || claims.releasing.has(entry)) return false;
  const kept = entry.decided.allocation?.addresses ?? [];
  return addressesIn(entry.egressIP).every((address) => kept.includes(address));
}

function* ended(state: State, before: Ledger): Generator<Tenancy> {
  for (const last of before.values())
    if (last.state === 'used' && !state.requesters.has(last.address))
      yield* hold(state, last, state.nowMs);
}

function* released(state: State, before: Ledger): Generator<Tenancy> {
  for (const [entry, { addresses, range }] of state.claims.releasing)
    for (const address of addresses) {
      if (userOf(state, address, entry) !== '') continue;
      const known = before.get(address);
      const own: Tenancy = {
        address,
        range,
        state: 'refused',
        sinceMs: 0,
        ...tenantIn(entry, known),
      };
      const sinceMs = known?.claim === entry.key || known?.seal === sealOf(own) ? known.sinceMs : 0;
      if (entry.decided?.trial?.refused.includes(address)) yield* refusal(state, own);
      else yield* hold(state, own, isRecent(state, sinceMs) ? sinceMs : state.nowMs);
    }
}

function* hold({ claims, nowMs }: State, last: Tenancy, fromMs: number): Generator<Tenancy> {
  const sinceMs = wholeSecond(Math.max(fromMs, claims.usedUntilMs.get(last.address) ?? 0));
  const range = homeOf(claims, last.address, last.range);
  if (mayHold(claims, range, last.address) && endMs(claims, range, sinceMs) > nowMs)
    yield { ...last, range, state: 'held', sinceMs };
}

/** The publisher has verified the labels of an EgressIP, but not what was only decided. */
function tenantIn({ key, egressIP, decided, observed }: Entry, known: Tenant | undefined): Tenant {
  if (egressIP !== undefined) return tenantOf(key, egressIP);
  const tenant: Partial<Tenant> | undefined = known?.claim === key ? known : decided?.allocation;
  const { namespaceUid = observed?.namespaceUid ?? '', keyDigest, createdMs, seal } = tenant ?? {};
  return { claim: key, namespaceUid, keyDigest, createdMs, seal };
}

function inUse({ claims, egressIPs }: State, before: Ledger): readonly Tenancy[] {
  const uses: Tenancy[] = [];
  const use = (address: string, tenant: Tenant, last = before.get(address)?.range ?? ''): void => {
    const range = homeOf(claims, address, last);
    if (range !== '' && parseAddress(address) !== undefined)
      uses.push({ address, range, state: 'used', sinceMs: 0, ...tenant });
  };
  for (const entry of claims.entries.values()) {
    const { egressIP, decided, observed } = entry;
    const granted = decided?.isGranted === false ? [] : entry.addresses;
    for (const address of new Set([...addressesIn(egressIP), ...granted]))
      use(address, tenantIn(entry, before.get(address)), egressIP?.claim?.range ?? observed?.range);
  }
  for (const { observed, requested } of claims.ranges.size === 0 ? [] : egressIPs.values())
    if (observed?.claim === undefined) for (const address of requested.keys()) use(address, NOBODY);
  return uses;
}

/** A refusal counts until an administrator ends it, or the address gets another user. */
function* refusal(state: State, last: Tenancy): Generator<Tenancy> {
  const { layout } = state.claims;
  const range = layout.groupOf(last.address)?.range;
  if (range === undefined || layout.ranges.get(range)?.endHolds.has(last.address)) return;
  if (!isTaken(state, last)) yield { ...last, range };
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

/** Decides the status of each range: its holds, its counts and its condition. */
import type { Condition } from '../../../core/events/bgp.ts';
import { timeText } from '../../../core/events/claim-status.ts';
import {
  END_ALL_HELD,
  LONGEST_RECORD,
  MOST_COUNTED,
  MOST_HOLDS,
  type RangeDecided,
  type RangeStatus,
  textOfClaimKey,
} from '../../../core/events/claims.ts';
import type { NewEvent } from '../../../core/events/event.ts';
import { same } from '../../../core/json.ts';
import { compile } from '../../../core/selector.ts';
import { count, list, printable } from '../../../core/sentences.ts';
import type { State } from '../state/state.ts';
import { allHeldOf } from './all-held.ts';
import { sizeOf, textOfBlock, without } from './blocks.ts';
import { endMs, holdForMs, recordedIn } from './holds.ts';
import { hostsOf, takesLine } from './hosts.ts';
import type { GroupLayout, RangeLayout } from './layout.ts';
import { ledgerOf } from './ledger.ts';
import { recordText } from './record.ts';
import type { Claims, Tenancy } from './state.ts';

/** By group: the addresses that claims, EgressIPs, nodes and networks have. */
export function usedAddresses(
  state: State,
  ledger: ReadonlyMap<string, Tenancy>,
): ReadonlyMap<GroupLayout | undefined, readonly string[]> {
  const { layout, entries } = state.claims;
  const all = new Set(state.cloudConfigs.keys());
  const add = (addresses: Iterable<string>): void => {
    for (const address of addresses) all.add(address);
  };
  for (const one of ledger.values()) if (one.state === 'refused') all.add(one.address);
  for (const { addresses } of entries.values()) add(addresses);
  for (const { requested } of state.egressIPs.values()) add(requested.keys());
  for (const node of state.nodes.values()) add([...node.hostAddresses, ...node.reserved.keys()]);
  for (const { spec } of layout.ranges.values()) add(hostsOf(state, spec.nodeSelector).reserved);
  return Map.groupBy(all, (address) => layout.groupOf(address));
}

/** A pool that gets or loses its second node changes the selectors of its claims. */
function followPools(state: State): void {
  const { claims } = state;
  const withLine = [...claims.layout.ranges.values()]
    .filter(({ spec }) => takesLine(state, spec.nodeSelector))
    .map(({ spec }) => spec.name);
  if (!same(withLine, claims.withLine)) claims.reconsider('all');
  claims.withLine = withLine;
}

export function decideRanges(state: State): readonly NewEvent[] {
  const { claims, nowMs } = state;
  followPools(state);
  const ledger = ledgerOf(state);
  claims.usedUntilMs.clear();
  adopt(claims, ledger);
  const used =
    claims.ranges.size === 0 ? new Map<GroupLayout, string[]>() : usedAddresses(state, ledger);
  const byRange = Map.groupBy(ledger.values(), ({ range }) => range);
  claims.rangesDueMs = Infinity;
  return [...new Set([...claims.ranges.keys(), ...byRange.keys()])].sort().flatMap((name) => {
    const range = claims.layout.ranges.get(name);
    const own = (byRange.get(name) ?? []).concat(leaving(claims, name)).sort(byAddress);
    const { held = [], refused = [], used: uses = [] } = Object.groupBy(own, (last) => last.state);
    const byAge = held.toSorted((a, b) => a.sinceMs - b.sinceMs);
    const { allHeldSinceMs, heldBlocks } = allHeldOf(state, name, byAge.slice(MOST_HOLDS).at(-1));
    if (!range && own.length === 0 && allHeldSinceMs === 0) return forget(claims, name);
    for (const { sinceMs } of [...held, { sinceMs: allHeldSinceMs }])
      if (sinceMs > 0 && endMs(claims, name, sinceMs) > nowMs)
        claims.rangesDueMs = Math.min(claims.rangesDueMs, endMs(claims, name, sinceMs));
    const uid = range?.spec.uid ?? '';
    const record = recordText(uid, allHeldSinceMs === 0, [...held, ...refused, ...uses]);
    const holds = byAge
      .slice(0, MOST_HOLDS)
      .sort(byAddress)
      .map(({ address, sinceMs, claim, namespaceUid }) => ({
        address,
        sinceMs,
        claim,
        namespaceUid,
      }));
    const others = uses
      .flatMap(({ claim, address }) => (claim ? [] : address))
      .slice(0, MOST_HOLDS);
    const counts = range ? countsOf(state, range, held, allHeldSinceMs, used) : NO_COUNTS;
    const conditions = counts.conditions.concat(
      range ? warningsOf(claims, range, own, record) : [],
    );
    const status = { ...counts, conditions, holds, others, allHeldSinceMs };
    const kept = { record, holdForMs: holdForMs(claims, name), ...(heldBlocks && { heldBlocks }) };
    return emit(state, { kind: 'RangeDecided', name, uid, status, ...kept });
  });
}

const byAddress = (a: Tenancy, b: Tenancy): number => (a.address < b.address ? -1 : 1);

/** The claims look again where the ledger has changed for them. */
function adopt(claims: Claims, ledger: ReadonlyMap<string, Tenancy>): void {
  const left = [...ledger.values()].filter(({ state }) => state !== 'used');
  const heldFor = Map.groupBy(
    left.filter(({ state }) => state === 'held'),
    ({ claim, seal = '' }) => claim || seal,
  );
  if (
    ledger.size !== claims.ledger.size ||
    claims.ledger.values().some(({ address, state }) => ledger.get(address)?.state !== state)
  )
    claims.reconsider('waiting');
  for (const key of new Set([...claims.heldFor.keys(), ...heldFor.keys()])) {
    const entry = claims.entries.get(key);
    if (entry !== undefined && !same(claims.heldFor.get(key), heldFor.get(key)))
      claims.enqueue(entry);
  }
  for (const entry of claims.releasing.keys())
    if (!claims.counted.has(entry)) claims.enqueue(entry);
  claims.counted = new Set(claims.releasing.keys());
  claims.leftBy = Map.groupBy(left, ({ namespaceUid }) => namespaceUid);
  claims.heldFor = heldFor;
  claims.ledger = ledger;
}

/** A hold whose address has moved to another range stays here too, until that one shows it. */
const leaving = ({ ranges, ledger }: Claims, name: string): readonly Tenancy[] =>
  (ranges.get(name)?.observed?.status?.holds ?? []).flatMap(({ address }) => {
    const one = ledger.get(address);
    if (one?.state !== 'held' || one.range === name) return [];
    return recordedIn(ranges.get(one.range)?.observed?.status).has(address) ? [] : one;
  });

function forget({ ranges }: Claims, name: string): readonly NewEvent[] {
  const wasDecided = ranges.get(name)?.decided !== undefined;
  ranges.delete(name);
  const summary = 'is gone, and holds no address';
  return wasDecided ? [{ event: { kind: 'RangeForgotten', name }, causes: [], summary }] : [];
}

function emit({ claims, nowMs }: State, event: RangeDecided): readonly NewEvent[] {
  const { name, status } = event;
  const { decided, cause, observed } = claims.ranges.get(name) ?? {};
  if (same(decided, event)) return [];
  claims.ranges.set(name, { observed, decided: event });
  // A replay knows only the decisions that were news.
  claims.rangesDecidedMs = nowMs;
  if (decided?.status.allHeldSinceMs !== status.allHeldSinceMs) claims.reconsider('waiting');
  for (const entry of claims.releasing.keys()) claims.enqueue(entry);
  const { used, held, free, holds, conditions } = status;
  const problems = conditions.flatMap((one) => (one.status === 'False' ? one.message : []));
  const summary = observed
    ? [`${used} used, ${held} held, ${free} free`, ...problems].join('; ')
    : `is gone; its claims keep their addresses, and the log keeps ${count(holds.length, 'hold')}`;
  return [{ event, causes: cause === undefined ? [] : [cause], summary }];
}

const counted = (number: bigint): number => Math.min(Number(number), MOST_COUNTED);

type Counts = Omit<RangeStatus, 'holds' | 'others' | 'allHeldSinceMs'>;

const NO_COUNTS: Counts = {
  total: 0,
  used: 0,
  held: 0,
  free: 0,
  groups: [],
  conditions: [],
  observedGeneration: 0,
};

function countsOf(
  state: State,
  range: RangeLayout,
  holds: readonly Tenancy[],
  allHeldSinceMs: number,
  usedIn: ReturnType<typeof usedAddresses>,
): Counts {
  const heldIn = Map.groupBy(
    holds.map(({ address }) => address),
    (address) => state.claims.layout.groupOf(address),
  );
  const groups = range.groups.map((group) => {
    const used = new Set(usedIn.get(group));
    const total = sizeOf(group.blocks);
    const unused = total - BigInt(used.size);
    const held =
      allHeldSinceMs > 0 ? unused : BigInt(new Set(heldIn.get(group)).difference(used).size);
    return { name: group.name, total, used: BigInt(used.size), held, free: unused - held };
  });
  const sum = (key: 'total' | 'used' | 'held' | 'free'): number =>
    counted(groups.reduce((all, group) => all + group[key], 0n));
  const full = groups.find(({ free }) => free === 0n)?.name;
  return {
    total: sum('total'),
    used: sum('used'),
    held: sum('held'),
    free: sum('free'),
    groups: groups.map(({ name, total, free }) => ({
      name,
      total: counted(total),
      free: counted(free),
    })),
    conditions: [conditionOf(state, range, holds.length, allHeldSinceMs, full)],
    observedGeneration: range.spec.generation,
  };
}

function conditionOf(
  state: State,
  range: RangeLayout,
  holds: number,
  allHeldSinceMs: number,
  full?: string,
): Condition {
  const { invalid, overlap, groups, spec } = range;
  const { reachable } = hostsOf(state, spec.nodeSelector);
  const [outside] = groups.flatMap(({ blocks }) => without(blocks, reachable));
  const [reason, message] = Object.entries({
    Invalid: printable(invalid),
    Overlaps: overlap,
    Unreachable:
      outside &&
      `no node that matches ${compile(spec.nodeSelector).description} has a network with ` +
        `${textOfBlock(outside)}; correct the addresses, or label a node of that network`,
    TooManyHolds:
      holds > MOST_HOLDS &&
      `more than ${MOST_HOLDS} holds exist, so all addresses are held; wait, or shorten holdFor`,
    AllHeld:
      allHeldSinceMs > 0 &&
      'after a restore or too many holds, firewalls may trust any unused address; wait, or ' +
        `check them and set the annotation ${END_ALL_HELD}=${timeText(allHeldSinceMs)}`,
    Full: full !== undefined && `group ${full} has no free address; add addresses, or end holds`,
  }).find(([, text]) => text) ?? ['Available', ''];
  if (message) return { type: 'Ready', status: 'False', reason, message };
  const ended = range.endHolds.size === 0 ? '' : '; those in endHolds are never held';
  return { type: 'Ready', status: 'True', reason, message: `it has free addresses${ended}` };
}

/** The conditions that are False although the range may work. */
function warningsOf(
  claims: Claims,
  range: RangeLayout,
  own: readonly Tenancy[],
  record: string,
): readonly Condition[] {
  const refused = own.flatMap(({ state, address }) => (state === 'refused' ? address : []));
  const [pending] = range.handOver.entries().flatMap(([address, key]) => {
    const why = whyNotHanded(claims, range, address, key);
    return why === '' ? [] : [printable(`claim ${textOfClaimKey(key)} lacks ${address}: ${why}`)];
  });
  const all = [
    ['HandedOver', 'Pending', pending],
    [
      'Usable',
      'CloudRefused',
      refused.length > 0 &&
        `the cloud has refused ${list(refused)}; ` +
          'remove such addresses, or list them in endHolds to try again',
    ],
    [
      'Recorded',
      'TooManyAddresses',
      record.length === LONGEST_RECORD &&
        'its record is full, so a restore would miss claims; put new ones on another range',
    ],
  ] as const;
  return all.flatMap(([type, reason, message]) =>
    message ? { type, status: 'False' as const, reason, message } : [],
  );
}

function whyNotHanded(
  { layout, entries, ledger }: Claims,
  { spec }: RangeLayout,
  address: string,
  key: string,
): string {
  const [entry, last] = [entries.get(key), ledger.get(address)];
  if (layout.groupOf(address)?.range !== spec.name)
    return 'the range has no such address; correct handOver';
  if (entry?.addresses.includes(address)) return '';
  return last?.state === 'used'
    ? 'it is in use; delete its EgressIP or claim'
    : 'create that claim on this range without asking for another address, or correct handOver';
}

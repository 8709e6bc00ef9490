/** Decides the status of each range: its holds, its counts and its condition. */
import type { Condition } from '../../../core/events/bgp.ts';
import { MOST_COUNTED, MOST_HOLDS, type RangeStatus } from '../../../core/events/claims.ts';
import type { NewEvent } from '../../../core/events/event.ts';
import { same } from '../../../core/json.ts';
import { compile } from '../../../core/selector.ts';
import { printable } from '../../../core/sentences.ts';
import type { State } from '../state/state.ts';
import { sizeOf, textOfBlock, without } from './blocks.ts';
import { endMs, type Holds, holdsOf } from './holds.ts';
import { hostsOf } from './hosts.ts';
import type { GroupLayout, RangeLayout } from './layout.ts';

/** By group: the addresses that claims, EgressIPs, nodes and networks have. */
export function usedAddresses(
  state: State,
): ReadonlyMap<GroupLayout | undefined, readonly string[]> {
  const { layout, entries } = state.claims;
  const all = new Set(state.cloudConfigs.keys());
  const add = (addresses: Iterable<string>): void => {
    for (const address of addresses) all.add(address);
  };
  for (const { addresses } of entries.values()) add(addresses);
  for (const { requested } of state.egressIPs.values()) add(requested.keys());
  for (const node of state.nodes.values()) add([...node.hostAddresses, ...node.reserved.keys()]);
  for (const { spec } of layout.ranges.values()) add(hostsOf(state, spec.nodeSelector).reserved);
  return Map.groupBy(all, (address) => layout.groupOf(address));
}

export function decideRanges(state: State): readonly NewEvent[] {
  const { claims, nowMs } = state;
  const { ranges } = claims.layout;
  const used = ranges.size === 0 ? new Map<GroupLayout, string[]>() : usedAddresses(state);
  const holds = new Map([...ranges.values()].map((range) => [range, holdsOf(state, range)]));
  const all = [...holds].flatMap(([{ spec }, own]) =>
    own.holds.map((one) => ({ ...one, range: spec.name })),
  );
  const hadHolds = claims.holds;
  claims.holds = new Map(all.map((one) => [one.address, one]));
  const hasEnded = hadHolds.keys().some((address) => !claims.holds.has(address));
  claims.heldIn = Map.groupBy(all, ({ namespaceUid }) => namespaceUid);
  const hadOthers = claims.others;
  claims.others = new Map();
  for (const [group, addresses] of used)
    for (const address of group === undefined ? [] : addresses)
      if (isOfOthers(state, address)) claims.others.set(address, group?.range ?? '');
  if (hasEnded || hadOthers.keys().some((one) => !claims.others.has(one)))
    claims.reconsider('waiting');
  claims.rangesDecidedMs = nowMs;
  claims.rangesDueMs = Infinity;
  const events = [...holds].flatMap(([range, own]) => {
    const endsMs = [...own.holds.map(({ sinceMs }) => sinceMs), own.allHeldSinceMs]
      .map((sinceMs) => endMs(range, sinceMs))
      .filter((atMs) => atMs > nowMs);
    claims.rangesDueMs = Math.min(claims.rangesDueMs, ...endsMs);
    return emit(state, range, statusOf(state, range, own, used));
  });
  for (const [name, { observed, decided }] of claims.ranges) {
    if (observed !== undefined) continue;
    claims.ranges.delete(name);
    const summary = 'is gone; its claims keep their addresses';
    if (decided !== undefined)
      events.push({ event: { kind: 'RangeForgotten', name }, causes: [], summary });
  }
  return events;
}

const isOfOthers = ({ requesters }: State, address: string): boolean =>
  [...requesters.of(address)].some(({ observed }) => observed?.claim === undefined);

function emit({ claims }: State, { spec }: RangeLayout, status: RangeStatus): NewEvent[] {
  const { name, uid } = spec;
  const { decided, cause, observed } = claims.ranges.get(name) ?? {};
  const event = { kind: 'RangeDecided', name, uid, status } as const;
  if (same(decided, event)) return [];
  claims.ranges.set(name, { observed, decided: event });
  if (decided?.status.allHeldSinceMs !== status.allHeldSinceMs) claims.reconsider('waiting');
  for (const entry of claims.releasing.keys()) claims.enqueue(entry);
  const {
    used,
    held,
    free,
    conditions: [ready],
  } = status;
  const problem = ready?.status === 'False' ? `; ${ready.message}` : '';
  const summary = `${used} used, ${held} held, ${free} free${problem}`;
  return [{ event, causes: cause === undefined ? [] : [cause], summary }];
}

const counted = (number: bigint): number => Math.min(Number(number), MOST_COUNTED);

function statusOf(
  state: State,
  range: RangeLayout,
  { holds, allHeldSinceMs }: Holds,
  usedIn: ReturnType<typeof usedAddresses>,
): RangeStatus {
  const { layout, others } = state.claims;
  const heldIn = Map.groupBy(state.claims.holds.keys(), (address) => layout.groupOf(address));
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
    holds,
    others: [...others]
      .flatMap(([address, of]) => (of === range.spec.name ? address : []))
      .sort()
      .slice(0, MOST_HOLDS),
    allHeldSinceMs,
    conditions: [conditionOf(state, range, allHeldSinceMs > 0, full)],
    observedGeneration: range.spec.generation,
  };
}

function conditionOf(
  state: State,
  range: RangeLayout,
  areAllHeld: boolean,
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
      areAllHeld &&
      `more than ${MOST_HOLDS} holds exist, so all addresses are held; wait, or shorten holdFor`,
    Full: full !== undefined && `group ${full} has no free address; add addresses, or end holds`,
  }).find(([, text]) => text) ?? ['Available', ''];
  if (message) return { type: 'Ready', status: 'False', reason, message };
  const ended = range.endHolds.size === 0 ? '' : '; those in endHolds are never held';
  return { type: 'Ready', status: 'True', reason, message: `it has free addresses${ended}` };
}

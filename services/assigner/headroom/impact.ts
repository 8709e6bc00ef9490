/**
 * Which addresses would have no node if some nodes were lost: by counting where that is a proof.
 */
import { familyOf } from '../../../core/address.ts';
import { apply } from '../apply.ts';
import { obstacleTo } from '../assist/obstacles.ts';
import { capacityLeft } from '../placement/capacity.ts';
import type { EgressIPState, NodeState } from '../state/entities.ts';
import { State } from '../state/state.ts';
import { changesBy } from './changes.ts';
import { nearby, nodesFor } from './nearby.ts';
import type { Steps } from './settle.ts';

export interface UnassignedAddress {
  readonly egressIP: string;
  readonly address: string;
}

/** How many addresses are counted, or events applied, in one step. */
const PER_STEP = 100;
/** Up to this many displaced addresses are counted one by one, and tried in a small state. */
const FEW = 64;

/** The same result as a plan without these nodes, but cheap where enough nodes are left. */
export function* unassignedWithout(
  state: State,
  lost: ReadonlySet<NodeState>,
  few = FEW,
): Steps<readonly UnassignedAddress[]> {
  const found = (yield* counted(state, lost, few)) ?? (yield* planned(state, lost, few));
  if (state.roles.chooses === 'sluice') return found;
  const known = new Set(found.map(({ address }) => address));
  const blocked = displacedBy(lost).filter(
    ({ egressIP, address }) => !known.has(address) && obstacleTo(state, egressIP) !== '',
  );
  return [
    ...found,
    ...blocked.map(({ egressIP, address }) => ({ egressIP: egressIP.name, address })),
  ];
}

/** An address that loses its node. */
interface Displaced {
  readonly egressIP: EgressIPState;
  readonly address: string;
  /** How many addresses of the EgressIP lose their nodes, this one included. */
  readonly ofSameEgressIP: number;
}

function displacedBy(lost: ReadonlySet<NodeState>): readonly Displaced[] {
  const all = [...lost].flatMap(({ assigned }) => [...assigned]);
  const byEgressIP = Map.groupBy(all, ([, egressIP]) => egressIP);
  return all.map(([address, egressIP]) => ({
    egressIP,
    address,
    ofSameEgressIP: byEgressIP.get(egressIP)?.length ?? 0,
  }));
}

/**
 * Undefined where counting proves nothing. An address finds a node in any order if it can choose
 * from as many nodes as there are addresses that could take one first; without any such node it
 * finds none. On bare metal only addresses of the same EgressIP take nodes from each other; on a
 * cloud all do, because each uses up capacity.
 */
function* counted(
  state: State,
  lost: ReadonlySet<NodeState>,
  few: number,
): Steps<readonly UnassignedAddress[] | undefined> {
  const displaced = displacedBy(lost);
  const many = state.cloud && displaced.length > few;
  if (many && !(yield* haveCapacity(state, lost, displaced))) return undefined;
  const unassigned: UnassignedAddress[] = [];
  for (const [index, { egressIP, address, ofSameEgressIP }] of displaced.entries()) {
    if (index % PER_STEP === PER_STEP - 1) yield;
    if (isContested(state, egressIP, address)) return undefined;
    if (many) continue;
    const needed = state.cloud ? displaced.length : ofSameEgressIP;
    const available = nodesFor(state, egressIP, address, needed, lost).length;
    if (available === 0) unassigned.push({ egressIP: egressIP.name, address });
    else if (available < needed) return undefined;
  }
  return unassigned;
}

/** Whether more than capacity decides: a first probe, a host address, or another EgressIP. */
function isContested(state: State, egressIP: EgressIPState, address: string): boolean {
  if (egressIP.awaitingProbe.size > 0 || (egressIP.group?.awaited ?? 0) > 0) return true;
  if (state.hostAddresses.has(address)) return true;
  return [...egressIP.refusals.values()].some(
    ({ reason }) => reason === 'AddressInUse' || reason === 'HostConflict',
  );
}

/** A real plan, in a state that contains only what matters. */
function* planned(
  state: State,
  lost: ReadonlySet<NodeState>,
  few: number,
): Steps<readonly UnassignedAddress[]> {
  const small = new State({ ...state.settings, excluded: state.excluded });
  small.predict();
  small.advanceTime(state.nowMs);
  const deleted = [...lost].map(({ name, uid }) => ({ kind: 'NodeDeleted', name, uid }) as const);
  for (const [index, stored] of nearby(state, lost, few).entries()) {
    if (index % PER_STEP === PER_STEP - 1) yield;
    apply(small, stored);
  }
  const { changed } = yield* changesBy(small, deleted, state.follows);
  return changed.flatMap(({ what, egressIP, address }) =>
    what === 'unassigned' ? [{ egressIP, address }] : [],
  );
}

// Whether many displaced addresses certainly find capacity: a sum instead of a plan.

/** Displaced addresses with the same selector, family and networks: they can use the same nodes. */
interface Group {
  readonly members: Displaced[];
  readonly family: 4 | 6;
  readonly nodes: readonly NodeState[];
}

/**
 * True is a proof: a node is left for each address even if all others that can use the same nodes
 * come first, and other addresses of its EgressIP are on the nodes with the most capacity. False
 * proves nothing.
 */
function* haveCapacity(
  state: State,
  lost: ReadonlySet<NodeState>,
  displaced: readonly Displaced[],
): Steps<boolean> {
  const groups = new Map<string, Group>();
  for (const one of displaced) {
    const key = groupKey(state, one);
    const known = groups.get(key);
    known?.members.push(one);
    if (known !== undefined) continue;
    const nodes = nodesFor(state, one.egressIP, one.address, state.nodes.size, lost);
    groups.set(key, { members: [one], family: familyOf(one.address), nodes });
    yield;
  }
  for (const competing of withCommonNodes([...groups.values()])) {
    yield;
    const total = competing.reduce((sum, { members }) => sum + members.length, 0);
    if (!competing.every((group) => fits(group, total))) return false;
  }
  return true;
}

function groupKey(state: State, { egressIP, address }: Displaced): string {
  const parsed = egressIP.requested.get(address);
  const networks = parsed === undefined ? [] : state.pools.networksOf(parsed);
  const texts = networks.map(({ kind, text }) => `${kind} ${text}`);
  return [egressIP.group?.selector.text, familyOf(address), ...texts].join('\n');
}

/** Groups that share nodes, directly or through other groups, are put together. */
function withCommonNodes(groups: readonly Group[]): Iterable<readonly Group[]> {
  const setOf = new Map<NodeState, readonly Group[]>();
  const sets = new Set<readonly Group[]>();
  for (const group of groups) {
    const connected = new Set(group.nodes.flatMap((node) => [setOf.get(node) ?? []]));
    const joined = [group, ...[...connected].flat()];
    for (const one of connected) sets.delete(one);
    sets.add(joined);
    for (const { nodes } of joined) for (const node of nodes) setOf.set(node, joined);
  }
  return sets;
}

/** Whether each member finds capacity although `total` addresses compete for the nodes. */
function fits({ members, family, nodes }: Group, total: number): boolean {
  const capacities = nodes.map((node) => Math.max(0, Math.min(capacityLeft(node, family), total)));
  const sum = capacities.reduce((all, capacity) => all + capacity, 0);
  const largest = capacities.reduce((max, capacity) => Math.max(max, capacity), 0);
  return members.every(
    ({ egressIP }) =>
      egressIP.cooldowns.length === 0 && sum - egressIP.requested.size * largest >= total,
  );
}

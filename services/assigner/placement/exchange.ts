/**
 * Makes room for an address on full nodes of a cloud by moving other addresses. Only those that
 * were assigned in this cycle move: no decision on them has been emitted yet (rules C4 and E13).
 */
import type { Address } from '../../../core/address.ts';
import type { RefusalReason } from '../../../core/events/decision.ts';
import type { EgressIPState, NodeState } from '../state/entities.ts';
import type { State } from '../state/state.ts';
import { assignNew } from './assign.ts';
import { nodesWithNetwork } from './candidates.ts';
import { fits } from './capacity.ts';
import { eligibilityOf, mayChoose } from './eligibility.ts';
import { lastNodeOf } from './ownership.ts';

/** An address that needs a node, and the node that it leaves. */
interface PendingAddress {
  readonly egressIP: EgressIPState;
  readonly address: Address;
  readonly current: NodeState | undefined;
}

interface Move {
  readonly pending: PendingAddress;
  /** Undefined = it makes room for others and has no node itself. */
  readonly to: NodeState | undefined;
}

/** One step of a path: the address leaves its node to `next`, which needs the room. */
interface Step extends PendingAddress {
  readonly next: Step | undefined;
}

/**
 * Assigns an address along a shortest augmenting path: it takes the place of another address, which
 * takes the place of a third, until one finds a node with room. False when there is no such path.
 * Where IPv4 and IPv6 have limits of their own, a small search for more than paths comes last.
 */
export function makeRoom(state: State, egressIP: EgressIPState, address: Address): boolean {
  const queue: Step[] = [{ egressIP, address, current: undefined, next: undefined }];
  const queued = new Set([address.text]);
  /** Here only a node that has another address of the same EgressIP can still help. */
  const fullPools = new Set<string>();
  const full = { 4: new Set<NodeState>(), 6: new Set<NodeState>() };
  const { fullNodes } = state.cycle;
  // The queue grows while it is read.
  for (const step of queue) {
    const { family } = step.address;
    const isFull = (node: NodeState): boolean =>
      full[family].has(node) || fullNodes[family].has(node);
    const pool = poolKeyOf(state, step);
    for (const node of fullPools.has(pool) ? ownNodes(state, step) : nodesFor(state, step)) {
      const other = otherAddressOn(node, step.egressIP);
      if (other === undefined) {
        if (isFull(node)) continue;
        if (fits(node, step.address) && moveAlong(state, step, node)) return true;
        full[family].add(node);
      }
      for (const leaving of replaceable(node, step, other)) {
        if (queued.has(leaving.address.text)) continue;
        queued.add(leaving.address.text);
        queue.push(leaving);
      }
    }
    if (!fullPools.has(pool) && nodesWithNetwork(state, step.egressIP, step.address).every(isFull))
      fullPools.add(pool);
  }
  for (const family of [4, 6] as const)
    for (const node of full[family]) fullNodes[family].add(node);
  if (![...full[4], ...full[6]].some(limitsFamilies)) return false;
  const moves = new Exchange(state).find({ egressIP, address, current: undefined });
  carryOut(state, moves);
  return moves.length > 0;
}

const limitsFamilies = ({ capacity }: NodeState): boolean =>
  capacity.ipv4 < Infinity || capacity.ipv6 < Infinity;

/** Equal for addresses that the same nodes can host. */
function poolKeyOf(state: State, { egressIP, address }: PendingAddress): string {
  const networks = state.pools.networksOf(address).map(({ text }) => text);
  return `${egressIP.group?.selector.text} ${address.family} ${networks.join()}`;
}

/** The nodes that could host the address if they had room. */
function* nodesFor(state: State, pending: PendingAddress): Iterable<NodeState> {
  for (const node of nodesWithNetwork(state, pending.egressIP, pending.address))
    if (mayMoveTo(state, pending, node)) yield node;
}

/** Those of them that have another address of the same EgressIP. */
function ownNodes(state: State, pending: PendingAddress): readonly NodeState[] {
  const nodes = [...pending.egressIP.assignments.values()].map(({ node }) => state.node(node));
  return nodes.filter((node) => mayMoveTo(state, pending, node));
}

function mayMoveTo(
  state: State,
  { egressIP, address, current }: PendingAddress,
  node: NodeState,
): boolean {
  if (node === current || eligibilityOf(egressIP, address, node) !== 'may host') return false;
  return mayChoose(state, egressIP, address, node);
}

function otherAddressOn(node: NodeState, egressIP: EgressIPState): string | undefined {
  for (const [address, assignment] of egressIP.assignments)
    if (assignment.node === node.name) return address;
  return undefined;
}

/**
 * The addresses whose place the step can take. `other` is one of the same EgressIP on the node:
 * then only that one, because a node hosts one address of an EgressIP at most (rule E10).
 */
function replaceable(node: NodeState, next: Step, other: string | undefined): readonly Step[] {
  const found: Step[] = [];
  for (const text of other === undefined ? [...node.assigned.keys()].toSorted() : [other]) {
    const egressIP = node.assigned.get(text);
    const address = egressIP?.requested.get(text);
    if (egressIP === undefined || address === undefined || !egressIP.justAssigned.has(text))
      continue;
    const staying = new Set(node.assigned.keys());
    staying.delete(text);
    if (fits(node, next.address, staying)) found.push({ egressIP, address, current: node, next });
  }
  return found;
}

/**
 * Moves each address of the path by one place, the last one to a node with room. False, without any
 * change, when they do not fit after all: a path may visit a node twice, with both families.
 */
function moveAlong(state: State, last: Step, free: NodeState): boolean {
  const moves: { readonly pending: Step; readonly to: NodeState }[] = [];
  let to: NodeState | undefined = free;
  for (let step: Step | undefined = last; step !== undefined && to !== undefined;) {
    moves.push({ pending: step, to });
    to = step.current;
    step = step.next;
  }
  const fit = moves.every(({ pending, to: node }) =>
    fits(node, pending.address, addressesAfter(node, moves)),
  );
  if (fit) carryOut(state, moves);
  return fit;
}

function addressesAfter(node: NodeState, moves: readonly Move[]): ReadonlySet<string> {
  const addresses = new Set(node.assigned.keys());
  for (const { pending } of moves)
    if (pending.current === node) addresses.delete(pending.address.text);
  for (const { pending, to } of moves) if (to === node) addresses.add(pending.address.text);
  return addresses;
}

function carryOut(state: State, moves: readonly Move[]): void {
  for (const { pending, to } of moves) {
    const { egressIP, address, current } = pending;
    const previous =
      egressIP.assignments.get(address.text)?.previous ?? lastNodeOf(egressIP, address.text);
    if (current !== undefined) state.unassign(egressIP, address.text);
    if (to === undefined) state.cycle.toPlace.add(egressIP);
    else assignNew(state, egressIP, address.text, to.name, previous);
  }
}

/** Limits of the search: nodes that are tried, and moves of a solution. */
const MOST_TRIALS = 400;
const MOST_MOVES = 6;

/** Address → its move. No address moves twice. */
type Moves = ReadonlyMap<string, Move>;

/**
 * Where IPv4 and IPv6 have limits of their own, an address may have to replace two others: one of
 * the same EgressIP, and one of its family. No path does that, so this tries all ways, up to a
 * limit.
 */
class Exchange {
  readonly #state: State;
  #trials = 0;

  constructor(state: State) {
    this.#state = state;
  }

  /** A node for the address and for all that make room for it; empty when none was found. */
  find(pending: PendingAddress): readonly Move[] {
    return [...(this.#placeAll([pending], new Map())?.values() ?? [])];
  }

  #placeAll([first, ...others]: readonly PendingAddress[], moves: Moves): Moves | undefined {
    if (first === undefined) return moves;
    for (const node of nodesFor(this.#state, first)) {
      if (++this.#trials > MOST_TRIALS) return undefined;
      for (const leaving of waysOnto(node, first, moves)) {
        const next = new Map(moves).set(first.address.text, { pending: first, to: node });
        for (const one of leaving) next.set(one.address.text, { pending: one, to: undefined });
        if (next.size > MOST_MOVES) continue;
        const solution = this.#placeAll([...others, ...leaving], next);
        if (solution !== undefined) return solution;
      }
    }
    return first.current === undefined ? undefined : this.#placeAnother(first, others, moves);
  }

  /** No node takes the address, but without it another address of its EgressIP may get one. */
  #placeAnother(
    { egressIP }: PendingAddress,
    others: readonly PendingAddress[],
    moves: Moves,
  ): Moves | undefined {
    for (const [text, { reason }] of egressIP.refusals) {
      const address = egressIP.requested.get(text);
      if (address === undefined || !lacksRoom.has(reason) || moves.has(text)) continue;
      if (egressIP.assignments.has(text)) continue;
      const pending: PendingAddress = { egressIP, address, current: undefined };
      for (const node of nodesFor(this.#state, pending)) {
        if (++this.#trials > MOST_TRIALS) return undefined;
        if (waysOnto(node, pending, moves)[0]?.length !== 0) continue;
        const solution = this.#placeAll(others, new Map(moves).set(text, { pending, to: node }));
        if (solution !== undefined) return solution;
      }
    }
    return undefined;
  }
}

const lacksRoom: ReadonlySet<RefusalReason> = new Set(['NodesFull', 'NeedsAnotherNode']);

/** Sets of addresses that can leave the node; without any one of the sets the address fits. */
function waysOnto(
  node: NodeState,
  pending: PendingAddress,
  moves: Moves,
): readonly (readonly PendingAddress[])[] {
  const present = presentOn(node, moves);
  const own = present.find(({ egressIP }) => egressIP === pending.egressIP);
  if (own !== undefined && !mayLeave(own, moves)) return [];
  const fitsWithout = (leaving: readonly PendingAddress[]): boolean => {
    const staying = present.filter((one) => !leaving.includes(one));
    return fits(node, pending.address, new Set(staying.map(({ address }) => address.text)));
  };
  const needed = own === undefined ? [] : [own];
  if (fitsWithout(needed)) return [needed];
  const others = present.filter((one) => one !== own && mayLeave(one, moves));
  return others.map((one) => [...needed, one]).filter(fitsWithout);
}

const mayLeave = ({ egressIP, address }: PendingAddress, moves: Moves): boolean =>
  egressIP.justAssigned.has(address.text) && !moves.has(address.text);

/** The addresses on a node after these moves, in order. */
function presentOn(node: NodeState, moves: Moves): readonly PendingAddress[] {
  const found: PendingAddress[] = [];
  for (const text of [...node.assigned.keys()].toSorted()) {
    const egressIP = node.assigned.get(text);
    const address = egressIP?.requested.get(text);
    if (egressIP === undefined || address === undefined || moves.has(text)) continue;
    found.push({ egressIP, address, current: node });
  }
  for (const { pending, to } of moves.values()) if (to === node) found.push(pending);
  return found;
}

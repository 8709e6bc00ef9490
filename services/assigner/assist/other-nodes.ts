/**
 * Assist: whether the other nodes can do without the label of a dead or drained one. The rules are
 * those of the built-in controller, under each reading of selectors that is still possible.
 */
import { type Address, contains, parseCidr } from '../../../core/address.ts';
import { EGRESS_ASSIGNABLE } from '../../../core/annotations.ts';
import type { Reading } from '../../../core/events/decision.ts';
import { BUILT_IN, describeTaken } from '../../../core/sentences.ts';
import { capacityLeft } from '../placement/capacity.ts';
import { blockerOf } from '../placement/ownership.ts';
import type { EgressIPState, NodeState } from '../state/entities.ts';
import type { State } from '../state/state.ts';
import { hasLabel } from './label-state.ts';
import { describeIncomplete, describeInvalid } from './obstacles.ts';
import { readingsOf, usesLabelOf } from './selectors.ts';

/** An address that will need a node. */
export interface Displaced {
  readonly egressIP: EgressIPState;
  readonly address: Address;
}

/** Whether the node's label lets the address use it, whatever else the node hosts. */
export const suits = (reading: Reading, node: NodeState, one: Displaced): boolean =>
  usesLabelOf(reading, one.egressIP, node) && node.networkOf(one.address) !== undefined;

/** The room that addresses would use under one reading. */
class Room {
  readonly reading: Reading;
  /** The addresses that each node would get. */
  readonly #arrivals = new Map<NodeState, Displaced[]>();
  readonly #targets = new Map<string, NodeState>();

  constructor(reading: Reading) {
    this.reading = reading;
  }

  /** The first of the nodes that has room for the address; the same one at each call. */
  take(nodes: readonly NodeState[], one: Displaced): NodeState | undefined {
    const known = this.#targets.get(one.address.text);
    if (known !== undefined) return known;
    const node = nodes.find((other) => this.fits(other, one));
    if (node === undefined) return undefined;
    const arrivals = this.#arrivals.get(node) ?? [];
    arrivals.push(one);
    this.#arrivals.set(node, arrivals);
    this.#targets.set(one.address.text, node);
    return node;
  }

  arrivalsOn(node: NodeState): readonly Displaced[] {
    return this.#arrivals.get(node) ?? [];
  }

  /** A node hosts one address of an EgressIP at most (rule E10). */
  fits(node: NodeState, one: Displaced): boolean {
    if (!suits(this.reading, node, one)) return false;
    const { egressIP, address } = one;
    const arrivals = this.arrivalsOn(node);
    const hasAnother =
      egressIP.requested.size > 1 &&
      (egressIP.assignments.values().some((other) => other.node === node.name) ||
        arrivals.some((other) => other.egressIP === egressIP));
    if (hasAnother) return false;
    const left = capacityLeft(node, address.family, node.assigned, address.text);
    if (left === Infinity) return true;
    // What the cloud assigns there already has its capacity.
    return left > arrivals.filter((other) => !node.cloudAddresses.has(other.address.text)).length;
  }

  /** The addresses that leave the node with its label. */
  leaving(node: NodeState): readonly Displaced[] {
    return addressesOn(node).filter(({ egressIP }) => usesLabelOf(this.reading, egressIP, node));
  }
}

/** For one pass over the nodes: it remembers the room that earlier ones have used. */
export class OtherNodes {
  /** A labelled node did not answer its last probe, and may be declared unreachable soon. */
  readonly hasSuspects: boolean;
  /** Since when some labelled node has been without trouble; 0 = none is, or it never had any. */
  readonly goodSinceMs: number;
  /** When the last of the nodes recovered whose room the drains so far count on. */
  recoveredMs = 0;
  readonly #state: State;
  /** Labelled nodes that work, and keep their label. Those that have just recovered come last. */
  readonly #good: NodeState[];
  readonly #rooms: readonly Room[];
  #unassigned: readonly Displaced[] | undefined = undefined;
  #displaced: readonly Displaced[] | undefined = undefined;

  constructor(state: State) {
    const labelled = state.nodes.values().filter(hasLabel).toArray();
    this.#state = state;
    this.#good = labelled
      .filter(({ usable, draining }) => usable && !draining)
      .sort((a, b) => a.label.recoveredMs - b.label.recoveredMs || a.rank - b.rank);
    this.#rooms = readingsOf(state).map((reading) => new Room(reading));
    const [oldest = 0] = this.#good.map(({ label }) => label.sinceMs).sort((a, b) => a - b);
    this.goodSinceMs = oldest;
    // Otherwise two drained nodes would take turns at keeping the label for each other.
    const kept = labelled.filter(
      ({ usable, draining, label }) => usable && draining && label.decided?.action === 'keep',
    );
    this.#good.push(...kept.sort((a, b) => a.rank - b.rank));
    this.hasSuspects = labelled.some(({ condition }) => condition === 'not answering');
  }

  /** Later nodes of the pass count on this one, or no longer do. */
  setGood(node: NodeState, isGood: boolean): void {
    const at = this.#good.indexOf(node);
    if (isGood && at < 0) this.#good.push(node);
    if (!isGood && at >= 0) this.#good.splice(at, 1);
  }

  /** These addresses have no node, or one that is down. */
  get displaced(): readonly Displaced[] {
    this.#unassigned ??= unassignedOf(this.#state);
    this.#displaced ??= [...this.#unassigned, ...onNodesThatAreDown(this.#state)].sort(byAddress);
    return this.#displaced;
  }

  /** The addresses without a node that this one could host under some reading. */
  unassignedFor(node: NodeState): readonly Displaced[] {
    this.#unassigned ??= unassignedOf(this.#state);
    return this.#unassigned.filter((one) => this.#rooms.some((room) => room.fits(node, one)));
  }

  /** Why the node must keep its label, or ''. The probes may be wrong, so the last one stays. */
  needOfDead(node: NodeState): string {
    if (this.#good.length === 0) return `no other node with ${EGRESS_ASSIGNABLE} works`;
    return (
      this.#aloneOnNetwork(node) ||
      this.#underEachReading((room) => {
        const leaving = room.leaving(node);
        if (leaving.length > 0 && this.#state.incomplete.first !== '')
          return describeIncomplete(this.#state);
        const alone = leaving.find(
          (one) => !this.#good.some((good) => suits(room.reading, good, one)),
        );
        return alone === undefined ? '' : `no other node can host ${this.#name(room, alone)}`;
      })
    );
  }

  /** The same for a node that works: it also stays for an address that would not arrive. */
  needOfDrained(node: NodeState): string {
    this.setGood(node, false);
    return (
      this.needOfDead(node) ||
      this.#underEachReading((room) => this.#refused(room.leaving(node))) ||
      this.#underEachReading((room) => this.#withoutRoom(room, node))
    );
  }

  #underEachReading(needOf: (room: Room) => string): string {
    return this.#rooms.values().map(needOf).find(Boolean) ?? '';
  }

  #name({ reading }: Room, { egressIP: { own }, address }: Displaced): string {
    if (reading === 'ignored' || own === undefined) return address.text;
    const doubt = this.#rooms.length > 1 ? ` if ${BUILT_IN} obeys selectors` : '';
    return `${address.text} (selector ${own.selector.description})${doubt}`;
  }

  #aloneOnNetwork(node: NodeState): string {
    const isShared = (text: string): boolean =>
      this.#good.some(({ networks }) => networks.some((network) => network.text === text));
    const own = node.networks.flatMap(({ text }) =>
      isShared(text) ? [] : (parseCidr(text) ?? []),
    );
    if (own.length === 0) return '';
    const alone: string[] = [];
    for (const { requested } of this.#state.egressIPs.values())
      for (const address of requested.values())
        if (own.some((cidr) => contains(cidr, address)) && !this.#hasNetworkFor(address))
          alone.push(address.text);
    return alone.length === 0 ? '' : `no other node can host ${alone.toSorted()[0]}`;
  }

  #hasNetworkFor(address: Address): boolean {
    return this.#good.some((node) => node.networkOf(address) !== undefined);
  }

  /** Why the controller would give one of these no new node, whatever the room; or ''. */
  #refused(leaving: readonly Displaced[]): string {
    for (const { egressIP, address } of leaving) {
      if (egressIP.invalid.length > 0) return describeInvalid(egressIP);
      const host = blockerOf(this.#state, address.text);
      if (host !== undefined) return `${address.text} ${describeTaken({ node: host.name })}`;
    }
    return '';
  }

  #withoutRoom(room: Room, node: NodeState): string {
    const { fitting = [], unfitting = [] } = Object.groupBy(this.displaced, (one) =>
      room.fits(node, one) ? 'fitting' : 'unfitting',
    );
    // An address that cannot use this node may still get the room on another one first.
    for (const one of unfitting) room.take(this.#good, one);
    const leaving = room.leaving(node);
    const stuck = [...leaving, ...fitting].filter((one) => !room.take(this.#good, one));
    const [first] = [...stuck, ...room.arrivalsOn(node)];
    if (first === undefined) for (const one of leaving) this.#countOn(room.take(this.#good, one));
    return first === undefined ? '' : `no other node has room for ${this.#name(room, first)}`;
  }

  #countOn(target: NodeState | undefined): void {
    if (target === undefined) return;
    this.recoveredMs = Math.max(this.recoveredMs, target.label.recoveredMs);
  }
}

const addressesOn = ({ assigned }: NodeState): readonly Displaced[] =>
  [...assigned.keys()].toSorted().flatMap((text) => displaced(assigned.get(text), text));

function displaced(egressIP: EgressIPState | undefined, text: string): readonly Displaced[] {
  const address = egressIP?.requested.get(text);
  return egressIP === undefined || address === undefined ? [] : [{ egressIP, address }];
}

const byAddress = (a: Displaced, b: Displaced): number =>
  a.address.text < b.address.text ? -1 : 1;

/** No label helps an EgressIP that the controller skips. */
const isServed = ({ egressIP }: Displaced): boolean => egressIP.invalid.length === 0;

function onNodesThatAreDown({ nodes }: State): readonly Displaced[] {
  const isDown = ({ load, ready, reachable }: NodeState): boolean =>
    load > 0 && (!ready || reachable === false);
  return nodes.values().filter(isDown).flatMap(addressesOn).filter(isServed).toArray();
}

function unassignedOf({ groups }: State): readonly Displaced[] {
  const unassigned: Displaced[] = [];
  for (const { waiting } of groups)
    for (const egressIP of waiting)
      for (const { address, reason } of egressIP.refusals.values())
        if (reason !== 'AddressInUse' && reason !== 'HostConflict')
          unassigned.push(...displaced(egressIP, address));
  return unassigned.filter(isServed).sort(byAddress);
}

/** Assist: whether the other nodes can do without the label of a dead or drained one. */
import { type Address, contains, parseCidr } from '../../../core/address.ts';
import { EGRESS_ASSIGNABLE } from '../../../core/annotations.ts';
import { capacityLeft } from '../placement/capacity.ts';
import type { EgressIPState, NodeState } from '../state/entities.ts';
import type { State } from '../state/state.ts';

/** An address that will need a node. */
interface Displaced {
  readonly egressIP: EgressIPState;
  readonly address: Address;
}

/** For one pass over the nodes: it remembers the room that earlier ones have used. */
export class OtherNodes {
  /** A labelled node did not answer its last probe, and may be declared unreachable soon. */
  readonly hasSuspects: boolean;
  /** Since when some labelled node has been without trouble; 0 = none is, or it never had any. */
  readonly goodSinceMs: number;
  readonly #state: State;
  readonly #hasLabel: (node: NodeState) => boolean;
  /** Labelled nodes that work, and keep their label. */
  readonly #good: NodeState[];
  /** The addresses that each of those would get. */
  readonly #arrivals = new Map<NodeState, Displaced[]>();
  readonly #planned = new Set<string>();
  /** Addresses without a node, or on one that is down. */
  #stranded: readonly Displaced[] | undefined = undefined;

  constructor(state: State, hasLabel: (node: NodeState) => boolean) {
    const labelled = state.nodes.values().filter(hasLabel).toArray();
    this.#state = state;
    this.#hasLabel = hasLabel;
    this.#good = labelled.filter(({ usable, draining }) => usable && !draining);
    const [oldest = 0] = this.#good.map(({ label }) => label.sinceMs).sort((a, b) => a - b);
    this.goodSinceMs = oldest;
    this.hasSuspects = labelled.some(({ condition }) => condition === 'not answering');
  }

  /** Why the node must keep its label, or ''. The probes may be wrong, so the last one stays. */
  needOfDead(node: NodeState): string {
    if (this.#good.length === 0) return `no other node with ${EGRESS_ASSIGNABLE} works`;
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

  /** The same for a node that works: it also stays for an address that finds no room elsewhere. */
  needOfDrained(node: NodeState): string {
    const need = this.needOfDead(node) || this.#withoutRoom(node);
    if (need !== '' && this.#hasLabel(node)) this.#good.push(node);
    return need;
  }

  #hasNetworkFor(address: Address): boolean {
    return this.#good.some((node) => node.networkOf(address) !== undefined);
  }

  #withoutRoom(node: NodeState): string {
    this.#stranded ??= strandedOf(this.#state);
    const fitting = this.#stranded.filter((one) => this.#hasRoom(node, one));
    const [stuck] = [...addressesOn(node), ...fitting].filter((one) => !this.#findRoom(one));
    return stuck === undefined ? '' : `no other node has room for ${stuck.address.text}`;
  }

  #findRoom(one: Displaced): boolean {
    if (this.#planned.has(one.address.text)) return true;
    const node = this.#good.find((good) => this.#hasRoom(good, one));
    if (node === undefined) return false;
    const arrivals = this.#arrivals.get(node) ?? [];
    arrivals.push(one);
    this.#arrivals.set(node, arrivals);
    this.#planned.add(one.address.text);
    return true;
  }

  /** A node hosts one address of an EgressIP at most (rule E10). */
  #hasRoom(node: NodeState, { egressIP, address }: Displaced): boolean {
    if (node.networkOf(address) === undefined) return false;
    const arrivals = this.#arrivals.get(node) ?? [];
    const hasAnother =
      egressIP.requested.size > 1 &&
      (egressIP.assignments.values().some((one) => one.node === node.name) ||
        arrivals.some((one) => one.egressIP === egressIP));
    if (hasAnother) return false;
    const left = capacityLeft(node, address.family, node.assigned, address.text);
    if (left === Infinity) return true;
    // What the cloud assigns there already has its capacity.
    return left > arrivals.filter((one) => !node.cloudAddresses.has(one.address.text)).length;
  }
}

const addressesOn = ({ assigned }: NodeState): readonly Displaced[] =>
  [...assigned.keys()].toSorted().flatMap((text) => displaced(assigned.get(text), text));

function displaced(egressIP: EgressIPState | undefined, text: string): readonly Displaced[] {
  const address = egressIP?.requested.get(text);
  return egressIP === undefined || address === undefined ? [] : [{ egressIP, address }];
}

function strandedOf({ nodes, groups }: State): readonly Displaced[] {
  const isDown = ({ load, ready, reachable }: NodeState): boolean =>
    load > 0 && (!ready || reachable === false);
  const stranded = nodes.values().filter(isDown).flatMap(addressesOn).toArray();
  for (const { waiting } of groups)
    for (const egressIP of waiting)
      for (const { address, reason } of egressIP.refusals.values())
        if (reason !== 'AddressInUse' && reason !== 'HostConflict')
          stranded.push(...displaced(egressIP, address));
  return stranded.sort((a, b) => (a.address.text < b.address.text ? -1 : 1));
}

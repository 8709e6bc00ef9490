/** Assist: where the built-in controller could put the addresses that need a node. */
import type { Address } from '../../../core/address.ts';
import type { Reading } from '../../../core/events/decision.ts';
import { capacityLeft } from '../placement/capacity.ts';
import type { EgressIPState, NodeState } from '../state/entities.ts';
import { usesLabelOf } from './selectors.ts';

/** An address that will need a node. */
export interface Displaced {
  readonly egressIP: EgressIPState;
  readonly address: Address;
}

/** Whether the node's label lets the address use it, whatever else the node hosts. */
export const suits = (reading: Reading, node: NodeState, one: Displaced): boolean =>
  usesLabelOf(reading, one.egressIP, node) && node.networkOf(one.address) !== undefined;

/** The room that addresses would use under one reading. */
export class Room {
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

export const addressesOn = ({ assigned }: NodeState): readonly Displaced[] =>
  [...assigned.keys()].toSorted().flatMap((text) => displaced(assigned.get(text), text));

export function displaced(egressIP: EgressIPState | undefined, text: string): readonly Displaced[] {
  const address = egressIP?.requested.get(text);
  return egressIP === undefined || address === undefined ? [] : [{ egressIP, address }];
}

/** Whether the pods of its EgressIP can use another address of that family, on such a node. */
export function hasSibling(
  { egressIP, address }: Displaced,
  isMeant: (node: string) => boolean,
): boolean {
  const { assignments, requested } = egressIP;
  return assignments
    .entries()
    .some(([text, { node }]) => requested.get(text)?.family === address.family && isMeant(node));
}

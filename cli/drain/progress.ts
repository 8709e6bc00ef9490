/** How far a drain has come: which addresses are still on the node, or on their way to another. */
import { canonicalAddress } from '../../core/address.ts';
import type { EgressIP } from '../../core/events/fact.ts';

export interface DrainedAddress {
  readonly egressIP: string;
  readonly address: string;
}

export interface DrainState {
  /** They are on the node. */
  readonly left: readonly DrainedAddress[];
  /** They have left it, and are on no other node yet: in a cloud that takes a while. */
  readonly moving: readonly DrainedAddress[];
  readonly moved: number;
  /** The nodes that have the moved ones. */
  readonly to: readonly string[];
}

export class DrainProgress {
  readonly #node: string;
  /** Every address that was on the node since the beginning. */
  readonly #seen = new Map<string, DrainedAddress>();

  constructor(node: string) {
    this.#node = node;
  }

  /** `egressIPs` are those that exist now. */
  update(egressIPs: Iterable<EgressIP>): DrainState {
    const nodes = new Map<string, string>();
    for (const { name, addresses, items } of egressIPs) {
      // An address that is no longer listed needs no other node.
      for (const text of addresses) nodes.set(`${name} ${canonicalAddress(text)}`, '');
      for (const { egressIP: address, node } of items) {
        const key = `${name} ${canonicalAddress(address)}`;
        nodes.set(key, node);
        if (node === this.#node) this.#seen.set(key, { egressIP: name, address });
      }
    }
    const seen = [...this.#seen];
    const left = seen.filter(([key]) => nodes.get(key) === this.#node);
    const moving = seen.filter(([key]) => nodes.get(key) === '');
    return {
      left: left.map(([, address]) => address),
      moving: moving.map(([, address]) => address),
      moved: seen.length - left.length - moving.length,
      to: [...new Set(seen.flatMap(([key]) => nodes.get(key) || []))].filter(
        (node) => node !== this.#node,
      ),
    };
  }
}

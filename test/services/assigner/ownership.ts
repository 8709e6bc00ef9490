/** The cluster as the facts describe it, and the owner of each address, without the assigner. */
import assert from 'node:assert/strict';
import type { CloudPrivateIPConfig, EgressIP, Fact, Node } from '../../../core/events/fact.ts';
import type { Bench } from './bench.ts';

/** The objects that exist according to the facts, by name. */
export class Observed {
  readonly nodes = new Map<string, Node>();
  readonly egressIPs = new Map<string, EgressIP>();
  /** Whether a probed node answers. */
  readonly answers = new Map<string, boolean>();
  readonly claims = new Map<string, CloudPrivateIPConfig>();
  readonly ownership = new Ownership();

  learn(fact: Fact): void {
    this.ownership.learn(fact);
    if (fact.kind === 'NodeObserved') this.nodes.set(fact.node.name, fact.node);
    if (fact.kind === 'NodeDeleted') this.nodes.delete(fact.name);
    if (fact.kind === 'EgressIPObserved') this.egressIPs.set(fact.egressIP.name, fact.egressIP);
    if (fact.kind === 'EgressIPDeleted') this.egressIPs.delete(fact.name);
    if (fact.kind === 'ReachabilityObserved') this.answers.set(fact.name, fact.reachable);
    if (fact.kind === 'ReachabilityForgotten') this.answers.delete(fact.name);
    if (fact.kind === 'CloudPrivateIPConfigObserved')
      this.claims.set(fact.config.name, fact.config);
    if (fact.kind === 'CloudPrivateIPConfigDeleted') this.claims.delete(fact.name);
  }
}

/** Whether the node is Ready and has the labels; the laws use no expressions. */
export const selects = ({ nodeSelector }: EgressIP, { ready, labels }: Node): boolean =>
  ready &&
  Object.entries(nodeSelector?.matchLabels ?? {}).every(([key, value]) => labels[key] === value);

/** The IP addresses of the node, with their prefix lengths. */
export const hostCidrs = ({ annotations }: Node): readonly string[] =>
  JSON.parse(annotations['k8s.ovn.org/host-cidrs'] ?? '[]') as string[];

/** Whether a network of the node contains the address; all networks of the laws are /24. */
export function isNear(node: Node, address: string): boolean {
  const network = (text: string): string => text.slice(0, text.lastIndexOf('.'));
  const near = hostCidrs(node).filter((cidr) => cidr.endsWith('/24'));
  return near.some((cidr) => network(cidr) === network(address));
}

/**
 * An address belongs to the EgressIP that has it for as long as that one asks for it; among those
 * who never had it, to the oldest, then by name.
 */
export class Ownership {
  /** Address → its last owner. */
  readonly #had = new Map<string, EgressIP>();
  readonly #asking = new Map<string, EgressIP>();

  learn(fact: Fact): void {
    if (fact.kind === 'EgressIPDeleted') this.#asking.delete(fact.name);
    if (fact.kind !== 'EgressIPObserved') return;
    const { name, uid } = fact.egressIP;
    // Another object of the same name had nothing.
    for (const [address, had] of this.#had)
      if (had.name === name && had.uid !== uid) this.#had.delete(address);
    this.#asking.set(name, fact.egressIP);
  }

  /** The last owner, unless it was replaced or no longer asks for the address. */
  #keeper(address: string): EgressIP | undefined {
    const had = this.#had.get(address);
    const now = this.#asking.get(had?.name ?? '');
    return now?.uid === had?.uid && now?.addresses.includes(address) === true ? now : undefined;
  }

  ownerOf(address: string): string | undefined {
    const asking = [...this.#asking.values()].filter((one) => one.addresses.includes(address));
    asking.sort((a, b) => a.createdMs - b.createdMs || (a.name < b.name ? -1 : 1));
    return (this.#keeper(address) ?? asking[0])?.name;
  }

  /** Whether it had the address and still asks for it: then a host address does not matter. */
  has(name: string, address: string): boolean {
    return this.#keeper(address)?.name === name;
  }

  /** No EgressIP has the address of another one. */
  check(bench: Bench, at: string): void {
    for (const address of this.#had.keys())
      if (this.#keeper(address) === undefined) this.#had.delete(address);
    for (const [name, { placements }] of bench.decided)
      for (const { address } of placements) {
        assert.equal(name, this.ownerOf(address), `${at}: the owner of ${address}`);
        const owner = this.#asking.get(name);
        if (owner !== undefined) this.#had.set(address, owner);
      }
  }
}

/** Which EgressIP each node takes for that of one pod: docs/dev/built-in-controller.md. */
import type { Item } from '../../../core/events/fact.ts';

/** One version of an EgressIP. */
export interface Version {
  readonly items: readonly Item[];
  readonly selectsPod: boolean;
}

/** What one node remembers of the pod. */
interface Memory {
  readonly owner: string;
  /** The node has programmed these items of the owner. */
  items: readonly Item[];
  readonly standbys: Set<string>;
}

const has = (items: readonly Item[], { egressIP, node }: Item): boolean =>
  items.some((item) => item.egressIP === egressIP && item.node === node);

export class PodOwners {
  readonly #podNode: string;
  readonly #nodes: readonly string[];
  readonly #egressIPs = new Map<string, Version>();
  readonly #memories = new Map<string, Memory>();

  constructor(podNode: string, otherNodes: readonly string[]) {
    this.#podNode = podNode;
    this.#nodes = [...new Set([podNode, ...otherNodes])];
  }

  /** The pod's node sends traffic to these nodes, and they translate its source. */
  get workingItems(): readonly Item[] {
    const programmedOn = (node: string): readonly Item[] => this.#memories.get(node)?.items ?? [];
    return programmedOn(this.#podNode).filter((item) => has(programmedOn(item.node), item));
  }

  /** Takes each version of each EgressIP in order; undefined = it is deleted. */
  observe(name: string, now: Version | undefined): void {
    const isDeselected = this.#egressIPs.get(name)?.selectsPod && now?.selectsPod === false;
    if (now === undefined) this.#egressIPs.delete(name);
    else this.#egressIPs.set(name, now);
    for (const node of this.#nodes) {
      const hasRemoved = this.#keepOnly(node, name, now?.selectsPod ? now.items : []);
      // A node that has programmed nothing overlooks a deletion.
      if (hasRemoved || isDeselected) this.#releaseIfIdle(node);
      this.#offer(node, name);
    }
  }

  /** Returns whether the node has removed an item. */
  #keepOnly(node: string, name: string, kept: readonly Item[]): boolean {
    const memory = this.#memories.get(node);
    memory?.standbys.delete(name);
    if (memory?.owner !== name) return false;
    const before = memory.items;
    memory.items = before.filter((item) => has(kept, item));
    return memory.items.length < before.length;
  }

  #releaseIfIdle(node: string): void {
    const memory = this.#memories.get(node);
    if (memory === undefined || memory.items.length > 0) return;
    this.#memories.delete(node);
    for (const standby of memory.standbys) this.#offer(node, standby);
  }

  #offer(node: string, name: string): void {
    const { items = [], selectsPod = false } = this.#egressIPs.get(name) ?? {};
    if (!selectsPod || items.length === 0) return;
    const memory = this.#memories.get(node) ?? { owner: name, items: [], standbys: new Set() };
    this.#memories.set(node, memory);
    const assigned = items.filter((item) => item.node !== '');
    const isInvolved = node === this.#podNode || assigned.some((item) => item.node === node);
    if (memory.owner !== name) memory.standbys.add(name);
    else if (isInvolved) memory.items = assigned;
  }
}

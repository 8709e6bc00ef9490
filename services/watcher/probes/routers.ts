/** While a router is drained, all routers are probed, so that it can step in within seconds. */
import { isManaged, type Labels } from '../../../core/annotations.ts';
import { isDrainedName } from '../../../core/copies.ts';
import type { Fact } from '../../../core/events/fact.ts';
import { same } from '../../../core/json.ts';
import { isFrrName } from '../../../core/routing/managed-object.ts';
import { matches, type NodeChoice, selectorOf } from '../../../core/routing/node-choice.ts';

export class RouterIndex {
  /** By the name of the FRRConfiguration. */
  readonly #zones = new Map<string, NodeChoice>();
  readonly #drained = new Map<string, Labels>();
  #probed: readonly NodeChoice[] = [];

  /** Returns whether other nodes must be probed now. */
  update(fact: Fact): boolean {
    if (!this.#note(fact)) return false;
    const before = this.#probed;
    const zones = [...this.#zones.values()];
    const hasDrained = this.#drained
      .entries()
      .some(([name, labels]) => zones.some((zone) => matches(zone, name, labels)));
    this.#probed = hasDrained ? zones : [];
    return !same(before, this.#probed);
  }

  #note(fact: Fact): boolean {
    switch (fact.kind) {
      case 'NodeObserved':
        if (!fact.node.drainReason) return this.#drained.delete(fact.node.name);
        this.#drained.set(fact.node.name, fact.node.labels);
        return true;
      case 'NodeDeleted':
        return this.#drained.delete(fact.name);
      case 'ObjectObserved': {
        const { object, name, spec } = fact.observed;
        if (object !== 'FRRConfiguration' || !isFrrName(name) || isDrainedName(name)) return false;
        if (!isManaged(fact.observed)) return this.#zones.delete(name);
        this.#zones.set(name, selectorOf(spec));
        return true;
      }
      case 'ObjectDeleted':
        return fact.object === 'FRRConfiguration' && this.#zones.delete(fact.name);
      default:
        return false;
    }
  }

  isProbed(name: string, labels: Labels): boolean {
    return this.#probed.some((zone) => matches(zone, name, labels));
  }
}

/** The nodes without readable `host-cidrs`. Each of them stops the built-in controller. */
import type { NodeState } from './entities.ts';

export class IncompleteNodes {
  readonly #names = new Set<string>();
  /** The first one by name, or ''. */
  first = '';

  /** Returns whether `first` has changed. */
  track({ name, exists, excluded, hasHostCidrs }: NodeState): boolean {
    const isIncomplete = exists && !excluded && !hasHostCidrs;
    if (isIncomplete === this.#names.has(name)) return false;
    if (isIncomplete) this.#names.add(name);
    else this.#names.delete(name);
    const before = this.first;
    this.first = [...this.#names].toSorted()[0] ?? '';
    return this.first !== before;
  }
}

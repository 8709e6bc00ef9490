/** The nodes without readable `host-cidrs`. Each of them stops the built-in controller. */
import type { NodeState } from './entities.ts';

export class IncompleteNodes {
  readonly #names = new Set<string>();
  /** The first one by name, or ''. */
  first = '';
  /** When the last one was completed or deleted. */
  endedMs = 0;

  /** Returns whether `first` has changed. */
  track({ name, exists, excluded, hasHostCidrs }: NodeState, atMs: number): boolean {
    const isIncomplete = exists && !excluded && !hasHostCidrs;
    if (isIncomplete === this.#names.has(name)) return false;
    if (isIncomplete) this.#names.add(name);
    else this.#names.delete(name);
    const before = this.first;
    this.first = [...this.#names].toSorted()[0] ?? '';
    if (this.first === '') this.endedMs = atMs;
    return this.first !== before;
  }
}

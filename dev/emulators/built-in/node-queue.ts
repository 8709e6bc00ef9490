/** The one queue in which a node handles all EgressIPs: docs/dev/built-in-controller.md. */

interface Change<T> {
  readonly name: string;
  /** Undefined = it is deleted. */
  readonly object: T | undefined;
  readonly atMs: number;
}

export class NodeQueue<T> {
  readonly #lagMs: number;
  readonly #changes: Change<T>[] = [];

  constructor(lagMs: number) {
    this.#lagMs = lagMs;
  }

  add(name: string, object: T | undefined, atMs: number): void {
    this.#changes.push({ name, object, atMs });
  }

  /** Takes out the changes that the node has reached by now, and returns those that it handles. */
  take(nowMs: number): readonly Change<T>[] {
    const reached = this.#changes.filter(({ atMs }) => atMs + this.#lagMs <= nowMs);
    const handled = reached.filter((change, index) => !this.#isSkipped(change, index));
    this.#changes.splice(0, reached.length);
    return handled;
  }

  /** The node's cache is up to date, so it knows of a deletion that is still in the queue. */
  #isSkipped({ name, object, atMs }: Change<T>, index: number): boolean {
    const latest = this.#changes
      .slice(index)
      .findLast((later) => later.name === name && later.atMs <= atMs + this.#lagMs);
    return object !== undefined && latest?.object === undefined;
  }
}

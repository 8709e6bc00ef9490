/** A work queue: order, delay and priority. How much may be in flight is in `limit.ts`. */
import { Timers } from '../../../core/collections/timers.ts';

export class WorkQueue<Item> {
  readonly #priorityOf: (item: Item) => number;
  /** By priority, then in the order of arrival. */
  readonly #due = new Timers<Item>();
  readonly #later = new Timers<Item>();

  /** `priorityOf` is asked when an item becomes due. The lowest number is first. */
  constructor(priorityOf: (item: Item) => number = () => 0) {
    this.#priorityOf = priorityOf;
  }

  /** The next item that is due. */
  get first(): Item | undefined {
    return this.#due.first;
  }

  /** When the next delayed item is due; Infinity = there is none. */
  get nextMs(): number {
    return this.#later.nextMs;
  }

  /**
   * Without a time, it is due now, and never loses a position that it has. A time replaces the one
   * that the item had.
   */
  add(item: Item, dueMs = 0): void {
    if (dueMs !== 0) return this.#later.set(item, dueMs);
    this.#due.set(item, Math.min(this.#priorityOf(item), this.#due.timeOf(item)));
  }

  /** Whether it waits, now or for a time. */
  has(item: Item): boolean {
    return this.#due.timeOf(item) !== Infinity || this.#later.timeOf(item) !== Infinity;
  }

  /** The delays up to this time are over. */
  advance(untilMs: number): void {
    if (this.#later.nextMs <= untilMs) for (const item of this.#later.due(untilMs)) this.add(item);
  }

  /** Removes and returns `first`. */
  take(): Item | undefined {
    const { first } = this;
    if (first !== undefined) this.#due.delete(first);
    return first;
  }
}

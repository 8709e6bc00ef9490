/** When each target is put back into one of the queues. */

type Dates = Map<object, number>;

/** `advance` reads all dates. With thousands of them it may be this much late, and so runs less. */
const LATE_MS = 250;
const MANY = 1_000;

export class Schedule {
  readonly #dates = new Map<Set<object>, Dates>();
  /** No date is earlier; Infinity = none. */
  nextMs = Infinity;

  /** At that time `target` is put into `queue`. It replaces an earlier date for the same queue. */
  set<T extends object>(queue: Set<T>, target: T, atMs: number): void {
    const dates: Dates = this.#dates.get(queue as Set<object>) ?? new Map();
    this.#dates.set(queue as Set<object>, dates.set(target, atMs));
    this.wakeBy(atMs);
  }

  has<T extends object>(queue: Set<T>, target: T): boolean {
    return this.#dates.get(queue as Set<object>)?.has(target) === true;
  }

  /** The service decides again at that time, whatever is in the queues. */
  wakeBy(atMs: number): void {
    this.nextMs = Math.min(this.nextMs, atMs);
  }

  /** Puts everything that is due by then into its queue. */
  advance(dueMs: number): void {
    if (dueMs < this.nextMs) return;
    this.nextMs = Infinity;
    for (const [queue, dates] of this.#dates) {
      const earliestMs = dates.size > MANY ? dueMs + LATE_MS : dueMs;
      for (const [target, atMs] of dates)
        if (atMs > dueMs) this.wakeBy(Math.max(atMs, earliestMs));
        else {
          dates.delete(target);
          queue.add(target);
        }
    }
  }
}

/**
 * Records with each event which events the service had read, so that a decision can be repeated.
 */
import type { Cause, EmptyCycle, NewEvent, ServiceName } from '../../core/events/event.ts';

/** How many cycles without events are remembered. */
const MOST_EMPTY = 1_000;

export type Stamped = NewEvent & { readonly atMs: number };

export class CycleRecorder {
  readonly #positions: Map<ServiceName, number>;
  #emptyCycles: EmptyCycle[] = [];
  #isFirst = true;
  #atMs = 0;
  #causes: readonly Cause[] = [];

  constructor(subscribes: readonly ServiceName[]) {
    this.#positions = new Map(subscribes.map((stream) => [stream, 0]));
  }

  /** An event was read from the log. */
  advance(stream: ServiceName, sequence: number): void {
    this.#positions.set(stream, sequence);
  }

  begin(atMs: number): void {
    // The service keeps the latest time that it has seen, so a replay must know it, too.
    if (atMs < this.#atMs) this.#keep();
    this.#atMs = atMs;
    this.#causes = [...this.#positions].map(([stream, sequence]) => ({ stream, sequence }));
  }

  /** An event of this cycle; the first one carries the empty cycles before it. */
  stamp(event: NewEvent): Stamped {
    this.#isFirst = false;
    const emptyCycles = this.#emptyCycles;
    const stamped = { ...event, atMs: this.#atMs, positions: this.#causes };
    if (emptyCycles.length === 0) return stamped;
    this.#emptyCycles = [];
    return { ...stamped, emptyCycles };
  }

  /** The cycle had no event. It counts if it changed something, or was the first one. */
  rest(changedSomething: boolean): void {
    if (!changedSomething && !this.#isFirst) return;
    this.#isFirst = false;
    this.#keep();
  }

  #keep(): void {
    const positions = this.#causes.map(({ sequence }) => sequence);
    this.#emptyCycles.push({ atMs: this.#atMs, positions });
    if (this.#emptyCycles.length > MOST_EMPTY) this.#emptyCycles.splice(1, 1);
  }
}

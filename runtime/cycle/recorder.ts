/**
 * Records with each event which events the service had read, so that a decision can be repeated.
 */
import type {
  Cause,
  EmptyCycle,
  NewEvent,
  ServiceName,
  StoredEvent,
} from '../../core/events/event.ts';
import { topicOf } from '../../core/events/subject.ts';

/** How many cycles without events are remembered. */
const MOST_EMPTY = 1_000;

export type Stamped = NewEvent & { readonly atMs: number };

export class CycleRecorder {
  readonly #positions: Map<ServiceName, number>;
  #emptyCycles: EmptyCycle[] = [];
  #isFirst = true;
  #atMs = 0;
  #causes: readonly Cause[] = [];
  /** The subjects that were read before the first cycle; undefined = that has begun. */
  #subjects: Set<string> | undefined;
  /** By stream, its position before a subject was read for the second time. */
  readonly #starts = new Map<ServiceName, number>();
  #startPositions: readonly number[] | undefined;

  constructor(subscribes: readonly ServiceName[], isReplayable: boolean) {
    this.#subjects = isReplayable ? new Set() : undefined;
    this.#positions = new Map(subscribes.map((stream) => [stream, 0]));
  }

  /** An event was read from the log. */
  advance(stored: StoredEvent): void {
    if (this.#subjects !== undefined) this.#noteSubject(stored, this.#subjects);
    this.#positions.set(stored.stream, stored.sequence);
  }

  /** A replay starts with the last event of each subject, and would miss the one before this. */
  #noteSubject({ stream, event }: StoredEvent, subjects: Set<string>): void {
    if (this.#starts.has(stream)) return;
    const { kind, name } = topicOf(event);
    const subject = `${stream} ${kind} ${name}`;
    if (subjects.has(subject)) this.#starts.set(stream, this.#positions.get(stream) ?? 0);
    subjects.add(subject);
  }

  begin(atMs: number): void {
    if (this.#subjects !== undefined && this.#starts.size > 0)
      this.#startPositions = [...this.#positions].map(
        ([stream, at]) => this.#starts.get(stream) ?? at,
      );
    this.#subjects = undefined;
    // The service keeps the latest time that it has seen, so a replay must know it, too.
    if (atMs < this.#atMs) this.#keep();
    this.#atMs = atMs;
    this.#causes = [...this.#positions].map(([stream, sequence]) => ({ stream, sequence }));
  }

  /** An event of this cycle; the first one carries the empty cycles before it. */
  stamp(event: NewEvent): Stamped {
    this.#isFirst = false;
    const emptyCycles = this.#emptyCycles;
    const start = this.#startPositions && { startPositions: this.#startPositions };
    this.#startPositions = undefined;
    const stamped = { ...event, atMs: this.#atMs, positions: this.#causes, ...start };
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

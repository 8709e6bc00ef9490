/** The events that a service has decided, on their way to the end of its own stream. */
import type { ServiceName, StoredEvent } from '../../core/events/event.ts';
import { type Log, StaleWriter } from '../../core/ports.ts';
import { EVENTS_PER_PART } from '../../core/service.ts';
import type { RuntimeStats } from '../stats.ts';
import type { RateLimiter } from './rate-limiter.ts';
import type { Stamped } from './recorder.ts';

/** The size of the small batch that `send` can begin with. */
const HEAD_START = 16;

interface Parts {
  readonly stream: ServiceName;
  readonly log: Log;
  /** Called for each event that the log has stored. */
  readonly onStored: (stored: StoredEvent) => void;
  readonly rateLimiter: RateLimiter;
  readonly stats: RuntimeStats;
  readonly signal: AbortSignal;
}

export class Outbox {
  readonly #parts: Parts;
  readonly #unsent: Stamped[] = [];
  /** The last sequence on the stream. */
  #last = 0;
  #isExclusive = false;
  #isSending = false;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  get isEmpty(): boolean {
    return this.#unsent.length === 0;
  }

  /** Everything that was decided is on the log. */
  get isStored(): boolean {
    return this.isEmpty && !this.#isSending;
  }

  /** It must be sent now, even if the service has more to decide. */
  get isFull(): boolean {
    return this.#unsent.length >= EVENTS_PER_PART;
  }

  add(event: Stamped): void {
    this.#unsent.push(event);
  }

  /** `withHeadStart`: the first events are appended alone, so that other services begin early. */
  async send(withHeadStart: boolean): Promise<void> {
    const events = this.#unsent.splice(0);
    this.#isSending = true;
    const first = withHeadStart ? HEAD_START : 0;
    for (const batch of [events.slice(0, first), events.slice(first)])
      if (batch.length > 0) await this.#append(batch);
    this.#isSending = false;
    this.#parts.rateLimiter.sent(events.length);
  }

  /** Whether the service has read or written this sequence of its stream. */
  knows(sequence: number): boolean {
    return sequence <= this.#last;
  }

  /** From now on, only this run of the service may add to its stream. */
  makeExclusive(): void {
    this.#isExclusive = true;
  }

  /**
   * The service has read a new event on its stream.
   * @throws StaleWriter after `makeExclusive` or an append: another process wrote that event.
   */
  found(sequence: number): void {
    if (this.#isExclusive) throw new StaleWriter(`another process writes as ${this.#parts.stream}`);
    this.#last = sequence;
    this.#parts.stats.last = sequence;
  }

  /** An ignored message at the end of the stream counts: the next one is written behind it. */
  skipTo(sequence: number): void {
    this.#last = Math.max(this.#last, sequence);
  }

  async #append(events: readonly Stamped[]): Promise<void> {
    const { stream, log, onStored, rateLimiter, stats, signal } = this.#parts;
    this.makeExclusive();
    const sequences = await log.append(stream, events, this.#last, signal);
    for (const [index, event] of events.entries()) {
      const sequence = sequences[index] ?? this.#last;
      this.#last = sequence;
      onStored({ stream, sequence, ...event });
      await rateLimiter.yieldToEventLoop();
    }
    stats.last = this.#last;
    stats.processed.set(stream, this.#last);
    stats.eventsWritten += events.length;
  }
}

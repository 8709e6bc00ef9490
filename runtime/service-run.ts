/** Runs a service: applies events and inputs, decides, appends its events, starts its actions. */
import type { ServiceName, StoredEvent } from '../core/events/event.ts';
import { type Clock, type EventBatch, type Log, StaleWriter } from '../core/ports.ts';
import { EVENTS_PER_PART, type Service } from '../core/service.ts';
import { CycleRecorder, type Stamped } from './cycle-recorder.ts';
import { Inbox } from './inbox.ts';
import { RateLimiter } from './rate-limiter.ts';
import type { RuntimeStats } from './stats.ts';
import { Timer } from './timer.ts';

export interface Adapters<Input, Action> {
  readonly log: Log;
  readonly clock: Clock;
  /**
   * The shortest time from one cycle to the next: many small cycles cost far more than a few larger
   * ones. The first event after a pause does not wait. 0 = no limit.
   */
  readonly paceMs?: number;
  /** Runs when the log has been read, before the first decision. */
  readonly onCaughtUp?: (signal: AbortSignal) => Promise<void>;
  /** Inputs besides the log. */
  readonly sources?: (signal: AbortSignal) => readonly AsyncIterable<readonly Input[]>[];
  /** Carries out an action and returns its result as an input. Never throws. */
  readonly perform?: (action: Action, signal: AbortSignal) => Promise<Input>;
}

/**
 * Runs until `signal` aborts (returns) or something breaks (throws). On StaleWriter, another
 * process wrote to the service's stream, or the log was replaced: the caller starts the service
 * again, from the log.
 */
export async function runService<State, Input, Action>(
  service: Service<State, Input, Action>,
  adapters: Adapters<Input, Action>,
  stats: RuntimeStats,
  signal: AbortSignal,
): Promise<void> {
  const stop = new AbortController();
  const within = AbortSignal.any([signal, stop.signal]);
  // A failure also ends a waiting append: its events may follow from a log that was replaced.
  const inbox = new Inbox<EventBatch | readonly Input[]>(within, (error) => stop.abort(error));
  const pumps = [
    inbox.pump(adapters.log.subscribe(service.subscribes, within, service.ignores)),
    ...(adapters.sources?.(within) ?? []).map((source) => inbox.pump(source)),
  ];
  try {
    await new ServiceRun(service, adapters, stats, inbox, within).run();
    if (!signal.aborted) stop.signal.throwIfAborted();
  } finally {
    stats.caughtUp = false;
    stats.notReadyReason = 'its streams';
    stop.abort();
    await Promise.allSettled(pumps);
  }
}

/** The first events of a cycle are appended alone: other services can begin with them. */
const FIRST = 16;

class ServiceRun<State, Input, Action> {
  readonly #service: Service<State, Input, Action>;
  readonly #adapters: Adapters<Input, Action>;
  readonly #stats: RuntimeStats;
  readonly #inbox: Inbox<EventBatch | readonly Input[]>;
  readonly #signal: AbortSignal;
  readonly #state: State;
  /** Streams that are not yet read to their end. */
  readonly #behind: Set<ServiceName>;
  readonly #rateLimiter: RateLimiter;
  readonly #cycles: CycleRecorder;
  readonly #timer: Timer;
  readonly #unsent: Stamped[] = [];
  /** The last sequence on the service's own stream. */
  #last = 0;
  #hasWritten = false;

  constructor(
    service: Service<State, Input, Action>,
    adapters: Adapters<Input, Action>,
    stats: RuntimeStats,
    inbox: Inbox<EventBatch | readonly Input[]>,
    signal: AbortSignal,
  ) {
    this.#service = service;
    this.#adapters = adapters;
    this.#stats = stats;
    this.#inbox = inbox;
    this.#signal = signal;
    this.#state = service.initialState();
    this.#behind = new Set(service.subscribes);
    this.#rateLimiter = new RateLimiter(adapters.clock, adapters.paceMs ?? 0, signal);
    this.#cycles = new CycleRecorder(service.subscribes);
    this.#timer = new Timer(adapters.clock, signal, () => inbox.put([]));
    stats.metrics = () => service.metrics?.(this.#state) ?? [];
    stats.refreshMetrics = () => service.refreshMetrics?.(this.#state) ?? false;
    stats.processed.clear();
  }

  async run(): Promise<void> {
    for (;;) {
      const batches = await this.#inbox.take();
      if (this.#signal.aborted) return;
      const startedMs = this.#adapters.clock.nowMs();
      for (const batch of batches) await this.#receive(batch);
      this.#stats.caughtUp = this.#behind.size === 0;
      if (this.#signal.aborted) return;
      if (this.#behind.size > 0) continue;
      await this.#decide();
      this.#stats.notReadyReason = this.#service.notReadyReason(this.#state);
      if (this.#service.eager !== true) await this.#rateLimiter.pause(startedMs);
    }
  }

  async #receive(batch: EventBatch | readonly Input[]): Promise<void> {
    if (!('stream' in batch)) {
      for (const input of batch) {
        this.#service.observe(this.#state, input);
        await this.#rateLimiter.yieldToEventLoop();
      }
      return;
    }
    const { stream, last } = batch;
    const isOwn = stream === this.#service.name;
    // What the service has appended comes back, and is applied already.
    const isEcho = isOwn && last !== undefined && last <= this.#last;
    for (const stored of isEcho ? [] : batch.events) {
      this.#apply(stored);
      await this.#rateLimiter.yieldToEventLoop();
    }
    // An ignored message at the end of the own stream counts: the next one is written behind it.
    if (isOwn) this.#last = Math.max(this.#last, last ?? 0);
    else if (last !== undefined) this.#stats.processed.set(stream, last);
    if (batch.pending === 0 && this.#behind.delete(stream) && this.#behind.size === 0)
      await this.#adapters.onCaughtUp?.(this.#signal);
  }

  #apply(stored: StoredEvent): void {
    if (stored.stream === this.#service.name) {
      if (stored.sequence <= this.#last) return;
      if (this.#hasWritten) throw new StaleWriter(`another process writes as ${stored.stream}`);
      this.#last = stored.sequence;
      this.#stats.last = stored.sequence;
    }
    this.#stats.eventsRead++;
    this.#stats.processed.set(stored.stream, stored.sequence);
    this.#cycles.advance(stored.stream, stored.sequence);
    this.#service.apply(this.#state, stored);
  }

  /**
   * Decides until the service is at rest. The events of a large cycle are appended part by part, so
   * that other services begin early: each beginning of a cycle is a valid state.
   */
  async #decide(): Promise<void> {
    const startedMs = this.#adapters.clock.nowMs();
    const actions: Action[] = [];
    this.#beginCycle();
    let first = FIRST;
    for (let hadMore = false; ; ) {
      const output = this.#service.decide(this.#state);
      for (const event of output.events) this.#unsent.push(this.#cycles.stamp(event));
      hadMore ||= output.more;
      actions.push(...output.actions);
      if (this.#service.eager === true) this.#start(actions);
      if (output.more && this.#unsent.length < EVENTS_PER_PART) {
        await this.#rateLimiter.yieldToEventLoop();
        continue;
      }
      const isOver = !output.more && (this.#unsent.length === 0 || this.#mayAppendLater());
      if (!isOver) await this.#appendAll(first);
      else if (this.#service.replayable === true) this.#cycles.rest(hadMore);
      this.#start(actions);
      this.#stats.decideMs = this.#adapters.clock.nowMs() - startedMs;
      if (isOver) this.#timer.set(output.wakeAtMs);
      if (isOver || this.#signal.aborted) return;
      hadMore = false;
      first = 0;
      this.#beginCycle();
    }
  }

  #beginCycle(): void {
    const nowMs = this.#adapters.clock.nowMs();
    this.#service.advanceTime(this.#state, nowMs);
    this.#cycles.begin(nowMs);
  }

  #start(actions: Action[]): void {
    const { perform } = this.#adapters;
    for (const action of actions.splice(0)) {
      if (perform === undefined) throw new Error(`${this.#service.name} cannot perform actions`);
      this.#stats.inFlight++;
      const done = perform(action, this.#signal).then(
        (input) => this.#inbox.put([input]),
        (error: unknown) => this.#inbox.fail(error),
      );
      void done.finally(() => this.#stats.inFlight--);
    }
  }

  /** An eager service does not append single events, but a few together. */
  #mayAppendLater(): boolean {
    if (this.#service.eager !== true || this.#unsent.length >= EVENTS_PER_PART) return false;
    const { sendAtMs } = this.#rateLimiter;
    if (sendAtMs > 0) this.#timer.set(sendAtMs);
    return sendAtMs > 0;
  }

  /** With `first` events in a batch of their own. */
  async #appendAll(first: number): Promise<void> {
    const events = this.#unsent.splice(0);
    for (const part of [events.slice(0, first), events.slice(first)])
      if (part.length > 0) await this.#append(part);
    this.#rateLimiter.sent(events.length);
  }

  async #append(events: readonly Stamped[]): Promise<void> {
    const stream = this.#service.name;
    this.#hasWritten = true;
    const sequences = await this.#adapters.log.append(stream, events, this.#last, this.#signal);
    for (const [index, event] of events.entries()) {
      const sequence = sequences[index] ?? this.#last;
      this.#last = sequence;
      this.#service.apply(this.#state, { stream, sequence, ...event });
      await this.#rateLimiter.yieldToEventLoop();
    }
    this.#stats.last = this.#last;
    this.#stats.processed.set(stream, this.#last);
    this.#stats.eventsWritten += events.length;
  }
}

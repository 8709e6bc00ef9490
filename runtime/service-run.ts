/** Runs a service: applies events and inputs, decides, appends its events, starts its actions. */
import { datedBy, MAX_SKEW_MS } from '../core/clock-skew.ts';
import type { ServiceName, StoredEvent } from '../core/events/event.ts';
import { type Clock, type EventBatch, type Log, StaleWriter } from '../core/ports.ts';
import type { Output, Service } from '../core/service.ts';
import { Actions } from './cycle/actions.ts';
import { Inbox } from './cycle/inbox.ts';
import { Outbox } from './cycle/outbox.ts';
import { RateLimiter } from './cycle/rate-limiter.ts';
import { CycleRecorder } from './cycle/recorder.ts';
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
    stats.checks = () => [];
    stop.abort();
    await Promise.allSettled(pumps);
  }
}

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
  readonly #outbox: Outbox;
  readonly #actions: Actions<Input, Action>;
  /** The current cycle took more than one call of `decide`, or depended on its time. */
  #needsReplay = false;
  /** An event from the future and those after it wait for the time of the cycle, as in a replay. */
  #undated: StoredEvent[] = [];
  /** When the last cycle began. */
  #cycleMs = 0;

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
    this.#cycles = new CycleRecorder(service.subscribes, service.replayable === true);
    this.#timer = new Timer(adapters.clock, signal, () => inbox.put([]));
    this.#outbox = new Outbox({
      stream: service.name,
      log: adapters.log,
      onStored: (stored) => service.apply(this.#state, stored),
      rateLimiter: this.#rateLimiter,
      stats,
      signal,
    });
    const { perform } = adapters;
    this.#actions = new Actions({ name: service.name, perform, inbox, stats, signal });
    // A count from a part of the log would be too low.
    const isWhole = (): boolean => this.#behind.size === 0 && this.#undated.length === 0;
    stats.metrics = () => (isWhole() && service.metrics?.(this.#state)) || [];
    stats.refreshMetrics = () => service.refreshMetrics?.(this.#state) ?? false;
    stats.checks = () => service.checks?.(this.#state) ?? [];
    const isSettled = (): boolean => isWhole() && this.#outbox.isStored;
    stats.assures = () => (isSettled() ? service.assures?.(this.#state) : undefined);
    stats.isStored = isSettled;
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
      await this.#decideUntilRest();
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
    const isEcho = isOwn && last !== undefined && this.#outbox.knows(last);
    for (const stored of isEcho ? [] : batch.events) {
      this.#apply(stored);
      await this.#rateLimiter.yieldToEventLoop();
    }
    if (isOwn) this.#outbox.skipTo(last ?? 0);
    else if (last !== undefined) this.#stats.processed.set(stream, last);
    if (batch.pending === 0 && this.#behind.delete(stream) && this.#behind.size === 0)
      await this.#adapters.onCaughtUp?.(this.#signal);
  }

  #apply(stored: StoredEvent): void {
    if (stored.stream === this.#service.name) {
      if (this.#outbox.knows(stored.sequence)) return;
      this.#outbox.found(stored.sequence);
    }
    this.#stats.eventsRead++;
    this.#stats.processed.set(stored.stream, stored.sequence);
    this.#cycles.advance(stored);
    const dated = datedBy(stored, this.#adapters.clock.nowMs());
    const mustWait = dated !== stored || this.#undated.length > 0;
    if (mustWait && this.#service.replayable === true) this.#undated.push(stored);
    else this.#service.apply(this.#state, dated);
  }

  async #applyUndated(cycleMs: number): Promise<void> {
    for (const stored of this.#undated) {
      this.#service.apply(this.#state, datedBy(stored, cycleMs));
      await this.#rateLimiter.yieldToEventLoop();
    }
    this.#undated = [];
    this.#needsReplay = true;
  }

  /**
   * Runs cycles until one leaves nothing to append. A cycle ends early when the outbox is full, so
   * that other services begin early: each beginning of a cycle is a valid state.
   */
  async #decideUntilRest(): Promise<void> {
    const startedMs = this.#adapters.clock.nowMs();
    for (let isFirst = true; isFirst || !this.#signal.aborted; isFirst = false) {
      this.#beginCycle();
      if (this.#undated.length > 0) await this.#applyUndated(this.#cycleMs);
      this.#service.advanceTime(this.#state, this.#cycleMs);
      let output = this.#decideSlice();
      while (output.more && !this.#outbox.isFull) {
        await this.#rateLimiter.yieldToEventLoop();
        output = this.#decideSlice();
      }
      if (!output.more && (this.#outbox.isEmpty || this.#postponeSending()))
        return this.#rest(output.wakeAtMs, startedMs);
      await this.#outbox.send(isFirst);
      this.#endCycle(startedMs);
    }
  }

  #beginCycle(): void {
    const nowMs = this.#adapters.clock.nowMs();
    // The time of a service never goes back, so it would stand still meanwhile.
    if (nowMs < this.#cycleMs - MAX_SKEW_MS) throw new StaleWriter('the clock was put back');
    // A replay begins a run with all events of its predecessor, so none may arrive later.
    if (this.#service.replayable === true) this.#outbox.makeExclusive();
    this.#cycleMs = nowMs;
    this.#cycles.begin(nowMs);
    this.#needsReplay = false;
  }

  /** One call of `decide`. The actions of an eager service do not wait for its events. */
  #decideSlice(): Output<Action> {
    const output = this.#service.decide(this.#state);
    for (const event of output.events) this.#outbox.add(this.#cycles.stamp(event));
    this.#needsReplay ||= output.more || output.dependsOnTime === true;
    this.#actions.add(output.actions);
    if (this.#service.eager === true) this.#actions.start();
    return output;
  }

  /**
   * An eager service does not append single events, but a few together. If its events may wait,
   * sets the timer for them and returns true.
   */
  #postponeSending(): boolean {
    if (this.#service.eager !== true || this.#outbox.isFull) return false;
    const { sendAtMs } = this.#rateLimiter;
    if (sendAtMs > 0) this.#timer.set(sendAtMs);
    return sendAtMs > 0;
  }

  #endCycle(startedMs: number): void {
    this.#actions.start();
    this.#stats.decideMs = this.#adapters.clock.nowMs() - startedMs;
  }

  /** Ends the last cycle, which appended nothing. `sluice verify` must repeat it, too. */
  #rest(wakeAtMs: number, startedMs: number): void {
    if (this.#service.replayable === true) this.#cycles.rest(this.#needsReplay);
    this.#endCycle(startedMs);
    this.#timer.set(wakeAtMs);
  }
}

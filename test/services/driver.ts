/**
 * Runs services in tests as `runtime/service-run.ts` does, on one log and in virtual time. The test
 * says when they decide and when time passes.
 */
import assert from 'node:assert/strict';
import type { Event, NewEvent, ServiceName, StoredEvent } from '../../core/events/event.ts';
import { EVENTS_PER_PART, type Service } from '../../core/service.ts';
import { Streams } from '../../simulation/streams.ts';

/** More calls of `decide` in a row, or more cycles, are an endless loop. */
const MOST_CALLS = 1_000;

export interface Hooks<Input, Action> {
  /** Called for each event of the service, before it is appended. */
  readonly onEvent?: (event: NewEvent) => void;
  /** Carries out an action. If it returns a promise, the service observes the result. */
  readonly perform?: (action: Action, signal: AbortSignal) => Promise<Input> | undefined;
}

/** What the driver needs of a running service, whatever its types are. */
type Member = Pick<Running<unknown, never, never>, 'receive' | 'decide' | 'wakeAtMs'>;

export class Driver {
  /** The time of the log and of all services. */
  nowMs: number;
  readonly log: Streams = new Streams(() => this.nowMs);
  /** The events of all streams, in the order in which they were appended. */
  readonly events: StoredEvent[] = [];
  readonly #members: Member[] = [];
  readonly #keepsLog: boolean;
  #wakeUps = 0;

  /** Without `keepsLog`, events are not encoded, which is faster, and `log` stays empty. */
  constructor(nowMs: number, { keepsLog = true }: { readonly keepsLog?: boolean } = {}) {
    this.nowMs = nowMs;
    this.#keepsLog = keepsLog;
  }

  /** Starts a service, which reads the log so far. */
  start<State, Input, Action>(
    service: Service<State, Input, Action>,
    hooks: Hooks<Input, Action> = {},
  ): Running<State, Input, Action> {
    const running = new Running(this, service, hooks);
    running.restart();
    this.#members.push(running);
    return running;
  }

  /** Appends an event; each service that subscribes to the stream applies it. */
  append(stream: ServiceName, event: Event, more?: Partial<NewEvent>): StoredEvent {
    const stored = this.#keepsLog
      ? this.log.add(stream, event, more)
      : this.#unencoded(stream, event, more);
    this.events.push(stored);
    for (const member of this.#members) member.receive(stored);
    return stored;
  }

  #unencoded(stream: ServiceName, event: Event, more?: Partial<NewEvent>): StoredEvent {
    const sequence = this.events.length + 1;
    return { stream, sequence, atMs: this.nowMs, causes: [], summary: '', ...more, event };
  }

  /** Lets the services decide in turn until none has anything to add. Returns their events. */
  decide(): readonly NewEvent[] {
    return untilRest('the services', () => {
      const events = this.#members.flatMap((member) => member.decide());
      return { events, isOver: events.length === 0 };
    });
  }

  /** The earliest time at which a service has asked to be woken; Infinity = never. */
  get wakeAtMs(): number {
    return Math.min(...this.#members.map(({ wakeAtMs }) => wakeAtMs));
  }

  /**
   * Moves time to the next wake-up, or to `otherMs` if that is earlier; the caller then lets the
   * services decide. If nothing is due by `endMs`, it moves time there and returns false.
   */
  step(endMs: number, otherMs = Infinity): boolean {
    const { wakeAtMs } = this;
    // Timers know whole milliseconds and sleep at least one. Half of them fire one early.
    const firesMs = Math.max(this.nowMs + 1, Math.ceil(wakeAtMs) - (this.#wakeUps++ % 2));
    const nextMs = Math.min(firesMs, Math.max(this.nowMs, otherMs));
    const isDue = nextMs <= endMs;
    this.nowMs = isDue ? nextMs : endMs;
    return isDue;
  }

  /** Time passes, and `onWake` runs whenever a service has asked to be woken. */
  pass(ms: number, onWake: () => unknown = () => this.decide()): void {
    for (const endMs = this.nowMs + ms; this.step(endMs);) onWake();
  }
}

/** One service on the log of a driver. */
export class Running<State, Input, Action> {
  service: Service<State, Input, Action>;
  state: State;
  /** When it has asked to be woken; Infinity = never. */
  wakeAtMs = Infinity;
  /** Actions whose result has not come back, including those from before a restart. */
  inFlight = 0;
  /** It has started or observed an input since it last decided. */
  hasNews = false;
  readonly #driver: Driver;
  readonly #hooks: Hooks<Input, Action>;
  #life = new AbortController();
  #failure: { readonly error: unknown } | undefined;

  constructor(driver: Driver, service: Service<State, Input, Action>, hooks: Hooks<Input, Action>) {
    this.#driver = driver;
    this.service = service;
    this.#hooks = hooks;
    this.state = service.initialState();
  }

  receive(stored: StoredEvent): void {
    if (this.service.subscribes.includes(stored.stream)) this.service.apply(this.state, stored);
  }

  observe(input: Input): void {
    this.service.observe(this.state, input);
    this.hasNews = true;
  }

  /** Decides, cycle after cycle, until a cycle has no events. Returns the events. */
  decide(): readonly NewEvent[] {
    return untilRest(this.service.name, () => {
      const events = this.cycle();
      return { events, isOver: events.length === 0 };
    });
  }

  /** One cycle: decides until there is no `more`. */
  cycle(): readonly NewEvent[] {
    this.throwIfFailed();
    this.hasNews = false;
    this.service.advanceTime(this.state, this.#driver.nowMs);
    const unsent: NewEvent[] = [];
    const waiting: Action[] = [];
    return untilRest(this.service.name, () => {
      const { events, actions, more, wakeAtMs } = this.service.decide(this.state);
      unsent.push(...events);
      waiting.push(...actions);
      const isSent = !more || unsent.length >= EVENTS_PER_PART;
      if (isSent) for (const event of unsent.splice(0)) this.#append(event);
      if (isSent || this.service.eager === true)
        for (const action of waiting.splice(0)) this.#perform(action);
      this.wakeAtMs = wakeAtMs;
      return { events, isOver: !more };
    });
  }

  /** Throws what an action has thrown. */
  throwIfFailed(): void {
    if (this.#failure !== undefined) throw this.#failure.error;
  }

  /**
   * Kills the service and starts it from these events, by default the last one on each subject. The
   * results of its running actions are lost. `isWarm`: the run so far was that of a standby.
   */
  restart(log: readonly StoredEvent[] = this.latest, isWarm = false): void {
    this.#life.abort();
    this.#life = new AbortController();
    const standby = this.state;
    this.state = this.service.initialState();
    if (isWarm) this.service.inherit?.(this.state, standby, this.#driver.nowMs);
    this.wakeAtMs = Infinity;
    this.hasNews = true;
    for (const stored of log) this.receive(stored);
  }

  /** The last event on each subject of the streams that the service reads. */
  get latest(): readonly StoredEvent[] {
    return this.#driver.log.latest(...this.service.subscribes);
  }

  #append(event: NewEvent): void {
    this.#hooks.onEvent?.(event);
    this.#driver.append(this.service.name, event.event, event);
  }

  #perform(action: Action): void {
    const { signal } = this.#life;
    assert.ok(this.#hooks.perform, `${this.service.name} cannot perform actions`);
    const result = this.#hooks.perform(action, signal);
    if (result !== undefined) void this.#observeResult(result, signal);
  }

  async #observeResult(result: Promise<Input>, signal: AbortSignal): Promise<void> {
    this.inFlight++;
    try {
      const input = await result;
      if (!signal.aborted) this.observe(input);
    } catch (error) {
      if (!signal.aborted) this.#failure ??= { error };
    } finally {
      this.inFlight--;
    }
  }
}

interface Turn {
  readonly events: readonly NewEvent[];
  readonly isOver: boolean;
}

/** Repeats `turn` until it is over, and returns the events of all turns. */
function untilRest(name: string, turn: () => Turn): readonly NewEvent[] {
  const all: NewEvent[] = [];
  for (let calls = 0; calls < MOST_CALLS; calls++) {
    const { events, isOver } = turn();
    for (const event of events) all.push(event);
    if (isOver) return all;
  }
  return assert.fail(`no rest for ${name} after ${MOST_CALLS} turns`);
}

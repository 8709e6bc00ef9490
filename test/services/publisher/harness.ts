/** The publisher with a simulated API server, whose answers and time a test controls. */
import type { Event, NewEvent, ServiceName, StoredEvent } from '../../../core/events/event.ts';
import type { Clock, Cluster, KubeAnswer, KubeRequest } from '../../../core/ports.ts';
import { type Way, wayOf } from '../../../core/ways.ts';
import type { Action, Input } from '../../../services/publisher/reconcile/actions.ts';
import { publisherPerform } from '../../../services/publisher/adapter.ts';
import { publisher } from '../../../services/publisher/service.ts';
import type { State } from '../../../services/publisher/targets/kinds.ts';
import { bgpKinds } from '../../../services/watcher/objects/kinds.ts';
import { round } from '../../../simulation/activity.ts';
import { Driver, type Running } from '../driver.ts';
import { ClusterModel, type Json } from './cluster-model.ts';

const enforce = { way: wayOf('ask') };

interface Pending {
  readonly request: KubeRequest;
  readonly dueMs: number;
  readonly resolve: (answer: KubeAnswer) => void;
}

export function answer(status: number, body?: unknown, message = `status ${status}`): KubeAnswer {
  return { status, body, message, retryAfterMs: 0 };
}

export class PublisherHarness {
  readonly model: ClusterModel;
  /** Requests that the API server has not answered. */
  pending: Pending[] = [];
  /** How long the API server takes for a request. */
  latencyMs: (request: KubeRequest) => number = () => 0;
  /** Answers instead of the API server, where it returns something. */
  fault: (request: KubeRequest) => KubeAnswer | undefined = () => undefined;
  /** What the publisher wrote to the log. */
  readonly events: NewEvent[] = [];
  readonly #driver = new Driver(Date.UTC(2026, 0, 5, 12));
  /** Every event, in order. */
  readonly received: readonly StoredEvent[] = this.#driver.events;
  readonly #running: Running<State, Input, Action>;

  constructor(model = new ClusterModel(), options: Parameters<typeof publisher>[0] = enforce) {
    this.model = model;
    this.#running = this.#driver.start(publisher(options), {
      onEvent: (event) => this.events.push(event),
      perform: this.#adapter(),
    });
    this.receive('watcher', { kind: 'PlatformObserved', platform: 'AWS', infrastructureName: '' });
    this.receive('watcher', { kind: 'Synced', kinds: [], probing: 'off' });
    this.#readCrd();
  }

  get state(): State {
    return this.#running.state;
  }

  get nowMs(): number {
    return this.#driver.nowMs;
  }

  set nowMs(nowMs: number) {
    this.#driver.nowMs = nowMs;
  }

  #adapter(): (action: Action, signal: AbortSignal) => Promise<Input> {
    const clock: Clock = {
      nowMs: () => this.nowMs,
      yieldToEventLoop: round,
      sleep: () => Promise.reject(new Error('the publisher has no timer of its own')),
    };
    const request = (one: KubeRequest): Promise<KubeAnswer> =>
      new Promise((resolve) => {
        this.pending.push({ request: one, dueMs: this.nowMs + this.latencyMs(one), resolve });
      });
    const cluster: Pick<Cluster, 'request' | 'hasStatusSubresource'> = {
      request,
      hasStatusSubresource: async () => this.model.statusSubresource,
    };
    return publisherPerform(cluster as Cluster, clock, () => 0.3333);
  }

  #readCrd(): void {
    const { statusSubresource, keepsConditions } = this.model;
    const atMs = this.nowMs;
    this.#running.observe({
      kind: 'CrdRead',
      statusSubresource,
      keepsConditions,
      secret: 'secret',
      atMs,
    });
  }

  /** An event on the log; returns its sequence. */
  receive(stream: ServiceName, event: Event, more?: Partial<NewEvent>): number {
    return this.#driver.append(stream, event, more).sequence;
  }

  receiveAll(stream: ServiceName, events: readonly Event[]): void {
    for (const event of events) this.receive(stream, event);
  }

  /** Writes events of a service to the log, and lets the publisher react. */
  async append(stream: ServiceName, ...events: readonly Event[]): Promise<this> {
    this.receiveAll(stream, events);
    return await this.rest();
  }

  /** Delivers the next facts, at most so many. */
  deliver(most = Number.POSITIVE_INFINITY): void {
    for (const fact of this.model.facts.splice(0, most)) this.receive('watcher', fact);
  }

  /** Lets the publisher decide until it has no more events; its requests become `pending`. */
  async decide(): Promise<void> {
    this.#running.decide();
    await round();
  }

  /** Answers one request: served, refused with the status `fault`, or served without an answer. */
  async serve(index: number, fault = 0, isLost = false): Promise<void> {
    const [one] = this.pending.splice(index, 1);
    if (one === undefined) return;
    const served = fault === 0 ? this.#answerTo(one.request) : answer(fault, {}, `fault ${fault}`);
    one.resolve(isLost ? answer(0, undefined, 'no answer') : served);
    await round();
  }

  #answerTo(request: KubeRequest): KubeAnswer {
    return this.fault(request) ?? this.model.request(request);
  }

  /** Delivers, decides and serves until there is nothing left to do at this moment. */
  async rest(status: (request: KubeRequest) => number = () => 0): Promise<this> {
    for (let rounds = 0; rounds < 1_000; rounds++) {
      const isBusy = this.model.facts.length > 0;
      this.deliver();
      await this.decide();
      const due = this.pending.filter(({ dueMs }) => dueMs <= this.nowMs);
      if (due.length === 0 && !isBusy) return this;
      this.pending = this.pending.filter(({ dueMs }) => dueMs > this.nowMs);
      for (const { request, resolve } of due) {
        const fault = status(request);
        resolve(fault === 0 ? this.#answerTo(request) : answer(fault, {}, `fault ${fault}`));
      }
      await round();
    }
    throw new Error('the publisher does not come to rest');
  }

  /** Moves time on until it is so, resting whenever something is due; returns the time it took. */
  async until(isSo: () => boolean, withinMs: number): Promise<number> {
    const startMs = this.nowMs;
    for (;;) {
      await this.rest();
      if (isSo()) return this.nowMs - startMs;
      const dueMs = this.pending.reduce((least, one) => Math.min(least, one.dueMs), Infinity);
      if (!this.#driver.step(startMs + withinMs, dueMs)) return withinMs;
    }
  }

  /** Moves time on, and nothing else happens. */
  async sleep(ms: number): Promise<void> {
    this.nowMs += ms;
    await round();
  }

  async pass(ms: number): Promise<this> {
    await this.until(() => false, ms);
    return this;
  }

  /** Sets the clock back; timers are not affected. */
  putBack(ms: number): void {
    this.nowMs -= ms;
    this.#running.wakeAtMs -= ms;
  }

  /**
   * Kills the publisher and starts it from the log, in the given order. `arrives` = whether the API
   * server carries out a pending request; without it the publisher rests afterwards.
   */
  async restart({ arrives, order = (log) => log }: Restart = {}): Promise<this> {
    for (const { request } of this.pending) if (arrives?.()) this.model.request(request);
    this.pending = [];
    this.#running.restart(structuredClone(order(this.#running.latest)));
    this.#readCrd();
    await this.decide();
    return arrives === undefined ? await this.rest() : this;
  }

  /** The writes since the last call. */
  writes(): readonly string[] {
    return this.model.writes.splice(0);
  }

  /** The events since the last call. */
  outcomes(): readonly NewEvent[] {
    return this.events.splice(0);
  }
}

interface Restart {
  readonly arrives?: () => boolean;
  readonly order?: (log: readonly StoredEvent[]) => readonly StoredEvent[];
}

/** The publisher, where these kinds of BGP routing are served. */
export function routingHarness(
  way: Way = wayOf('ask'),
  served: readonly string[] = bgpKinds.map(({ plural }) => plural),
  webhook?: (spec: Json) => Json,
): PublisherHarness {
  const harness = new PublisherHarness(new ClusterModel(webhook), { way });
  for (const plural of served)
    harness.receive('watcher', { kind: 'KindObserved', plural, served: true });
  return harness;
}

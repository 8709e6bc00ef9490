/** aws-sync with its real adapters before an emulated AWS, in virtual time. */
import assert from 'node:assert/strict';
import { type AwsCloud, openAwsCloud } from '../../../adapters/aws/cloud.ts';
import type { Event, NewEvent, ServiceName } from '../../../core/events/event.ts';
import {
  type Action,
  defaultTimes,
  type Input,
  type Settings,
} from '../../../services/aws-sync/actions.ts';
import { awsPerform } from '../../../services/aws-sync/adapter.ts';
import { awsSync } from '../../../services/aws-sync/service.ts';
import type { State } from '../../../services/aws-sync/state.ts';
import { SimulatedClock } from '../../../simulation/clock.ts';
import { Streams } from '../../../simulation/streams.ts';
import { newCloud } from '../../../dev/emulators/aws/cloud.ts';
import { AwsEmulator } from '../../../dev/emulators/aws/control.ts';
import type { CloudOptions, Key } from '../../../dev/emulators/aws/model.ts';
import type { RegionControl } from '../../../dev/emulators/aws/region.ts';
import { checkReason } from '../bgp/operator-reasons.ts';
import { type Network, transportOf } from './transport.ts';

/** The process was killed: what it was doing is cut off, and it remembers nothing. */
export class Killed extends Error {}

const breath = (): Promise<void> => new Promise((resolve) => void setImmediate(resolve));

export interface BenchOptions {
  readonly awsOptions?: Partial<CloudOptions>;
  readonly settings?: Partial<Settings>;
  readonly seed?: number;
}

export class AwsBench {
  readonly clock = new SimulatedClock();
  /** How far the watcher's clock is ahead. */
  watcherAheadMs = 0;
  readonly aws: AwsEmulator;
  readonly region: RegionControl;
  readonly network: Network = { latencyMs: 20, isCut: false, onCall: () => {} };
  /** All events of aws-sync. */
  readonly events: NewEvent[] = [];
  state: State;
  key: Key;
  readonly #service: ReturnType<typeof awsSync>;
  readonly #log = new Streams(() => this.clock.nowMs());
  #life = new AbortController();
  #cloud: AwsCloud;
  #acting = 0;
  #inputs: Input[] = [];
  #crash: unknown;
  /** The time of the next wake-up. */
  #wakeAtMs = Infinity;
  #woken = 0;

  constructor({ awsOptions = {}, settings = {}, seed = 1 }: BenchOptions = {}) {
    this.aws = new AwsEmulator(newCloud(seed, awsOptions), () => this.clock.nowMs());
    this.region = this.aws.region('us-east-1');
    this.key = this.aws.key();
    this.#service = awsSync({ times: defaultTimes, peersPerEndpoint: 20, ...settings });
    this.state = this.#service.initialState();
    this.#cloud = this.#open();
  }

  #open(): AwsCloud {
    const requestHandler = transportOf(this.aws, this.clock, this.network);
    const credentials = async () => ({
      accessKeyId: this.key.id,
      secretAccessKey: this.key.secret,
      ...(this.key.sessionToken !== '' && { sessionToken: this.key.sessionToken }),
    });
    return openAwsCloud({
      clock: this.clock,
      random: () => 0.5,
      environment: true,
      connection: { requestHandler: requestHandler as never, credentials },
    });
  }

  observe(...events: readonly Event[]): void {
    const atMs = this.clock.nowMs() + this.watcherAheadMs;
    for (const event of events) this.#put('watcher', event, { atMs });
  }

  #put(stream: ServiceName, event: Event, more: Partial<NewEvent>): void {
    this.#service.apply(this.state, this.#log.add(stream, event, more));
  }

  /** The last of its kind on a subject. */
  last<Kind extends Event['kind']>(kind: Kind): Extract<Event, { kind: Kind }> | undefined {
    const events = this.#log.latest(...this.#service.subscribes);
    return events.findLast(({ event }) => event.kind === kind)?.event as never;
  }

  decide(): void {
    this.#service.advanceTime(this.state, this.clock.nowMs());
    for (let cycles = 0; ; cycles++) {
      assert.ok(cycles < 1000, 'comes to rest');
      const { events, actions, wakeAtMs } = this.#service.decide(this.state);
      this.#wakeAtMs = wakeAtMs;
      for (const event of events) {
        if ('conditions' in event.event) event.event.conditions.forEach(checkReason);
        this.events.push(event);
        this.#put('aws-sync', event.event, event);
      }
      for (const action of actions) this.#perform(action);
      if (events.length === 0) return;
    }
  }

  #perform(action: Action): void {
    const { signal } = this.#life;
    this.#acting++;
    void awsPerform(this.#cloud, this.clock)(action, signal).then(
      (input) => {
        this.#acting--;
        if (!signal.aborted) this.#inputs.push(input);
      },
      (error: unknown) => {
        this.#acting--;
        if (!signal.aborted) this.#crash ??= error;
      },
    );
  }

  /** Runs for this time. */
  async run(ms: number): Promise<void> {
    const untilMs = this.clock.nowMs() + ms;
    for (;;) {
      this.decide();
      await this.#quiet();
      if (this.#crash !== undefined) throw this.#crash;
      for (const input of this.#inputs.splice(0)) this.#service.observe(this.state, input);
      if (this.state.dirty) continue;
      const nextMs = Math.min(this.clock.nextMs, this.#nextWakeMs());
      if (nextMs > untilMs) break;
      this.clock.moveTo(nextMs);
    }
    this.clock.moveTo(untilMs);
  }

  /** Timers may fire a millisecond early: half of these do. */
  #nextWakeMs(): number {
    return Math.max(this.clock.nowMs() + 1, this.#wakeAtMs - (this.#woken++ % 2));
  }

  /** Waits until all work waits for the clock. */
  async #quiet(): Promise<void> {
    for (let calm = 0; calm < 2; calm++) {
      while (this.#acting > this.clock.sleeping && this.#inputs.length === 0) await breath();
      await breath();
      if (this.#inputs.length > 0) return;
    }
  }

  /** Runs until it is so, and returns how long that took. Fails after `withinMs`. */
  async until(what: string, withinMs: number, isSo: () => boolean): Promise<number> {
    const beganMs = this.clock.nowMs();
    while (!isSo()) {
      assert.ok(this.clock.nowMs() - beganMs < withinMs, `${what}: not within ${withinMs} ms`);
      await this.run(250);
    }
    return this.clock.nowMs() - beganMs;
  }

  /** Kill -9 and a start from the log. */
  restart(): void {
    this.#life.abort();
    this.#life = new AbortController();
    this.#inputs = [];
    this.#cloud = this.#open();
    this.state = this.#service.initialState();
    for (const stored of this.#log.latest(...this.#service.subscribes))
      this.#service.apply(this.state, stored);
  }

  /** Loses the log; the watcher writes these facts again. */
  forget(...events: readonly Event[]): void {
    for (const service of this.#service.subscribes) this.#log.replace(service);
    this.restart();
    this.observe(...events);
  }

  get metrics() {
    return [...(this.#service.metrics?.(this.state) ?? [])];
  }
}

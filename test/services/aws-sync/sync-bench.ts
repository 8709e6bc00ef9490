/** aws-sync with a real adapter before an emulated cloud, in virtual time. */
import assert from 'node:assert/strict';
import type { CloudProvider } from '../../../core/cloud-port.ts';
import type { Event, NewEvent } from '../../../core/events/event.ts';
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
import { checkReason } from '../bgp/operator-reasons.ts';
import { Driver, type Running } from '../driver.ts';

const breath = (): Promise<void> => new Promise((resolve) => void setImmediate(resolve));

export abstract class SyncBench {
  readonly clock = new SimulatedClock();
  /** How far the watcher's clock is ahead. */
  watcherAheadMs = 0;
  /** All events of aws-sync. */
  readonly events: NewEvent[] = [];
  /** The cluster reacts here to what aws-sync has reported. */
  onDecided: () => void = () => {};
  readonly #driver = new Driver(this.clock.nowMs());
  readonly #awsSync: Running<State, Input, Action>;
  #cloud: CloudProvider | undefined;

  constructor(settings: Partial<Settings> = {}) {
    const service = awsSync({ times: defaultTimes, peersPerEndpoint: 20, ...settings });
    this.#awsSync = this.#driver.start(service, {
      onEvent: (event) => {
        if ('conditions' in event.event) event.event.conditions.forEach(checkReason);
        this.events.push(event);
      },
      perform: (action, signal) => {
        this.#cloud ??= this.open();
        return awsPerform(this.#cloud, this.clock)(action, signal);
      },
    });
  }

  /** The adapter of one life of the process. */
  abstract open(): CloudProvider;

  get state(): State {
    return this.#awsSync.state;
  }

  observe(...events: readonly Event[]): void {
    const atMs = this.clock.nowMs() + this.watcherAheadMs;
    for (const event of events) this.#driver.append('watcher', event, { atMs });
  }

  /** What the watcher last reported about each subject. */
  get facts(): readonly Event[] {
    return [...this.#driver.log.latest('watcher')].map(({ event }) => event);
  }

  /** The last of its kind on a subject. */
  last<Kind extends Event['kind']>(kind: Kind): Extract<Event, { kind: Kind }> | undefined {
    return this.#awsSync.latest.findLast(({ event }) => event.kind === kind)?.event as never;
  }

  decide(): void {
    this.#awsSync.decide();
  }

  /** Runs for this time. */
  async run(ms: number): Promise<void> {
    const untilMs = this.clock.nowMs() + ms;
    for (let isDue = true; isDue;) {
      this.decide();
      this.onDecided();
      this.decide();
      await this.#quiet();
      this.#awsSync.throwIfFailed();
      if (this.#awsSync.hasNews) continue;
      isDue = this.#driver.step(untilMs, this.clock.nextMs);
      this.clock.moveTo(this.#driver.nowMs);
    }
  }

  /** Waits until all work waits for the clock. */
  async #quiet(): Promise<void> {
    const running = this.#awsSync;
    for (let calm = 0; calm < 2; calm++) {
      while (running.inFlight > this.clock.sleeping && !running.hasNews) await breath();
      await breath();
      if (running.hasNews) return;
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
    this.#cloud = undefined;
    this.#awsSync.restart();
  }

  /** Loses the log; the watcher writes these facts again. */
  forget(...events: readonly Event[]): void {
    for (const service of this.#awsSync.service.subscribes) this.#driver.log.replace(service);
    this.restart();
    this.observe(...events);
  }

  get metrics() {
    return [...(this.#awsSync.service.metrics?.(this.state) ?? [])];
  }
}

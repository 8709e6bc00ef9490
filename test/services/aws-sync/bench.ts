/** aws-sync with its real adapters before an emulated AWS, in virtual time. */
import assert from 'node:assert/strict';
import { type AwsCloud, openAwsCloud } from '../../../adapters/aws/cloud.ts';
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
import { newCloud } from '../../../dev/emulators/aws/cloud.ts';
import { AwsEmulator } from '../../../dev/emulators/aws/control.ts';
import type { CloudOptions, Key } from '../../../dev/emulators/aws/model.ts';
import type { RegionControl } from '../../../dev/emulators/aws/region.ts';
import { checkReason } from '../bgp/operator-reasons.ts';
import { Driver, type Running } from '../driver.ts';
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
  key: Key;
  readonly #driver = new Driver(this.clock.nowMs());
  readonly #awsSync: Running<State, Input, Action>;
  #cloud: AwsCloud;

  constructor({ awsOptions = {}, settings = {}, seed = 1 }: BenchOptions = {}) {
    this.aws = new AwsEmulator(newCloud(seed, awsOptions), () => this.clock.nowMs());
    this.region = this.aws.region('us-east-1');
    this.key = this.aws.key();
    this.#cloud = this.#open();
    const service = awsSync({ times: defaultTimes, peersPerEndpoint: 20, ...settings });
    this.#awsSync = this.#driver.start(service, {
      onEvent: (event) => {
        if ('conditions' in event.event) event.event.conditions.forEach(checkReason);
        this.events.push(event);
      },
      perform: (action, signal) => awsPerform(this.#cloud, this.clock)(action, signal),
    });
  }

  get state(): State {
    return this.#awsSync.state;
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
    for (const event of events) this.#driver.append('watcher', event, { atMs });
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
    for (let isDue = true; isDue; ) {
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
    this.#cloud = this.#open();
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

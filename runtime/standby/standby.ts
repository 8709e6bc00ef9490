/** What a replica does while another one leads, so that it can take over at once (ADR 30). */
import { once } from 'node:events';
import { sleep } from '../../adapters/clock.ts';
import type { EventBatch, Log } from '../../core/ports.ts';
import type { Service } from '../../core/service.ts';
import { type Adapters, runService } from '../service-run.ts';
import { initialStats } from '../stats.ts';
import { type FollowedLog, Follower } from './follower.ts';

const CHECK_MS = 100;
/** This many subjects take about 7 MB. For fewer, a second reading is not worth its time. */
const MAX_NEW_SUBJECTS: number = 10_000;

/** A service with what it runs on. */
export interface Runnable<State, Input, Action> {
  readonly service: Service<State, Input, Action>;
  readonly adapters: Adapters<Input, Action>;
}

export class Standby<State, Input, Action> {
  readonly #cold: Runnable<State, Input, Action>;
  readonly #follower: Follower;
  readonly #stop = new AbortController();
  /** Ends when this replica gets the lease: a leader spends no time on saving memory. */
  readonly #standsBy: AbortController = new AbortController();
  readonly #stats = initialStats();
  readonly #dryRun: Promise<void>;
  /** Ends one dry run, and so begins the next. */
  #outdated: AbortController = new AbortController();
  #state: State | undefined;
  #isCurrent = false;
  #isForgetting: boolean = false;

  /** `onFailure` gets StaleWriter when the log was replaced, and any bug. */
  constructor(
    cold: Runnable<State, Input, Action>,
    log: FollowedLog,
    onFailure: (error: unknown) => void,
  ) {
    const fail = (error: unknown): void => {
      if (!this.#stop.signal.aborted) onFailure(error);
    };
    this.#cold = cold;
    this.#follower = new Follower(log, cold.service);
    this.#follower.run(() => void this.#forgetIfDue().catch(fail)).catch(fail);
    this.#dryRun = this.#runDry(this.#stop.signal).catch(fail);
  }

  /** What it still waits for, or ''. */
  get coldReason(): string {
    if (!this.#follower.isRead) return 'its streams';
    return this.#cold.service.inherit === undefined ? '' : this.#stats.notReadyReason;
  }

  get isWarm(): boolean {
    return this.coldReason === '';
  }

  get dryState(): State | undefined {
    return this.#state;
  }

  stateOfLog(): State {
    const { service } = this.#cold;
    const state = service.initialState();
    for (const { events } of this.#follower.snapshot())
      for (const stored of events) service.apply(state, stored);
    return state;
  }

  /** Deleted objects leave the log after a month, and would otherwise fill the heap (ADR 30). */
  async #forgetIfDue(): Promise<void> {
    if (this.#isForgetting) return;
    this.#isForgetting = true;
    const { signal } = this.#standsBy;
    while (this.#follower.newSubjects >= MAX_NEW_SUBJECTS && !signal.aborted) {
      const forgotten = await this.#follower.forgetPurged(signal);
      if (forgotten > 0 && !signal.aborted) this.#outdated.abort();
    }
    this.#isForgetting = false;
  }

  /** The watcher lists, watches and probes as the leader does, and stores no event. */
  async #runDry(signal: AbortSignal): Promise<void> {
    if (this.#cold.service.inherit === undefined) return;
    while (!signal.aborted && !this.#follower.isRead) await sleep(CHECK_MS, signal);
    while (!signal.aborted) {
      this.#outdated = new AbortController();
      await this.#runDryOnce(AbortSignal.any([signal, this.#outdated.signal]));
    }
  }

  async #runDryOnce(signal: AbortSignal): Promise<void> {
    const { service, adapters } = this.#cold;
    const initialState = (): State => this.#inheritedState();
    // Until its first decision a state has not taken up its inheritance, and could not pass it on.
    const decide: typeof service.decide = (state) => {
      this.#state = state;
      return service.decide(state);
    };
    const dry = { ...service, initialState, decide };
    const log = discardingLog(this.#follower.snapshot());
    try {
      await runService(dry, { ...adapters, log }, this.#stats, signal);
    } catch (error) {
      // An aborted call throws the reason.
      if (!signal.aborted) throw error;
    }
  }

  /** A new state, with what only the dry run knows. */
  #inheritedState(): State {
    const { service, adapters } = this.#cold;
    const state = service.initialState();
    if (this.#state !== undefined) service.inherit?.(state, this.#state, adapters.clock.nowMs());
    return state;
  }

  /** For the replica that has just got the lease; waits until each of its streams has a leader. */
  async catchUp(signal: AbortSignal): Promise<void> {
    this.#standsBy.abort();
    this.#isCurrent = this.#follower.isRead;
    if (this.#isCurrent) await this.#follower.catchUp(signal);
  }

  /** After `catchUp`: the service, starting from what it knows. */
  async takeOver(): Promise<Runnable<State, Input, Action>> {
    const { service, adapters } = this.#cold;
    if (!this.#isCurrent) {
      await this.close();
      return this.#cold;
    }
    this.#stop.abort();
    await this.#dryRun;
    const initialState = (): State => {
      const state = this.#inheritedState();
      this.#state = undefined;
      // Its metrics would keep the state of the dry run in memory.
      Object.assign(this.#stats, initialStats());
      return state;
    };
    const log: Log = { ...adapters.log, subscribe: (_, within) => this.#follower.handOver(within) };
    return { service: { ...service, initialState }, adapters: { ...adapters, log } };
  }

  async close(): Promise<void> {
    this.#standsBy.abort();
    this.#stop.abort();
    await Promise.all([this.#dryRun, this.#follower.close()]);
  }
}

/** A log that begins with these batches, and drops what is appended. */
function discardingLog(batches: EventBatch[]): Log {
  return {
    async *subscribe(_, signal) {
      yield* batches.splice(0);
      if (!signal.aborted) await once(signal, 'abort');
    },
    append: (_, events, last) => Promise.resolve(events.map((__, index) => last + index + 1)),
  };
}

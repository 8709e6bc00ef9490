/** A leader that cannot do its work gives its lease to a standby that can (ADR 30). */
import { backoffMs } from '../../core/backoff.ts';
import { list } from '../../core/sentences.ts';
import type { Dependency } from '../../core/service.ts';
import { JITTER_MS } from '../beat.ts';
import type { Lease, LeaseClock } from '../lease.ts';
import type { Logger } from '../logger.ts';

/** A leader offers its lease when a dependency has been lost for this long. */
const LOST_MS = 2_000;
/** When a dependency returns for all replicas, the leader has this long to notice it, too. */
const STEADY_MS = 5_000;
/** A test of a dependency may cost a call to a cloud, so its result is kept for this long. */
const TESTED_MS = 30_000;
/** How long an offer to one pod stands. */
const INVITED_MS = 5_000;
/** After a hand-over, a replica accepts no offer for a time that grows with each further one. */
const pause = { firstMs: 10_000, longestMs: 300_000 };
const FORGOTTEN_MS = 3_600_000;

/** What a standby knows. */
export interface StandbyView<State> {
  /** False while it could not take over at once. */
  readonly isWarm: boolean;
  /** The state of its dry run, if its service has one. */
  readonly dryState: State | undefined;
  /** Builds a state from the log. */
  stateOfLog(): State;
}

export class HandOver<State> {
  readonly #lease: Lease;
  readonly #dependencies: readonly Dependency<State>[];
  readonly #clock: LeaseClock;
  readonly #logger: Logger;
  /** When each dependency was last seen lost, by name. */
  readonly #lostMs = new Map<string, number>();
  readonly #tested = new Map<string, { readonly atMs: number; readonly isPassed: boolean }>();
  #invited = { pod: '', untilMs: -Infinity };
  #handedOver = { times: 0, atMs: -Infinity };

  constructor(lease: Lease, dependencies: readonly Dependency<State>[], logger: Logger) {
    this.#lease = lease;
    this.#dependencies = dependencies;
    this.#clock = lease.clock;
    this.#logger = logger;
  }

  /** Offers the lease to one pod, although this replica can work. */
  invite(pod: string): void {
    this.#invited = { pod, untilMs: this.#clock.monotonicMs() + INVITED_MS };
  }

  /** Runs while this replica leads. Calls `leave` when a standby has accepted its offer. */
  lead(state: () => State | undefined, leave: () => void, signal: AbortSignal): Promise<void> {
    let since = new Map<string, number>();
    // An offer is stored with a renewal, so a check between two of them would gain nothing.
    return this.#lease.beat.until(() => {
      const nowMs = this.#clock.monotonicMs();
      since = new Map(this.#lost(state()).map((name) => [name, since.get(name) ?? nowMs]));
      const isLong = (ms: number): boolean => nowMs - ms >= LOST_MS - JITTER_MS;
      const lacks = [...since].filter(([, ms]) => isLong(ms)).map(([name]) => name);
      const to = lacks.length === 0 && nowMs < this.#invited.untilMs ? this.#invited.pod : '';
      if (lacks.length > 0 && lacks.join() !== this.#lease.offer?.lacks.join())
        this.#logger.warn(`cannot reach ${list(lacks)}: a standby that can may take over`);
      this.#lease.offer = lacks.length > 0 || to !== '' ? { lacks, to } : undefined;
      if (!this.#lease.hasSuccessor) return false;
      if (lacks.length > 0) this.#count(nowMs);
      this.#logger.info('handing the lease to a standby');
      leave();
      return true;
    }, signal);
  }

  /** Runs while another replica leads. */
  async standBy(view: StandbyView<State>, signal: AbortSignal): Promise<void> {
    while ((await this.#tick(signal)) && !this.#lease.leads) {
      const nowMs = this.#clock.monotonicMs();
      for (const name of this.#lost(view.dryState)) this.#lostMs.set(name, nowMs);
      if (view.isWarm && (await this.#isBetter(view, nowMs, signal))) await this.#lease.accept();
    }
  }

  /** It lacks nothing that the leader has, and reaches something that the leader lacks. */
  async #isBetter(view: StandbyView<State>, nowMs: number, signal: AbortSignal): Promise<boolean> {
    const offer = this.#lease.openOffer;
    const { times, atMs } = this.#handedOver;
    if (offer === undefined || (times > 0 && nowMs - atMs < backoffMs(pause, times - 1)))
      return false;
    const isSteady = ({ name }: Dependency<State>): boolean =>
      nowMs - (this.#lostMs.get(name) ?? -Infinity) >= STEADY_MS;
    const isLacked = ({ name }: Dependency<State>): boolean => offer.lacks.includes(name);
    if (!this.#dependencies.every((one) => isSteady(one) || isLacked(one))) return false;
    if (offer.lacks.length === 0) return true;
    for (const one of this.#dependencies.filter(isLacked).filter(isSteady))
      if (await this.#reaches(one, view, signal)) return true;
    return false;
  }

  async #reaches(
    dependency: Dependency<State>,
    view: StandbyView<State>,
    signal: AbortSignal,
  ): Promise<boolean> {
    if ('isReached' in dependency) return dependency.isReached(view.dryState);
    const last = this.#tested.get(dependency.name);
    if (last !== undefined && this.#clock.monotonicMs() - last.atMs < TESTED_MS)
      return last.isPassed;
    try {
      const isPassed = await dependency.test(view.stateOfLog(), signal);
      this.#tested.set(dependency.name, { atMs: this.#clock.monotonicMs(), isPassed });
      return isPassed;
    } catch (error) {
      // An aborted call throws the reason, which the supervisor already handles.
      if (signal.aborted) return false;
      throw error;
    }
  }

  #lost(state: State | undefined): readonly string[] {
    return this.#dependencies.filter((one) => one.isLost(state)).map(({ name }) => name);
  }

  #count(nowMs: number): void {
    const { times, atMs } = this.#handedOver;
    this.#handedOver = { times: nowMs - atMs < FORGOTTEN_MS ? times + 1 : 1, atMs: nowMs };
    this.#tested.clear();
  }

  async #tick(signal: AbortSignal): Promise<boolean> {
    await this.#lease.beat.sleep(0, signal);
    return !signal.aborted;
  }
}

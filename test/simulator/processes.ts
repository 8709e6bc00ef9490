/** The processes of the simulation: they start, pause, crash and restart. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { openClock, sleep } from '../../adapters/clock.ts';
import { must } from '../../core/assert.ts';
import type { ServiceName } from '../../core/events/event.ts';
import type { Cluster } from '../../core/ports.ts';
import { Lease } from '../../runtime/lease.ts';
import type { Logger } from '../../runtime/logger.ts';
import { initialStats, type RuntimeStats } from '../../runtime/stats.ts';
import { type ApiContext, clusterOf } from './api-port.ts';
import type { ApiWatch } from './api-watch.ts';
import { draw, type Draw } from './draw.ts';
import { NODE_LOSS } from './faults.ts';
import { LogPort, type LogReading } from './log-port.ts';
import { markedLog } from './log-wire.ts';
import { hasPartitions } from './plan.ts';
import { proberOf, withCutOff } from './probe-port.ts';
import { SoleLease } from './rollouts/sole-lease.ts';
import { cloudOf } from './routing/aws-port.ts';
import { jsonCloudOf } from './routing/json-port.ts';
import type { Scheduler } from './scheduler.ts';
import { type Reach, type Row, rowsOf } from './services.ts';
import type { Simulation } from './simulation.ts';

/** What a process talks to. */
export type Peer = 'API server' | 'log' | 'nodes' | 'cloud';

interface SimulatedProcess {
  readonly row: Row;
  readonly process: Process;
  readonly stats: RuntimeStats;
  isRival: boolean;
  ended: boolean;
}

export class Processes {
  readonly watches = new Set<ApiWatch>();
  readonly readings = new Set<LogReading>();
  readonly #state: Simulation;
  readonly #api: ApiContext;
  readonly #running: SimulatedProcess[] = [];
  readonly #serials = new Map<ServiceName, number>();
  /** What the lists of the next process of a service show. */
  readonly #stale = new Map<ServiceName, NonNullable<Process['stale']>>();
  #healed = false;

  constructor(state: Simulation, api: Omit<ApiContext, 'watches'>) {
    this.#state = state;
    this.#api = { ...api, watches: this.watches };
  }

  start(): void {
    for (const row of rowsOf(this.#state.shape)) this.#start(row, false);
  }

  /** Starts a replica of each service on this node. Nothing restarts them. */
  startOn(node: string): readonly Process[] {
    const started = rowsOf(this.#state.shape).map((row) => this.#start(row, true).process);
    for (const process of started) process.node = node;
    return started;
  }

  #start(row: Row, isRival: boolean): SimulatedProcess {
    const { scheduler, plan, ports, faults, network } = this.#state;
    const serial = (this.#serials.get(row.name) ?? 0) + 1;
    this.#serials.set(row.name, serial);
    const name = `${row.name}-${serial}`;
    const process = new Process(name, scheduler, draw(plan.seed, name));
    const running = { row, process, stats: initialStats(), isRival, ended: false };
    this.#running.push(running);
    process.crash = () => this.#crash(running);
    process.firesEarly = () => faults.happens('timer early');
    process.stale = this.#stale.get(row.name);
    const prober = proberOf(ports, process, faults, network);
    scheduler.after(0, process, 'start', () => void this.#run(running, prober));
    return running;
  }

  async #run(running: SimulatedProcess, prober: ReturnType<typeof proberOf>): Promise<void> {
    const { process, row } = running;
    try {
      const reach = this.#reachOf(running);
      const { ports, scheduler } = this.#state;
      const asked = withCutOff(ports, reach.cluster, () => scheduler.nowMs);
      await row.run({ ...reach, prober, asked }, process.stop.signal);
    } catch (error) {
      if (!process.stop.signal.aborted) this.#crashed(running, error);
    }
    this.#end(running);
  }

  #reachOf({ process, row, stats, isRival }: SimulatedProcess): Omit<Reach, 'prober' | 'asked'> {
    const { faults, network, plan } = this.#state;
    const server = this.#state.log;
    const handsOver = hasPartitions(plan.seed) || plan.shape.twins !== undefined;
    const contested =
      handsOver || plan.steps.some(({ kind }) => kind === 'rival process' || kind === NODE_LOSS);
    const surroundings = { server, faults, network, readings: this.readings };
    const onRead = this.#state.read.bind(this.#state);
    const port = new LogPort({ ...surroundings, onRead }, process);
    const log = {
      ...markedLog({ server, faults, network, contested }, process, port.known),
      subscribe: port.subscribe.bind(port),
      append: port.append.bind(port),
    };
    const { scheduler, name } = process;
    // A container that is started again has the place of the one before, a rival has its own.
    const me = { holder: name, instance: isRival ? name : row.name };
    const nowMs = (): number => process.nowMs();
    const clocks = { monotonicMs: () => scheduler.nowMs, nowMs, sleep };
    const LeaseClass = plan.shape.routers === undefined ? Lease : SoleLease;
    const lease = new LeaseClass(log.leaseOf(row.name), me, clocks);
    process.lease = lease;
    const clock = openClock();
    const wire = this.#state.wireOf(process);
    const other = this.#state.external?.other;
    const cloud = other
      ? jsonCloudOf(this.#state, other, process, clock)
      : wire && cloudOf(wire, clock, Math.random);
    const cluster: Cluster = clusterOf(this.#api, process);
    const logger = this.#loggerOf(process);
    const { node } = process;
    return { log, lease, logger, clock, cluster, cloud, shape: plan.shape, stats, handsOver, node };
  }

  #loggerOf({ name }: Process): Logger {
    const logged = (summary: string, { because }: { readonly because?: unknown } = {}): void => {
      const why = typeof because === 'string' ? `: ${because}` : '';
      this.#state.note(name, `${summary}${why}`);
      if (summary.startsWith('starting again')) this.#state.sometimes('a component started again');
      if (summary.startsWith('another replica')) this.#state.sometimes('another replica took over');
      if (/restored from an older copy/.test(summary))
        this.#state.sometimes('an older log was reset');
      if (/^: .* is at /.test(why))
        this.#state.sometimes('a second writer was refused by the fence');
      if (/lease ran out/.test(why)) this.#state.sometimes('a write was held back by the fence');
    };
    return { debug: () => undefined, info: logged, warn: logged, error: logged };
  }

  /** A bug ends the process; it is started again, and the seed has failed. */
  #crashed({ process }: SimulatedProcess, error: unknown): void {
    const what = error instanceof Error ? (error.stack ?? error.message) : String(error);
    this.#state.fail('anytime-no-crash', `${process.name} ended: ${what}`);
  }

  /** Restarts a process after a while, as a kubelet does. */
  #end(running: SimulatedProcess): void {
    if (running.ended) return;
    running.ended = true;
    running.process.dead = true;
    if (running.isRival) return;
    const waitMs = this.#healed ? 100 : this.#state.draw.between(100, 5_000);
    this.#state.scheduler.after(waitMs, undefined, 'restart', () =>
      this.#start(running.row, false),
    );
  }

  #crash(running: SimulatedProcess): void {
    running.process.dead = true;
    if (running.process.stale !== undefined)
      this.#stale.set(running.row.name, running.process.stale);
    this.#end(running);
  }

  #of(name: ServiceName): SimulatedProcess | undefined {
    return this.#running.find(({ row, ended }) => row.name === name && !ended);
  }

  /** The running process of a service. */
  vitalsOf(name: ServiceName): RuntimeStats | undefined {
    return this.#of(name)?.stats;
  }

  /** As kill -9 does: nothing of it goes on, but what it has sent still arrives. */
  kill(name: ServiceName): string {
    const running = this.#of(name);
    if (running === undefined) return '';
    running.process.dead = true;
    this.#end(running);
    return running.process.name;
  }

  terminate(name: ServiceName): string {
    const running = this.#of(name);
    if (running === undefined) return '';
    const { process } = running;
    process.within(() => process.stop.abort(new Error('terminated')));
    this.#state.scheduler.after(5_000, undefined, 'grace', () => this.#end(running));
    return process.name;
  }

  pause(name: ServiceName, ms: number): string {
    const process = this.#of(name)?.process;
    if (process === undefined) return '';
    process.pausedUntilMs = this.#state.scheduler.nowMs + ms;
    return `${process.name} for ${ms} ms`;
  }

  jump(name: ServiceName, ms: number): string {
    const process = this.#of(name)?.process;
    if (process === undefined) return '';
    process.offsetMs += ms;
    return `${process.name} by ${ms} ms`;
  }

  /** Two processes of one service at the same time, as when a node counts as dead and is not. */
  rival(name: ServiceName, ms: number): string {
    const row = rowsOf(this.#state.shape).find((one) => one.name === name);
    if (row === undefined) return '';
    const present = this.#of(name)?.process;
    const running = this.#start(row, true);
    const { draw } = running.process;
    // The node counted as dead because it was frozen.
    if (present !== undefined && draw.chance(0.5))
      present.pausedUntilMs = this.#state.scheduler.nowMs + draw.between(4_000, 60_000);
    this.#state.scheduler.after(ms, undefined, 'rival ends', () => this.#end(running));
    return `${running.process.name} for ${ms} ms`;
  }

  /**
   * Starts a second replica. Returns the loss of a node: it takes the first replica for good, or
   * spares both, and then the second one leaves a while later.
   */
  standBy(name: ServiceName): (takesFirst: boolean) => void {
    const row = rowsOf(this.#state.shape).find((one) => one.name === name);
    const second = this.#start(must(row, name), true);
    return (takesFirst) => {
      const first = this.#running.find((one) => one.row === row && !one.isRival && !one.ended);
      if (!takesFirst || first === undefined || second.ended) {
        this.#state.scheduler.after(20_000, undefined, 'standby ends', () => this.#end(second));
        return;
      }
      if (second.stats.coldReason() === '') this.#state.sometimes('a warm standby was left alone');
      [first.isRival, second.isRival] = [true, false];
      this.#end(first);
    };
  }

  /** No packet passes between one replica and one peer, and no connection is closed. */
  cut(name: ServiceName, isStandby: boolean, peer: Peer, ms: number): void {
    const replicas = this.#running.filter(({ row, ended }) => row.name === name && !ended);
    const { process } = replicas.find((one) => one.process.mayWrite() !== isStandby) ?? {};
    if (process === undefined) return;
    process.cutUntilMs.set(peer, this.#state.scheduler.nowMs + Math.max(ms, process.cutMs(peer)));
    this.#state.note(process.name, `is cut from the ${peer}`);
  }

  cutWatches(): void {
    for (const watch of this.watches) watch.cut(new Error('connection reset by peer'));
    this.watches.clear();
  }

  cutReadings(name: ServiceName): string {
    const process = this.#of(name)?.process;
    for (const reading of this.readings) reading.fail(process, 'consumer deleted');
    return process?.name ?? '';
  }

  pausedMs(): number {
    const { nowMs } = this.#state.scheduler;
    const running = this.#running.filter(({ ended }) => !ended);
    return Math.max(0, ...running.map(({ process }) => process.pausedUntilMs - nowMs));
  }

  news(service: ServiceName): void {
    for (const reading of this.readings) reading.news(service);
  }

  changed(collection: string): void {
    for (const watch of this.watches) {
      if (watch.isOver) this.watches.delete(watch);
      else if (watch.collection === collection) watch.deliver();
    }
  }

  /** Ends all waits, which would keep the simulation in memory. */
  close(): void {
    for (const { process } of this.#running) process.stop.abort(new Error('the world is over'));
  }

  heal(): void {
    this.#healed = true;
    for (const { process } of this.#running) process.cutUntilMs.clear();
    for (const running of this.#running) if (running.isRival) this.#end(running);
    this.cutWatches();
  }
}

// One process: it can be paused and killed, and its clock can be wrong.

export class Process {
  readonly name: string;
  readonly scheduler: Scheduler;
  readonly draw: Draw;
  /** Ends the process in good order, as SIGTERM does. */
  readonly stop = new AbortController();
  /** It runs on this node; '' = the simulation does not place it. */
  node = '';
  /** Killed: nothing of it ever goes on. */
  dead = false;
  pausedUntilMs = 0;
  /** Whether the next timer fires a millisecond before its time, as Node's sometimes do. */
  firesEarly: () => boolean = () => false;
  /** Kills it, as kill -9 does; it is started again. */
  crash: () => void = () => undefined;
  /** Lists show it the cluster as it was at this version, until then. */
  stale: { readonly version: number; readonly untilMs: number } | undefined;
  /** The version of which its last list of a collection was. */
  readonly listed = new Map<string, number>();
  /** How wrong its clock is. */
  offsetMs = 0;
  /** Undefined = no other process competes. */
  lease: Lease | undefined;
  readonly cutUntilMs = new Map<Peer, number>();

  constructor(name: string, scheduler: Scheduler, draw: Draw) {
    this.name = name;
    this.scheduler = scheduler;
    this.draw = draw;
  }

  nowMs(): number {
    return Math.floor(this.scheduler.nowMs + this.offsetMs);
  }

  /** How much longer it is cut from the peer; 0 = it is not. */
  cutMs(peer: Peer): number {
    return Math.max(0, (this.cutUntilMs.get(peer) ?? 0) - this.scheduler.nowMs);
  }

  /** Checked by the adapters right before each write. */
  mayWrite(): boolean {
    return this.lease?.mayWrite() !== false;
  }

  /** Runs work as this process does: its timers, its clock, its random numbers. */
  within<T>(work: () => T): T {
    return current.run(this, work);
  }
}

/** The process whose code is running. */
export const current = new AsyncLocalStorage<Process>();

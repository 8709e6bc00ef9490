/** Runs services in one process with a simulated cluster, log, clock and nodes. */
import type { ServiceName } from '../core/events/event.ts';
import { CLOUD_PRIVATE_IP_CONFIGS, INFRASTRUCTURES } from '../core/kinds.ts';
import {
  type Clock,
  type Cluster,
  type Collection,
  type KubeRequest,
  type Log,
  type Prober,
  StaleWriter,
} from '../core/ports.ts';
import { Activity } from './activity.ts';
import { SimulatedClock } from './clock.ts';
import type { SimulatedCloud } from './cloud.ts';
import { CloudController } from './cloud-controller.ts';
import { SimulatedCluster } from './cluster.ts';
import { claimCollections } from './kinds.ts';
import { SimulatedLog } from './log.ts';
import { SimulatedProber } from './prober.ts';

export interface Parts {
  readonly clock: Clock;
  readonly log: Log;
  readonly cluster: Cluster;
  readonly prober: Prober;
}

/** A service with its adapters. It runs until the signal aborts, and again after a StaleWriter. */
export interface SimulatedService {
  readonly name: ServiceName;
  run(adapters: Parts, signal: AbortSignal): Promise<void>;
}

export interface SimulationOptions {
  readonly services: readonly SimulatedService[];
  readonly statusSubresource?: boolean;
  /** Ranges, claims and namespaces are served. The watcher has a setting of the same name. */
  readonly claims?: boolean | undefined;
  readonly startMs?: number;
  /** The cluster is on a cloud: OpenShift's kinds are served, and a cloud controller runs. */
  readonly cloud?: SimulatedCloud | undefined;
  /** After this many rounds of the event loop without rest, it is an endless loop. */
  readonly maxRounds?: number;
}

/** Enough for thousands of objects: each fact takes about ten rounds, many at the same time. */
const MAX_ROUNDS = 20_000;

/** A service that is restarted more often than this will never come to rest. */
const MAX_RUNS = 100;

interface ServiceRun {
  readonly stop: AbortController;
  readonly ended: Promise<void>;
}

export class Simulation {
  readonly activity = new Activity();
  readonly clock: SimulatedClock;
  readonly log: SimulatedLog;
  readonly cluster: SimulatedCluster;
  readonly prober: SimulatedProber;
  readonly #services: readonly SimulatedService[];
  readonly #maxRounds: number;
  readonly #runs = new Map<ServiceName, ServiceRun>();
  /** The cloud controller runs from the first start to the end. */
  readonly #cloud: SimulatedCloud | undefined;
  #controller: ServiceRun | undefined;
  #failure: { readonly error: unknown } | undefined;

  constructor(options: SimulationOptions) {
    this.clock = new SimulatedClock(options.startMs, this.activity);
    this.log = new SimulatedLog(this.activity, this.clock);
    this.cluster = new SimulatedCluster(this.activity, this.clock, options.statusSubresource);
    this.prober = new SimulatedProber(this.activity);
    this.#services = options.services;
    this.#cloud = options.cloud;
    for (const collection of options.cloud === undefined
      ? []
      : [CLOUD_PRIVATE_IP_CONFIGS, INFRASTRUCTURES])
      this.cluster.setServed(collection, true);
    for (const collection of options.claims ? claimCollections : [])
      this.cluster.setServed(collection, true);
    this.#maxRounds = options.maxRounds ?? MAX_ROUNDS;
  }

  /** Starts the services that do not run. */
  start(names: readonly ServiceName[] = this.#services.map(({ name }) => name)): void {
    this.#controller ??= this.#startController();
    for (const service of this.#services) {
      if (!names.includes(service.name) || this.#runs.has(service.name)) continue;
      const stop = new AbortController();
      const ended = this.#supervise(service, stop.signal);
      this.#runs.set(service.name, { stop, ended });
    }
  }

  /** Like kill -9: the service loses its state and its pending requests. */
  async stop(
    names: readonly ServiceName[] = this.#services.map(({ name }) => name),
  ): Promise<void> {
    for (const name of names) {
      const run = this.#runs.get(name);
      this.#runs.delete(name);
      run?.stop.abort(new Error(`${name} was stopped`));
      await run?.ended;
    }
  }

  /** Stops everything, also the cloud controller. */
  async end(): Promise<void> {
    this.#controller?.stop.abort(new Error('the end'));
    await this.#controller?.ended;
    await this.stop();
  }

  #startController(): ServiceRun | undefined {
    if (this.#cloud === undefined) return undefined;
    const stop = new AbortController();
    const { cluster, clock } = this;
    const api = {
      watch: (collection: Collection, signal: AbortSignal) => cluster.watch(collection, signal),
      request: (request: KubeRequest, signal: AbortSignal) => cluster.serveOther(request, signal),
    };
    const controller = new CloudController({ cluster: api, clock }, this.#cloud);
    return { stop, ended: controller.run(stop.signal) };
  }

  async restart(names?: readonly ServiceName[]): Promise<void> {
    await this.stop(names);
    this.start(names);
  }

  /**
   * Waits until there is nothing left to do at this time.
   * @throws the error of a service that failed; Error for an endless loop.
   */
  async settle(): Promise<void> {
    await this.activity.settle(this.#maxRounds);
    if (this.#failure !== undefined) throw this.#failure.error;
  }

  /** Advances the clock; waits for rest before, after and whenever a timer fires. */
  async advance(ms: number): Promise<void> {
    await this.settle();
    await this.clock.advance(ms, () => this.settle());
    await this.settle();
  }

  async #supervise(service: SimulatedService, signal: AbortSignal): Promise<void> {
    for (let runs = 0; !signal.aborted; runs++) {
      try {
        if (runs >= MAX_RUNS) throw new Error(`${service.name} restarts again and again`);
        this.activity.note();
        await service.run(this, signal);
      } catch (error) {
        if (signal.aborted || error instanceof StaleWriter) continue;
        this.#failure ??= { error };
        return;
      }
    }
  }
}

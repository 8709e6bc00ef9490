/**
 * The real parts together: three NATS servers, etcd, the API server, and the services as processes.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { assignmentsOf } from '../../dev/cluster/objects.ts';
import { type ControlPlane, startControlPlane } from '../../dev/controlplane/controlplane.ts';
import { type NatsCluster, startNatsCluster } from '../../dev/controlplane/nats-cluster.ts';
import { OVERTAKEN_STATUS, SLUICE_USER } from '../../dev/controlplane/refusals.ts';
import { LOG_RECORD } from '../../dev/controlplane/rights.ts';
import {
  type ServiceName,
  type Services,
  type ServicesOptions,
  startServices,
} from '../../dev/controlplane/services.ts';
import { findTools } from '../../dev/controlplane/tools.ts';
import { eventually, MAX_WAIT_MS } from '../../dev/controlplane/wait.ts';
import { watchEtcd } from './etcd-watch.ts';
import { Judge } from './judge.ts';
import { Traffic } from './traffic.ts';

const names = ['watcher', 'assigner', 'publisher'] as const;
export const streams = names.map((name) => `SLUICE_${name.toUpperCase()}`);
const record = 'sluice-log';
const configMaps = '/api/v1/namespaces/sluice/configmaps';
/** Longer than the time until the checkpoint that follows a write. */
const quietMs = 2_000;
type Place = Omit<ServicesOptions, 'plane' | 'names' | 'supervisor'>;
/** The checkpoints of the log that the publisher keeps in the cluster. */
interface LogRecord {
  readonly checkpoints?: Readonly<Record<string, { readonly sequence: number }>>;
}

/** Two publishers have logins of their own, so that the audit log distinguishes them. */
export const publisherUsers = ['left', 'right'].map((name) => {
  return { name, token: `token-of-${name}`, groups: [], actsAs: `${SLUICE_USER}sluice-publisher` };
});

export class Site {
  readonly plane: ControlPlane;
  readonly nats: NatsCluster;
  readonly traffic: Traffic;
  readonly judge: Judge;
  /** Services that died, as sentences. */
  readonly deaths: string[] = [];
  #services: Services | undefined;
  #endWatch = (): void => {};

  private constructor(plane: ControlPlane, nats: NatsCluster) {
    this.plane = plane;
    this.nats = nats;
    this.traffic = new Traffic(plane.api);
    this.judge = new Judge(this.traffic);
  }

  /** Starts everything; resolves when the first addresses are assigned. */
  static async open(): Promise<Site> {
    const tools = await findTools(['nats-server']);
    const plane = await startControlPlane({
      nats: false,
      users: publisherUsers,
    });
    let site: Site | undefined;
    try {
      const nats = await startNatsCluster(tools.get('nats-server') ?? '', plane.folder);
      site = new Site(plane, nats);
      await site.#begin();
      return site;
    } catch (error) {
      await (site ?? plane).stop();
      throw error;
    }
  }

  async #begin(): Promise<void> {
    const { plane, nats, judge, deaths } = this;
    plane.expectRefusal(OVERTAKEN_STATUS);
    const observe = judge.observe.bind(judge);
    const broke = (why: string): void => void deaths.push(`the watch of etcd broke: ${why}`);
    this.#endWatch = await watchEtcd(plane.etcdUrl, observe, broke);
    await this.traffic.open();
    await nats.quorum(streams, MAX_WAIT_MS);
    this.#services = await this.newServices(names, {});
    await this.settled(MAX_WAIT_MS);
  }

  /** Starts services that the caller must stop; `folder` receives their logs. */
  newServices(of: readonly ServiceName[], at: Place): Promise<Services> {
    return startServices({
      plane: this.plane,
      natsUrl: this.nats.urls,
      ...at,
      names: of,
      env: { SLUICE_LOG_RECORD: LOG_RECORD, SLUICE_LOG_REPLICAS: '3', ...at.env },
      supervisor: (line) => void this.deaths.push(line),
    });
  }

  get services(): Services['all'] {
    return this.#services?.all ?? [];
  }

  /** Kills all services at once. */
  async killServices(): Promise<void> {
    await Promise.all(this.services.map((service) => service.kill()));
  }

  async startServices(): Promise<void> {
    await Promise.all(this.services.map((service) => service.start()));
  }

  /** Waits until all services have caught up and all addresses are assigned correctly. */
  async settled(withinMs: number): Promise<void> {
    const detail = (): string => `: ${this.judge.unsettled().join(', ')}${this.snapshot()}`;
    await eventually('all addresses are assigned', { withinMs, detail, everyMs: 50 }, () =>
      this.isSettled(),
    );
  }

  async isSettled(): Promise<boolean> {
    if (this.judge.unsettled().length > 0) return false;
    const ready = await Promise.all(this.services.map((service) => service.isReady()));
    return ready.every(Boolean);
  }

  /** Waits until nothing is written, neither to the cluster nor to the log. */
  async untilIdle(withinMs: number): Promise<void> {
    const waiting = { withinMs, everyMs: 1, detail: () => this.snapshot() };
    await eventually('nothing is written', waiting, () => this.isIdle(quietMs));
  }

  /** Whether nothing is written for so long. */
  async isIdle(ms: number): Promise<boolean> {
    const before = await this.#count();
    await sleep(ms);
    return before === (await this.#count());
  }

  /** The writes to the cluster, and the last sequence of each stream. */
  async #count(): Promise<string> {
    const lasts = await Promise.all(streams.map((stream) => this.nats.last(stream)));
    return [this.judge.writes, ...lasts].join(' ');
  }

  /** The record of the publisher about the log. */
  async logRecord(): Promise<LogRecord> {
    const { data } = (await this.plane.api.get(`${configMaps}/${record}`)) as {
      data?: { log?: string };
    };
    return JSON.parse(data?.log ?? '{}') as LogRecord;
  }

  snapshot(): string {
    const { judge } = this;
    const all = [...judge.objects].map(([name, one]) => `\n${name}: ${assignmentsOf(one)}`);
    return [
      ...all,
      ...this.services.map((service) => `\n${service.name}:\n${service.logTail(6)}`),
    ].join('');
  }

  async stop(): Promise<void> {
    this.#endWatch();
    await this.#services?.stop();
    await this.nats.stop();
    await this.plane.stop();
  }
}

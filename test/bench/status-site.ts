/**
 * A large log on the chart's NATS, with its TLS and logins. The assigner is the chart's. Watcher
 * and publisher only answer, because the API server has none of the objects of the log.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { openLog } from '../../adapters/nats/connect.ts';
import type { NatsLog } from '../../adapters/nats/log.ts';
import { readLatest } from '../../cli/shared/read.ts';
import type { ServiceName } from '../../core/events/event.ts';
import type { Fact } from '../../core/events/fact.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import type { Decided } from '../../services/assigner/state/entities.ts';
import { publisher as publisherService } from '../../services/publisher/service.ts';
import { forever } from '../adapters/nats-words.ts';
import { Installed, namespace, openInstalled } from '../chart/installed.ts';
import { playKubelet, runningPods } from '../chart/kubelet.ts';
import { type PodPlace, secretOf } from '../chart/pods.ts';
import { allRun } from '../cli/process.ts';
import { itemsOf } from '../facts.ts';
import { egressIPAt, nodeAt, sees } from './cluster.ts';
import { answerOf, appendTo, plain, writeLongLog } from './long-log.ts';
import { range } from './measure.ts';

/** The cluster has been at rest for this long. */
const PAST_AGE_MS = 3 * 3_600_000;

export interface Shape {
  readonly nodes: number;
  /** Events for each node and EgressIP. */
  readonly rounds: number;
  readonly servers: 1 | 3;
}

export interface Site {
  /** What `sluice` needs to connect: the login for people, or only a kubeconfig. */
  readonly envs: Readonly<Record<'login' | 'kubeconfig', NodeJS.ProcessEnv>>;
  readonly watcher: NatsLog;
  /** Resolves when the assigner has processed these facts. */
  readonly see: (facts: readonly Fact[]) => Promise<void>;
  /** Takes so many addresses from their nodes, which then work again. */
  readonly move: (addresses: number) => Promise<void>;
  readonly stopAssigner: () => Promise<void>;
}

/** Syncing each event would only make the log take longer to write. */
class Unsynced extends Installed {
  override get place(): PodPlace {
    return { ...super.place, here: { 'sync_interval: always': '' } };
  }
}

export async function onSite<Result>(
  programs: string,
  shape: Shape,
  measure: (site: Site) => Promise<Result>,
): Promise<Result> {
  const { plane, helm } = await openInstalled();
  const system = new Unsynced(plane, helm);
  const closers: (() => unknown)[] = [() => system.stop()];
  try {
    const { status, err } = await system.upgrade({ 'nats.replicas': shape.servers });
    if (status !== 0) throw new Error(err);
    const NATS_CA = join((await system.startNats()).folder, 'etc/nats-certs/ca.crt');
    const servers = system.servers.map(({ url }) => url);
    const open = async (user: string, name = user): Promise<NatsLog> => {
      const login = { user, password: await system.password(user), tls: { caFile: NATS_CA } };
      const streams = { makes: user === 'publisher', replicas: shape.servers };
      const log = await openLog({ servers, name: `sluice-${name}`, ...login, ...streams });
      closers.unshift(() => log.close());
      return log;
    };
    const [watcher, assigner] = [await open('watcher'), await open('assigner')];
    const [publisher, reader] = [await open('publisher'), await open('sre', 'cli')];
    // Its first subscription creates the streams.
    for await (const _ of publisher.subscribe(['publisher'], forever)) break;
    const logs: Partial<Record<ServiceName, NatsLog>> = { watcher, assigner };
    const logOf = (service: ServiceName): NatsLog => logs[service] ?? publisher;
    await writeLongLog(logOf, shape.nodes, shape.rounds, PAST_AGE_MS);
    await untilInHistory(reader, shape.nodes);
    const { assured, processed } = await answerOf(publisherService(), reader);
    const answer = { assured, processed: { publisher: processed['publisher'] ?? 0 } };
    await allRun(publisher, () => answer, ['publisher']);
    await allRun(watcher, () => ({}), ['watcher']);
    closers.unshift(await forwardPorts(system));
    await startAssigner(system, programs, reader);
    const NATS_PASSWORD = await system.password('sre');
    const login = { NATS_URL: servers.join(), NATS_CA, NATS_USER: 'sre', NATS_PASSWORD };
    const envs = { login, kubeconfig: { KUBECONFIG: plane.kubeconfig } };
    const move = (addresses: number): Promise<void> => failAndReturn(watcher, reader, addresses);
    const see = async (facts: readonly Fact[]): Promise<void> => {
      await appendTo(watcher, 'watcher', facts.map(plain));
      await untilAtRest(reader, await watcher.endOf('watcher'));
    };
    const stopAssigner = (): Promise<void> => system.stopComponents();
    return await measure({ envs, watcher, see, move, stopAssigner });
  } finally {
    for (const close of closers) await close();
  }
}

const patiently = { withinMs: 600_000, everyMs: 500 };

/** The history copies the streams, and keeps the server busy until it has caught up. */
async function untilInHistory(log: NatsLog, nodes: number): Promise<void> {
  const filter = `egressip.${egressIPAt(2 * nodes - 1).name}`;
  const sum = (events: readonly { sequence: number }[]): number =>
    events.reduce((all, { sequence }) => all + sequence, 0);
  const last = sum(await readLatest(log, ['watcher', 'assigner', 'publisher'], forever, filter));
  await eventually('the history has caught up', patiently, async () => {
    const copied = {
      streams: ['history'],
      filter,
      from: 'last-per-subject',
      follow: false,
    } as const;
    const events: { sequence: number }[] = [];
    for await (const read of log.read(copied, forever)) events.push(read);
    return sum(events) === last;
  });
}

async function startAssigner(system: Installed, programs: string, log: NatsLog): Promise<void> {
  const deployments = `/apis/apps/v1/namespaces/${namespace}/deployments`;
  for (const other of ['watcher', 'publisher', 'bgp', 'aws-sync'])
    await system.plane.api.call('DELETE', `${deployments}/sluice-${other}`);
  await system.startComponents(programs);
  await untilAtRest(log, 0);
}

/** The assigner has processed the watcher's stream up to this sequence. */
async function untilAtRest(log: NatsLog, end: number): Promise<void> {
  await eventually('the assigner is at rest', patiently, async () => {
    const services = await log.servicesNow(forever);
    return services.some(
      ({ copies: [copy] }) =>
        copy?.assured?.hasHeadroom === true && (copy.processed['watcher'] ?? 0) >= end,
    );
  });
}

/** Each node has four addresses. The assigner moves them, and the statuses follow it. */
async function failAndReturn(watcher: NatsLog, reader: NatsLog, addresses: number): Promise<void> {
  const report = (facts: readonly Fact[]): Promise<void> =>
    appendTo(watcher, 'watcher', facts.map(plain));
  const failed = range(addresses / 4).map((index) => nodeAt(100 + index));
  const names = new Set(failed.map(({ name }) => name));
  const startMs = Date.now();
  await report(failed.map((node) => sees({ ...node, ready: false })));
  let decisions: Decided[] = [];
  await eventually('all addresses have other nodes', patiently, async () => {
    const all = await readLatest(reader, ['assigner'], forever, 'egressip.*');
    decisions = all.flatMap(({ event, atMs }) =>
      event.kind === 'EgressIPDecided' && atMs >= startMs ? event : [],
    );
    return all.every(
      ({ event }) =>
        event.kind !== 'EgressIPDecided' || event.placements.every(({ node }) => !names.has(node)),
    );
  });
  await report(
    decisions.map(({ name, placements }) => {
      const egressIP = { ...egressIPAt(Number(name.split('-')[1])), items: itemsOf(placements) };
      return { kind: 'EgressIPObserved', egressIP };
    }),
  );
  await report(failed.map(sees));
  await untilAtRest(reader, await watcher.endOf('watcher'));
}

/** Returns how to end that. */
async function forwardPorts(system: Installed): Promise<() => void> {
  const files = await secretOf(system.plane.api, namespace, 'sluice-nats-tls');
  const ports = system.servers.flatMap(({ folder }, ordinal) => {
    const config = readFileSync(join(folder, 'etc/nats/nats.conf'), 'utf8');
    const portOf = (key: string): number =>
      Number(new RegExp(`^${key}: ".*:(\\d+)"`, 'm').exec(config)?.[1]);
    const pod = `sluice-nats-${ordinal}`;
    return [[`${pod}:4222`, portOf('listen')] as const, [`${pod}:8222`, portOf('http')] as const];
  });
  const identity = { cert: files['tls.crt'] ?? '', key: files['tls.key'] ?? '' };
  const kubelet = await playKubelet(identity, new Map(ports));
  await runningPods(system.place, kubelet.port);
  return () => kubelet.close();
}

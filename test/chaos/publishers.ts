/** Two publishers, of which the leader is killed or frozen during its requests. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { auditedIn } from '../../dev/controlplane/audit.ts';
import { kubeconfigText, type User } from '../../dev/controlplane/server.ts';
import type { ServiceProcess } from '../../dev/controlplane/services.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import { draw, type Draw } from '../simulator/draw.ts';
import { type Came, judgeHandovers } from './handover.ts';
import type { Stage } from './harm.ts';
import { ServiceLogs } from './service-logs.ts';
import { publisherUsers, type Site } from './site.ts';
import { slowProxy } from './slow-proxy.ts';

export interface Harm {
  readonly how: 'frozen' | 'terminated' | 'killed';
  /** Whether answers of the API server are delayed, so that more requests are pending. */
  readonly slow: boolean;
}

/** How many failures of the leader a round has. */
const harms = 2;
/** A lease lasts 3 s: after this time another must lead, even on a slow machine. */
const surelyMs = 20_000;

/** Replaces the publisher of the site with two others, and starts it again at the end. */
export async function twoPublishers(stage: Stage, harm: Harm): Promise<string> {
  const { site } = stage;
  const alone = site.services.filter(({ name }) => name === 'publisher');
  await Promise.all(alone.map((service) => service.stop()));
  const twins: Twin[] = [];
  const begunMs = Date.now();
  try {
    for (const user of publisherUsers) twins.push(await openTwin(site, user, harm.slow));
    const logs = new ServiceLogs(twins.map(({ service }) => service));
    const came: Came[] = [];
    for (let nth = 0; nth < harms; nth++) came.push(await harmLeader(stage, harm, twins));
    stage.violations.push(...logs.resets().map((because) => `the log was reset: ${because}`));
    await Promise.all(twins.map((twin) => twin.stop()));
    return judgeHandovers(stage, came, twins, begunMs);
  } finally {
    await Promise.all(twins.map((twin) => twin.stop()));
    await Promise.all(alone.map((service) => service.start()));
  }
}

async function harmLeader(stage: Stage, harm: Harm, twins: readonly Twin[]): Promise<Came> {
  const { site } = stage;
  const chance = draw(stage.draw.between(0, 1e9), 'two publishers');
  const { old, next } = await rolesOf(twins);
  const work = new Work(site, chance);
  try {
    await sentMore(site, old.user);
    await sleep(chance.between(0, 300));
    const inFlight = old.unanswered();
    const atMs = Date.now();
    if (harm.how === 'frozen') old.service.freeze();
    if (harm.how === 'killed') await old.service.kill();
    if (harm.how === 'terminated') await old.service.stop();
    work.pauseMs = 150;
    const frozenMs = harm.how === 'frozen' ? await frozenFor(stage, chance, old, next) : 0;
    if (harm.how !== 'frozen') await old.service.start();
    await rolesOf(twins);
    await sleep(chance.between(0, 1_500));
    return { old: old.user, atMs, frozenMs, inFlight };
  } finally {
    await work.end();
  }
}

/**
 * From 1 s to six times `longestMs`, evenly distributed on a logarithmic scale.
 */
async function frozenFor(stage: Stage, chance: Draw, old: Twin, next: Twin): Promise<number> {
  const beganMs = Date.now();
  const ms = 1_000 * ((6 * stage.longestMs) / 1_000) ** chance.next();
  await sleep(ms);
  if (ms > surelyMs && (await next.service.role()) !== 'leader')
    stage.violations.push(`no other publisher led after ${ms} ms:\n${next.service.logTail()}`);
  old.service.thaw();
  return Date.now() - beganMs;
}

/** Waits until the leader has sent some requests. */
async function sentMore(site: Site, user: string): Promise<void> {
  const count = (): number => auditedIn(site.plane).filter((one) => one.user === user).length;
  const before = count();
  const waiting = { everyMs: 100 };
  await eventually(`${user} is at work`, waiting, () => count() > before + 10);
}

/** The longest delay of a slow proxy, in milliseconds. */
const slowMs = 150;
const withinMs = 90_000;

export interface Twin {
  readonly user: string;
  readonly service: ServiceProcess;
  /** How many of its requests a slow proxy has not answered yet. */
  unanswered(): number;
  stop(): Promise<void>;
}

/** Starts it; resolves when it leads or is on standby. */
async function openTwin(site: Site, user: User, slow: boolean): Promise<Twin> {
  const { plane } = site;
  const folder = join(plane.folder, user.name);
  mkdirSync(folder, { recursive: true });
  const proxy = slow ? await slowProxy(plane, slowMs) : undefined;
  const kubeconfig = join(folder, 'kubeconfig');
  const access = { server: proxy?.url ?? plane.server, token: user.token, ca: plane.ca };
  const text = kubeconfigText(access);
  const open = text.replace(/certificate-authority-data: \S+/, 'insecure-skip-tls-verify: true');
  writeFileSync(kubeconfig, slow ? open : text);
  const services = await site.newServices(['publisher'], { folder, kubeconfig });
  const service = services.service('publisher');
  const stop = async (): Promise<void> => {
    service.thaw();
    await services.stop();
    proxy?.stop();
  };
  const detail = (): string => `\n${service.logTail()}`;
  await eventually(`the ${user.name} publisher is ready`, { withinMs, detail }, async () => {
    return (await service.role()) !== '';
  }).catch(async (error: unknown) => {
    await stop();
    throw error;
  });
  return {
    user: user.name,
    service,
    unanswered: () => proxy?.unanswered() ?? 0,
    stop,
  };
}

/** Waits until one leads and the other is on standby. */
async function rolesOf(twins: readonly Twin[]): Promise<{ old: Twin; next: Twin }> {
  const detail = (): string => twins.map(({ service }) => `\n${service.logTail(6)}`).join('');
  return eventually('one publisher leads', { withinMs, detail }, async () => {
    for (const old of twins) {
      const next = twins.find((twin) => twin !== old);
      if (next === undefined || (await old.service.role()) !== 'leader') continue;
      if ((await next.service.role()) === 'standby') return { old, next };
    }
    return undefined;
  });
}

/** Changes the cluster continuously until `end`. */
class Work {
  /** The longest pause between two changes. */
  pauseMs = 20;
  #over = false;
  readonly #done: Promise<void>;

  constructor(site: Site, chance: Draw) {
    this.#done = this.#run(site, draw(chance.between(0, 1e9), 'work'));
    // `end` reports a failure.
    this.#done.catch(() => undefined);
  }

  async #run(site: Site, chance: Draw): Promise<void> {
    while (!this.#over) {
      await site.traffic.run(chance, 1);
      await sleep(chance.between(0, this.pauseMs));
    }
  }

  async end(): Promise<void> {
    this.#over = true;
    await this.#done;
  }
}

/** How soon Sluice reacts to a lost replica, a lost NATS server, a manual change or an attack. */
import { once } from 'node:events';
import { join } from 'node:path';
import { openLog } from '../../adapters/nats/connect.ts';
import type { NatsLog } from '../../adapters/nats/log.ts';
import { config, namespace, routing } from '../../dev/cluster/bgp-objects.ts';
import { openBgpSystem } from '../../dev/cluster/bgp-system.ts';
import { openSystem, type System } from '../../dev/cluster/system.ts';
import { type ServiceName, serviceNames, startServices } from '../../dev/controlplane/services.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import { type NatsServer, startNatsServer } from '../adapters/nats-server.ts';
import { follow, forever, gone } from '../adapters/nats-words.ts';
import { sendHostileEvents } from '../attack/hostile-events.ts';
import { logins } from '../attack/logins.ts';
import { families } from '../attack/objects.ts';
import { openSite } from '../attack/site.ts';
import { start } from '../cli/process.ts';
import { drift } from '../servers/cluster/bgp-drift.ts';
import { untilRole } from '../servers/cluster/roles.ts';
import { range, timed } from './measure.ts';
import type { Row } from './row.ts';

const worst = (what: string, times: readonly number[], limit: number): Row => ({
  name: `${what}, worst of ${times.length}`,
  value: Math.max(...times),
  unit: 'ms',
  limit,
});

export async function benchStandby(): Promise<readonly Row[]> {
  const system = await openSystem();
  try {
    await system.pool('a', 'a1', 'a2');
    await system.egressIP('web', ['10.0.2.1'], { pool: 'a' });
    await system.untilAssigned('web', /on a./);
    const stopped: number[] = [];
    const killed: number[] = [];
    for (const name of serviceNames) {
      const { stoppedMs, killedMs } = await takeOverTwice(system, name);
      stopped.push(stoppedMs);
      killed.push(killedMs);
    }
    return [
      worst('a standby leads after SIGTERM', stopped, 5_000),
      worst('a standby leads after SIGKILL', killed, 9_000),
    ];
  } finally {
    await system.stop();
  }
}

async function takeOverTwice({ plane, services }: System, name: ServiceName) {
  const first = services.service(name);
  const other = await startServices({ plane, folder: join(plane.folder, name), names: [name] });
  try {
    const second = other.service(name);
    await untilRole(second, 'standby');
    const [stoppedMs] = await Promise.all([timed(() => untilRole(second, 'leader')), first.stop()]);
    await first.start();
    await untilRole(first, 'standby');
    await second.kill();
    return { stoppedMs, killedMs: await timed(() => untilRole(first, 'leader')) };
  } finally {
    await other.stop();
  }
}

export async function benchNats(): Promise<readonly Row[]> {
  const server = await startNatsServer();
  const log = await openLog({ servers: [server.url], name: 'bench' });
  try {
    return [
      worst('sluice tail prints a new event', await tailed(server, log), 1_000),
      worst('events flow after a restart of NATS', await restarted(server, log), 3_000),
      {
        name: 'a frozen NATS is noticed',
        value: await frozen(server, log),
        unit: 'ms',
        limit: 8_000,
      },
    ];
  } finally {
    await log.close();
    await server.stop();
  }
}

async function append(log: NatsLog): Promise<number> {
  const [sequence = 0] = await log.append(
    'watcher',
    [gone('a')],
    await log.endOf('watcher'),
    forever,
  );
  return sequence;
}

async function tailed(server: NatsServer, log: NatsLog): Promise<readonly number[]> {
  await append(log);
  const tail = start(['tail', '--since', '1h'], { NATS_URL: server.url });
  const printed = (): Promise<unknown> =>
    once(tail.stdout as NodeJS.ReadableStream, 'data', { signal: AbortSignal.timeout(60_000) });
  try {
    await printed();
    const times: number[] = [];
    while (times.length < 10) times.push(await timed(() => Promise.all([printed(), append(log)])));
    return times;
  } finally {
    tail.kill();
  }
}

/** The server is killed amid 100 events; the time ends when a reader has the last one. */
async function restarted(server: NatsServer, log: NatsLog): Promise<readonly number[]> {
  const reader = follow(log, 'watcher', forever);
  const times: number[] = [];
  while (times.length < 3) {
    const from = await log.endOf('watcher');
    const writing = (async () => {
      for (const index of range(100))
        await log.append('watcher', [gone('a')], from + index, forever);
    })();
    await reader.until(from + 50);
    await server.kill();
    await server.restart();
    times.push(await timed(() => Promise.all([writing, reader.until(from + 100)])));
  }
  return times;
}

async function frozen(server: NatsServer, log: NatsLog): Promise<number> {
  const last = await log.endOf('watcher');
  server.freeze();
  const appended = log.append('watcher', [gone('a')], last, forever);
  const noticed = () => eventually('it is noticed', { withinMs: 60_000 }, () => !log.connected());
  const ms = await timed(noticed).finally(() => server.thaw());
  await appended;
  return ms;
}

export async function benchDrift(): Promise<readonly Row[]> {
  const system = await openBgpSystem();
  try {
    await system.create(namespace('app-prod', 'prod'));
    await system.create(config());
    await system.create(routing('prod', 'prod', '10.100.0.0/16'));
    await system.untilPhase('cudnbgproutings', 'prod', 'Ready');
    await system.untilIdle();
    return [worst('a manual change of a BGP object is undone', await drift(system, 6), 2_000)];
  } finally {
    await system.stop();
  }
}

export async function benchAttack(): Promise<readonly Row[]> {
  const site = await openSite();
  try {
    await site.begin();
    const times: number[] = [];
    for (const objects of Object.values(families))
      times.push((await site.failsOverBeside([...objects()])).slowestMs);
    for (const login of logins) {
      await sendHostileEvents(site.installed, login);
      times.push(await site.failsOver());
    }
    return [worst('a failover during an attack', times, 5_000)];
  } finally {
    await site.end();
  }
}

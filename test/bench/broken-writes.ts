/** How fast an EgressIP moves on a real API server while the writes of others fail or hang. */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { openSystem, type System } from '../../dev/cluster/system.ts';
import type { ApiObject } from '../../dev/controlplane/api.ts';
import { median, range } from './measure.ts';
import type { Row } from './row.ts';

const BROKEN = 1_000;
const MOVES = 7;
/** After each of these, all others must follow. */
const SLOW_MOVES = 3;
const ADDRESS = '10.0.9.1';
const webhooks = '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations';

const addressOf = (index: number): string => `10.0.${10 + (index >> 8)}.${index & 255}`;

export const benchBrokenWrites = (): Promise<readonly Row[]> => onSystem(besideFailing);

export const benchSlowWrites = (count: number, limitMs?: number): Promise<readonly Row[]> =>
  onSystem((system) => behindSlow(system, count, limitMs));

async function onSystem<Result>(measure: (system: System) => Promise<Result>): Promise<Result> {
  const system = await openSystem({ natsServers: 3, asAdministrator: true });
  try {
    return await measure(system);
  } finally {
    await system.stop();
  }
}

async function createHealthy(system: System): Promise<void> {
  await system.egressIP('healthy', [ADDRESS], { pool: 'a' });
  await system.untilAssigned('healthy', /./);
}

async function createBroken(system: System, count: number): Promise<void> {
  for (const index of range(count))
    await system.egressIP(`broken-${index}`, [addressOf(index)], { pool: 'a' });
}

async function besideFailing(system: System): Promise<readonly Row[]> {
  await system.pool('a', 'a1', 'a2');
  await createHealthy(system);
  const quietMs = await moveMs(system, MOVES, () => sleep(500));
  await system.post(webhooks, webhookAt('unreachable', 1, 'Fail'));
  await createBroken(system, BROKEN);
  // All of them have failed for some seconds once so many have a Warning.
  const hasFailed = (): boolean =>
    system.eventsOn(`broken-${BROKEN - 1}`, 'WriteFailed').length > 0;
  await system.until('the failures are reported', hasFailed, 180_000);
  const value = await moveMs(system, MOVES, () => sleep(500));
  return [
    { name: 'a move on a real API server', value: quietMs, unit: 'ms' },
    { name: 'a move while the writes of 1,000 others fail', value, unit: 'ms', limit: 500 },
  ];
}

/** The healthy object is the youngest, so it is decided last. */
async function behindSlow(
  system: System,
  count: number,
  limitMs?: number,
): Promise<readonly Row[]> {
  await system.pool('a', 'a1');
  progress(`creating ${count} EgressIPs`);
  await createBroken(system, count);
  await createHealthy(system);
  await system.pool('a', 'a2');
  const webhook = await silentWebhook();
  const areTogether = (): boolean => {
    const node = system.nodeOf('healthy', ADDRESS);
    return range(count).every((at) => system.nodeOf(`broken-${at}`, addressOf(at)) === node);
  };
  const gather = async (): Promise<void> => {
    await system.until('all are on one node', areTogether, 300_000);
    // Kubernetes Events follow the writes, and the API server takes a moment to use a webhook.
    await system.untilIdle(3_000);
  };
  /** After one quick write of each object, nothing tells which of them will be slow. */
  const surprise = async (): Promise<void> => {
    await system.api.call('DELETE', `${webhooks}/silent`);
    await gather();
    await moveOnce(system);
    await gather();
    await system.post(webhooks, webhookAt('silent', webhook.port, 'Ignore'));
    await gather();
  };
  const measure = async (name: string, before: () => Promise<void>): Promise<Row> => {
    const times: number[] = [];
    for (const _ of range(SLOW_MOVES)) {
      await before();
      const startedMs = performance.now();
      const tookMs = await moveOnce(system);
      times.push(tookMs);
      progress(`${name}: ${tookMs.toFixed(0)} ms; ${webhook.callsIn(startedMs, tookMs)}`);
    }
    return { name, value: median(times), unit: 'ms' };
  };
  try {
    const quick = await measure(`a move behind ${count} quick writes`, gather);
    const first = await measure(`a move behind ${count} writes that a webhook holds 3 s`, surprise);
    const again = await measure(`the same when those ${count} were slow before`, gather);
    return [
      quick,
      { ...first, ...(limitMs !== undefined && { limit: limitMs }) },
      { ...again, limit: 2_000 },
    ];
  } finally {
    webhook.close();
  }
}

const progress = (line: string): void => console.error(`  ${line}`);

interface SilentWebhook {
  readonly port: number;
  /** How many writes reached it in that time, and when. */
  callsIn(startedMs: number, tookMs: number): string;
  close(): void;
}

/** It never answers, so the API server opens a connection for each write. */
async function silentWebhook(): Promise<SilentWebhook> {
  const calls: number[] = [];
  const server = createServer((socket) => {
    calls.push(performance.now());
    socket.on('error', () => {}).resume();
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  return {
    port: (server.address() as AddressInfo).port,
    callsIn(startedMs, tookMs) {
      const times = calls.map((atMs) => atMs - startedMs).filter((ms) => ms >= 0 && ms <= tookMs);
      const marks = [1, 16, 17, 48, 49, 100, 250, 500, 1_000]
        .filter((nth) => nth <= times.length)
        .map((nth) => `, no. ${nth} at ${times[nth - 1]?.toFixed(0)}`);
      return `${times.length} writes held by then${marks.join('')}`;
    },
    close: () => void server.close(),
  };
}

/** The median of some moves. */
async function moveMs(system: System, moves: number, rest: () => Promise<void>): Promise<number> {
  const times: number[] = [];
  for (const _ of range(moves)) {
    times.push(await moveOnce(system));
    await rest();
  }
  progress(`moves: ${times.map((ms) => ms.toFixed(0)).join(', ')} ms`);
  return median(times);
}

/** The time from the loss of the node to the status. */
async function moveOnce(system: System): Promise<number> {
  const from = system.nodeOf('healthy', ADDRESS);
  const to = from === 'a1' ? 'a2' : 'a1';
  const startedMs = performance.now();
  await system.setReady(from, false);
  await system.until('it has moved', () => system.nodeOf('healthy', ADDRESS) === to, 300_000);
  const tookMs = performance.now() - startedMs;
  await system.setReady(from, true);
  return tookMs;
}

/** A webhook on a local port, for all EgressIPs but one. */
function webhookAt(name: string, port: number, failurePolicy: 'Fail' | 'Ignore'): ApiObject {
  return {
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'ValidatingWebhookConfiguration',
    metadata: { name },
    webhooks: [
      {
        name: `${name}.example.com`,
        clientConfig: { url: `https://127.0.0.1:${port}/` },
        rules: [
          {
            apiGroups: ['k8s.ovn.org'],
            apiVersions: ['*'],
            operations: ['UPDATE'],
            resources: ['egressips', 'egressips/status'],
          },
        ],
        matchConditions: [{ name: 'broken', expression: "object.metadata.name != 'healthy'" }],
        failurePolicy,
        timeoutSeconds: 3,
        sideEffects: 'None',
        admissionReviewVersions: ['v1'],
      },
    ],
  } as ApiObject;
}

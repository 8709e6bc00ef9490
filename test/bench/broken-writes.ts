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

export async function benchSlowWrites(count: number, limitMs?: number): Promise<readonly Row[]> {
  const row = await onSystem((system) => behindSlow(system, count));
  return [{ ...row, ...(limitMs !== undefined && { limit: limitMs }) }];
}

async function onSystem<Result>(measure: (system: System) => Promise<Result>): Promise<Result> {
  const system = await openSystem({ natsServers: 3 });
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
async function behindSlow(system: System, count: number): Promise<Row> {
  await system.pool('a', 'a1');
  await createBroken(system, count);
  await createHealthy(system);
  await system.pool('a', 'a2');
  const areTogether = (): boolean => {
    const node = system.nodeOf('healthy', ADDRESS);
    return range(count).every((at) => system.nodeOf(`broken-${at}`, addressOf(at)) === node);
  };
  const silent = createServer((socket) => socket.on('error', () => {}).resume());
  await once(silent.listen(0, '127.0.0.1').unref(), 'listening');
  const { port } = silent.address() as AddressInfo;
  const gatherAndHold = async (): Promise<void> => {
    await system.api.call('DELETE', `${webhooks}/silent`);
    await system.until('all are on one node', areTogether, 180_000);
    await system.post(webhooks, webhookAt('silent', port, 'Ignore'));
    // Kubernetes Events follow the writes, and the API server takes a moment to use the webhook.
    await system.untilIdle(3_000);
  };
  try {
    await gatherAndHold();
    const value = await moveMs(system, SLOW_MOVES, gatherAndHold);
    return { name: `a move behind ${count} writes that a webhook holds 3 s`, value, unit: 'ms' };
  } finally {
    silent.close();
  }
}

/** The median of some moves, from the loss of the node to the status. */
async function moveMs(system: System, moves: number, rest: () => Promise<void>): Promise<number> {
  const times: number[] = [];
  for (const _ of range(moves)) {
    const from = system.nodeOf('healthy', ADDRESS);
    const to = from === 'a1' ? 'a2' : 'a1';
    const startedMs = performance.now();
    await system.setReady(from, false);
    await system.untilAssigned('healthy', `${ADDRESS} on ${to}`);
    times.push(performance.now() - startedMs);
    await system.setReady(from, true);
    await rest();
  }
  return median(times);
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

/** How fast an EgressIP moves on a real API server while the writes of 1,000 others fail or hang. */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { egressIPs } from '../../dev/cluster/objects.ts';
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

export async function benchBrokenWrites(): Promise<readonly Row[]> {
  const system = await openSystem({ natsServers: 3 });
  try {
    await system.pool('a', 'a1', 'a2');
    await createHealthy(system);
    const quietMs = await moveMs(system, MOVES, () => sleep(500));
    await createBroken(system);
    const failingMs = await moveMs(system, MOVES, () => sleep(500));
    const slowMs = await moveBehindSlowMs(system);
    const name = (what: string): string => `a move ${what}`;
    return [
      { name: name('on a real API server'), value: quietMs, unit: 'ms' },
      {
        name: name('while the writes of 1,000 others fail'),
        value: failingMs,
        unit: 'ms',
        limit: 500,
      },
      { name: name('behind 1,000 writes that a webhook holds'), value: slowMs, unit: 'ms' },
    ];
  } finally {
    await system.stop();
  }
}

async function createHealthy(system: System): Promise<void> {
  await system.egressIP('healthy', [ADDRESS], { pool: 'a' });
  await system.untilAssigned('healthy', /./);
}

async function createBroken(system: System): Promise<void> {
  await system.post(webhooks, webhookAt('unreachable', 1, 'Fail'));
  for (const index of range(BROKEN))
    await system.egressIP(`broken-${index}`, [addressOf(index)], { pool: 'a' });
  // All of them have failed for some seconds once so many have a Warning.
  const hasFailed = (): boolean =>
    system.eventsOn(`broken-${BROKEN - 1}`, 'WriteFailed').length > 0;
  await system.until('the failures are reported', hasFailed, 180_000);
}

/** The healthy object is the youngest, so it is decided last. */
async function moveBehindSlowMs(system: System): Promise<number> {
  await system.api.call('DELETE', `${webhooks}/unreachable`);
  await system.api.call('DELETE', `${egressIPs}/healthy`);
  await system.setReady('a2', false);
  await system.until('it is deleted', () => system.nodeOf('healthy', ADDRESS) === '');
  await createHealthy(system);
  const areTogether = (): boolean => {
    const node = system.nodeOf('healthy', ADDRESS);
    return range(BROKEN).every((at) => system.nodeOf(`broken-${at}`, addressOf(at)) === node);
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
    await system.setReady('a2', true);
    return await moveMs(system, SLOW_MOVES, gatherAndHold);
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

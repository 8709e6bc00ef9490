/** How fast an EgressIP moves on a real API server while the writes of 1,000 others fail. */
import { setTimeout as sleep } from 'node:timers/promises';
import { openSystem, type System } from '../../dev/cluster/system.ts';
import type { ApiObject } from '../../dev/controlplane/api.ts';
import type { Row } from './row.ts';

const BROKEN = 1_000;
const MOVES = 7;
const ADDRESS = '10.0.9.1';

export async function benchBrokenWrites(): Promise<readonly Row[]> {
  const system = await openSystem({ natsServers: 3 });
  try {
    await system.pool('a', 'a1', 'a2');
    await system.egressIP('healthy', [ADDRESS], { pool: 'a' });
    await system.untilAssigned('healthy', /./);
    const quietMs = await moveMs(system);
    await system.post(
      '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations',
      unreachable,
    );
    for (let index = 0; index < BROKEN; index++)
      await system.egressIP(`broken-${index}`, [`10.0.${10 + (index >> 8)}.${index & 255}`], {
        pool: 'a',
      });
    // All of them have failed for some seconds once so many have a Warning.
    const hasFailed = (name: string): boolean => system.eventsOn(name, 'WriteFailed').length > 0;
    await system.until(
      'the failures are reported',
      () => hasFailed(`broken-${BROKEN - 1}`),
      180_000,
    );
    const name = (what: string): string => `a move ${what}`;
    return [
      { name: name('on a real API server'), value: quietMs, unit: 'ms' },
      {
        name: name('while the writes of 1,000 others fail'),
        value: await moveMs(system),
        unit: 'ms',
        limit: 500,
      },
    ];
  } finally {
    await system.stop();
  }
}

/** The median of some moves, from the loss of the node to the status. */
async function moveMs(system: System): Promise<number> {
  const times: number[] = [];
  for (let moves = 0; moves < MOVES; moves++) {
    const from = system.nodeOf('healthy', ADDRESS);
    const to = from === 'a1' ? 'a2' : 'a1';
    const startedMs = performance.now();
    await system.setReady(from, false);
    await system.untilAssigned('healthy', `${ADDRESS} on ${to}`);
    times.push(performance.now() - startedMs);
    await system.setReady(from, true);
    await sleep(500);
  }
  return times.toSorted((a, b) => a - b)[MOVES >> 1] ?? Infinity;
}

/** A webhook without a server, for all EgressIPs but one. */
const unreachable = {
  apiVersion: 'admissionregistration.k8s.io/v1',
  kind: 'ValidatingWebhookConfiguration',
  metadata: { name: 'unreachable' },
  webhooks: [
    {
      name: 'unreachable.example.com',
      clientConfig: { url: 'https://127.0.0.1:1/' },
      rules: [
        {
          apiGroups: ['k8s.ovn.org'],
          apiVersions: ['*'],
          operations: ['UPDATE'],
          resources: ['egressips', 'egressips/status'],
        },
      ],
      matchConditions: [{ name: 'broken', expression: "object.metadata.name != 'healthy'" }],
      failurePolicy: 'Fail',
      sideEffects: 'None',
      admissionReviewVersions: ['v1'],
    },
  ],
} as ApiObject;

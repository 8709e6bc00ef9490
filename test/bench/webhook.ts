/** The memory and the answer times of one replica of the webhook of pools, as the chart runs it. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { Agent } from 'node:https';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { MAX_BODY_BYTES, MAX_ENTRIES } from '../../cli/pools-webhook/bodies.ts';
import { EGRESS_NODE_SELECTOR } from '../../core/annotations.ts';
import { egressIPObject } from '../../dev/cluster/objects.ts';
import { PoolsWebhook, WEBHOOK_NAME } from '../../dev/controlplane/pools-webhook.ts';
import { bundle, namespace, openInstalled } from '../chart/installed.ts';
import { inPools, on } from '../chart/pools-cases.ts';
import { post, reviewOf } from '../servers/cli/webhook-client.ts';
import { costOf, median, range, timed } from './measure.ts';
import type { Row } from './row.ts';

const PER_SECOND: number = 50;
const REQUESTS: number = 60 * PER_SECOND;

export async function benchWebhook(): Promise<readonly Row[]> {
  const system = await openInstalled({ mutatingPolicy: false });
  try {
    const { plane } = system;
    const programs = await bundle(join(plane.folder, 'programs'));
    const { status, err } = await system.upgrade(inPools);
    assert.equal(status, 0, err);
    system.webhook = await PoolsWebhook.start(plane, join(programs, 'bin/pools-webhook.mjs'));
    const metadata = { name: 'web', annotations: { [EGRESS_NODE_SELECTOR]: 'zone=dmz' } };
    const old = await plane.api.apply({ ...egressIPObject('web', ['10.0.9.1']), metadata });
    const object = { ...old, metadata: { ...old.metadata, annotations: {} }, status: on('other') };
    return await measure(system.webhook, reviewOf({ operation: 'UPDATE', object, oldObject: old }));
  } finally {
    await system.stop();
  }
}

async function measure({ replicas, certificates }: PoolsWebhook, review: string): Promise<Row[]> {
  const [replica] = replicas;
  assert.ok(replica);
  const ca = readFileSync(join(certificates, 'ca.crt'));
  const agent = new Agent({ keepAlive: true, ca, servername: `${WEBHOOK_NAME}.${namespace}.svc` });
  const target = { agent, port: replica.port };
  const peakMib = (): number => (costOf(replica.child.pid).peakMb * 1_000) / 1_024;
  // No request waits for an earlier one, so a pause counts for each that it delays.
  const times = await Promise.all(
    range(REQUESTS).map(async (index) => {
      await sleep((index * 1_000) / PER_SECOND);
      return timed(async () => assert.match((await post(target, review)).text, /"patch"/));
    }),
  );
  const usualMib = peakMib();
  const p99 = times.toSorted((a, b) => a - b)[REQUESTS * 0.99] ?? Infinity;
  // Empty objects and lists need the most memory for their length.
  const wide = `[${'{},'.repeat(MAX_ENTRIES / 2 - 2)}{}]`;
  const deep = '['.repeat(MAX_ENTRIES) + ']'.repeat(MAX_ENTRIES);
  for (const body of range(5).flatMap(() => [wide, deep]))
    assert.match((await post(target, body.padEnd(MAX_BODY_BYTES))).text, /"code":400/);
  agent.destroy();
  const what = `webhook, ${PER_SECOND} requests a second`;
  return [
    { name: `${what}: answer, median`, value: median(times), unit: 'ms' },
    { name: `${what}: answer, 99th percentile`, value: p99, unit: 'ms', limit: 20 },
    { name: `${what}: peak memory`, value: usualMib, unit: 'MiB', limit: 64 },
    { name: 'webhook, the largest bodies: peak memory', value: peakMib(), unit: 'MiB', limit: 256 },
  ];
}

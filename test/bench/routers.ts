/** bgp and `status` where each of 500 nodes is a router, as with a Layer3 network. No servers. */
import assert from 'node:assert/strict';
import { status } from '../../cli/status/status.ts';
import { HOSTNAME } from '../../core/annotations.ts';
import { managedOf } from '../../core/routing/managed-object.ts';
import { logOf, screenAt } from '../cli/stage.ts';
import { BgpBench } from '../services/bgp/bench.ts';
import { givenConfig, givenRouting, zone } from '../services/bgp/givens.ts';
import { layer3, putNetwork, reference } from '../services/bgp/networks.ts';
import { allSessions, routesIn } from '../services/bgp/ovnk.ts';
import { APPLIED, changeNode, edit, MINUTE } from '../services/bgp/routed.ts';
import { range } from './measure.ts';
import type { Row } from './row.ts';

const ROUTERS = 500;
const DRAINS = 50;
const NEIGHBORS = ['10.0.1.47', '10.0.1.183'];
const LAYER2_SUBNET = '10.100.0.0/16';
const [OLD_ASN, NEW_ASN] = [65_001, 65_002];
/** A leader may append only within 2.5 s of its last renewal, which a step blocks. */
const MAX_STEP_MS = 1_000;
const MAX_STATUS_MS = 2_000;

const routers = range(ROUTERS).map((index) => `worker-${index}`);

export async function benchRouters(): Promise<readonly Row[]> {
  const cluster = await routedCluster();
  const step = async (name: string, work: (cluster: BgpBench) => Promise<void>): Promise<Row> => ({
    name: `${ROUTERS} routers: the longest step of bgp, ${name}`,
    value: await longestStepMs(cluster, work),
    unit: 'ms of CPU',
    limit: MAX_STEP_MS,
  });
  return [
    await step('in an edit', changeAsn),
    await step(`with ${DRAINS} drains`, drain),
    {
      name: `${ROUTERS} routers: status with ${DRAINS} drains`,
      value: await statusMs(cluster),
      unit: 'ms of CPU',
      limit: MAX_STATUS_MS,
    },
    await step('in a conflict beside MetalLB', conflictWithMetalLb),
  ];
}

/** It has one peer group, a Layer2 network and a Layer3 network. */
async function routedCluster(): Promise<BgpBench> {
  const cluster = BgpBench.withNodes('');
  for (const name of routers) cluster.addNode(name, 'a').label(name, HOSTNAME, name);
  await cluster.config(givenConfig({ zones: [zone('a', ...NEIGHBORS)] })).rest();
  putNetwork(cluster, 'tenant', layer3('10.128.0.0/12'));
  cluster.namespace('app', 'prod').routing(givenRouting()).routing(reference('blue', 'tenant'));
  await cluster.rest();
  await cluster.pass(5 * MINUTE);
  assert.equal(nextHops(cluster), ROUTERS);
  return cluster;
}

const nextHops = (cluster: BgpBench): number =>
  Object.values(routesIn(cluster)).filter((prefixes) => prefixes.includes(LAYER2_SUBNET)).length;

const asnsIn = (cluster: BgpBench): ReadonlySet<number> =>
  new Set(allSessions(cluster).map(({ localAsn }) => localAsn));

async function changeAsn(cluster: BgpBench): Promise<void> {
  await edit(cluster, { localASN: NEW_ASN });
  await cluster.pass(60 * MINUTE);
  assert.deepEqual(asnsIn(cluster), new Set([NEW_ASN]));
  assert.equal(nextHops(cluster), ROUTERS);
}

async function drain(cluster: BgpBench): Promise<void> {
  for (const name of routers.slice(0, DRAINS))
    changeNode(cluster, name, { drainReason: 'annotation' });
  await cluster.rest();
  await cluster.pass(5 * MINUTE);
  assert.equal(nextHops(cluster), ROUTERS - DRAINS);
}

/** MetalLB has an object for each node, and keeps the ASN that the config gives up. */
async function conflictWithMetalLb(cluster: BgpBench): Promise<void> {
  const neighbors = [{ address: '10.0.1.200', asn: 64_512, port: 179 }];
  for (const node of routers) {
    const name = `metallb-${node}`;
    const nodeSelector = { matchLabels: { [HOSTNAME]: node } };
    const spec = { nodeSelector, bgp: { routers: [{ asn: NEW_ASN, neighbors }] } };
    const metadata = { name, uid: name, resourceVersion: '1' };
    cluster.put('FRRConfiguration', name, managedOf('FRRConfiguration', { metadata, spec }));
  }
  await edit(cluster, { localASN: OLD_ASN });
  await cluster.pass(5 * MINUTE);
  assert.match(cluster.message(APPLIED), new RegExp(`localASN to ${NEW_ASN}`));
  assert.deepEqual(asnsIn(cluster), new Set([NEW_ASN]));
}

function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}

/** A step is one call of `decide`. The stand-ins of the cluster are not counted. */
async function longestStepMs(
  cluster: BgpBench,
  work: (cluster: BgpBench) => Promise<void>,
): Promise<number> {
  const { decide } = cluster.service;
  let longestMs = 0;
  cluster.service.decide = (state) => {
    const startMs = cpuMs();
    const output = decide(state);
    longestMs = Math.max(longestMs, cpuMs() - startMs);
    return output;
  };
  await work(cluster);
  cluster.service.decide = decide;
  return longestMs;
}

async function statusMs({ log, nowMs }: BgpBench): Promise<number> {
  const screen = screenAt(nowMs);
  const ask = { output: 'json', watch: false, headers: true, place: 'here' } as const;
  const startMs = cpuMs();
  await status(logOf(log), { ...ask, settings: { excluded: undefined } }, screen);
  const ms = cpuMs() - startMs;
  assert.equal(screen.text().match(/"Withdrawn"/g)?.length, DRAINS);
  return ms;
}

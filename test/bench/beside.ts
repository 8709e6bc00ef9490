/** From the silence of a node to the last moved status, beside the built-in controller. */
import assert from 'node:assert/strict';
import type { ChildProcess } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { EGRESS_ASSIGNABLE } from '../../core/annotations.ts';
import type { Beside } from '../../core/ways.ts';
import { assignable, Site } from '../servers/cluster/beside-site.ts';
import { count } from '../e2e/settings.ts';
import { addRouters, untilProbed, watchersOf } from './idle-routers.ts';
import { costOf, median, range } from './measure.ts';
import type { Row } from './row.ts';

/** The phase of the probes adds up to a second to each round, so a median needs several. */
const ROUNDS = Math.max(5, count('ROUNDS', 5, 1, 99));
const EGRESS_IPS = 12;
const MANY = 500;
const MANY_ROUNDS = 3;
const ROUTERS: number = 500;
/** Longer than the built-in controller's period for retries, and for its Lease. */
const REST_MS = 35_000;
/** The built-in controller probes so often. */
export const PERIOD_MS = 5_000;

const SETTLE_MS: number = 1_500;

export const workers = range(6).map((index) => `worker-${index + 1}`);

export async function benchBeside(way: Beside): Promise<readonly Row[]> {
  const few = await withSite(way, workers, async (site) => {
    await request(site, way, EGRESS_IPS);
    return measure(site, way, `beside, ${way}`);
  });
  // With pools, only the pool's nodes count.
  const names = way === 'assist' ? workers : [...workers, 'worker-7', 'worker-8'];
  return [...few, ...(await withSite(way, names, (site) => measureMany(site, way, names)))];
}

/** Assist has the same limits while the watcher also probes many routers. */
export const benchBesideRouters = (): Promise<readonly Row[]> =>
  withSite(
    'assist',
    workers,
    async (site) => {
      await request(site, 'assist', EGRESS_IPS);
      return measure(site, 'assist', `beside ${ROUTERS} routers`);
    },
    { routers: ROUTERS },
  );

/** Pools has the same limits with the webhook, also while both its replicas hang. */
export async function benchBesideWebhook(): Promise<readonly Row[]> {
  const measureFew = async (site: Site): Promise<readonly Row[]> => {
    await request(site, 'pools', EGRESS_IPS);
    const working = await measure(site, 'pools', 'webhook');
    hangWebhook(site);
    const failovers = await failWith(site, 'pools', workers, ROUNDS);
    return [...working, ...rowsOfFew('hanging webhook', failovers)];
  };
  const few = await withSite('pools', workers, measureFew, { hasWebhook: true });
  const names = [...workers, 'worker-7', 'worker-8'];
  const measureHanging = async (site: Site): Promise<readonly Row[]> => {
    await requestMany(site, 'pools', names);
    hangWebhook(site);
    return rowsOfMany('hanging webhook', await failWith(site, 'pools', names, MANY_ROUNDS));
  };
  return [...few, ...(await withSite('pools', names, measureHanging, { hasWebhook: true }))];
}

function hangWebhook({ chart }: Site): void {
  assert.ok(chart.webhook);
  chart.webhook.hang();
}

interface Extras {
  readonly hasWebhook?: boolean;
  readonly routers?: number;
}

async function withSite(
  way: Beside,
  names: readonly string[],
  work: (site: Site) => Promise<readonly Row[]>,
  { hasWebhook = false, routers = 0 }: Extras = {},
): Promise<readonly Row[]> {
  // With pools, the built-in controller would choose only the first two.
  const labelsOf = (index: number): Readonly<Record<string, string>> =>
    way === 'assist' || index < 2 ? assignable : { pool: 'dmz' };
  const site = await Site.open({
    way,
    nodes: Object.fromEntries(names.map((name, index) => [name, labelsOf(index)])),
    builtInProbes: true,
    values: { 'nats.replicas': 3, 'bgp.enabled': routers > 0 },
    allReplicas: true,
    hasWebhook,
  });
  let agents: ChildProcess | undefined;
  try {
    if (routers > 0) agents = await addRouters(site, routers);
    await site.install();
    if (routers > 0) await untilProbed(site, routers);
    await site.untilAtRest(3_000);
    return await work(site);
  } finally {
    agents?.stdin?.end();
    await site.stop();
  }
}

export const addressAt = (index: number): string =>
  `10.0.${1 + Math.floor(index / 250)}.${1 + (index % 250)}`;

async function request(site: Site, way: Beside, count: number): Promise<void> {
  for (const index of range(count))
    await site.request(`e${index}`, [addressAt(index)], way === 'pools' ? 'pool=dmz' : undefined);
  await site.untilPlaced();
}

async function measureMany(
  site: Site,
  way: Beside,
  names: readonly string[],
): Promise<readonly Row[]> {
  await requestMany(site, way, names);
  return rowsOfMany(`beside, ${way}`, await failWith(site, way, names, MANY_ROUNDS));
}

/** Five nodes have a fifth of the addresses each. Those of a dead node go to the empty sixth. */
async function requestMany(site: Site, way: Beside, names: readonly string[]): Promise<void> {
  const spare = names.at(-1) ?? '';
  await site.setReady(spare, false);
  await site.untilAtRest();
  await request(site, way, MANY);
  await site.setReady(spare, true);
  await site.untilAtRest(PERIOD_MS);
}

function rowsOfMany(setup: string, { seconds, fewest, needless }: Failovers): readonly Row[] {
  const what = `${setup}, ${MANY} EgressIPs`;
  const worst = Math.max(...seconds);
  return [
    { name: `${what}: addresses that move`, value: fewest, unit: '', least: MANY / 5 },
    { name: `${what}: moved status, worst of ${MANY_ROUNDS}`, value: worst, unit: 's', limit: 6 },
    { name: `${what}: needless moves`, value: needless, unit: '', limit: 0 },
  ];
}

export interface Failovers {
  readonly seconds: readonly number[];
  /** The fewest addresses that a dead node had. */
  readonly fewest: number;
  readonly needless: number;
}

const failWith = (
  site: Site,
  way: Beside,
  names: readonly string[],
  rounds: number,
): Promise<Failovers> => failInTurn(site, way, names, rounds, (node) => recover(site, way, node));

/** In each round, the node with the most addresses falls silent and recovers. */
export async function failInTurn(
  site: Site,
  title: string,
  names: readonly string[],
  rounds: number,
  revive: (node: string) => Promise<void>,
): Promise<Failovers> {
  const seconds: number[] = [];
  let fewest = Infinity;
  let needless = 0;
  for (const round of range(rounds)) {
    // Time for both controllers to see that all is well; then each phase of their probes occurs.
    await sleep(PERIOD_MS + Math.random() * PERIOD_MS);
    const [node = ''] = names.toSorted(
      (a, b) => site.addressesOn(b).length - site.addressesOn(a).length,
    );
    const displaced = site.addressesOn(node).length;
    const { length } = site.moves;
    seconds.push(await failOver(site, node));
    await revive(node);
    fewest = Math.min(fewest, displaced);
    needless += site.moves.length - length - displaced;
    const took = `${displaced} addresses left ${node} in ${seconds.at(-1)?.toFixed(2)} s`;
    console.log(`${title}, round ${round + 1} of ${rounds}: ${took}`);
  }
  return { seconds, fewest, needless };
}

async function measure(site: Site, way: Beside, what: string): Promise<readonly Row[]> {
  const failovers = await failWith(site, way, workers, ROUNDS);
  console.log(`${way}: ${REST_MS / 1000} s at rest`);
  await site.untilAtRest(2 * PERIOD_MS);
  const { length } = site.writes;
  const cpuMs = (): readonly number[] =>
    watchersOf(site).map(({ child }) => costOf(child.pid).cpuMs);
  const beforeMs = cpuMs();
  await sleep(REST_MS);
  const usedMs = Math.max(...cpuMs().map((ms, index) => ms - (beforeMs[index] ?? 0)));
  const millicores = (1_000 * usedMs) / REST_MS;
  return [
    ...rowsOfFew(what, failovers),
    { name: `${what}: writes at rest`, value: site.writes.length - length, unit: '', limit: 0 },
    { name: `${what}: CPU of a watcher at rest`, value: millicores, unit: 'millicores' },
  ];
}

function rowsOfFew(what: string, { seconds, needless }: Failovers): readonly Row[] {
  const moved = `${what}: silence to moved status`;
  return [
    { name: `${moved}, median of ${ROUNDS}`, value: median(seconds), unit: 's', limit: 2 },
    { name: `${moved}, worst`, value: Math.max(...seconds), unit: 's', limit: 3.5 },
    { name: `${what}: needless moves`, value: needless, unit: '', limit: 0 },
  ];
}

/** In seconds. */
async function failOver(site: Site, node: string): Promise<number> {
  const silentMs = performance.now();
  site.port(node).silence();
  await site.untilPlaced(node);
  return (performance.now() - silentMs) / 1000;
}

async function recover(site: Site, way: Beside, node: string): Promise<void> {
  // The built-in controller never rests while a hanging webhook makes its writes fail.
  await (site.chart.webhook ? sleep(SETTLE_MS) : site.untilAtRest());
  site.port(node).revive();
  if (way === 'pools') return;
  const labels = (): object => site.nodes.objects.get(node)?.metadata.labels ?? {};
  await site.until(`${node} has its label`, () => EGRESS_ASSIGNABLE in labels(), 60_000);
}

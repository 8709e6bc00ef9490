/** Failover with the small size in assist, on real kubelets: ROUNDS=3. */
import assert from 'node:assert/strict';
import type { Row } from '../bench/row.ts';
import { hasLabel, untilStatusIsFine } from './assist.ts';
import { countFaults, rest, type Site } from './bench-site.ts';
import { until } from './cluster/cluster.ts';
import { saveLogs } from './cluster/lifecycle.ts';
import { powerOff, powerOn } from './cluster/power.ts';
import { podsOf } from './release.ts';
import { count } from './settings.ts';

const rounds = count('ROUNDS', 3, 1, 100);

/**
 * The built-in controller forgives one failed probe. So it needs up to two rounds of 5 s, and two
 * timeouts of 1 s.
 */
export const BUILT_IN_SECONDS = 12;

interface Round {
  readonly other: number;
  readonly own: number;
  readonly healthy: number;
  readonly faults: number;
}

export async function measureSmall(site: Site): Promise<Row[]> {
  const all: Round[] = [];
  for (let index = 1; index <= rounds; index++) all.push(await round(site, index));
  const worst = (key: keyof Round): number => Math.max(...all.map((one) => one[key]));
  const alone = await withoutSluice(site);
  return [
    {
      name: `a node without Sluice dies, worst of ${rounds}`,
      value: worst('other'),
      unit: 's',
      limit: 3,
    },
    {
      name: 'the node of Sluice dies, worst',
      value: worst('own'),
      unit: 's',
      limit: BUILT_IN_SECONDS,
    },
    { name: 'the built-in controller alone, once', value: alone, unit: 's' },
    {
      name: 'healthy again, with its labels restored',
      value: worst('healthy'),
      unit: 's',
      limit: 180,
    },
    { name: 'needless, or to two nodes', value: worst('faults'), unit: 'moves', limit: 0 },
  ];
}

async function lose({ cluster, addresses }: Site, node: string): Promise<[number, number]> {
  assert.notDeepEqual(addresses.on(node), []);
  const cutMs = await powerOff(cluster, node);
  return [cutMs, ((await addresses.untilGoneFrom(node)) - cutMs) / 1000];
}

/** Sluice removes the label of a dead node, and dies with its log. That node then returns. */
async function round(site: Site, index: number): Promise<Round> {
  const { name, cluster } = site;
  const pods = await podsOf(cluster);
  const home = pods.find(({ component }) => component === 'nats')?.node ?? '';
  const spare = cluster.workers.find((node) => pods.every((pod) => pod.node !== node));
  assert.ok(spare, 'each node has a pod of Sluice');
  let faults = countFaults(site);
  const [, other] = await lose(site, spare);
  faults += countFaults(site, spare);
  assert.equal(await hasLabel(cluster, spare), false);
  const [cutMs, own] = await lose(site, home);
  await powerOn(cluster, spare);
  await until(`${spare} has its label again`, () => hasLabel(cluster, spare));
  await until('all pods run on other nodes', async () => {
    const ready = (await podsOf(cluster)).filter((pod) => pod.isReady && pod.node !== home);
    return ready.length === pods.length;
  });
  await untilStatusIsFine(cluster);
  const healthy = (Date.now() - cutMs) / 1000;
  faults += countFaults(site, home);
  const lost = pods.filter(({ node }) => node === home).map(({ component }) => component);
  console.log(
    `  ${spare}: ${other} s; ${home} with ${lost.join()}: ${own} s, healthy ${healthy} s`,
  );
  saveLogs(cluster, `${name}/round-${index}`);
  await powerOn(cluster, home);
  await until(`${home} has its label again`, () => hasLabel(cluster, home));
  await rest(site);
  return { other, own, healthy, faults: faults + countFaults(site) };
}

async function withoutSluice(site: Site): Promise<number> {
  await site.cluster.shell('kubectl -n sluice scale deploy --all --replicas=0');
  await until('Sluice has stopped', async () => (await podsOf(site.cluster)).length === 0);
  return (await lose(site, site.cluster.workers[0] ?? ''))[1];
}

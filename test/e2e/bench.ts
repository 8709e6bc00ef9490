/** Failover on real kubelets with the chart's defaults: LOSSES=12 BUSY_SECONDS=600. */
import { writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Row } from '../bench/row.ts';
import { Addresses, describeChange } from './addresses.ts';
import { smallInAssist, startBuiltIn } from './assist.ts';
import { measureCutLeader, measureRack, measureRestart, measureUpgrade } from './bench-faults.ts';
import { measureRest } from './bench-rest.ts';
import { countFaults, rest, type Site } from './bench-site.ts';
import { BUILT_IN_SECONDS, measureSmall } from './bench-small.ts';
import type { Cluster } from './cluster/cluster.ts';
import { workTree } from './cluster/images.ts';
import type { Shape } from './cluster/layout.ts';
import { saveLogs, startCluster, stopCluster } from './cluster/lifecycle.ts';
import { powerOff, powerOn } from './cluster/power.ts';
import { obstacle } from './cluster/programs.ts';
import { describeRoles, install, podsOf, rolesOf } from './release.ts';
import { count } from './settings.ts';

interface Setup extends Omit<Shape, 'storage'> {
  /** More words for `helm install`. */
  readonly options?: string;
  readonly hasBuiltIn?: boolean;
  /** The measure installs Sluice itself. */
  readonly isBare?: boolean;
}

type Measure = (site: Site) => Promise<Row[]>;
type Part = () => Promise<Row[]>;

const losses = count('LOSSES', 12, 1, 100);
const busySeconds = count('BUSY_SECONDS', 600, 1, 840);
const workersOnly: Setup = { workers: 3, controlPlanes: 0 };
const apart: Setup = { workers: 3, controlPlanes: 3 };
const assist: Setup = { ...workersOnly, options: '--set way=assist', hasBuiltIn: true };
const fast: Setup = { ...apart, options: '-f examples/values/fast-failover.yaml' };

export const clusterParts: Readonly<Record<string, Part>> = Object.fromEntries([
  part('e2e-control-planes', apart, (site) => measureLosses(site, 2, 3)),
  part('e2e-workers', workersOnly, (site) => measureLosses(site, 6, 10)),
  part('e2e-one-control-plane', { ...apart, controlPlanes: 1 }, (site) =>
    measureLosses(site, 2, 3),
  ),
  part('e2e-busy', workersOnly, measureBusy),
  part('e2e-second-fault', workersOnly, measureRestart, measureCutLeader, measureUpgrade),
  part('e2e-assist', assist, (site) => measureLosses(site, 6, BUILT_IN_SECONDS)),
  part('e2e-small', { ...workersOnly, options: smallInAssist, hasBuiltIn: true }, measureSmall),
  part('e2e-rest', { ...workersOnly, hasBuiltIn: true, isBare: true }, measureRest),
  part('e2e-rack', { ...apart, workers: 5 }, measureRack),
  part('e2e-fast', fast, (site) => measureLosses(site, 0.9, 3), measureBusy),
]);

function part(name: string, setup: Setup, ...measures: Measure[]): [string, Part] {
  const { options, hasBuiltIn, isBare, ...shape } = setup;
  const run: Part = async () => {
    const why = obstacle();
    // A part that was asked for by name fails instead.
    if (why !== undefined && ['', 'all'].includes(process.env['PART'] ?? '')) {
      console.log(`${name} is skipped: ${why}`);
      return [];
    }
    const cluster = await startCluster({ ...shape, storage: true });
    try {
      if (hasBuiltIn) await startBuiltIn(cluster);
      if (!isBare) await install(cluster, workTree, options);
      const site: Site = { name, cluster, addresses: new Addresses(cluster) };
      if (!isBare) await rest(site);
      const rows: Row[] = [];
      for (const measure of measures) rows.push(...(await measure(site)));
      return rows.map((row) => ({ ...row, name: `${name}: ${row.name}` }));
    } finally {
      console.log(`  the logs are in ${saveLogs(cluster, `${name}/end`)}, and beside it`);
      await stopCluster(cluster);
    }
  };
  return [name, run];
}

async function measureLosses(site: Site, median: number, worst: number): Promise<Row[]> {
  const { cluster } = site;
  const memory = await memoryMib(cluster);
  const results: Loss[] = [];
  let faults = countFaults(site);
  for (let index = 0; index < losses; index++) {
    const node = cluster.workers[index % cluster.workers.length] ?? '';
    results.push(await lose(site, node, index + 1));
    faults += countFaults(site, node);
    await powerOn(cluster, node);
    await rest(site);
    faults += countFaults(site);
  }
  const times = results.map(({ seconds }) => seconds).sort((a, b) => a - b);
  const middle = ((times[(losses - 1) >> 1] ?? 0) + (times[losses >> 1] ?? 0)) / 2;
  const slowest = Math.max(...results.map(({ status }) => status.seconds));
  const unanswered = results.filter(({ status }) => !status.hasAnswered).length;
  return [
    { name: `failover, median of ${losses}`, value: middle, unit: 's', limit: median },
    { name: 'failover, worst', value: Math.max(...times), unit: 's', limit: worst },
    { name: 'needless, or to two nodes', value: faults, unit: 'moves', limit: 0 },
    { name: 'sluice status at the cut, worst', value: slowest, unit: 's', limit: 5 },
    { name: 'sluice status without addresses', value: unanswered, unit: 'times', limit: 0 },
    { name: 'working set of all pods at rest', value: memory, unit: 'MiB', limit: 800 },
  ];
}

interface Loss {
  readonly seconds: number;
  readonly status: {
    readonly seconds: number;
    readonly hasAnswered: boolean;
    readonly text: string;
  };
}

async function lose({ name, cluster, addresses }: Site, node: string, n: number): Promise<Loss> {
  const roles = await rolesOf(cluster);
  const cutMs = await powerOff(cluster, node);
  const [movedMs, status] = await Promise.all([addresses.untilGoneFrom(node), askStatus(cluster)]);
  const seconds = (movedMs - cutMs) / 1000;
  const line =
    `${n}. ${node} cut at ${new Date(cutMs).toISOString()}: ${seconds.toFixed(2)} s, ` +
    `status ${status.seconds.toFixed(1)} s${status.hasAnswered ? '' : ' FAILED'}`;
  console.log(`  ${line}; ${describeRoles(roles, node)}`);
  const timeline = [
    line,
    ...cluster.nodes.map((one) => `${one.name}: ${describeRoles(roles, one.name)}`),
    ...addresses.changes.filter(({ atMs }) => atMs >= cutMs).map(describeChange),
    status.text,
    await cluster.shell('timeout 10 sluice tail --since 1m --no-follow 2>&1 || true'),
  ];
  writeFileSync(join(saveLogs(cluster, `${name}/loss-${n}`), 'timeline.txt'), timeline.join('\n'));
  return { seconds, status };
}

/** The exit code does not count: during a loss the right answer is that something is wrong. */
async function askStatus(cluster: Cluster): Promise<Loss['status']> {
  const startMs = performance.now();
  const text = await cluster.shell('timeout 60 sluice status 2>&1 || true');
  const seconds = (performance.now() - startMs) / 1000;
  return { seconds, hasAnswered: /^ADDRESSES /m.test(text), text };
}

/** What the kubelets report, as for `kubectl top`. */
async function memoryMib(cluster: Cluster): Promise<number> {
  const bytes: number[] = [];
  for (const { name } of cluster.nodes) {
    const { pods } = await cluster.get(`/api/v1/nodes/${name}/proxy/stats/summary`);
    for (const pod of pods ?? []) bytes.push(pod.memory.workingSetBytes);
  }
  const { length } = await podsOf(cluster);
  if (bytes.length < length)
    throw new Error(`the kubelets report ${bytes.length} of ${length} pods`);
  return bytes.reduce((sum, one) => sum + one, 0) / 2 ** 20;
}

/** The loops run on the nodes. Outside, the weight of the cluster would make them harmless. */
async function measureBusy(site: Site): Promise<Row[]> {
  const { cluster } = site;
  const electionsBefore = await elections(cluster);
  const active = new Map<string, string>();
  let takeovers = 0;
  const loop = `timeout ${busySeconds} sh -c 'while :; do :; done'; [ $? = 124 ]`;
  const loops = cluster.nodes.flatMap(({ name: node }) =>
    Array.from({ length: availableParallelism() }, () => cluster.run(['sh', '-c', loop], '', node)),
  );
  const watch = async (endMs: number): Promise<void> => {
    for (; Date.now() < endMs; await sleep(2_000))
      for (const { role, of, pod } of await rolesOf(cluster)) {
        if (role !== 'active' || active.get(of) === pod.name) continue;
        if (active.has(of)) takeovers += 1;
        active.set(of, pod.name);
      }
  };
  await Promise.all([watch(Date.now() + busySeconds * 1000), ...loops]);
  // A Sluice that has stopped would move nothing either.
  await site.addresses.add();
  const elected = (await elections(cluster)) - electionsBefore;
  return [
    {
      name: `${busySeconds} s with all cores busy`,
      value: countFaults(site),
      unit: 'moves',
      limit: 0,
    },
    { name: 'active replicas, sampled every 2 s', value: takeovers, unit: 'changes', limit: 0 },
    { name: 'leaders in NATS', value: elected, unit: 'changes', limit: 0 },
  ];
}

/** Fails if there is none: the first elections show that the pattern still matches. */
async function elections(cluster: Cluster): Promise<number> {
  const logs = 'kubectl -n sluice logs --tail=-1 -l app.kubernetes.io/component=nats';
  return Number(await cluster.shell(`${logs} | grep -cE 'new stream leader|Self is new'`));
}

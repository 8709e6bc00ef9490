/** Failover on real kubelets while something else is wrong, too: ROUNDS=3. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Row } from '../bench/row.ts';
import { describeChange } from './addresses.ts';
import { countFaults, rest, type Site } from './bench-site.ts';
import { cutFromApiServer } from './cluster/cuts.ts';
import { retagSluice, workTree } from './cluster/images.ts';
import { saveLogs } from './cluster/lifecycle.ts';
import { powerOff, powerOn } from './cluster/power.ts';
import { describeRoles, podsOf, rolesOf } from './release.ts';
import { count } from './settings.ts';

const rounds = count('ROUNDS', 3, 1, 100);

interface Fault {
  /** The nodes that lose power next. */
  readonly lost: readonly string[];
  readonly repair?: () => Promise<unknown>;
}

async function measure(
  site: Site,
  what: string,
  limit: number,
  begin: (round: number) => Promise<Fault>,
): Promise<Row[]> {
  const { name, cluster, addresses } = site;
  const times: number[] = [];
  let faults = countFaults(site);
  for (let round = 0; round < rounds; round++) {
    const roles = await rolesOf(cluster);
    const { lost, repair } = await begin(round);
    const cutMs = await powerOff(cluster, ...lost);
    const seconds = ((await addresses.untilGoneFrom(...lost)) - cutMs) / 1000;
    times.push(seconds);
    const line = `${what}: ${lost.join()} at ${new Date(cutMs).toISOString()}, ${seconds} s`;
    const places = cluster.nodes.map((one) => `${one.name}: ${describeRoles(roles, one.name)}`);
    const changes = addresses.changes.filter(({ atMs }) => atMs >= cutMs).map(describeChange);
    const folder = saveLogs(cluster, `${name}/${what.replaceAll(/\W+/g, '-')}-${round + 1}`);
    writeFileSync(join(folder, 'timeline.txt'), [line, ...places, ...changes].join('\n'));
    console.log(`  ${line}`);
    faults += countFaults(site, ...lost);
    await Promise.all([repair?.(), ...lost.map((node) => powerOn(cluster, node))]);
    await rest(site);
    faults += countFaults(site);
  }
  return [
    { name: `${what}, worst of ${rounds}`, value: Math.max(...times), unit: 's', limit },
    { name: `${what}, needless moves`, value: faults, unit: 'moves', limit: 0 },
  ];
}

/** The node that dies is not that of the standby: then no publisher would be left that can work. */
export const measureCutLeader = (site: Site): Promise<Row[]> =>
  measure(site, 'leader cut from the API', 15, async () => {
    const { cluster } = site;
    const publishers = (await rolesOf(cluster)).filter(({ of }) => of === 'publisher');
    const leader = publishers.find(({ role }) => role === 'active')?.pod.node ?? '';
    const lost = cluster.workers.filter((node) => !publishers.some(({ pod }) => pod.node === node));
    return { lost, repair: await cutFromApiServer(cluster, leader) };
  });

/** The node of the server that a rollout reaches last dies 1, 3.5 or 6 s after its start. */
async function during({ cluster }: Site, command: string, round: number): Promise<Fault> {
  const lost = (await podsOf(cluster)).filter(({ name }) => name === 'sluice-nats-0');
  await cluster.shell(command);
  await sleep(1_000 + 2_500 * (round % 3));
  return { lost: lost.map(({ node }) => node) };
}

export const measureRestart = (site: Site): Promise<Row[]> =>
  measure(site, 'rollout restart', 15, (round) =>
    during(site, 'kubectl -n sluice rollout restart deploy,statefulset', round),
  );

/** Each round installs a new version of the chart and of the image. */
export async function measureUpgrade(site: Site): Promise<Row[]> {
  const { cluster } = site;
  const servers = async (): Promise<string[]> => {
    const selected = '-n sluice -l app.kubernetes.io/component=nats';
    const uids = "-o jsonpath='{.items[*].metadata.uid}'";
    return (await cluster.shell(`kubectl get pods ${selected} ${uids}`)).split(' ');
  };
  const before = await servers();
  const rows = await measure(site, 'helm upgrade', 10, async (round) => {
    const version = `9.0.${round}`;
    const chart = cluster.path(`chart-${version}`);
    cpSync(workTree.chart, chart, { recursive: true });
    const text = readFileSync(join(chart, 'Chart.yaml'), 'utf8');
    const versions = /^(version|appVersion): .*/gm;
    writeFileSync(join(chart, 'Chart.yaml'), text.replace(versions, `$1: ${version}`));
    await retagSluice(cluster, version);
    return during(site, `helm upgrade sluice ${chart} -n sluice --reset-then-reuse-values`, round);
  });
  const value = (await servers()).filter((uid) => !before.includes(uid)).length;
  return [...rows, { name: 'helm upgrade, NATS pods replaced', value, unit: 'pods', limit: 0 }];
}

export const measureRack = (site: Site): Promise<Row[]> =>
  measure(site, '3 of 5 nodes', 3, async (round) => {
    const { workers } = site.cluster;
    return { lost: [0, 1, 2].map((index) => workers[(2 * round + index) % workers.length] ?? '') };
  });

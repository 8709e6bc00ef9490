/** What an installation in assist uses at rest, beside the last release in one run: SECONDS=60. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { range } from '../bench/measure.ts';
import type { Row } from '../bench/row.ts';
import { smallInAssist } from './assist.ts';
import type { Site } from './bench-site.ts';
import { type Cluster, until } from './cluster/cluster.ts';
import { type Build, loadSluice, workTree } from './cluster/images.ts';
import { egressAddress } from './cluster/layout.ts';
import { install, podsOf } from './release.ts';
import { count } from './settings.ts';

const RELEASE = '758a263';
const ADDRESSES = 40;
const seconds = count('SECONDS', 60, 20, 840);
/** Leaders move, and Node collects the garbage of its start. */
const SETTLE_MS = 40_000;

interface Use {
  readonly millicores: number;
  readonly usedMib: number;
  readonly requestedMib: number;
}

export async function measureRest({ cluster }: Site): Promise<Row[]> {
  await cluster.apply(range(ADDRESSES).map(egressIP));
  const before = await useOf(cluster, await loadSluice(cluster, RELEASE));
  const usual = await useOf(cluster, workTree);
  const small = await useOf(cluster, workTree, smallInAssist);
  const cpu = (name: string, { millicores }: Use, limit: number): Row[] => [
    { name: `${name}: CPU`, value: millicores, unit: 'm' },
    {
      name: `${name}: CPU, ${RELEASE} = 1`,
      value: millicores / before.millicores,
      unit: '',
      limit,
    },
  ];
  // The aims are 0.33 and 0.1. The release's own use differs twofold between machines.
  return [
    { name: `${RELEASE}: CPU`, value: before.millicores, unit: 'm' },
    { name: `${RELEASE}: working set`, value: before.usedMib, unit: 'MiB' },
    ...cpu('defaults', usual, 0.6),
    { name: 'defaults: working set', value: usual.usedMib, unit: 'MiB', limit: 800 },
    ...cpu('small', small, 0.15),
    { name: 'small: working set', value: small.usedMib, unit: 'MiB', limit: 250 },
    { name: 'small: memory requests', value: small.requestedMib, unit: 'MiB', limit: 384 },
  ];
}

async function useOf(cluster: Cluster, build: Build, options = ''): Promise<Use> {
  await install(cluster, build, `--set config.SLUICE_TAKE_OVER=assist ${options}`);
  await until('Sluice knows all addresses', async () => {
    const status = await cluster.shell('sluice status 2>&1 || true');
    assert.match(status, new RegExp(`^ADDRESSES +${ADDRESSES} addresses, all on their nodes`, 'm'));
    return true;
  });
  await sleep(SETTLE_MS);
  const first = await samples(cluster);
  await sleep(seconds * 1_000);
  const last = await samples(cluster);
  const pods = [...last].map(([name, { atMs, cpuNs, mib }]) => {
    const begun = first.get(name) ?? assert.fail(`${name} has started meanwhile`);
    return { name, mib, millicores: (cpuNs - begun.cpuNs) / (atMs - begun.atMs) / 1_000 };
  });
  for (const { name, millicores, mib } of pods.toSorted((a, b) => (a.name < b.name ? -1 : 1)))
    console.log(`  ${name}: ${millicores.toFixed(1)}m, ${mib.toFixed(0)} MiB`);
  const requestedMib = await requestsMib(cluster);
  await uninstall(cluster);
  const millicores = sum(pods.map((pod) => pod.millicores));
  return { millicores, usedMib: sum(pods.map(({ mib }) => mib)), requestedMib };
}

const egressIP = (index: number) => ({
  apiVersion: 'k8s.ovn.org/v1',
  kind: 'EgressIP',
  metadata: { name: `web-${index}` },
  spec: {
    egressIPs: [egressAddress(index + 1)],
    namespaceSelector: { matchLabels: { tenant: `web-${index}` } },
  },
});

const sum = (values: readonly number[]): number => values.reduce((all, one) => all + one, 0);

/** What the kubelets report for each pod of Sluice, as for `kubectl top`. */
async function samples(cluster: Cluster) {
  const names = (await podsOf(cluster)).map(({ name }) => name);
  const found = new Map<string, { atMs: number; cpuNs: number; mib: number }>();
  for (const { name } of cluster.nodes) {
    const { pods = [] } = await cluster.get(`/api/v1/nodes/${name}/proxy/stats/summary`);
    for (const { podRef, cpu, memory } of pods)
      if (names.includes(podRef.name))
        found.set(podRef.name, {
          atMs: Date.parse(cpu.time),
          cpuNs: cpu.usageCoreNanoSeconds,
          mib: memory.workingSetBytes / 2 ** 20,
        });
  }
  assert.deepEqual([...found.keys()].sort(), names.sort(), 'the kubelets report other pods');
  return found;
}

async function requestsMib(cluster: Cluster): Promise<number> {
  const path = '{.items[*].spec.containers[*].resources.requests.memory}';
  const running = '--field-selector status.phase=Running';
  const all = await cluster.shell(`kubectl -n sluice get pods ${running} -o jsonpath='${path}'`);
  const requests = all.trim().split(' ');
  for (const request of requests) assert.match(request, /^\d+Mi$/);
  return sum(requests.map((request) => Number.parseInt(request, 10)));
}

/** The next installation begins with an empty log. */
async function uninstall(cluster: Cluster): Promise<void> {
  await cluster.shell(
    'helm uninstall sluice -n sluice --no-hooks && ' +
      'kubectl -n sluice delete pods --all --grace-period=1 && kubectl delete namespace sluice',
  );
}

/** Creates and removes a cluster. Its network has no link to that of the machine. */
import { spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { cpSync, existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ApiObject } from '../../../dev/controlplane/api.ts';
import { repository } from '../../../dev/controlplane/go-module.ts';
import { toolCache } from '../../../dev/controlplane/cache.ts';
import { createCgroup, hierarchies, joining, removeCgroup } from './cgroups.ts';
import { Cluster, type Description, hub, until } from './cluster.ts';
import { startControlPlane } from './control-plane.ts';
import { loadPause, loadSluice } from './images.ts';
import { controlAddress, type Node, routesTo, type Shape } from './layout.ts';
import { newMachine, powerOn } from './power.ts';
import { installPrograms, obstacle } from './programs.ts';

/** A machine has one cluster at a time, so the next run finds what a killed one has left. */
const folder = join(toolCache(), '..', 'cluster');

/** The weight of 32 processes. By default the whole cluster would have that of one. */
const cpuShares = 32 * 1024;

export const existingCluster = (): Cluster | undefined =>
  existsSync(join(folder, 'cluster.json')) ? new Cluster(folder) : undefined;

/** Unless it is `kept`, the cluster ends with this process, however that ends. */
export async function startCluster(shape: Shape, kept = false): Promise<Cluster> {
  const why = obstacle();
  if (why !== undefined) throw new Error(`the cluster cannot run here: ${why}`);
  await installPrograms();
  const cluster = await reserve(shape);
  try {
    await startHub(cluster, kept);
    const images = loadPause(cluster).then(() => loadSluice(cluster));
    await finish([images, startControlPlane(cluster)]);
    await cluster.apply([...cluster.nodes.map(nodeObject), ...storage(cluster)]);
    await finish(cluster.nodes.map(({ name }) => powerOn(cluster, name)));
    await until('all nodes are Ready', () => nodesAreReady(cluster));
    return cluster;
  } catch (error) {
    console.error(`the logs of the cluster are in ${saveLogs(cluster, 'start')}`);
    await stopCluster(cluster);
    throw error;
  }
}

/** After a failure, no step may still write to the folder that is removed. */
const finish = (steps: readonly Promise<unknown>[]): Promise<unknown> =>
  Promise.allSettled(steps).then(() => Promise.all(steps));

async function reserve(shape: Shape): Promise<Cluster> {
  const old = existingCluster();
  if (old?.initOf(hub) !== undefined)
    throw new Error('a cluster is already up; `test/e2e/ctl down` removes it');
  if (old !== undefined) await stopCluster(old);
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  const cgroup = hierarchies().map((one) => join(one.folder, `sluice-e2e-${process.pid}`));
  const description: Description = { ...shape, cgroup, token: randomUUID() };
  writeFileSync(join(folder, 'cluster.json'), JSON.stringify(description), { flag: 'wx' });
  const cluster = new Cluster(folder);
  for (const part of ['bin', 'log', ...cluster.nodes.map(({ name }) => name)])
    mkdirSync(cluster.path(part), { recursive: true });
  return cluster;
}

async function startHub(cluster: Cluster, kept: boolean): Promise<void> {
  createCgroup(cluster.description.cgroup, cpuShares);
  const machine = [...joining(createCgroup(cluster.cgroupOf(hub))), ...newMachine()];
  if (kept) cluster.launch(hub, [...machine, 'sleep', 'infinity']);
  else cluster.launch(hub, [...machine, 'cat'], 'pipe');
  await until('the hub is on', () => cluster.initOf(hub));
  const lines = [
    'link set lo up',
    'link add switch address 02:00:00:00:00:01 up type bridge',
    // Without a port the bridge would lose its carrier, and with it the fixed neighbors.
    'link add spare up master switch type veth peer spare-end',
    'link set spare-end up',
    `address add ${controlAddress}/24 dev switch`,
    ...routesTo(cluster.nodes, 'switch'),
  ];
  await cluster.run(['ip', '-batch', '-'], lines.join('\n'));
}

interface NodeState {
  readonly spec: { readonly taints?: readonly { key: string }[] };
  readonly status: { readonly conditions?: readonly { type: string; status: string }[] };
}

/** The taints count too: while one is left, the scheduler puts pods on the other nodes. */
export async function nodesAreReady(cluster: Cluster): Promise<boolean> {
  const { items } = (await cluster.get('/api/v1/nodes')) as { items: NodeState[] };
  return items.every(
    ({ spec, status }) =>
      status.conditions?.some((one) => one.type === 'Ready' && one.status === 'True') &&
      !spec.taints?.some(({ key }) => key.startsWith('node.kubernetes.io/')),
  );
}

/** With what kubeadm, OVN-Kubernetes and the administrator would add. */
function nodeObject({ name, isWorker, address, pods }: Node): ApiObject {
  const role = 'node-role.kubernetes.io/control-plane';
  const annotations = {
    'k8s.ovn.org/node-primary-ifaddr': JSON.stringify({ ipv4: `${address}/24` }),
    'k8s.ovn.org/host-cidrs': JSON.stringify([`${address}/24`]),
    'k8s.ovn.org/node-subnets': JSON.stringify({ default: [`${pods}.0/24`] }),
  };
  const labels = { [isWorker ? 'k8s.ovn.org/egress-assignable' : role]: '' };
  const spec = isWorker ? {} : { taints: [{ key: role, effect: 'NoSchedule' }] };
  return { apiVersion: 'v1', kind: 'Node', metadata: { name, labels, annotations }, spec };
}

/** Three volumes for each node, so that the volumes do not decide where NATS runs. */
function storage(cluster: Cluster): ApiObject[] {
  if (!cluster.description.storage) return [];
  const volume = (node: string, index: number): ApiObject => {
    mkdirSync(cluster.path(node, `lib/volume-${index}`), { recursive: true });
    const matchExpressions = [{ key: 'kubernetes.io/hostname', operator: 'In', values: [node] }];
    const spec = {
      storageClassName: 'local',
      accessModes: ['ReadWriteOnce'],
      capacity: { storage: '10Gi' },
      local: { path: `/var/lib/volume-${index}` },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
    };
    const metadata = { name: `${node}-${index}` };
    return { apiVersion: 'v1', kind: 'PersistentVolume', metadata, spec };
  };
  const annotations = { 'storageclass.kubernetes.io/is-default-class': 'true' };
  return [
    {
      apiVersion: 'storage.k8s.io/v1',
      kind: 'StorageClass',
      metadata: { name: 'local', annotations },
      provisioner: 'kubernetes.io/no-provisioner',
      volumeBindingMode: 'WaitForFirstConsumer',
    },
    ...cluster.nodes.flatMap(({ name }) => [1, 2, 3].map((index) => volume(name, index))),
  ];
}

/** Copies the logs of all servers and pods, also from nodes that are off; returns their folder. */
export function saveLogs(cluster: Cluster, name: string): string {
  const target = join(repository, '.bench', 'e2e', name);
  rmSync(target, { recursive: true, force: true });
  cpSync(cluster.path('log'), target, { recursive: true });
  for (const { name: node } of cluster.nodes) {
    // `cp` goes on when the kubelet removes a log meanwhile.
    spawnSync('cp', ['-r', cluster.path(node, 'log/pods'), join(target, node)]);
  }
  return target;
}

export async function stopCluster(cluster: Cluster): Promise<void> {
  const init = cluster.initOf(hub);
  if (init !== undefined) process.kill(init, 'SIGKILL');
  await removeCgroup(cluster.description.cgroup);
  rmSync(cluster.folder, { recursive: true, force: true, maxRetries: 3 });
}

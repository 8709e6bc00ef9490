/** Powers nodes on and off. A node keeps its disk. */
import { globSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { createCgroup, joining, removeCgroup } from './cgroups.ts';
import { type Cluster, hub, until } from './cluster.ts';
import { type Node, routesTo, serviceNetwork } from './layout.ts';
import { mounts, writeKubeletConfig, writeRuntimeConfig } from './node-files.ts';
import { flags, output, succeeds } from './shell.ts';

/** The words before a command that becomes a machine. All its processes end with that command. */
export const newMachine = (...namespaces: string[]): string[] => [
  ...['unshare', '--net', '--pid', '--uts', '--ipc', '--mount-proc', '--kill-child'],
  ...[...namespaces, 'tini', '--'],
];

export async function powerOn(cluster: Cluster, name: string): Promise<void> {
  const node = cluster.node(name);
  if (cluster.initOf(name) !== undefined) throw new Error(`${name} is already on`);
  for (const part of ['lib', 'log', 'cni'])
    mkdirSync(cluster.path(name, part), { recursive: true });
  await removeCgroup(cluster.cgroupOf(name));
  const cgroup = joining(createCgroup(cluster.cgroupOf(name)));
  const machine = [...newMachine('--cgroup'), 'sleep', 'infinity'];
  cluster.launch(name, [...cluster.on(hub), ...cgroup, ...machine]);
  await until(`${name} is on`, () => cluster.initOf(name));
  const boot = [
    `hostname ${name}`,
    ...mounts(cluster, node),
    'echo 1 >/proc/sys/net/ipv4/ip_forward',
    'echo 1 >/proc/sys/net/bridge/bridge-nf-call-iptables',
  ];
  await cluster.run(['sh', '-e'], boot.join('\n'), name);
  await connect(cluster, node);
  cluster.serve(name, ['containerd', `--config=${writeRuntimeConfig(cluster, node)}`]);
  await until(`containerd runs on ${name}`, () => cluster.run(['ctr', 'version'], '', name));
  await importImages(cluster, name);
  startAgents(cluster, node);
}

async function connect(cluster: Cluster, node: Node): Promise<void> {
  const { name, address, mac, pods } = node;
  // The kernel removes the link of a dead node only when its last socket has timed out.
  await succeeds(cluster.run(['ip', 'link', 'delete', name]));
  const cable = [
    `link add ${name} type veth peer eth0 address ${mac} netns ${cluster.initOf(name)}`,
    `link set ${name} master switch up`,
  ];
  // Only the network of the hub, because its processes have other ids.
  const wire = ['nsenter', `--target=${cluster.initOf(hub)}`, '--net', 'ip', '-batch', '-'];
  await output(wire, { env: cluster.env, input: cable.join('\n') });
  const others = cluster.nodes.filter((other) => other !== node);
  const lines = [
    `link add pods address ${mac.replace('02', '06')} type bridge`,
    ...['lo', 'eth0', 'pods'].map((device) => `link set ${device} up`),
    `address add ${address}/24 dev eth0`,
    `address add ${pods}.1/24 dev pods`,
    `address add ${pods}.2/32 dev lo`,
    `route add ${serviceNetwork} dev eth0`,
    ...routesTo(others, 'eth0'),
  ];
  await cluster.run(['ip', '-batch', '-'], lines.join('\n'), name);
}

function startAgents(cluster: Cluster, node: Node): void {
  const kubelet = flags({
    config: writeKubeletConfig(cluster, node),
    kubeconfig: cluster.path(`${node.name}.kubeconfig`),
    'node-ip': node.address,
  });
  const proxy = flags({
    kubeconfig: cluster.path('admin.kubeconfig'),
    'proxy-mode': 'nftables',
    'cluster-cidr': '10.244.0.0/16',
    // 0 leaves the settings of the machine as they are.
    'oom-score-adj': 0,
    'conntrack-max-per-core': 0,
    'conntrack-tcp-timeout-close-wait': 0,
    'conntrack-tcp-timeout-established': 0,
  });
  cluster.serve(node.name, ['kubelet', ...kubelet]);
  cluster.serve(node.name, ['kube-proxy', ...proxy]);
  cluster.serve(node.name, ['node', join(import.meta.dirname, 'agent.ts'), `${node.pods}.2`]);
}

/** Imports the archives that wait in the folder of a node. */
export async function importImages(cluster: Cluster, name: string): Promise<void> {
  for (const archive of globSync(cluster.path(name, '*.tar'))) {
    await cluster.run(['ctr', '--namespace=k8s.io', 'images', 'import', archive], '', name);
    rmSync(archive);
  }
}

/**
 * Cuts the link before it kills the processes: the kernel closes their sockets, and no peer may
 * learn of that. Returns the time just before the cut.
 */
export async function powerOff(cluster: Cluster, ...names: readonly string[]): Promise<number> {
  const inits = names.map((name) => {
    const init = cluster.initOf(cluster.node(name).name);
    if (init === undefined) throw new Error(`${name} is already off`);
    return init;
  });
  const cuts = names.map((name) => `link set ${name} nomaster`).join('\n');
  const cutMs = Number(await cluster.run(['sh', '-ec', 'date +%s%3N; ip -batch -'], cuts));
  for (const init of inits) process.kill(init, 'SIGKILL');
  return cutMs;
}

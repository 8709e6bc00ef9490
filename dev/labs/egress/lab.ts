/**
 * A small cluster with a real data plane: five nodes with OVN and Open vSwitch, pods that talk to
 * an outside host, and a watcher that probes the nodes from a pod.
 */
import { join } from 'node:path';
import type { Cluster } from '../../cluster/cluster.ts';
import { nodes as nodePath, readiness } from '../../cluster/objects.ts';
import type { ServicesOptions } from '../../controlplane/services.ts';
import type { Box } from '../box.ts';
import type { Entrance } from '../namespaces.ts';
import {
  addressesOf,
  type Dual,
  type NodeName,
  nodeNames,
  onNode,
  outside,
  workers,
} from './addresses.ts';
import { Filters } from './filters.ts';
import {
  keepConnections,
  restartSwitch,
  setCables,
  startDatabases,
  startNode,
  startOutside,
  startPod,
} from './machines.ts';
import { startNodeSide } from './node-side.ts';
import { logicalNetwork, podPort } from './northbound.ts';
import { type Program, startProgram } from './program.ts';
import { Traffic } from './traffic.ts';

export interface Lab {
  readonly traffic: Traffic;
  readonly filters: Filters;
  /** Runs the stand-in for the built-in controller on the host `control`. */
  startClusterManager(): Promise<void>;
  /** Runs each watcher in a pod; all else stays in the host's network. */
  readonly enter: NonNullable<ServicesOptions['enter']>;
  /** The command line that runs a program in the network of a pod, or of the outside host. */
  within(name: Talker | 'outside', command: readonly string[]): [string, ...string[]];
  /** Runs `ovn-nbctl`, and waits until the nodes have the change. */
  northbound(...words: readonly string[]): Promise<unknown>;
  /** Cuts or repairs the cables of nodes, all at the same moment. */
  cut(...names: readonly NodeName[]): Promise<void>;
  repair(...names: readonly NodeName[]): Promise<void>;
  /** Stops ovnkube-node, which answers health checks; the kernel refuses them then. */
  stopAgent(name: NodeName): Promise<void>;
  /** Resolves when the watcher has checked it. */
  startAgent(name: NodeName): Promise<void>;
  restartOpenVSwitch(name: NodeName): Promise<void>;
  stop(): Promise<void>;
}

/** The pods that talk to the outside, with the address that they talk to. */
const talkers = { blue: outside.ipv4, green: outside.ipv4, violet: outside.ipv6 } as const;
export type Talker = keyof typeof talkers;

interface Pod {
  readonly name: string;
  readonly node: NodeName;
  readonly address: Dual;
}

function podsOf(watcherNodes: readonly NodeName[]): readonly Pod[] {
  const talking = Object.keys(talkers).map((name) => ({ name, node: 'control' as const }));
  const watching = watcherNodes.map((node, index) => ({ name: `watcher-${index}`, node }));
  return [...talking, ...watching].map((pod, index) => ({
    ...pod,
    address: onNode(addressesOf(pod.node).number, 10 + index),
  }));
}

/** Starts the machines and creates the Nodes. Its files are in the folder of the control plane. */
export async function startLab(
  ground: Entrance,
  cluster: Cluster,
  watcherNodes: readonly NodeName[] = ['control'],
): Promise<Lab> {
  const folder = join(cluster.plane.folder, 'lab');
  const boxes = new Map<string, Box>();
  const programs = new Map<string, Program>();
  const traffic = new Traffic();
  const keep = (box: Box): Box => {
    boxes.set(box.name, box);
    return box;
  };
  const boxOf = (name: string): Box => {
    const box = boxes.get(name);
    if (box === undefined) throw new Error(`the lab has no ${name}`);
    return box;
  };
  const startAgent = async (name: NodeName, onCheck = (): void => undefined): Promise<void> => {
    const words = ['health-server.ts', addressesOf(name).management.ipv4] as const;
    programs.set(name, await startProgram(boxOf(name), words, onCheck));
  };
  const router = keep(await startOutside(ground, folder));
  const made = nodeNames.map((name) => startNode(ground, folder, name, router).then(keep));
  const [control] = (await Promise.all(made)) as [Box, ...Box[]];
  await startDatabases(control);
  const pods = podsOf(watcherNodes);
  const starting = pods.map(({ name, node, address }) =>
    startPod(ground, folder, boxOf(node), name, address).then(keep),
  );
  await Promise.all(starting);
  const ports = pods.flatMap(({ name, node, address }) => ['--', ...podPort(node, name, address)]);
  const all = ['ovn-nbctl', '--wait=hv', '--timeout=60', ...logicalNetwork(), ...ports];
  await control.run('network', ...all);
  await Promise.all(nodeNames.map((name) => keepConnections(boxOf(name))));
  await Promise.all(workers.map((name) => startAgent(name)));
  await traffic.listen(router);
  for (const [name, address] of Object.entries(talkers))
    await traffic.send(boxOf(name), name, address);
  for (const name of nodeNames) await cluster.post(nodePath, nodeObject(name));
  const addresses = new Map(pods.map(({ name, address }) => [name, address]));
  const nodeSide = startNodeSide(cluster, boxes, addresses);
  let watchers = 0;
  return {
    traffic,
    filters: new Filters(boxOf),
    startClusterManager: async () => {
      await connected(control, cluster, [], programs);
      const words = ['built-in.ts', cluster.plane.builtInKubeconfig] as const;
      programs.set('cluster manager', await startProgram(control, words));
    },
    startAgent: async (name) => {
      const { promise, resolve } = Promise.withResolvers<void>();
      await startAgent(name, resolve);
      await promise;
    },
    within: (name, command) => boxOf(name).command('wire', command),
    northbound: (...words) => control.run('network', 'ovn-nbctl', '--wait=hv', ...words),
    stopAgent: async (name) => programs.get(name)?.kill(),
    cut: (...names) => setCables(router, names, 'down'),
    repair: (...names) => setCables(router, names, 'up'),
    restartOpenVSwitch: (name) => restartSwitch(boxOf(name), name),
    enter: async (name, healthPort) =>
      name === 'watcher'
        ? connected(boxOf(`watcher-${watchers++}`), cluster, [String(healthPort)], programs)
        : [],
    stop: async () => {
      await nodeSide.stop();
      await Promise.all([...programs.values(), traffic].map((part) => end(part)));
      await Promise.all([...boxes.values()].map((box) => box.stop()));
    },
  };
}

const end = (part: Program | Traffic): Promise<void> =>
  part instanceof Traffic ? part.stop() : part.kill();

/** Makes the API server, NATS and the health port reachable across namespaces. */
async function connected(
  pod: Box,
  { plane }: Cluster,
  healthPorts: readonly string[],
  programs: Map<string, Program>,
): Promise<readonly string[]> {
  const servers = [plane.server, plane.natsUrl].map((url) => new URL(url).port);
  const socket = (port: string): string => join(pod.folder, port);
  const fromSocket = (port: string): readonly string[] => [socket(port), port];
  const toSocket = (port: string): readonly string[] => [port, socket(port)];
  const outer = [...servers.flatMap(fromSocket), ...healthPorts.flatMap(toSocket)];
  const inner = [...servers.flatMap(toSocket), ...healthPorts.flatMap(fromSocket)];
  programs.set(`relay to ${pod.name}`, await startProgram(undefined, ['relay.ts', ...outer]));
  programs.set(`relay in ${pod.name}`, await startProgram(pod, ['relay.ts', ...inner]));
  return pod.command('wire', []);
}

/** A Node as the kubelet and ovnkube write it. */
function nodeObject(name: NodeName) {
  const { number, own, second } = addressesOf(name);
  const cidrs = { ipv4: `${own.ipv4}/24`, ipv6: `${own.ipv6}/64` };
  const annotations = {
    'k8s.ovn.org/node-primary-ifaddr': JSON.stringify(cidrs),
    'k8s.ovn.org/host-cidrs': JSON.stringify([...Object.values(cidrs), `${second}/24`]),
    'k8s.ovn.org/node-subnets': JSON.stringify({ default: [`10.244.${number}.0/24`] }),
  };
  const addresses = [{ type: 'InternalIP', address: own.ipv4 }];
  const status = { ...readiness(true), addresses };
  return { apiVersion: 'v1', kind: 'Node', metadata: { name, annotations }, status };
}

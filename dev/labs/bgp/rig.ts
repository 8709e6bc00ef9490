/** Real BGP: nodes with frr-k8s and FRR, each with its upstreams, around a real API server. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { type ControlPlane, startControlPlane } from '../../controlplane/controlplane.ts';
import { FRR_NAMESPACE } from '../../emulators/frrk8s/objects.ts';
import type { Box } from '../box.ts';
import { type Bird, newBird } from './bird.ts';
import { applyFrrCrds, type FrrCrdShape } from './crds.ts';
import type { Ground } from './ground.ts';
import type { Neighbor, NeighborOptions, NeighborSpec } from './neighbor.ts';
import { type NodeSpec, type RouterNode, startRouterNode } from './router-node.ts';
import { Sessions } from './sessions.ts';
import { newUpstream, type Upstream, type UpstreamSpec } from './upstream.ts';
import { joinBridges, startSwitch } from './wire.ts';

export interface RigNode extends NodeSpec {
  readonly upstreams: readonly UpstreamSpec[];
  /** Further neighbors, which run BIRD. */
  readonly birds?: readonly NeighborSpec[];
  /** The node whose /24 and neighbors this one shares, through a switch. */
  readonly guestOf?: string;
}

/** Two zones with a node and two upstreams each. */
export const twoZones: readonly RigNode[] = [
  {
    name: 'worker-1',
    labels: { bgp_router: 'true', 'topology.kubernetes.io/zone': 'zone-a' },
    address: '10.0.1.10',
    upstreams: [
      { name: 'upstream-a1', address: '10.0.1.47' },
      { name: 'upstream-a2', address: '10.0.1.118' },
    ],
  },
  {
    name: 'worker-2',
    labels: { bgp_router: 'true', 'topology.kubernetes.io/zone': 'zone-b' },
    address: '10.0.2.10',
    upstreams: [
      { name: 'upstream-b1', address: '10.0.2.47' },
      { name: 'upstream-b2', address: '10.0.2.118' },
    ],
  },
];

/** The AS numbers, and the network that every upstream advertises. */
export const localAsn = 65001;
export const remoteAsn = 64512;
export const offered = '192.168.100.0/24';

export interface RigOptions {
  /** An existing control plane, which `stop` leaves running; by default a new one. */
  readonly plane?: ControlPlane;
  readonly nodes?: readonly RigNode[];
  /** Default `released`. */
  readonly crd?: FrrCrdShape;
  /** How often sessions are looked at; default 1,000. */
  readonly pollMs?: number;
  /** Of frr-k8s; by default that of OpenShift. */
  readonly namespace?: string;
}

export interface Rig {
  readonly plane: ControlPlane;
  readonly nodes: readonly RouterNode[];
  readonly upstreams: readonly Upstream[];
  readonly birds: readonly Bird[];
  /** The upstreams, and those with BIRD. */
  readonly neighbors: readonly Neighbor[];
  readonly sessions: Sessions;
  /** Throw if there is none of that name. */
  node(name: string): RouterNode;
  upstream(name: string): Upstream;
  /** Ends the node's FRR and frr-k8s, and any neighbors that it has alone. No object changes. */
  powerOff(name: string): Promise<void>;
  /** Starts them anew, with a Ready node and pod. */
  powerOn(name: string): Promise<void>;
  reboot(name: string): Promise<void>;
  /** Stops everything except a given control plane. */
  stop(): Promise<void>;
}

/** Starts everything, in about 5 s: 3 of them are the control plane's. No session is up yet. */
export async function startRig(ground: Ground, options: RigOptions = {}): Promise<Rig> {
  const { nodes: specs = twoZones, namespace = FRR_NAMESPACE, pollMs = 1_000 } = options;
  const plane = options.plane ?? (await startControlPlane({ nats: false, crd: 'none' }));
  const sessions = new Sessions(plane, namespace);
  const nodes: RouterNode[] = [];
  const upstreams: Upstream[] = [];
  const birds: Bird[] = [];
  const neighbors: Neighbor[] = [];
  /** By the node whose link it is. */
  const switches = new Map<string, Box>();
  const parts = byName(nodes, upstreams);
  const stop = async (): Promise<void> => {
    sessions.stop();
    await Promise.all([...neighbors, ...nodes, ...switches.values()].map((part) => part.stop()));
    if (options.plane === undefined) await plane.stop();
  };
  const switchOf = ({ name, guestOf = name }: RigNode): Box | undefined => switches.get(guestOf);
  const boot = async (spec: RigNode): Promise<void> => {
    const node = await startRouterNode(ground, plane, spec, { pollMs, namespace });
    nodes[specs.indexOf(spec)] = node;
    const shared = switchOf(spec);
    if (shared !== undefined) await joinBridges(shared, node.box);
  };
  const optionsOf = (host: RigNode, { name }: NeighborSpec): NeighborOptions => ({
    folder: join(plane.folder, 'boxes', name),
    link: () => switchOf(host) ?? parts.node(host.name).box,
    nodeAddresses: specs
      .filter((spec) => spec === host || spec.guestOf === host.name)
      .map(({ address }) => address),
    asn: remoteAsn,
    nodeAsn: localAsn,
    network: offered,
  });
  try {
    await applyFrrCrds(plane.api, ground.source, options.crd ?? 'released', namespace);
    await sessions.start();
    for (const host of new Set(specs.flatMap(({ guestOf }) => guestOf ?? [])))
      switches.set(host, await startSwitch(ground, join(plane.folder, 'boxes', `switch-${host}`)));
    await Promise.all(specs.map(boot));
    for (const spec of specs) {
      const own = spec.upstreams.map((one) => newUpstream(ground, one, optionsOf(spec, one)));
      const ownBirds = spec.birds?.map((one) => newBird(ground, one, optionsOf(spec, one))) ?? [];
      upstreams.push(...own);
      birds.push(...ownBirds);
      neighbors.push(...own, ...ownBirds);
    }
    await Promise.all(neighbors.map((neighbor) => neighbor.start()));
  } catch (error) {
    await stop();
    throw error;
  }
  const specOf = (name: string): RigNode => named(specs, name);
  /** Without a switch, the cables of the neighbors end in the node. */
  const pluggedInto = (spec: RigNode): readonly Neighbor[] =>
    switchOf(spec) === undefined
      ? neighbors.filter(({ nodeAddresses }) => nodeAddresses.includes(spec.address))
      : [];
  const powerOff = async (name: string): Promise<void> => {
    const node = parts.node(name);
    await Promise.all(pluggedInto(specOf(name)).map((neighbor) => neighbor.kill()));
    // A machine without power closes no connection.
    await switchOf(specOf(name))?.run('wire', 'ip', 'link', 'delete', `v-${name}`);
    await node.stop();
  };
  const powerOn = async (name: string): Promise<void> => {
    const node = parts.node(name);
    await node.setPodReady(false);
    rmSync(node.box.folder, { recursive: true });
    await boot(specOf(name));
    await Promise.all(pluggedInto(specOf(name)).map((neighbor) => neighbor.start()));
  };
  const reboot = (name: string): Promise<void> => powerOff(name).then(() => powerOn(name));
  const power = { powerOff, powerOn, reboot };
  return { plane, nodes, upstreams, birds, neighbors, sessions, stop, ...power, ...parts };
}

function named<T extends { readonly name: string }>(all: readonly T[], name: string): T {
  const found = all.find((part) => part.name === name);
  if (found === undefined) throw new Error(`there is no ${name} in this rig`);
  return found;
}

function byName(
  nodes: readonly RouterNode[],
  upstreams: readonly Upstream[],
): Pick<Rig, 'node' | 'upstream'> {
  return { node: (name) => named(nodes, name), upstream: (name) => named(upstreams, name) };
}

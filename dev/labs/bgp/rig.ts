/** Real BGP: nodes with frr-k8s and FRR, each with its upstreams, around a real API server. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { type ControlPlane, startControlPlane } from '../../controlplane/controlplane.ts';
import { FRR_NAMESPACE } from '../../emulators/frrk8s/objects.ts';
import { applyFrrCrds, type FrrCrdShape } from './crds.ts';
import type { Ground } from './ground.ts';
import { type NodeSpec, type RouterNode, startRouterNode } from './router-node.ts';
import { Sessions } from './sessions.ts';
import { newUpstream, type Upstream, type UpstreamSpec } from './upstream.ts';
import { joinBridges } from './wire.ts';

export interface RigNode extends NodeSpec {
  readonly upstreams: readonly UpstreamSpec[];
  /** The node whose /24 and upstreams this one shares. Neither of the two can `reboot`. */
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
  /** Default `mended`. */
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
  readonly sessions: Sessions;
  /** Throw if there is none of that name. */
  node(name: string): RouterNode;
  upstream(name: string): Upstream;
  /** Replaces the node's FRR and frr-k8s with new ones. Its upstreams lose their link meanwhile. */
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
  const parts = byName(nodes, upstreams);
  const stop = async (): Promise<void> => {
    sessions.stop();
    await Promise.all([...upstreams, ...nodes].map((part) => part.stop()));
    if (options.plane === undefined) await plane.stop();
  };
  try {
    await applyFrrCrds(plane.api, ground.source, options.crd ?? 'mended', namespace);
    await sessions.start();
    await Promise.all(
      specs.map(async (spec) => {
        const node = await startRouterNode(ground, plane, spec, { pollMs, namespace });
        nodes.push(node);
        const guests = specs.filter(({ guestOf }) => guestOf === spec.name);
        const own = spec.upstreams.map((up) =>
          upstreamOf(ground, plane, () => parts.node(spec.name), guests, up),
        );
        upstreams.push(...own);
        await Promise.all(own.map((upstream) => upstream.start()));
      }),
    );
    for (const { name, guestOf } of specs)
      if (guestOf) await joinBridges(parts.node(guestOf).box, parts.node(name).box);
  } catch (error) {
    await stop();
    throw error;
  }
  // They are in the order in which they started.
  const order = specs.flatMap(({ name, upstreams: own }) => [name, ...own.map((up) => up.name)]);
  for (const started of [nodes, upstreams])
    started.sort((a, b) => order.indexOf(a.name) - order.indexOf(b.name));
  const reboot = async (name: string): Promise<void> => {
    const node = parts.node(name);
    const own = specs
      .flatMap((spec) => (spec.name === name ? spec.upstreams : []))
      .map((spec) => parts.upstream(spec.name));
    await Promise.all(own.map((upstream) => upstream.kill()));
    await node.stop();
    await node.setPodReady(false);
    rmSync(node.box.folder, { recursive: true });
    nodes[nodes.indexOf(node)] = await startRouterNode(ground, plane, node, { pollMs, namespace });
    await Promise.all(own.map((upstream) => upstream.start()));
  };
  return { plane, nodes, upstreams, sessions, stop, reboot, ...parts };
}

function upstreamOf(
  ground: Ground,
  plane: ControlPlane,
  node: () => RouterNode,
  guests: readonly NodeSpec[],
  spec: UpstreamSpec,
): Upstream {
  return newUpstream(ground, spec, {
    folder: join(plane.folder, 'boxes', spec.name),
    node: () => node().box,
    nodeAddresses: [node(), ...guests].map(({ address }) => address),
    asn: remoteAsn,
    nodeAsn: localAsn,
    network: offered,
  });
}

function byName(
  nodes: readonly RouterNode[],
  upstreams: readonly Upstream[],
): Pick<Rig, 'node' | 'upstream'> {
  const named = <T extends { readonly name: string }>(all: readonly T[], name: string): T => {
    const found = all.find((part) => part.name === name);
    if (found === undefined) throw new Error(`there is no ${name} in this rig`);
    return found;
  };
  return { node: (name) => named(nodes, name), upstream: (name) => named(upstreams, name) };
}

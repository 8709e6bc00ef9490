/** Facts about a cluster in AWS. */
import type { AwsScope, BgpConfig, Condition } from '../../../core/events/bgp.ts';
import type { Event } from '../../../core/events/event.ts';
import type { Node } from '../../../core/events/fact.ts';
import type { Machine, Peer } from '../../../dev/emulators/aws/model.ts';
import {
  type RegionControl,
  type Topology,
  topology,
  type TopologySize,
} from '../../../dev/emulators/aws/region.ts';
import { bareNode } from '../../facts.ts';
import { CONFIG_FINALIZER, givenAws, givenConfig } from '../bgp/givens.ts';
import { AwsBench, type BenchOptions } from './bench.ts';
import type { SyncBench } from './sync-bench.ts';

export const OWNER = 'cudn-bgp-routing-operator/test-cluster';

/** When the bench's clock begins. */
export const BEGUN_MS = Date.UTC(2026, 0, 5, 10);

/** ASN 65001, keepalive, nodes with the label `bgp_router: "true"`, one Route Server. */
export function config(
  routeServerIDs: readonly string[],
  given: Partial<BgpConfig> = {},
): BgpConfig {
  const aws = { ...givenAws, routeServerIDs };
  const finalizers = [CONFIG_FINALIZER];
  return givenConfig({ createdMs: BEGUN_MS, finalizers, zones: [], aws, ...given });
}

export const seen = (of: BgpConfig): Event => ({ kind: 'BgpConfigObserved', config: of });

type Place = Pick<Machine, 'providerID' | 'address' | 'zone'>;

const routerIn = (zone: string) => ({ bgp_router: 'true', 'topology.kubernetes.io/zone': zone });

/** A router node on a machine of any cloud, unless `given` says otherwise. */
export function routerNode(name: string, machine: Place, given: Partial<Node> = {}): Event {
  const { providerID, address, zone } = machine;
  const usual = { labels: routerIn(zone), providerID, internalIPs: [address] };
  return { kind: 'NodeObserved', node: bareNode(name, { ...usual, ...given }) };
}

/** The same with the label for its host name. */
export function node(name: string, machine: Place, given: Partial<Node> = {}): Event {
  const labels = { ...routerIn(machine.zone), 'kubernetes.io/hostname': name };
  return routerNode(name, machine, { labels, ...given });
}

export const gone = (name: string): Event => ({ kind: 'NodeDeleted', name, uid: `uid-${name}` });

/** All that must be known before anything is done. */
export const synced: readonly Event[] = [
  { kind: 'PlatformObserved', platform: 'AWS', infrastructureName: 'test-cluster' },
  { kind: 'Synced', kinds: ['nodes'], probing: 'off' },
  ...['cudnbgpconfigs', 'cudnbgproutings', 'frrconfigurations'].map(
    (plural): Event => ({ kind: 'KindObserved', plural, served: true }),
  ),
];

export interface Scene {
  readonly bench: AwsBench;
  readonly made: Topology;
  /** worker-0, worker-1, … on the machines of the topology. */
  readonly nodes: readonly Event[];
  config: BgpConfig;
  /** The config changes: another generation. */
  edit(given: Partial<BgpConfig>): void;
}

/** Three zones with a node each, unless `size` says otherwise; nothing has run yet. */
export function scene(
  options: BenchOptions & {
    readonly size?: TopologySize;
    readonly config?: Partial<BgpConfig>;
    readonly aws?: Partial<AwsScope>;
  } = {},
): Scene {
  const bench = new AwsBench(options);
  const made = topology(bench.region, options.size);
  const nodes = made.nodes.map((machine, index) => node(`worker-${index}`, machine));
  const base = config([made.server.id], options.config);
  const first = base.aws && { ...base, aws: { ...base.aws, ...options.aws } };
  const scene: Scene = {
    bench,
    made,
    nodes,
    config: first ?? base,
    edit: (given) => {
      scene.config = { ...scene.config, ...given, generation: scene.config.generation + 1 };
      bench.observe(seen(scene.config));
    },
  };
  bench.observe(...synced, ...nodes, seen(scene.config));
  return scene;
}

/** The latest condition of that type. */
export const condition = (bench: SyncBench, type: string): Condition | undefined =>
  bench.last('AwsDecided')?.conditions.find((one) => one.type === type);

export const message = (bench: SyncBench, type = 'AWSResourcesReconciled'): string =>
  condition(bench, type)?.message ?? '';

/** `False AWSReconcileFailed`, or '' without such a condition. */
export function standing(bench: SyncBench, type = 'AWSResourcesReconciled'): string {
  const found = condition(bench, type);
  return found === undefined ? '' : `${found.status} ${found.reason}`;
}

/** Peers that are not deleted, as `endpoint index: address state`, in order. */
export const living = ({ bench, made }: Scene): string[] =>
  bench.region
    .livePeers()
    .map(({ endpointId, address, state }) => {
      const index = made.endpoints.findIndex(({ id }) => id === endpointId);
      return `${index}: ${address} ${state}`;
    })
    .sort();

/** How often an action was called, successful or not. */
export const calls = ({ bench }: Scene, action: string): number => bench.aws.calls(action).length;

/** How many peers were created and deleted, or attempted to be. */
export const peerCalls = (s: Scene): readonly [created: number, deleted: number] => [
  calls(s, 'CreateRouteServerPeer'),
  calls(s, 'DeleteRouteServerPeer'),
];

/** A peer for worker-0 at the first endpoint, created by somebody else. */
export const existingPeer = (
  { bench, made }: Scene,
  given?: Parameters<RegionControl['peer']>[2],
): Peer => bench.region.peer(made.endpoints[0]?.id ?? '', made.nodes[0]?.address ?? '', given);

/** The Kubernetes objects of BGP routing in the simulation. */
import type { JsonObject } from '../../../core/json.ts';
import type { Draw } from '../draw.ts';

export const OWN_LABEL = 'app.kubernetes.io/managed-by';
export const OWN_VALUE = 'cudn-bgp-routing-operator';
export const REGION = 'us-east-1';
export const zoneLetters = ['a', 'b', 'c'] as const;
export const routingNames = ['r1', 'r2', 'r3'] as const;
export const networkNames = ['blue', 'green'] as const;
/** The second overlaps the first. */
export const subnetChoices = ['10.150.0.0/16', '10.150.128.0/20', '10.160.0.0/16'] as const;

export const zoneOf = (node: string): string =>
  `${REGION}${zoneLetters[(Number(node.slice(1)) - 1) % zoneLetters.length] ?? 'a'}`;

/** Derived from the heartbeat, so that it needs no random number of its own. */
export const isRouter = (beat: number): boolean => beat % 6 !== 0;

export const routerLabels = (node: string, beat: number): Readonly<Record<string, string>> => ({
  'kubernetes.io/hostname': node,
  'topology.kubernetes.io/zone': zoneOf(node),
  ...(isRouter(beat) ? { bgp_router: 'true' } : {}),
});

/** The neighbors of a zone without a cloud. */
export const neighborsOf = (letter: string): readonly string[] => {
  const zone = zoneLetters.indexOf(letter as 'a') + 1;
  return [`10.9.${zone}.1`, `10.9.${zone}.2`];
};

export const ipv6NeighborOf = (letter: string): string => `fd09:${letter}::1`;

/** All neighbors refuse a shorter hold time. */
export const MIN_HOLD_SECONDS = 9;

/** The ASN of the named neighbors, and those that all neighbors accept of a node. */
export const ROUTER_ASN = 64_512;
export const acceptedAsns: readonly number[] = [65_001, 65_010, 65_020];

export interface ConfigTraits {
  readonly localASN: number;
  readonly bfd: boolean;
  readonly zones: readonly string[];
}

export const configTraits = (draw: Draw): ConfigTraits => ({
  localASN: draw.one([65_001, 65_001, 65_010]),
  bfd: draw.chance(0.3),
  zones: draw.some(zoneLetters, 1),
});

/** `routeServers`: as AWS offers them; undefined = the neighbours are named. */
export function configSpec(
  { localASN, bfd, zones }: ConfigTraits,
  routeServers: readonly string[] | undefined,
): JsonObject {
  const livenessDetection = bfd ? 'bfd' : 'bgp-keepalive';
  const routerNodeSelector = { bgp_router: 'true' };
  if (routeServers !== undefined)
    return {
      bgp: { localASN, livenessDetection },
      routerNodeSelector,
      aws: { region: REGION, routeServerIDs: routeServers, adoptionPolicy: 'IfMatches' },
    };
  const availabilityZones = zones.map((letter) => ({
    nodeSelector: { 'topology.kubernetes.io/zone': `${REGION}${letter}` },
    neighbors: neighborsOf(letter).map((address) => ({ address, remoteASN: ROUTER_ASN })),
  }));
  return { bgp: { localASN, livenessDetection, availabilityZones }, routerNodeSelector };
}

export const routingSpec = (network: string, subnet: string): JsonObject => ({
  network: { name: network, subnets: [subnet] },
});

export const namespaceObject = (name: string, network: string): JsonObject => ({
  metadata: {
    name,
    labels: { 'cluster-udn': network, 'k8s.ovn.org/primary-user-defined-network': '' },
  },
  status: { phase: 'Active' },
});

export const podName = (node: string): string => `frr-k8s-${node}`;

export const frrPod = (node: string, ready: boolean): JsonObject => ({
  metadata: { name: podName(node), labels: { app: 'frr-k8s', component: 'frr-k8s' } },
  spec: { nodeName: node },
  status: { conditions: [{ type: 'Ready', status: ready ? 'True' : 'False' }] },
});

/** The neighbors refuse this one. For any other, the administrator changes them with each node. */
export const WRONG_PASSWORD = 'mistyped';

/** These Secrets are in the namespace of frr-k8s. */
export const passwords: Map<string, string> = new Map([
  ['bgp-1', 'first'],
  ['bgp-2', 'second'],
  ['wrong', WRONG_PASSWORD],
]);

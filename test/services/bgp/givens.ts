/** Objects for tests of BGP routing, each complete: three zones with two neighbors each. */
import { type Labels } from '../../../core/annotations.ts';
import type {
  AwsScope,
  BgpConfig,
  BgpRouting,
  UdnNamespace,
  Zone,
} from '../../../core/events/bgp.ts';
import type { Node } from '../../../core/events/fact.ts';
import { bareNode } from '../../facts.ts';

export const CONFIG_FINALIZER = 'networking.openshift.io/cudnbgpconfig';

export const ROUTING_FINALIZER = 'networking.openshift.io/cudnbgprouting';

export const NOW_MS = 1_780_000_000_000;
const ZONE = 'topology.kubernetes.io/zone';

const noStatus = { phase: '', observedGeneration: 0, conditions: [], aws: '' };

export const neighbor = (address: string, remoteASN = 64512) => ({ address, remoteASN });

/** `zone('a', '10.0.1.47')`: the nodes of us-east-1a. */
export const zone = (letter: string, ...addresses: string[]): Zone => ({
  nodeSelector: { [ZONE]: `us-east-1${letter}` },
  neighbors: addresses.map((address) => neighbor(address)),
});

export const zones3: readonly Zone[] = [
  zone('a', '10.0.1.47', '10.0.1.183'),
  zone('b', '10.0.2.91', '10.0.2.204'),
  zone('c', '10.0.3.62', '10.0.3.178'),
];

export function givenConfig(more: Partial<BgpConfig> = {}): BgpConfig {
  return {
    name: 'cluster',
    uid: 'uid-config',
    createdMs: NOW_MS,
    generation: 1,
    deleting: false,
    finalizers: [],
    annotations: {},
    localASN: 65001,
    livenessDetection: 'bgp-keepalive',
    connectTime: '',
    zones: zones3,
    routerNodeSelector: { bgp_router: 'true' },
    allowedSubnets: [],
    status: noStatus,
    ...more,
  };
}

export function givenRouting(name = 'prod', more: Partial<BgpRouting> = {}): BgpRouting {
  return {
    name,
    uid: `uid-${name}`,
    createdMs: NOW_MS,
    generation: 1,
    deleting: false,
    finalizers: [],
    network: name,
    subnets: ['10.100.0.0/16'],
    status: noStatus,
    ...more,
  };
}

/** `spec.aws` as the API server completes it. */
export const givenAws: AwsScope = {
  region: 'us-east-1',
  routeServerIDs: ['rs-1'],
  adoptionPolicy: 'IfMatches',
  sourceDestCheckScope: 'RouterNodes',
  restoreSourceDestCheck: false,
};

/** What aws-sync found in the zone us-east-1`letter`. */
export const awsEndpoints = (letter: string, address: string) => ({
  key: `us-east-1${letter}`,
  zone: `us-east-1${letter}`,
  nodes: [] as string[],
  localASN: 65001,
  neighbors: [neighbor(address)],
  livenessDetection: 'bgp-keepalive',
});

export const givenNode = (name: string, zoneLetter: string, labels: Labels = {}): Node =>
  bareNode(name, { labels: { bgp_router: 'true', [ZONE]: `us-east-1${zoneLetter}`, ...labels } });

export const givenNamespace = (name: string, network: string): UdnNamespace => ({
  name,
  uid: `uid-${name}`,
  network,
  primary: true,
  deleting: false,
});

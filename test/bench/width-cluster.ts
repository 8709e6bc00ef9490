/** A healthy cluster of any size, whose objects are as bulky and as varied as real ones. */
import { writeFileSync } from 'node:fs';
import { dump } from 'js-yaml';
import { FRR_NAMESPACE } from '../../core/kinds.ts';
import { range } from './measure.ts';

const USUAL = {
  nodes: 200,
  egressNodes: 20,
  routers: 50,
  egressIPs: 500,
  claims: 100,
  namespaces: 1_000,
  routings: 20,
  pods: 100,
};

export type Size = typeof USUAL;

export const sizeTimes = (factor: number) =>
  Object.fromEntries(Object.entries(USUAL).map(([key, count]) => [key, count * factor])) as Size;

interface Metadata {
  readonly name: string;
  readonly namespace?: string;
  readonly [field: string]: unknown;
}

interface EgressIPSpec {
  readonly egressIPs: readonly string[];
  readonly namespaceSelector: object;
}

const TIME = '2026-06-01T00:00:00Z';
const RACKS = 4;
const ADVERTISEMENTS = 'cudn-bgp-route-advertisements';
const OWNED = {
  'app.kubernetes.io/managed-by': 'cudn-bgp-routing-operator',
  'sluice.dev/advertised': 'true',
};

export const nodeName = (n: number) => `node-${n}.cluster.example.com`;
export const addressAt = (block: number, n: number) =>
  `10.${block}.${Math.floor(n / 200)}.${1 + (n % 200)}`;
const address6At = (block: number, n: number) => `2001:db8::${block}:${(n + 1).toString(16)}`;
const subnetAt = (n: number) => `172.${16 + (n >> 4)}.${16 * (n & 15)}.0/20`;
const neighborsOf = (rack: number) => [`10.0.${rack}.1`, `10.0.${rack}.2`];
const isTrue = (type: string) => ({ type, status: 'True', reason: type, lastTransitionTime: TIME });

/** The tree of field names that the API server keeps for each writer. */
const fieldNames = (value: unknown): object =>
  typeof value === 'object' && value !== null
    ? Object.fromEntries(Object.entries(value).map(([key, one]) => [`f:${key}`, fieldNames(one)]))
    : {};

function stored(
  apiVersion: string,
  kind: string,
  metadata: Metadata,
  rest: Record<string, object> = {},
) {
  const fieldsV1 = fieldNames({ metadata, spec: rest['spec'] });
  const managedFields = [{ manager: 'kubectl', operation: 'Update', time: TIME, fieldsV1 }];
  const uid = `${kind}-${metadata.namespace ?? ''}-${metadata.name}`;
  const usual = { uid, resourceVersion: '7', generation: 1, creationTimestamp: TIME };
  const whole: Metadata = { ...metadata, ...usual, managedFields };
  return { apiVersion, kind, metadata: whole, ...rest };
}

function node(n: number, size: Size) {
  const [ipv4, ipv6] = [`${addressAt(1, n)}/14`, `${address6At(1, n)}/64`];
  const labels = {
    'kubernetes.io/hostname': nodeName(n),
    'kubernetes.io/os': 'linux',
    'topology.kubernetes.io/zone': `zone-${n % 3}`,
    rack: `rack-${n % RACKS}`,
    ...(n < size.egressNodes && { 'k8s.ovn.org/egress-assignable': '' }),
    ...(n < size.routers && { router: 'true' }),
  };
  const pods = `10.${128 + (n >> 8)}.${n & 255}.0/24`;
  const annotations = {
    'k8s.ovn.org/host-cidrs': JSON.stringify([ipv4, ipv6]),
    'k8s.ovn.org/node-primary-ifaddr': JSON.stringify({ ipv4, ipv6 }),
    'k8s.ovn.org/node-subnets': JSON.stringify({ default: [pods] }),
  };
  const images = range(50).map((image) => ({
    names: [`images.example.com/part@sha256:${String(image).repeat(32)}`, `part:${image}`],
    sizeBytes: 300_000_000,
  }));
  const status = { conditions: [isTrue('Ready')], images };
  return stored('v1', 'Node', { name: nodeName(n), labels, annotations }, { spec: {}, status });
}

/** The first ones have an EgressIP, the next ones a claim, and the last ones a network. */
function namespace(n: number, size: Size) {
  const network = size.namespaces - 1 - n;
  const routed = {
    'k8s.ovn.org/primary-user-defined-network': '',
    'cluster-udn': `net-${network}`,
  };
  const labels = {
    'kubernetes.io/metadata.name': `team-${n}`,
    env: 'prod',
    team: `t${n}`,
    ...(network < size.routings && routed),
  };
  return stored('v1', 'Namespace', { name: `team-${n}`, labels }, { status: { phase: 'Active' } });
}

function egressIP(metadata: Metadata, n: number, spec: EgressIPSpec, size: Size) {
  const items = spec.egressIPs.map((address, at) => ({
    egressIP: address,
    node: nodeName((n + at) % size.egressNodes),
  }));
  // There are only 5,001 marks.
  const annotations = n > 5_000 ? {} : { 'k8s.ovn.org/egressip-mark': String(50_000 + n) };
  const rest = { spec, status: { items } };
  return stored('k8s.ovn.org/v1', 'EgressIP', { ...metadata, annotations }, rest);
}

/** No two have the same selector, and each fourth one is dual stack. */
function ownEgressIP(n: number, size: Size) {
  const namespaceSelector =
    n % 2 === 0
      ? { matchLabels: { env: 'prod', team: `t${n}` } }
      : { matchExpressions: [{ key: 'team', operator: 'In', values: [`t${n}`, `t${n}-old`] }] };
  const egressIPs = [addressAt(2, n), ...(n % 4 === 0 ? [address6At(2, n)] : [])];
  return egressIP({ name: `egress-${n}` }, n, { egressIPs, namespaceSelector }, size);
}

function* claims(size: Size) {
  const api = 'sluice.dev/v1alpha1';
  const groups = [{ name: 'main', addresses: ['10.3.0.0/18'] }];
  const namespaceSelector = { matchLabels: { env: 'prod' } };
  const spec = { groups, namespaceSelector, holdFor: '168h', maxPerNamespace: 1 };
  yield stored(api, 'EgressIPRange', { name: 'dmz' }, { spec });
  for (const n of range(size.claims)) {
    const { name, uid } = namespace(size.egressIPs + n, size).metadata;
    const addresses = [addressAt(3, n)];
    const status = { addresses, conditions: [isTrue('Ready')] };
    const claim = { spec: { range: 'dmz' }, status };
    yield stored(api, 'EgressIPClaim', { name: 'web', namespace: name }, claim);
    const labels = {
      'sluice.dev/claim': 'web',
      'sluice.dev/claim-namespace': name,
      'sluice.dev/claim-namespace-uid': uid,
      'sluice.dev/range': 'dmz',
    };
    const own = { matchLabels: { 'kubernetes.io/metadata.name': name } };
    const wanted = { egressIPs: addresses, namespaceSelector: own };
    yield egressIP({ name: `claim.${name}.web`, labels }, size.egressIPs + n, wanted, size);
  }
}

function pod(metadata: Metadata, at: number) {
  const probe = { httpGet: { path: '/healthz', port: 8080 }, periodSeconds: 10, timeoutSeconds: 1 };
  const containers = ['main', 'proxy'].map((name) => ({
    name,
    image: `images.example.com/${name}@sha256:${'0123456789abcdef'.repeat(4)}`,
    env: range(8).map((number) => ({ name: `SETTING_${number}`, value: 'some value' })),
    livenessProbe: probe,
    readinessProbe: probe,
    resources: { requests: { cpu: '100m', memory: '256Mi' }, limits: { memory: '512Mi' } },
    volumeMounts: [{ name: 'token', mountPath: '/var/run/secrets/token', readOnly: true }],
  }));
  const status = {
    phase: 'Running',
    podIPs: [{ ip: `10.${128 + (at >> 8)}.${at & 255}.5` }],
    conditions: ['Initialized', 'Ready', 'ContainersReady', 'PodScheduled'].map(isTrue),
    containerStatuses: containers.map(({ name, image }) => ({ name, image, ready: true })),
  };
  return stored('v1', 'Pod', metadata, { spec: { nodeName: nodeName(at), containers }, status });
}

function* routings(size: Size) {
  const api = 'networking.openshift.io/v1beta1';
  const status = { phase: 'Ready', observedGeneration: 1, conditions: [isTrue('Ready')] };
  const peerGroups = range(RACKS).map((rack) => ({
    nodeSelector: { rack: `rack-${rack}` },
    neighbors: neighborsOf(rack).map((address) => ({ address, remoteASN: 64_512 })),
  }));
  const bgp = { localASN: 65_001, livenessDetection: 'bgp-keepalive', peerGroups };
  const spec = { platform: 'Manual', routerNodeSelector: { router: 'true' }, bgp };
  yield stored(api, 'BGPCloudConfiguration', { name: 'cluster' }, { spec, status });
  for (const n of range(size.routings)) {
    const [name, subnets] = [`net-${n}`, [subnetAt(n)]];
    yield stored(api, 'BGPRouting', { name }, { spec: { network: { name, subnets } }, status });
    const layer2 = { role: 'Primary', subnets, ipam: { lifecycle: 'Persistent' } };
    const namespaceSelector = { matchLabels: { 'cluster-udn': name } };
    const metadata = { name: `cluster-udn-${name}`, labels: { ...OWNED, advertise: 'true' } };
    yield stored('k8s.ovn.org/v1', 'ClusterUserDefinedNetwork', metadata, {
      spec: { namespaceSelector, network: { topology: 'Layer2', layer2 } },
      status: { conditions: [isTrue('NetworkCreated')] },
    });
  }
  const advertised = { matchLabels: { 'sluice.dev/advertised': 'true' } };
  const networks = {
    networkSelectionType: 'ClusterUserDefinedNetworks',
    clusterUserDefinedNetworkSelector: { networkSelector: advertised },
  };
  const selectors = { frrConfigurationSelector: advertised, nodeSelector: {} };
  const metadata = { name: ADVERTISEMENTS, labels: OWNED };
  yield stored('k8s.ovn.org/v1', 'RouteAdvertisements', metadata, {
    spec: { advertisements: ['PodNetwork'], networkSelectors: [networks], ...selectors },
    status: { status: 'Accepted', conditions: [isTrue('Accepted')] },
  });
}

/** Each router has the prefixes of all networks, and a VRF for each. */
function* routers(size: Size) {
  const api = 'frrk8s.metallb.io/v1beta1';
  const prefixes = range(size.routings).map(subnetAt);
  const vrfs = range(size.routings).map((n) => `mp${n + 1}-udn-vrf`);
  const toReceive = { allowed: { mode: 'all' } };
  const neighbors = (rack: number, more = {}) =>
    neighborsOf(rack).map((address) => ({
      address,
      asn: 64_512,
      disableMP: true,
      toReceive,
      ...more,
    }));
  const configuration = (metadata: Metadata, matchLabels: object, all: readonly object[]) => {
    const spec = { bgp: { routers: all }, nodeSelector: { matchLabels } };
    return stored(api, 'FRRConfiguration', { ...metadata, namespace: FRR_NAMESPACE }, { spec });
  };
  for (const rack of range(RACKS)) {
    const nodes = { router: 'true', rack: `rack-${rack}` };
    const own = [{ asn: 65_001, neighbors: neighbors(rack) }];
    yield configuration({ name: `cudn-bgp-${rack + 1}`, labels: OWNED }, nodes, own);
  }
  for (const n of range(size.routers)) {
    const [name, rack, key] = [nodeName(n), n % RACKS, 'k8s.ovn.org/route-advertisements'];
    const annotations = { [key]: `${ADVERTISEMENTS}/cudn-bgp-${rack + 1}/${name}` };
    const metadata = {
      name: `ovnk-generated-${n}`,
      labels: { [key]: ADVERTISEMENTS },
      annotations,
    };
    const sending = neighbors(rack, { toAdvertise: { allowed: { mode: 'filtered', prefixes } } });
    yield configuration(metadata, { 'kubernetes.io/hostname': name }, [
      { asn: 65_001, prefixes, neighbors: sending, imports: vrfs.map((vrf) => ({ vrf })) },
      ...vrfs.map((vrf) => ({ asn: 65_001, vrf, imports: [{ vrf: 'default' }] })),
    ]);
    const inFrr = { namespace: FRR_NAMESPACE };
    const frr = pod({ name: `frr-k8s-${n}`, labels: { app: 'frr-k8s' }, ...inFrr }, n);
    yield frr;
    const ownerReferences = [{ kind: 'Pod', name: `frr-k8s-${n}`, uid: frr.metadata['uid'] }];
    for (const [at, peer] of neighborsOf(rack).entries()) {
      const status = { node: name, peer, bgpStatus: 'Established', bfdStatus: 'N/A' };
      const session = { name: `session-${n}-${at}`, ownerReferences, ...inFrr };
      yield stored(api, 'BGPSessionState', session, { status });
    }
  }
}

export function* objectsOf(size: Size) {
  const status = { platformStatus: { type: 'BareMetal' } };
  yield stored('config.openshift.io/v1', 'Infrastructure', { name: 'cluster' }, { status });
  const spec = {
    additionalRoutingCapabilities: { providers: ['FRR'] },
    defaultNetwork: {
      type: 'OVNKubernetes',
      ovnKubernetesConfig: { routeAdvertisements: 'Enabled' },
    },
  };
  yield stored('operator.openshift.io/v1', 'Network', { name: 'cluster' }, { spec });
  for (const n of range(size.nodes)) yield node(n, size);
  for (const name of ['kube-system', FRR_NAMESPACE]) yield stored('v1', 'Namespace', { name });
  for (const n of range(size.namespaces)) yield namespace(n, size);
  for (const n of range(size.egressIPs)) yield ownEgressIP(n, size);
  yield* claims(size);
  yield* routings(size);
  yield* routers(size);
  for (const n of range(size.pods))
    yield pod({ name: `web-${n}`, namespace: `team-${n % size.namespaces}` }, n % size.nodes);
}

/** As `kubectl get` prints it, in JSON if the name of the file says so. */
export function writeList(file: string, objects: Iterable<object>) {
  const list = { apiVersion: 'v1', items: [...objects], kind: 'List' };
  const style = { noRefs: true, seqNoIndent: true, lineWidth: -1 };
  writeFileSync(file, file.endsWith('.json') ? JSON.stringify(list, null, 4) : dump(list, style));
}

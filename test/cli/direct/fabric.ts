/** The parts of a cluster whose tenant networks are advertised by hand-written objects. */
import { frrObject, node, objectOf } from './hand-written.ts';

const PEER = '192.0.2.254';
const OVN = 'k8s.ovn.org/v1';

/** The networks gold and iron have the same subnets. */
export const subnetOf = (index: number) => `10.60.${index}.0/24`;

export function fabricNode(index: number, spec = {}) {
  const plain = node(index) as { metadata: { annotations: object } };
  const subnets = {
    default: [`10.128.${index}.0/24`],
    cluster_udn_gold: [subnetOf(index)],
    cluster_udn_iron: [subnetOf(index)],
  };
  const annotations = {
    ...plain.metadata.annotations,
    'k8s.ovn.org/node-subnets': JSON.stringify(subnets),
  };
  return { ...plain, metadata: { ...plain.metadata, annotations }, spec };
}

export function podOf(namespace: string, index: number, network = `${namespace}/${namespace}`) {
  const address = `10.${network === 'default' ? 128 : 60}.${index}.9/24`;
  const networks = { [network]: { ip_addresses: [address], role: 'primary' } };
  const annotations = { 'k8s.ovn.org/pod-networks': JSON.stringify(networks) };
  const rest = { spec: { nodeName: `n${index}` }, status: { phase: 'Running' } };
  return objectOf('v1', 'Pod', `p${index}`, rest, { namespace, annotations });
}

/** A Layer3 network, its namespace, and a pod on n1. */
export function tenant(name: string, settings = {}) {
  const layer3 = { role: 'Primary', subnets: [{ cidr: '10.60.0.0/16', hostSubnet: 24 }] };
  const spec = {
    namespaceSelector: { matchLabels: { team: name } },
    network: { topology: 'Layer3', layer3, ...settings },
  };
  const labels = { team: name, 'k8s.ovn.org/primary-user-defined-network': '' };
  return [
    objectOf(OVN, 'ClusterUserDefinedNetwork', name, { spec }),
    objectOf('v1', 'Namespace', name, {}, { labels }),
    podOf(name, 1),
  ];
}

export const defaultNetwork = { networkSelectors: [{ networkSelectionType: 'DefaultNetwork' }] };

export function advertisements(changes = {}) {
  const networkSelectors = [{ networkSelectionType: 'ClusterUserDefinedNetworks' }];
  const spec = { advertisements: ['PodNetwork'], networkSelectors, ...changes };
  const status = { conditions: [{ type: 'Accepted', status: 'True' }] };
  return objectOf(OVN, 'RouteAdvertisements', 'out', { spec, status });
}

export function peering(vrfs = [''], nodeSelector = {}) {
  const routers = vrfs.map((vrf) => ({
    asn: 65001,
    vrf,
    neighbors: [{ address: PEER, asn: 65000 }],
  }));
  return frrObject('FRRConfiguration', 'leaf', { spec: { nodeSelector, bgp: { routers } } });
}

export const sessionOf = (index: number, vrf: string, bgpStatus: string) =>
  frrObject('BGPSessionState', `n${index}${vrf}`, {
    status: { node: `n${index}`, peer: PEER, vrf, bgpStatus },
  });

/** What is generated for a node, and the state of its session in each VRF. */
export function router(index: number, states: Record<string, string>, prefix = subnetOf(index)) {
  const neighbors = [{ address: PEER, toAdvertise: { allowed: { prefixes: [prefix] } } }];
  const routers = Object.keys(states).map((vrf) => ({ asn: 65001, vrf, neighbors }));
  const annotations = { 'k8s.ovn.org/route-advertisements': `out/leaf/n${index}` };
  const running = {
    spec: { nodeName: `n${index}` },
    status: { conditions: [{ type: 'Ready', status: 'True' }] },
  };
  const nodeSelector = { matchLabels: { 'kubernetes.io/hostname': `n${index}` } };
  const spec = { nodeSelector, bgp: { routers } };
  return [
    frrObject('FRRConfiguration', `ovnk-generated-${index}`, { spec }, { annotations }),
    {
      ...frrObject('Pod', `frr-${index}`, running, { labels: { app: 'frr-k8s' } }),
      apiVersion: 'v1',
    },
    ...Object.entries(states).map(([vrf, state]) => sessionOf(index, vrf, state)),
  ];
}

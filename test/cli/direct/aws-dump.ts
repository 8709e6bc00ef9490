/** A dump of 300 EgressIPs on 24 nodes in three zones of AWS, with a BGP router in each zone. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ZONE } from '../../../core/annotations.ts';
import { FRR_NAMESPACE } from '../../../core/kinds.ts';

const FRR = 'frrk8s.metallb.io/v1beta1';
const zoneName = (zone: number): string => `eu-west-1${'abc'[zone]}`;
const nodeName = (zone: number, index: number): string =>
  `ip-10-0-${zone * 16}-${10 + index}.eu-west-1.compute.internal`;

export const DEAD_NODE: string = nodeName(1, 2);

const head = (apiVersion: string, kind: string, name: string, metadata: object = {}): object => ({
  apiVersion,
  kind,
  metadata: { name, uid: `${kind}-${name}`, resourceVersion: '1', ...metadata },
});

function node(zone: number, index: number, isBroken: boolean): object {
  const name = nodeName(zone, index);
  const ipv4 = `10.0.${zone * 16}.${10 + index}/20`;
  const nic = {
    interface: 'eni-1',
    ifaddr: { ipv4: `10.0.${zone * 16}.0/20` },
    capacity: { ipv4: 49 },
  };
  const labels = {
    [ZONE]: zoneName(zone),
    'k8s.ovn.org/egress-assignable': '',
    router: String(index === 0),
  };
  const annotations = {
    'cloud.network.openshift.io/egress-ipconfig': JSON.stringify([nic]),
    'k8s.ovn.org/host-cidrs': JSON.stringify([ipv4]),
    'k8s.ovn.org/node-primary-ifaddr': JSON.stringify({ ipv4 }),
    'k8s.ovn.org/node-subnets': JSON.stringify({ default: [`10.128.${zone * 8 + index}.0/24`] }),
  };
  const status = isBroken && name === DEAD_NODE ? 'False' : 'True';
  return {
    ...head('v1', 'Node', name, { labels, annotations }),
    spec: { providerID: `aws:///${zoneName(zone)}/i-${zone}${index}` },
    status: { conditions: [{ type: 'Ready', status, lastHeartbeatTime: '2026-11-02T09:00:00Z' }] },
  };
}

export function egressIP(name: string, nodes: Readonly<Record<string, string>>): object {
  const items = Object.entries(nodes).map(([address, host]) => ({ egressIP: address, node: host }));
  return {
    ...head('k8s.ovn.org/v1', 'EgressIP', name),
    spec: { egressIPs: Object.keys(nodes), namespaceSelector: { matchLabels: { team: name } } },
    status: { items: items.filter((item) => item.node !== '') },
  };
}

/** Each has addresses in two zones, and each node gets 25. */
function team(number: number): object {
  const entries = [2 * number, 2 * number + 1].map((serial) => {
    const zone = serial % 3;
    const index = Math.floor(serial / 3);
    return [`10.0.${zone * 16 + 1}.${index + 1}`, nodeName(zone, index % 8)];
  });
  return egressIP(`team-${number}`, Object.fromEntries(entries));
}

function router(zone: number, bgpStatus: string): readonly object[] {
  const name = nodeName(zone, 0);
  const namespace = FRR_NAMESPACE;
  const peers = [5, 6].map((last) => `10.0.${zone * 16}.${last}`);
  const labels = { 'app.kubernetes.io/managed-by': 'bgp-cloud-connector' };
  return [
    {
      ...head(FRR, 'FRRConfiguration', `bgp-cc-${zone + 1}`, { namespace, labels }),
      spec: {
        nodeSelector: { matchLabels: { router: 'true', [ZONE]: zoneName(zone) } },
        bgp: {
          routers: [{ asn: 65001, neighbors: peers.map((address) => ({ address, asn: 64512 })) }],
        },
      },
    },
    {
      ...head('v1', 'Pod', `frr-${zone}`, { namespace, labels: { app: 'frr-k8s' } }),
      spec: { nodeName: name },
      status: { conditions: [{ type: 'Ready', status: 'True' }] },
    },
    ...peers.map((peer) => ({
      ...head(FRR, 'BGPSessionState', peer, { namespace }),
      status: { node: name, peer, bgpStatus },
    })),
  ];
}

/** If it is broken, a node is dead, a zone has no BGP, and two addresses have no node. */
export const awsObjects = (isBroken: boolean): readonly object[] => [
  ...Array.from({ length: 24 }, (_, index) => node(index % 3, Math.floor(index / 3), isBroken)),
  ...Array.from({ length: 300 }, (_, index) => team(index)),
  ...(isBroken
    ? [egressIP('typo', { '10.0.2.300': '' }), egressIP('vpn', { '10.9.0.1': '' })]
    : []),
  ...[0, 1, 2].flatMap((zone) => router(zone, isBroken && zone === 2 ? 'Active' : 'Established')),
  {
    ...head('networking.openshift.io/v1beta1', 'BGPCloudConfiguration', 'cluster'),
    spec: {
      platform: 'AWS',
      routerNodeSelector: { router: 'true' },
      bgp: { localASN: 65001, livenessDetection: 'bfd' },
      aws: { region: 'eu-west-1', routeServerIDs: ['rs-1'] },
    },
    status: { phase: 'Ready' },
  },
];

export async function withDump<T>(
  items: readonly object[],
  use: (path: string) => Promise<T>,
): Promise<T> {
  const folder = mkdtempSync(join(tmpdir(), 'sluice-dump-'));
  try {
    const path = join(folder, 'dump.json');
    writeFileSync(path, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
    return await use(path);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

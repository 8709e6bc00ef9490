/** Nodes n1, n2 and so on, and the rows that OVN-Kubernetes writes for them. */
import { assignable, nodeObject } from '../../dev/cluster/objects.ts';
import { mapOf, type TableRow } from './file.ts';

const hostOf = (number: number): string => `${number >> 8}.${number & 255}`;
export const joinAddress = (number: number): string => `100.64.${hostOf(number + 1)}`;
export const transitAddress = (number: number): string => `100.88.${hostOf(number + 1)}`;
/** The gateway router of a node in the Layer2 network. Transit addresses look the same. */
export const linkAddress = (number: number): string => `100.88.0.${2 * number + 1}`;
export const LAYER2 = 'cluster_udn_blue-net';

export function nodeOf(number: number): object {
  const primary = `10.0.${hostOf(number)}/16`;
  const annotations = {
    'k8s.ovn.org/node-primary-ifaddr': JSON.stringify({ ipv4: primary }),
    'k8s.ovn.org/host-cidrs': JSON.stringify([primary, `172.20.${hostOf(number)}/16`]),
    'k8s.ovn.org/node-transit-switch-port-ifaddr': JSON.stringify({
      ipv4: `${transitAddress(number)}/16`,
    }),
  };
  return nodeObject(`n${number}`, 1, { labels: { [assignable]: '' }, annotations });
}

export const port = (name: string, networks: string): TableRow => [
  'Logical_Router_Port',
  { name, networks },
];

export const topologyOf = (number: number): TableRow[] => [
  ['NB_Global', { name: `n${number}` }],
  port(`rtoj-GR_n${number}`, `${joinAddress(number)}/16`),
  port(`rtots-n${number}`, `${transitAddress(number)}/16`),
  port(`rtos-n${number}`, `10.128.${number & 255}.1/24`),
  ...[1, 2, 3].map((peer) =>
    port(`trtor-GR_cluster_udn_blue.net_n${peer}`, `100.88.0.${2 * peer}/31`),
  ),
];

export interface Owner {
  /** Without it, the row has the form of release 1.0. */
  readonly pod?: string;
  readonly address: string;
  readonly network?: string;
}

const idsOf = ({ pod, network = 'default' }: Owner): unknown =>
  mapOf(
    pod
      ? { 'k8s.ovn.org/name': `web_${pod}`, 'k8s.ovn.org/owner-type': 'EgressIP', network }
      : { name: 'web' },
  );

export const nat = (owner: Owner, address: string): TableRow => [
  'NAT',
  { external_ip: address, logical_ip: owner.address, external_ids: idsOf(owner) },
];

export const reroute = (owner: Owner, ...hops: string[]): TableRow => [
  'Logical_Router_Policy',
  {
    priority: 100,
    action: 'reroute',
    match: `ip${owner.address.includes(':') ? 6 : 4}.src == ${owner.address}`,
    nexthops: ['set', hops],
    external_ids: idsOf(owner),
  },
];

export const webOn = (node: string, address: string, createdMs: number): object => ({
  apiVersion: 'k8s.ovn.org/v1',
  kind: 'EgressIP',
  metadata: {
    name: 'web',
    creationTimestamp: new Date(createdMs).toISOString(),
    annotations: { 'k8s.ovn.org/egressip-mark': '50000' },
  },
  spec: {
    egressIPs: [address],
    namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'shop' } },
  },
  status: { items: [{ egressIP: address, node }] },
});

/** A list whose latest time is `atMs`. */
export const dumpAt = (atMs: number, items: readonly object[]): string =>
  JSON.stringify({ apiVersion: 'v1', kind: 'List', items }, (key, value) =>
    /^last\w+Time$/.test(key) ? new Date(atMs).toISOString() : value,
  );

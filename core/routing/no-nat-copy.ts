/** The FRRConfiguration that keeps NAT off one node. ADR 86 says why each part has its form. */
import { hash } from 'node:crypto';
import { toBase32 } from '@exodus/bytes/base32.js';
import {
  COPY_NODE,
  HOSTNAME,
  type Labels,
  MANAGED_BY,
  NO_NAT,
  NO_NAT_MANAGER,
  ROUTE_ADVERTISEMENTS,
} from '../annotations.ts';
import type { ManagedObject } from '../events/bgp.ts';
import { canonicalJson, parseJson } from '../json.ts';
import { readFrrSpec } from './frr-spec.ts';
import { GENERATED } from './managed-object.ts';

/** To a node this is the default VRF. The webhook of frr-k8s takes it for another one. */
export const NO_NAT_VRF: string = 'default';
const RESERVED_ASN: number = 65_535;
const MAX_LABEL_LENGTH: number = 63;

/** The value by which a node of OVN-Kubernetes finds its copies. */
const nodeLabelOf = (node: string): string =>
  node.length <= MAX_LABEL_LENGTH
    ? node
    : `node_${toBase32(hash('sha256', node, 'buffer'), { padding: false })}`;

/** A Node without a machine has no hostname yet, and the selector must still be valid. */
const hostOf = (node: string, labels: Labels): string => labels[HOSTNAME] ?? nodeLabelOf(node);

export const copyNameOf = (advertisements: string, node: string): string =>
  `${GENERATED}${advertisements}.${nodeLabelOf(node).toLowerCase().replace('_', '-')}`;

type CopyFor = (node: string, labels: Labels) => Pick<ManagedObject, 'labels' | 'spec'>;

/** The large part of the spec is the same for all nodes, so it is serialized once. */
export function copiesOf(advertisements: string, prefixes: readonly string[]): CopyFor {
  const toAdvertise = { allowed: { mode: 'all' } };
  // No node has this interface.
  const neighbors = [{ interface: 'sluice-no-nat', asn: RESERVED_ASN, toAdvertise }];
  const router = { vrf: NO_NAT_VRF, asn: RESERVED_ASN, prefixes, neighbors };
  const bgp = canonicalJson({ routers: [router] });
  const common = {
    [MANAGED_BY]: NO_NAT_MANAGER,
    [NO_NAT]: 'copy',
    [ROUTE_ADVERTISEMENTS]: advertisements,
  };
  return (node, labels) => {
    // The webhook checks each selected node, so a wider selector would be slow and easily refused.
    const nodeSelector = canonicalJson({ matchLabels: { [HOSTNAME]: hostOf(node, labels) } });
    const spec = `{"bgp":${bgp},"nodeSelector":${nodeSelector}}`;
    return { labels: { ...common, [COPY_NODE]: nodeLabelOf(node) }, spec };
  };
}

/** Observed objects never change, so each is read once. */
const contents: WeakMap<ManagedObject, ReturnType<typeof contentOf>> = new WeakMap();

function contentOf({ spec }: ManagedObject): { host?: string | undefined; prefixes: Set<string> } {
  const { nodeSelector, routers } = readFrrSpec(parseJson(spec));
  return { host: nodeSelector.matchLabels[HOSTNAME], prefixes: new Set(routers[0]?.prefixes) };
}

/** Finds whether a node omits NAT for the subnets because of one of these copies. */
export function coverageBy(
  copies: Iterable<ManagedObject>,
  subnets: readonly string[],
): (node: string, labels: Labels) => boolean {
  const hosts = new Map<string | undefined, string | undefined>();
  for (const copy of copies) {
    const { host, prefixes } = contents.getOrInsertComputed(copy, contentOf);
    const hasSubnets = subnets.every((subnet) => prefixes.has(subnet));
    if (hasSubnets && !copy.deleting) hosts.set(copy.labels[COPY_NODE], host);
  }
  return (node, labels) => hosts.get(nodeLabelOf(node)) === hostOf(node, labels);
}

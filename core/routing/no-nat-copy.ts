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
import { canonicalJson, listOf, parseJson, property } from '../json.ts';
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

export const copyNameOf = (advertisements: string, node: string): string =>
  `${GENERATED}${advertisements}.${nodeLabelOf(node).toLowerCase().replace('_', '-')}`;

export const copyLabelsOf = (advertisements: string, node: string): Labels => ({
  [MANAGED_BY]: NO_NAT_MANAGER,
  [NO_NAT]: 'copy',
  [ROUTE_ADVERTISEMENTS]: advertisements,
  [COPY_NODE]: nodeLabelOf(node),
});

/** Gives the spec for a host. The large part is the same for all of them. */
export function copySpecs(prefixes: readonly string[]): (host: string) => string {
  const toAdvertise = { allowed: { mode: 'all' } };
  // No node has this interface.
  const neighbors = [{ interface: 'sluice-no-nat', asn: RESERVED_ASN, toAdvertise }];
  const router = { vrf: NO_NAT_VRF, asn: RESERVED_ASN, prefixes, neighbors };
  const bgp = canonicalJson({ routers: [router] });
  return (host) => {
    // The webhook checks each selected node, so a wider selector would be slow and easily refused.
    const nodeSelector = canonicalJson({ matchLabels: { [HOSTNAME]: host } });
    return `{"bgp":${bgp},"nodeSelector":${nodeSelector}}`;
  };
}

interface Content {
  readonly host: unknown;
  readonly prefixes: ReadonlySet<unknown>;
}

/** Observed objects never change, so each is parsed once. */
const contents: WeakMap<ManagedObject, Content> = new WeakMap();

function contentOf(copy: ManagedObject): Content {
  const spec = parseJson(copy.spec);
  const [router] = listOf(property(spec, 'bgp', 'routers'));
  const host = property(spec, 'nodeSelector', 'matchLabels', HOSTNAME);
  return { host, prefixes: new Set(listOf(property(router, 'prefixes'))) };
}

/** Whether the host omits NAT for the subnets because of this copy. */
export function covers(copy: ManagedObject, host: string, subnets: readonly string[]): boolean {
  const content = contents.getOrInsertComputed(copy, contentOf);
  if (copy.deleting || content.host !== host) return false;
  return subnets.every((subnet) => content.prefixes.has(subnet));
}

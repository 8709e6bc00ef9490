/** Whether nodes have secondary host networks, and whether an egress IP is in one. */
import { type Address, type Cidr, contains, parseAddress } from '../../../core/address.ts';
import type { Labels } from '../../../core/annotations.ts';
import { property, textOf } from '../../../core/json.ts';
import { assignedItems, textsOf } from '../../../core/kube-object.ts';
import { hostCidrs, primaryIfaddr } from '../../../core/node-annotations.ts';
import type { KubeObject } from '../../../core/ports.ts';

const annotationsOf = ({ metadata }: KubeObject): Labels =>
  textsOf(property(metadata, 'annotations'));

const primaryOf = (node: KubeObject): readonly Cidr[] | undefined =>
  primaryIfaddr(annotationsOf(node)).value?.cidrs;

const isOutside = (primary: readonly Cidr[] | undefined, address: Address | undefined): boolean =>
  primary !== undefined && address !== undefined && !primary.some((one) => contains(one, address));

export function hasSecondaryNetwork(node: KubeObject): boolean {
  const primary = primaryOf(node);
  const own = hostCidrs(annotationsOf(node)).value ?? [];
  return own.some(({ cidr }) => isOutside(primary, cidr.address));
}

export function usesSecondaryNetwork(
  nodes: readonly KubeObject[],
  egressIPs: readonly KubeObject[],
): boolean {
  const primaries = new Map(nodes.map((node) => [node.metadata.name, primaryOf(node)]));
  return egressIPs.flatMap(assignedItems).some((item) => {
    const primary = primaries.get(textOf(property(item, 'node')));
    return isOutside(primary, parseAddress(textOf(property(item, 'egressIP'))));
  });
}

/** Whether the suite can count on a node, and which nodes can host an address. */
import { type Address, contains, parseAddress } from '../../../core/address.ts';
import { type Labels, REMOVED_LABEL } from '../../../core/annotations.ts';
import { cloudConfig, isCloud } from '../../../core/cloud-private-ip.ts';
import { drainReasonOf, hostCidrs, primaryIfaddr } from '../../../core/node-annotations.ts';
import type { KubeObject } from '../../../core/ports.ts';
import { recordOf } from './changes.ts';
import { annotationsOf, isReady, nameOf } from './cluster.ts';
import type { Egress } from './profile.ts';
import type { Site } from './scenario.ts';

/** Why the node can be neither a router nor an egress node in a run, or ''. */
export function unfitnessOf({ sluice }: Site, node: KubeObject): string {
  const name = nameOf(node);
  const annotations = annotationsOf(node);
  // The run begins with the start of a node that an earlier run has stopped.
  const isStopped = recordOf(node)?.isStopped === true;
  if (!isReady(node) && !isStopped) return `${name} is not Ready`;
  const drain = drainReasonOf(annotations, node.spec, ['cordon']);
  if (drain === 'cordon' && !isStopped) return `${name} is cordoned`;
  if (drain !== 'cordon' && drain !== '') return `${name} is drained`;
  if (sluice.drainedByTaint.includes(name) && !isStopped) return `${name} is drained by a taint`;
  return REMOVED_LABEL in annotations ? `${name} is drained or fails its probes` : '';
}

/** The nodes of the profile that can host each of the addresses, in the profile's order. */
export function possibleHosts(
  { nodes, sluice }: Site,
  egress: Egress,
  addresses: readonly string[],
): readonly string[] {
  const canHost = isCloud(sluice.platform) ? canHostOnCloud : canHostWithoutCloud;
  const wanted = addresses.flatMap((text) => parseAddress(text) ?? []);
  const able = nodes.filter((node) => wanted.every((one) => canHost(annotationsOf(node), one)));
  return egress.nodes.filter((name) => able.some((node) => nameOf(node) === name));
}

function canHostOnCloud(annotations: Labels, address: Address): boolean {
  const { value } = cloudConfig(annotations);
  if (value === undefined) return false;
  const room = Math.min(value.capacity.ip, value.capacity[`ipv${address.family}`]);
  return room > 0 && value.cidrs.some((cidr) => contains(cidr, address));
}

function canHostWithoutCloud(annotations: Labels, address: Address): boolean {
  const primary = primaryIfaddr(annotations).value?.cidrs ?? [];
  const others = (hostCidrs(annotations).value ?? []).map(({ cidr }) => cidr);
  return [...primary, ...others].some((cidr) => contains(cidr, address));
}

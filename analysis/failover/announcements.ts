/**
 * Whether a node announces an IPv6 address that moves to it. It does so when it adds the address to
 * an interface, which on the primary network happens only with network segmentation.
 */
import { contains, parseAddress } from '../../core/address.ts';
import type { EgressIP, Node } from '../../core/events/fact.ts';
import { property } from '../../core/json.ts';
import { egressIPLists, egressIPListTexts, primaryIfaddr } from '../../core/node-annotations.ts';
import type { KubeAnswer, KubeObject } from '../../core/ports.ts';
import { list } from '../../core/sentences.ts';
import { nodeOf } from '../../services/watcher/objects/project.ts';
import { type Finding, ok, unknown, warning } from '../check.ts';
import { missingFeatures } from '../bgp/features.ts';

export const ANNOUNCEMENTS: string = 'IPv6 failover';

const REMEDY: string =
  "switch on network segmentation: in upstream's chart, set global.enableMultiNetwork=true and " +
  'global.enableNetworkSegmentation=true (docs/operate/troubleshooting.md)';

/** The watcher's fact on a node leaves out its lists of egress IPs. */
export function nodeWithLists(object: KubeObject): Node {
  const node = nodeOf(object);
  const lists = egressIPListTexts(property(object.metadata, 'annotations'));
  return { ...node, annotations: { ...node.annotations, ...lists } };
}

export const hasIPv6 = ({ addresses }: EgressIP): boolean =>
  addresses.some((text) => parseAddress(text)?.family === 6);

/** `answers` has the Deployment of the cluster manager, if that could be read. */
export function announcementFindings(
  egressIPs: readonly EgressIP[],
  nodes: readonly Node[],
  answers: ReadonlyMap<string, KubeAnswer>,
): readonly Finding[] {
  const networks = nodes.flatMap(
    ({ annotations }) => primaryIfaddr(annotations).value?.cidrs ?? [],
  );
  const isPrimaryIPv6 = (text: string): boolean => {
    const address = parseAddress(text);
    return address?.family === 6 && networks.some((network) => contains(network, address));
  };
  const affected = egressIPs.filter(({ addresses }) => addresses.some(isPrimaryIPv6));
  if (affected.length === 0) return [];
  const names = list(affected.map(({ name }) => name));
  const cost = `the IPv6 addresses of ${names} are not announced to routers after a failover`;
  // The nodes keep their lists when the feature is switched off, so the setting counts first.
  const off = missingFeatures(answers)?.off ?? [];
  if (off.some(({ flag }) => flag === 'enable-network-segmentation'))
    return [warning(ANNOUNCEMENTS, `network segmentation is off, so ${cost}`, REMEDY)];
  if (nodes.some(({ annotations }) => egressIPLists(annotations).bridge !== undefined))
    return [ok(ANNOUNCEMENTS, 'nodes have network segmentation, which announcements need')];
  const assigned = affected.flatMap(({ items }) => items);
  if (assigned.some(({ egressIP }) => isPrimaryIPv6(egressIP)))
    return [warning(ANNOUNCEMENTS, `no node lists egress IPs on its bridge, so ${cost}`, REMEDY)];
  return [unknown(ANNOUNCEMENTS, `no IPv6 address of ${names} has a node yet`)];
}

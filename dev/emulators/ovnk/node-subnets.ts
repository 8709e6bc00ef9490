/** The subnet that OVN-Kubernetes gives each node in each Layer3 network. */
import { addressAt, parseCidr } from '../../../core/address.ts';
import { NODE_SUBNETS } from '../../../core/annotations.ts';
import type { Network, Node } from './objects.ts';

/** The annotation `node-subnets`, by the internal names of the networks. */
export type NodeSubnets = Readonly<Record<string, string | readonly string[]>>;

const PREFIX = 'cluster_udn_';
const DEFAULT_BITS = { 4: 24, 6: 64 } as const;

export const keyOf = ({ metadata }: Network): string => `${PREFIX}${metadata.name}`;

export function annotatedSubnets({ metadata }: Node): NodeSubnets {
  try {
    return JSON.parse(metadata.annotations?.[NODE_SUBNETS] ?? '{}') as NodeSubnets;
  } catch {
    return {};
  }
}

/**
 * What the annotation must be, by node. A node keeps its subnets or gets the lowest free ones. It
 * has no entry for a network that is full.
 */
export function allocate(
  nodes: readonly Node[],
  networks: readonly Network[],
): ReadonlyMap<string, NodeSubnets> {
  const layer3 = networks.filter(({ spec }) => spec.network.layer3 !== undefined);
  const keys = new Set(layer3.map(keyOf));
  const all = new Map<string, NodeSubnets>();
  for (const node of nodes.toSorted((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1))) {
    const entries = Object.entries(annotatedSubnets(node));
    const kept = entries.filter(([key]) => !key.startsWith(PREFIX) || keys.has(key));
    all.set(node.metadata.name, Object.fromEntries(kept));
  }
  for (const network of layer3) {
    const key = keyOf(network);
    const taken = new Set([...all.values()].flatMap((own) => own[key] ?? []));
    for (const [node, own] of all) {
      if (key in own) continue;
      const ranges = network.spec.network.layer3?.subnets ?? [];
      const free = ranges.flatMap(({ cidr, hostSubnet }) => lowestFree(cidr, hostSubnet, taken));
      if (free.length < ranges.length) break;
      for (const subnet of free) taken.add(subnet);
      all.set(node, { ...own, [key]: free });
    }
  }
  return all;
}

function lowestFree(range: string, size: number | undefined, taken: ReadonlySet<string>): string[] {
  const cidr = parseCidr(range);
  if (cidr === undefined) return [];
  const { family } = cidr.address;
  const bits = size ?? DEFAULT_BITS[family];
  const step = 1n << BigInt((family === 4 ? 32 : 128) - bits);
  for (let index = 0; index + 1 <= 2 ** (bits - cidr.bits); index++) {
    const subnet = `${addressAt(cidr, BigInt(index) * step).text}/${bits}`;
    if (!taken.has(subnet)) return [subnet];
  }
  return [];
}

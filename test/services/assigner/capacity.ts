/** Nodes with a limited capacity, for laws of the assigner. */
import type { Node } from '../../../core/events/fact.ts';
import { node } from '../../facts.ts';

const CONFIG = 'cloud.network.openshift.io/egress-ipconfig';

/** Absent = unlimited. */
export interface Capacity {
  readonly ip?: number;
  readonly ipv4?: number;
  readonly ipv6?: number;
}

/** The node as a cloud shows it, with 10.0.0.0/24 and fd00::/64. */
export function withCapacity(made: Node, capacity: Capacity): Node {
  const ifaddr = { ipv4: '10.0.0.0/24', ipv6: 'fd00::/64' };
  const config = JSON.stringify([{ interface: 'eni', ifaddr, capacity }]);
  return { ...made, annotations: { ...made.annotations, [CONFIG]: config } };
}

/** The node `a`, `b`, … without labels. */
export const cloudNode = (name: string, capacity: Capacity, more: Partial<Node> = {}): Node =>
  withCapacity(node(name, name.charCodeAt(0) - 96, { labels: {}, ...more }), capacity);

export function capacityOf({ annotations }: Node): Required<Capacity> {
  const [{ capacity }] = JSON.parse(annotations[CONFIG] ?? '') as [{ capacity: Capacity }];
  return { ip: Infinity, ipv4: Infinity, ipv6: Infinity, ...capacity };
}

export const isIPv6 = (address: string): boolean => address.includes(':');

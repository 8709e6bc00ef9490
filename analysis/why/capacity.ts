/** How many addresses the cloud allows a node, of the families for which it has a network. */
import { familyOf } from '../../core/address.ts';
import { capacityLeft } from '../../services/assigner/placement/capacity.ts';
import type { NodeState } from '../../services/assigner/state/entities.ts';

interface FamilyCapacity {
  readonly family: 4 | 6;
  readonly used: number;
  readonly capacity: number;
}

export interface NodeCapacity {
  /** How many addresses it can have; undefined = any number. */
  readonly capacity: number | undefined;
  /** In dual stack, the families that have a limit of their own. */
  readonly families?: readonly FamilyCapacity[];
}

export function capacityOf(node: NodeState): NodeCapacity {
  const { ip, ipv4, ipv6 } = node.capacity;
  if (Math.min(ip, ipv4, ipv6) === Infinity) return { capacity: undefined };
  const present = ([4, 6] as const).filter((family) =>
    node.infrastructure?.primary.cidrs.some(({ address }) => address.family === family),
  );
  const taken = [...new Set([...node.cloudAddresses.keys(), ...node.assigned.keys()])];
  const roomFor = (family: 4 | 6): number => Math.max(0, capacityLeft(node, family));
  const sum = present.reduce((total: number, family) => total + roomFor(family), 0);
  const room = Math.min(sum, Math.max(0, ip - taken.length));
  const families = present
    .filter((family) => (family === 4 ? ipv4 : ipv6) < Infinity)
    .map((family) => {
      const used = taken.filter((address) => familyOf(address) === family).length;
      return { family, used, capacity: used + roomFor(family) };
    });
  return {
    capacity: room === Infinity ? undefined : node.load + room,
    ...(present.length > 1 && families.length > 0 && { families }),
  };
}

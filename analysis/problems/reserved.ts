/** Assigned addresses that belong to a router or a subnet. OVN-Kubernetes does not refuse them. */
import { count, describeTaken } from '../../core/sentences.ts';
import { reservationOf } from '../../services/assigner/placement/taken.ts';
import type { Snapshot } from '../snapshot.ts';
import type { Kind, Problem } from './problem.ts';

export const RESERVED_ADDRESS: Kind = {
  reason: 'ReservedAddress',
  severity: 'warning',
  topic: 'ADDRESSES',
  headline: (number) => count(number, 'reserved address', 'reserved addresses'),
};

export function reservedProblems({ assigner, isBgpOff }: Snapshot): readonly Problem[] {
  const neighbors = isBgpOff ? new Set<string>() : assigner.neighbors.addresses();
  return [...assigner.egressIPs.values()].flatMap(({ name, assignments }) =>
    [...assignments.keys()].flatMap((address): Problem | [] => {
      const reservation = reservationOf(assigner, address);
      if (reservation === undefined && !neighbors.has(address)) return [];
      const fault = reservation ? describeTaken(reservation) : 'is the address of a BGP neighbor';
      return {
        kind: RESERVED_ADDRESS,
        object: `egressip/${name}`,
        egressIPs: [name],
        address,
        cause: `${address} of ${name} ${fault}`,
        remedy: 'choose another address',
      };
    }),
  );
}

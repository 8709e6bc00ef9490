/** Addresses that two statuses have. Both EgressIPs use them, so the owner is harmed too. */
import { count } from '../../core/sentences.ts';
import { lingeringIn } from '../../services/assigner/headroom/lingering.ts';
import { addressStatuses } from '../account.ts';
import type { Snapshot } from '../snapshot.ts';
import type { Kind, Problem } from './problem.ts';

export const ASSIGNED_TWICE: Kind = {
  reason: 'AssignedTwice',
  severity: 'problem',
  topic: 'ADDRESSES',
  headline: (number) => `${count(number, 'address', 'addresses')} assigned twice`,
};

/** These are the problems of the owners. The other EgressIP has the refusal `AddressInUse`. */
export function duplicateProblems(snapshot: Snapshot): readonly Problem[] {
  const { assigner } = snapshot;
  return lingeringIn(assigner).flatMap(({ egressIP: other, address, node }): Problem | [] => {
    const owner = assigner.assigneeOf(address);
    if (owner?.observed === undefined || owner === other) return [];
    const { name } = owner;
    const ownNode = addressStatuses(snapshot, name).get(address)?.actual ?? '';
    if (ownNode === '') return [];
    return {
      kind: ASSIGNED_TWICE,
      object: `egressip/${name}`,
      egressIPs: [name],
      address,
      nodes: [...new Set([ownNode, node.name])],
      cause: `${address} of ${name} is also in the status of ${other.name}, on ${node.name}`,
      remedy: `remove the address from the spec of ${other.name}`,
    };
  });
}

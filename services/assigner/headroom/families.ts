/** OVN-Kubernetes assigns an address of each family that a node has, also if no pod has it. */
import { familyOf } from '../../../core/address.ts';
import type { Item } from '../../../core/events/fact.ts';
import { nodeSubnets } from '../../../core/node-annotations.ts';
import type { EgressIPState } from '../state/entities.ts';
import type { State } from '../state/state.ts';

/**
 * The EgressIPs whose addresses are all on nodes without a pod subnet of their family. A
 * user-defined network cannot have a family that the default network lacks.
 */
export function ofOtherFamily({ egressIPs, nodes }: State): readonly EgressIPState[] {
  const families = new Map<string, readonly number[] | undefined>();
  const familiesOn = (node: string): readonly number[] | undefined =>
    nodeSubnets(nodes.get(node)?.observed?.annotations ?? {}).value?.map(
      ({ address }) => address.family,
    );
  const isUseless = ({ egressIP, node }: Item): boolean =>
    families.getOrInsertComputed(node, familiesOn)?.every((one) => one !== familyOf(egressIP)) ===
    true;
  return [...egressIPs.values()].filter(({ observed, requested }) => {
    const items = observed?.items ?? [];
    return items.length > 0 && items.length >= requested.size && items.every(isUseless);
  });
}

/** Compares what one node lists with what the statuses give it, by the rules of `ovnkube-node`. */
import { contains, parseAddress } from '../../../core/address.ts';
import { EGRESS_IPCONFIG } from '../../../core/annotations.ts';
import type { Node } from '../../../core/events/fact.ts';
import type { MismatchReason } from '../../../core/events/mismatch.ts';
import {
  type EgressIPLists,
  hostCidrs,
  primaryIfaddr,
  secondaryNetwork,
} from '../../../core/node-annotations.ts';

/** An entry of `status.items`. */
export interface Assigned {
  readonly address: string;
  /** Its EgressIP has a valid mark. */
  readonly isMarked: boolean;
}

/** By address. `byEgressIP` has the entries that name the node, in the order of each status. */
export function compare(
  { annotations }: Node,
  { bridge, secondary }: EgressIPLists,
  byEgressIP: readonly (readonly Assigned[])[],
): Map<string, MismatchReason> {
  const found = new Map<string, MismatchReason>();
  const listed = new Set([...(bridge ?? []), ...(secondary ?? [])]);
  const assigned = new Set(byEgressIP.flat().map(({ address }) => address));
  for (const address of listed) if (!assigned.has(address)) found.set(address, 'StillHeld');
  const primary = primaryIfaddr(annotations).value;
  if (primary === undefined) return found;
  // In a cloud, the whole subnet of the node counts as its primary network.
  const isCloud = annotations[EGRESS_IPCONFIG] !== undefined;
  const hosts = secondary === undefined || isCloud ? [] : (hostCidrs(annotations).value ?? []);
  // A node configures one address of each EgressIP.
  for (const [first] of byEgressIP) {
    const address = first && !listed.has(first.address) ? parseAddress(first.address) : undefined;
    if (address === undefined) continue;
    if (primary.cidrs.some((cidr) => contains(cidr, address))) {
      if (bridge !== undefined && first?.isMarked) found.set(address.text, 'NotTakenUp');
    } else if (secondaryNetwork(hosts, primary, address) !== undefined)
      found.set(address.text, 'NotInUse');
  }
  return found;
}

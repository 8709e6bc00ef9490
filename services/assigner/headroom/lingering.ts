/** Addresses that a status has on another node than the rules give them. The traffic is there. */
import { canonicalAddress } from '../../../core/address.ts';
import { hasLabel } from '../assist/label-state.ts';
import type { EgressIPState, NodeState } from '../state/entities.ts';
import type { State } from '../state/state.ts';

export interface Lingering {
  readonly egressIP: EgressIPState;
  readonly address: string;
  /** The node that the status has. */
  readonly node: NodeState;
}

export function lingeringIn({ egressIPs, nodes }: State): readonly Lingering[] {
  const found: Lingering[] = [];
  for (const egressIP of egressIPs.values())
    for (const item of egressIP.observed?.items ?? []) {
      const { requested, assignments } = egressIP;
      const address = requested.has(item.egressIP)
        ? item.egressIP
        : canonicalAddress(item.egressIP);
      if (!requested.has(address) || assignments.get(address)?.node === item.node) continue;
      const node = nodes.get(item.node);
      if (node?.exists === true) found.push({ egressIP, address, node });
    }
  return found;
}

/** All that speaks against the node now. A change that adds to this takes the address from it. */
export function objectionsTo({ egressIP, address, node }: Lingering): readonly string[] {
  const { name, exists, usable, draining, labels } = node;
  return [
    !egressIP.requested.has(address) && 'it is no longer in the spec',
    !exists && `${name} is gone`,
    !usable && `${name} cannot host addresses`,
    draining && `${name} is drained`,
    egressIP.group?.selector.matches(labels) !== true && `${name} does not match`,
    !hasLabel(node) && `${name} lacks the egress label`,
  ].filter((objection) => objection !== false);
}

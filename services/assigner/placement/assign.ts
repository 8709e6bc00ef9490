/** Assigns an address to a node within a cycle, before the decision is emitted. */
import { forgetFailure } from '../state/cloud.ts';
import type { EgressIPState } from '../state/entities.ts';
import type { State } from '../state/state.ts';

/** An address on a draining node, which is better than none, still waits for another node. */
export function assignNew(
  state: State,
  egressIP: EgressIPState,
  address: string,
  node: string,
  previous: string,
): void {
  egressIP.refusals.delete(address);
  egressIP.justAssigned.add(address);
  forgetFailure(egressIP, address, node);
  // A failure that the cloud reported for this node earlier counts from now on.
  if (state.failures.get(address)?.node === node) state.cycle.toReconsider.add(egressIP);
  if (state.node(node).draining) {
    egressIP.awaitingBetterNode.add(address);
    egressIP.group?.waiting.add(egressIP);
  } else egressIP.awaitingBetterNode.delete(address);
  state.assign(egressIP, address, node, previous === node ? '' : previous);
  // The other EgressIPs that request the address report where it is.
  state.enqueueRequesters(address, egressIP.causes[0], egressIP);
}

/**
 * Whether the address was assigned to its draining node in this cycle, for lack of a better one. It
 * stays there until the decision is emitted; otherwise two such addresses would keep changing
 * places.
 */
export function mustStayForNow(
  { awaitingBetterNode, justAssigned }: EgressIPState,
  address: string,
): boolean {
  return awaitingBetterNode.has(address) && justAssigned.has(address);
}

/** Ends the wait for better nodes, except for addresses that must stay for now. */
export function clearAwaitingBetterNode(egressIP: EgressIPState): void {
  for (const address of egressIP.awaitingBetterNode)
    if (!mustStayForNow(egressIP, address) || !egressIP.assignments.has(address))
      egressIP.awaitingBetterNode.delete(address);
}

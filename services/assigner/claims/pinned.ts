/**
 * Assist: the claims that go without the line on `AVOID` for now. An address with that line and
 * without another place would keep its drained node open, and so hold all other addresses there.
 */
import { claimKey } from '../../../core/events/claims.ts';
import type { Deadlines } from '../assist/deadlines.ts';
import { isWithheld, ROUND_MS } from '../assist/label-state.ts';
import { addressesOn, type Displaced, Room } from '../assist/room.ts';
import { candidatesFor } from '../placement/candidates.ts';
import { capacityLeft } from '../placement/capacity.ts';
import type { EgressIPState, NodeState } from '../state/entities.ts';
import type { State } from '../state/state.ts';

/** To be called whenever the labels are decided. Has the claims decided again that it concerns. */
export function followDrains(state: State, deadlines: Deadlines): void {
  const { claims, steered } = state;
  const nodes = state.reading === 'obeyed' && claims.entries.size > 0 ? [...steered] : [];
  const pinned = new Set(
    nodes
      .flatMap((node) => pinnedTo(state, node, deadlines))
      .flatMap(({ observed }) => (observed?.claim ? claimKey(observed.claim) : [])),
  );
  for (const key of pinned.symmetricDifference(claims.pinned)) {
    const entry = claims.entries.get(key);
    if (entry !== undefined) claims.enqueue(entry);
  }
  claims.pinned = pinned;
}

/** Whether the EgressIP has an address on a drained node, and no place for it. */
export const lacksPlace = (state: State, egressIP: EgressIPState): boolean =>
  egressIP.assignments.entries().some(([text, assignment]) => {
    const [address, node] = [egressIP.requested.get(text), state.nodes.get(assignment.node)];
    if (address === undefined || node?.draining !== true) return false;
    return !hasPlace(state, { egressIP, address }, node);
  });

function pinnedTo(state: State, node: NodeState, deadlines: Deadlines): readonly EgressIPState[] {
  const isProbed = ({ label }: NodeState): boolean =>
    !isWithheld(node) || deadlines.isPast(label.recoveredMs + ROUND_MS);
  const stuck = (some: readonly Displaced[]): readonly EgressIPState[] =>
    some.flatMap((one) => (hasPlace(state, one, node, isProbed) ? [] : one.egressIP));
  const ofClaims = addressesOn(node).filter(({ egressIP }) => egressIP.observed?.claim);
  // Here the line would take the node from the address at once, even if the drain has just ended.
  if (isWithheld(node))
    return stuck(ofClaims.filter(({ egressIP }) => egressIP.own?.hasLine !== true));
  if (ofClaims.length === 0 || !node.draining || !node.usable) return [];
  const others = new Room('obeyed').leaving(node);
  return others.some((one) => hasPlace(state, one, node)) ? stuck(ofClaims) : [];
}

/**
 * No decision on room comes between the return of the line and the move from a withheld node. So
 * the other nodes must then have room for all its addresses, and the controller must have probed
 * those that have returned.
 */
function hasPlace(
  state: State,
  { egressIP, address }: Displaced,
  from: NodeState,
  isProbed: (node: NodeState) => boolean = () => true,
): boolean {
  const needed = isWithheld(from) ? from.load : 1;
  let room = 0;
  for (const { node } of candidatesFor(state, egressIP, address, Infinity)) {
    if (node.draining || isWithheld(node) || !isProbed(node)) continue;
    room += capacityLeft(node, address.family, node.assigned, address.text);
    if (room >= needed) return true;
  }
  return false;
}

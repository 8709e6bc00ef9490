/** Which addresses got, changed or lost a node since the last decision. */
import type { Transition } from '../../../core/events/decision.ts';
import { type Decided, type EgressIPState, nodesOf } from '../state/entities.ts';

/** Addresses that were adopted have no transition. */
export function transitionsOf(egressIP: EgressIPState, next: Decided): readonly Transition[] {
  const before = nodesOf(egressIP.decided);
  const transitions: Transition[] = [];
  for (const { address, node: to } of next.placements) {
    const eviction = egressIP.evictions.get(address);
    if (eviction !== undefined && eviction.from !== to)
      transitions.push({ address, from: eviction.from, to, because: eviction.because });
    else if (egressIP.adopted?.get(address) !== to && before.get(address) !== to)
      transitions.push({ address, from: '', to, because: '' });
  }
  for (const [address, { from, because }] of egressIP.evictions)
    if (!egressIP.assignments.has(address)) transitions.push({ address, from, to: '', because });
  return transitions;
}

/** Enough for all 1,000 addresses of an EgressIP on nodes with names of 63 characters. */
const MOST_CHARACTERS = 300_000;

/** All, or none if the decision might not fit on the log. A part would be mistaken for all. */
export function ifFitting(transitions: readonly Transition[]): readonly Transition[] {
  let characters = 0;
  for (const { address, from, to, because } of transitions)
    characters += address.length + from.length + to.length + because.length;
  return characters <= MOST_CHARACTERS ? transitions : [];
}

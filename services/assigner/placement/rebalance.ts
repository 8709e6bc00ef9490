/** Moves addresses to nodes with fewer of them: only if the EgressIP asks for it, and slowly. */
import type { Address } from '../../../core/address.ts';
import type { EgressIPState, NodeState } from '../state/entities.ts';
import type { State } from '../state/state.ts';
import { type Candidate, candidatesFor } from './candidates.ts';

const MINUTE_MS = 60_000;
export const MIN_LOAD_GAP: number = 2;

/** Moves as many addresses as `sluice.dev/rebalance` allows in a minute; the others wait. */
export function rebalance(state: State, egressIP: EgressIPState): void {
  egressIP.movedMs = egressIP.movedMs.filter((atMs) => atMs > state.nowMs - MINUTE_MS);
  for (const address of egressIP.requested.values()) {
    const better = betterNode(state, egressIP, address);
    if (better === undefined) continue;
    const oldest = egressIP.movedMs[0];
    if (egressIP.movedMs.length >= egressIP.rebalancePerMinute) {
      if (oldest !== undefined) state.setTimer(oldest + MINUTE_MS, address.text);
      return;
    }
    move(state, egressIP, address, better.name, better.because);
  }
}

/**
 * A node with at least two addresses fewer, so that moving back is never an improvement. An address
 * does not leave a secondary network, a preferred node or a node in service for a worse one.
 */
export function isBetter(
  { prefer }: EgressIPState,
  address: Address,
  from: NodeState,
  { node, network, preferred }: Candidate,
): boolean {
  if (node.draining || node.cordoned || node.load + MIN_LOAD_GAP > from.load) return false;
  if (network === 'ovn' && from.networkOf(address)?.kind === 'secondary') return false;
  return preferred || prefer?.matches(from.labels) !== true;
}

function betterNode(
  state: State,
  egressIP: EgressIPState,
  address: Address,
): { readonly name: string; readonly because: string } | undefined {
  const assignment = egressIP.assignments.get(address.text);
  if (assignment === undefined || egressIP.justAssigned.has(address.text)) return undefined;
  const from = state.node(assignment.node);
  const [best] = candidatesFor(state, egressIP, address, 1);
  if (best === undefined || !isBetter(egressIP, address, from, best)) return undefined;
  const { name, load } = best.node;
  return { name, because: `rebalanced, ${from.name} hosts ${from.load}, ${name} hosts ${load}` };
}

function move(
  state: State,
  egressIP: EgressIPState,
  { text }: Address,
  to: string,
  because: string,
): void {
  const { node: from, previous } = egressIP.assignments.get(text) ?? { node: '', previous: '' };
  egressIP.evictions.set(text, { from, previous, because, mayReturn: true });
  state.unassign(egressIP, text);
  state.assign(egressIP, text, to, from);
  egressIP.justAssigned.add(text);
  egressIP.movedMs = [...egressIP.movedMs, state.nowMs];
  state.enqueueRequesters(text, egressIP.causes[0], egressIP);
  state.cycle.toEmit.add(egressIP);
}

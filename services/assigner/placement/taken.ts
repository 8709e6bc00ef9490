/** Addresses that the nodes show to be somebody else's, or unusable (rule E9). */
import type { Refusal } from '../../../core/events/decision.ts';
import { describeTaken } from '../../../core/sentences.ts';
import type { EgressIPState, NodeState } from '../state/entities.ts';
import type { State } from '../state/state.ts';
import { conflictOf } from './ownership.ts';

/** A virtual IP is on no node for some seconds while it moves. */
const GRACE_MS = 60_000;
const MOST_NAMED = 5;

type Taken = Pick<Refusal, 'node' | 'role' | 'heldUntilMs'>;

/** Why a new address may not be assigned; undefined = it is free. */
export function takenBy(state: State, egressIP: EgressIPState, address: string): Taken | undefined {
  const node = conflictOf(state, egressIP, address);
  if (node !== undefined) return { node: node.name };
  return reservationOf(state, address) ?? graceOf(state, egressIP, address);
}

/** What the address is in a network, by the first node that shows it. */
export function reservationOf(
  { reservedAddresses }: State,
  address: string,
): Required<Pick<Refusal, 'node' | 'role'>> | undefined {
  let first: NodeState | undefined;
  for (const node of reservedAddresses.of(address))
    if (first === undefined || node.name < first.name) first = node;
  const role = first?.reserved.get(address);
  return first && role && { node: first.name, role };
}

/** Such addresses that are assigned already: they may work, so they stay. */
export function describeReserved(state: State, { assignments }: EgressIPState): readonly string[] {
  const notes: string[] = [];
  for (const address of assignments.keys()) {
    const reservation = reservationOf(state, address);
    if (reservation !== undefined)
      notes.push(`${address} ${describeTaken(reservation)}; it stays assigned as before`);
  }
  return notes.toSorted().slice(0, MOST_NAMED);
}

/** The wait is part of the refusal, so that a restart does not end it. */
function graceOf(state: State, { refusals }: EgressIPState, address: string): Taken | undefined {
  const former = state.formerHosts.get(address);
  if (former !== undefined && former.heldUntilMs > state.nowMs) return former;
  const refusal = refusals.get(address);
  if (refusal?.reason !== 'HostConflict' || refusal.role !== undefined) return undefined;
  const { node, heldUntilMs = state.nowMs + GRACE_MS } = refusal;
  return heldUntilMs > state.nowMs ? { node, heldUntilMs } : undefined;
}

/** Remembers the addresses that a node has lost, for an EgressIP that comes a moment later. */
export function rememberLost(
  state: State,
  node: NodeState,
  before: readonly string[],
  atMs: number,
): void {
  // What a start reads is the present, not a change.
  if (!state.hasDecided || before === node.hostAddresses) return;
  const { formerHosts } = state;
  for (const [address, { heldUntilMs }] of formerHosts) {
    if (heldUntilMs > atMs) break;
    formerHosts.delete(address);
  }
  const after = new Set(node.hostAddresses);
  for (const address of before) {
    // A node may list the egress IPs that it hosts.
    if (after.has(address) || state.owners.has(address)) continue;
    formerHosts.delete(address);
    formerHosts.set(address, { node: node.name, heldUntilMs: atMs + GRACE_MS });
  }
}

/**
 * Checks where the addresses of an EgressIP are: each stays where it may, the others are evicted.
 */
import { parseAddress } from '../../../core/address.ts';
import { describeDrain } from '../../../core/node-annotations.ts';
import { failureOf, forgetConfirmed, recordRefusal } from '../state/cloud.ts';
import type { EgressIPState } from '../state/entities.ts';
import { isUnsteerable } from '../assist/unsteerable.ts';
import type { State } from '../state/state.ts';
import { clearAwaitingBetterNode, mustStayForNow } from './assign.ts';
import { eligibilityOf, explainEligibility, mayStay } from './eligibility.ts';
import { blockerOf } from './ownership.ts';

const none: readonly never[] = [];
const nothing: ReadonlyMap<string, string> = new Map<string, string>();

export function release(state: State, egressIP: EgressIPState): void {
  if (egressIP.observed === undefined) return releaseAll(state, egressIP);
  if (egressIP.decided === undefined && egressIP.adopted === undefined) adopt(state, egressIP);
  // Without its selector, no other node is known to be right.
  if (egressIP.observed.selectorSource === 'unknown') return void state.cycle.toEmit.add(egressIP);
  forgetConfirmed(state, egressIP);
  for (const address of assignedAddresses(egressIP)) {
    const because = whyNotKept(state, egressIP, address);
    if (because !== undefined) evict(state, egressIP, address, because);
    else evictIfBetterNode(state, egressIP, address);
  }
  evictFromSharedNodes(state, egressIP);
  for (const address of egressIP.refusals.keys())
    if (!egressIP.requested.has(address)) dropRefusal(state, egressIP, address);
  for (const address of egressIP.awaitingProbe)
    if (!egressIP.requested.has(address)) egressIP.awaitingProbe.delete(address);
  if (hasUnassigned(egressIP)) state.cycle.toPlace.add(egressIP);
  else {
    clearAwaitingBetterNode(egressIP);
    if (!egressIP.isWaiting) egressIP.group?.waiting.delete(egressIP);
  }
  state.cycle.toEmit.add(egressIP);
}

/** A copy, because addresses are evicted while it is read. */
const assignedAddresses = ({ assignments }: EgressIPState): readonly string[] =>
  assignments.size === 0 ? none : [...assignments.keys()];

export function hasUnassigned({ requested, assignments }: EgressIPState): boolean {
  for (const address of requested.keys()) if (!assignments.has(address)) return true;
  return false;
}

/** The EgressIP no longer requests an address that had no node: another one may have it. */
export function dropRefusal(state: State, egressIP: EgressIPState, address: string): void {
  egressIP.refusals.delete(address);
  state.releaseOwnership(egressIP, address);
}

/** The object was deleted. */
function releaseAll(state: State, egressIP: EgressIPState): void {
  for (const address of assignedAddresses(egressIP))
    evict(state, egressIP, address, 'the EgressIP is gone');
  for (const address of egressIP.refusals.keys()) dropRefusal(state, egressIP, address);
  egressIP.awaitingProbe.clear();
  state.leaveGroup(egressIP);
  state.cycle.toEmit.add(egressIP);
}

/**
 * Without an earlier decision, addresses stay where the cluster has them, so that nothing moves
 * when Sluice takes over. On a cloud our own CloudPrivateIPConfig counts before the status, which
 * lags behind it (rule C5). Of several nodes with one address the first eligible one counts.
 */
function adopt(state: State, egressIP: EgressIPState): void {
  egressIP.adopted = nothing;
  // Most often there is no status yet, and this saves the rest.
  if (!state.cloud && egressIP.observed?.items.length === 0) return;
  const adopted = new Map<string, string>();
  for (const [address, nodes] of observedNodes(state, egressIP)) {
    if (isOwnedByAnother(state, egressIP, address)) continue;
    const eligible = nodes.find((node) => assignIfEligible(state, egressIP, address, node));
    const [first] = nodes;
    if (first === undefined) continue;
    adopted.set(address, eligible ?? first);
    // An ineligible node is adopted, too: then the move away from it is reported with its reason.
    if (eligible === undefined) state.assign(egressIP, address, first, '');
  }
  egressIP.adopted = adopted;
}

/** Whether a decision gives the address to another EgressIP; its status alone does not count. */
function isOwnedByAnother(state: State, egressIP: EgressIPState, address: string): boolean {
  const others = [...state.requesters.of(address)].filter((other) => other !== egressIP);
  return others.some(
    (other) => state.owners.get(address) === other || ownsWithoutNode(other, address),
  );
}

const ownsWithoutNode = ({ decided }: EgressIPState, address: string): boolean =>
  decided?.refusals.some(
    (refusal) =>
      refusal.address === address &&
      !['AddressInUse', 'InvalidSelector', 'DuplicateAddress'].includes(refusal.reason),
  ) === true;

/** Address → the nodes that have it, by the cloud and by the status. */
function observedNodes(
  state: State,
  egressIP: EgressIPState,
): ReadonlyMap<string, readonly string[]> {
  const found = new Map<string, string[]>();
  const add = (address: string, node: string): void => {
    if (!egressIP.requested.has(address)) return;
    found.set(address, [...(found.get(address) ?? []), node]);
  };
  if (state.cloud)
    for (const address of egressIP.requested.keys()) {
      const config = state.cloudConfigs.get(address);
      if (config?.owner === egressIP.name && !config.deleting) add(address, config.node);
    }
  for (const item of egressIP.observed?.items ?? [])
    add(parseAddress(item.egressIP)?.text ?? '', item.node);
  return found;
}

function assignIfEligible(
  state: State,
  egressIP: EgressIPState,
  address: string,
  node: string,
): boolean {
  state.assign(egressIP, address, node, '');
  if (whyNotKept(state, egressIP, address) === undefined) return true;
  state.unassign(egressIP, address);
  return false;
}

/** Why an address cannot stay on its node, or undefined. It may stay even as a host address. */
export function whyNotKept(
  state: State,
  egressIP: EgressIPState,
  text: string,
): string | undefined {
  const assignment = egressIP.assignments.get(text);
  const address = egressIP.requested.get(text);
  if (assignment === undefined) return undefined;
  if (address === undefined) return 'it is no longer in the spec';
  const node = state.node(assignment.node);
  const eligibility = eligibilityOf(egressIP, address, node);
  if (mayStay(eligibility)) return undefined;
  return `${node.name} ${explainEligibility(eligibility, node, egressIP, text, 'predicate')}`;
}

/** A node hosts one address of an EgressIP at most: the first one of the spec stays (rule E10). */
function evictFromSharedNodes(state: State, egressIP: EgressIPState): void {
  if (egressIP.assignments.size < 2) return;
  const taken = new Map<string, string>();
  for (const address of egressIP.requested.keys()) {
    const node = egressIP.assignments.get(address)?.node;
    if (node === undefined) continue;
    const other = taken.get(node);
    if (other === undefined) taken.set(node, address);
    else evict(state, egressIP, address, `${node} hosts ${other} of the same EgressIP`);
  }
}

/** Evicts an address from a draining node, or one that fails in the cloud; it may come back. */
function evictIfBetterNode(state: State, egressIP: EgressIPState, address: string): void {
  const node = egressIP.assignments.get(address)?.node;
  if (node === undefined) return;
  // It would get no node again, so a drained node keeps its label for it.
  if (blockerOf(state, address) !== undefined) return;
  if (mustStayForNow(egressIP, address)) return void state.cycle.toReconsider.add(egressIP);
  const { drainReason } = state.node(node);
  // A plan for assist predicts no move that the labels cannot bring about.
  if (drainReason !== '' && state.reading === 'obeyed' && isUnsteerable(state, egressIP)) return;
  if (drainReason !== '') {
    const because = `${node} is drained: ${describeDrain(drainReason)}`;
    return evict(state, egressIP, address, because, true);
  }
  const failure = failureOf(state, egressIP, address);
  if (failure === undefined) return;
  recordRefusal(state, egressIP, address, node);
  evict(state, egressIP, address, failure, true);
}

export function evict(
  state: State,
  egressIP: EgressIPState,
  address: string,
  because: string,
  mayReturn = false,
): void {
  const { node: from, previous } = egressIP.assignments.get(address) ?? { node: '', previous: '' };
  if (!egressIP.evictions.has(address))
    egressIP.evictions.set(address, { from, previous, because, mayReturn });
  state.unassign(egressIP, address);
  state.enqueueRequesters(address, egressIP.causes[0], egressIP);
}

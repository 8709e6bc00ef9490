/** Finds nodes for the unassigned addresses of an EgressIP, or the reason why there is none. */
import type { Address } from '../../../core/address.ts';
import type { Refusal, RefusalReason } from '../../../core/events/decision.ts';
import type { EgressIPState, NodeState } from '../state/entities.ts';
import type { State } from '../state/state.ts';
import { assignNew, clearAwaitingBetterNode } from './assign.ts';
import { candidatesForEach, nodesWithNetwork } from './candidates.ts';
import { makeRoom } from './exchange.ts';
import { match } from './match.ts';
import { blockerOf, lastNodeOf, ownerOf } from './ownership.ts';
import { takenBy } from './taken.ts';

export function place(state: State, egressIP: EgressIPState): void {
  egressIP.awaitingProbe.clear();
  clearAwaitingBetterNode(egressIP);
  const open: Address[] = [];
  for (const address of egressIP.requested.values())
    if (!egressIP.assignments.has(address.text) && mayBePlaced(state, egressIP, address))
      open.push(address);
  const nodes = matchNodes(state, egressIP, open);
  open.forEach(({ text }, index) => {
    const node = nodes[index]?.name;
    if (node !== undefined) assignNew(state, egressIP, text, node, lastNodeOf(egressIP, text));
  });
  // The built-in controller moves no address for the sake of another.
  const makesRoom = state.cloud && state.roles.chooses === 'sluice';
  for (const address of open.filter(({ text }) => !egressIP.assignments.has(text))) {
    if (makesRoom && makeRoom(state, egressIP, address)) egressIP.refusals.delete(address.text);
    else if (!keepForNow(state, egressIP, address))
      refuse(egressIP, address.text, reasonFor(state, egressIP, address));
  }
  for (const { untilMs, address } of egressIP.cooldowns)
    if (untilMs > state.nowMs) state.setTimer(untilMs, address);
  if (egressIP.isWaiting) egressIP.group?.waiting.add(egressIP);
  else egressIP.group?.waiting.delete(egressIP);
  state.cycle.toEmit.add(egressIP);
}

/** Whether the address may have a node at all. Otherwise it is refused, or waits for a probe. */
function mayBePlaced(state: State, egressIP: EgressIPState, { text }: Address): boolean {
  const owner = ownerOf(state, text);
  if (owner !== undefined && owner !== egressIP)
    return refuse(egressIP, text, 'AddressInUse', { egressIP: owner.name });
  const blocker = blockerOf(state, text);
  if (blocker !== undefined) return refuse(egressIP, text, 'HostConflict', { node: blocker.name });
  // An owner keeps its address although a node lists it as its own since then.
  const taken = state.owners.has(text) ? undefined : takenBy(state, egressIP, text);
  if (taken?.heldUntilMs !== undefined) state.setTimer(taken.heldUntilMs, text);
  if (taken !== undefined) return refuse(egressIP, text, 'HostConflict', taken);
  // For the sake of balance a new address waits for the first probes, which take a second or so.
  if (egressIP.evictions.has(text) || (egressIP.group?.awaited ?? 0) === 0) return true;
  egressIP.awaitingProbe.add(text);
  return false;
}

/**
 * A node for each address, or undefined. An address that would leave a draining or failing node but
 * finds no other stays there. No other address of the EgressIP may take that node, otherwise the
 * two would keep changing places.
 */
function matchNodes(
  state: State,
  egressIP: EgressIPState,
  open: readonly Address[],
): readonly (NodeState | undefined)[] {
  let choices = candidatesForEach(state, egressIP, open);
  for (;;) {
    const nodes = match(choices);
    if (!nodes.includes(undefined)) return nodes;
    const staying = open.filter((_, index) => nodes[index] === undefined);
    const evictions = staying.map(({ text }) => egressIP.evictions.get(text));
    const kept = new Set(
      evictions.map((eviction) => (eviction?.mayReturn === true ? eviction.from : '')),
    );
    if (!nodes.some((node) => node !== undefined && kept.has(node.name))) return nodes;
    choices = choices.map((candidates) => candidates.filter(({ node }) => !kept.has(node.name)));
  }
}

/** EgressIPs that lost a node in this cycle are placed before those that never had one. */
export function isDisplaced(egressIP: EgressIPState): boolean {
  for (const address of egressIP.evictions.keys())
    if (egressIP.requested.has(address) && !egressIP.assignments.has(address)) return true;
  return false;
}

/**
 * Leaves an address on the node that it should leave while a probe of the other nodes is awaited,
 * so that it is never without a node (rule E22); or while its node is draining or fails in the
 * cloud and no other node can take it.
 */
function keepForNow(state: State, egressIP: EgressIPState, { text }: Address): boolean {
  const eviction = egressIP.evictions.get(text);
  const { awaited: unprobed = 0, suspected = 0 } = egressIP.group ?? {};
  const awaited = unprobed > 0 || (suspected > 0 && !state.isProberIsolated);
  if (eviction === undefined || !(awaited || eviction.mayReturn)) return false;
  const others = [...egressIP.assignments.values()];
  if (eviction.from === '' || others.some(({ node }) => node === eviction.from)) return false;
  egressIP.evictions.delete(text);
  (awaited ? egressIP.awaitingProbe : egressIP.awaitingBetterNode).add(text);
  state.assign(egressIP, text, eviction.from, eviction.previous);
  return true;
}

export function refuse(
  egressIP: EgressIPState,
  address: string,
  reason: RefusalReason,
  by: Partial<Omit<Refusal, 'address' | 'reason' | 'previous'>> = {},
): false {
  const previous = lastNodeOf(egressIP, address);
  const refusal: Refusal = { address, reason, node: '', egressIP: '', ...by, previous };
  egressIP.refusals.set(address, refusal);
  return false;
}

/** The first condition that no node meets. */
export function reasonFor(state: State, egressIP: EgressIPState, address: Address): RefusalReason {
  const group = egressIP.group;
  if (group?.selector.problem !== undefined) return 'InvalidSelector';
  if (group === undefined || group.matching === 0) return 'NoMatchingNode';
  if (group.usable === 0) return 'NoAvailableNode';
  const nodes = nodesWithNetwork(state, egressIP, address);
  if (nodes.length === 0) return 'NoNetwork';
  const taken = new Set([...egressIP.assignments.values()].map(({ node }) => node));
  return nodes.every(({ name }) => taken.has(name)) ? 'NeedsAnotherNode' : 'NodesFull';
}

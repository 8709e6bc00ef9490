/** What the cloud reports about addresses, and which nodes failed there (rules C4 and C5). */
import { addressOfCloudName } from '../../../core/cloud-private-ip.ts';
import type { CloudFailure, Cooldown } from '../../../core/events/decision.ts';
import type { Cause } from '../../../core/events/event.ts';
import type { CloudPrivateIPConfig } from '../../../core/events/fact.ts';
import type { Decided, EgressIPState, Failure } from './entities.ts';
import type { State } from './state.ts';

/** The cloud controller retries by itself; after this time a failure counts. */
const FAILURE_GRACE_MS = 5_000;
/** A request that the cloud has not answered for this long is reported. */
const UNANSWERED_MS = 60_000;
/** How long a node that failed for an address is not chosen for it again. */
const COOLDOWN_MS = 15 * 60_000;

/** Applies a CloudPrivateIPConfig, or its deletion. */
export function observeCloudPrivateIPConfig(
  state: State,
  name: string,
  config: CloudPrivateIPConfig | undefined,
  atMs: number,
  cause: Cause,
): void {
  const address = addressOfCloudName(name);
  if (address === undefined) return;
  const { text, family } = address;
  const before = nodesOf(state.cloudConfigs.get(text));
  if (config === undefined) state.cloudConfigs.delete(text);
  else state.cloudConfigs.set(text, config);
  if (config === undefined)
    for (const egressIP of state.requesters.of(text)) egressIP.releasedMs = atMs;
  const now = nodesOf(config);
  const left = before.filter((node) => !now.includes(node));
  for (const node of left) removeFrom(state, node, text);
  for (const node of now) state.node(node).cloudAddresses.set(text, family);
  for (const node of left) state.enqueueWaitingFor(node, cause);
  observeFailure(state, text, config, atMs);
  state.enqueueRequesters(text, cause);
}

function removeFrom(state: State, node: string, address: string): void {
  const nodeState = state.node(node);
  nodeState.cloudAddresses.delete(address);
  // A deleted node is forgotten once the cloud has released its addresses.
  if (!nodeState.exists) state.cycle.nodesToEmit.add(nodeState);
}

/** The node that has the address in the cloud, and the one that should. */
function nodesOf(config: CloudPrivateIPConfig | undefined): readonly string[] {
  if (config === undefined) return [];
  return [...new Set([config.node, config.statusNode])].filter((node) => node !== '');
}

/** Remembers since when the cloud has refused an address on its node, or has not answered. */
function observeFailure(
  state: State,
  address: string,
  config: CloudPrivateIPConfig | undefined,
  atMs: number,
): void {
  if (config === undefined || config.deleting || isConfirmed(config))
    return void state.failures.delete(address);
  const { node } = config;
  const unanswered = config.assigned !== 'False' || config.statusNode !== node;
  const before = state.failures.get(address);
  const known = before?.node === node ? before : undefined;
  const why = errorOf(config, known);
  if (known?.unanswered === unanswered) {
    if (unanswered) state.failures.set(address, { ...known, why });
    return;
  }
  const sinceMs = known?.sinceMs ?? atMs;
  const failedMs = config.sinceMs > 0 ? Math.min(config.sinceMs, atMs) : atMs;
  const countsFromMs = unanswered ? sinceMs + UNANSWERED_MS : failedMs + FAILURE_GRACE_MS;
  const failure: Failure = { node, countsFromMs, why, sinceMs, unanswered };
  state.failures.set(address, failure);
  state.setTimer(failure.countsFromMs, address);
}

/** The last error of the cloud. It stays while the cloud controller tries again. */
function errorOf({ assigned, message }: CloudPrivateIPConfig, known: Failure | undefined): string {
  if (assigned === 'False') return message;
  return assigned === 'Unknown' ? (known?.why ?? '') : '';
}

const isConfirmed = ({ assigned, node, statusNode }: CloudPrivateIPConfig): boolean =>
  assigned === 'True' && statusNode === node;

/** Why the cloud cannot assign the address to its node, once that counts; else undefined. */
export function failureOf(
  state: State,
  egressIP: EgressIPState,
  address: string,
): string | undefined {
  const failure = state.failures.get(address);
  if (failure === undefined || failure.node !== egressIP.assignments.get(address)?.node)
    return undefined;
  if (failure.countsFromMs > state.nowMs || failure.unanswered) return undefined;
  const why = failure.why === '' ? '' : ` (${failure.why})`;
  return `the cloud cannot assign it on ${failure.node}${why}`;
}

/** The cloud refuses the address on its node: the node is not chosen for it for a while. */
export function recordRefusal(
  state: State,
  egressIP: EgressIPState,
  address: string,
  node: string,
): void {
  addFailure(egressIP, address, node);
  if (inCooldown(state, egressIP, address, node)) return;
  const untilMs = state.nowMs + COOLDOWN_MS;
  const others = egressIP.cooldowns.filter((one) => !isOf(one, address, node));
  egressIP.cooldowns = [...others, { address, node, untilMs }];
  state.setTimer(untilMs, address);
}

function addFailure(egressIP: EgressIPState, address: string, node: string): void {
  if (!egressIP.cloudFailures.some((one) => isOf(one, address, node)))
    egressIP.cloudFailures = [...egressIP.cloudFailures, { address, node }];
}

/** Ends the failure and the cooldown of the address on this node. */
export function forgetFailure(egressIP: EgressIPState, address: string, node: string): void {
  const { cooldowns, cloudFailures } = egressIP;
  if (cooldowns.length + cloudFailures.length === 0) return;
  egressIP.cooldowns = cooldowns.filter((one) => !isOf(one, address, node));
  egressIP.cloudFailures = cloudFailures.filter((one) => !isOf(one, address, node));
}

export const isOf = (one: CloudFailure | Cooldown, address: string, node: string): boolean =>
  one.address === address && one.node === node;

export function inCooldown(
  state: State,
  egressIP: EgressIPState,
  address: string,
  node: string,
): boolean {
  return egressIP.cooldowns.some((one) => isOf(one, address, node) && one.untilMs > state.nowMs);
}

/** Whether the address is still assigned to the node on which it failed. */
export const isOnOwnNode = (egressIP: EgressIPState, { address, node }: CloudFailure): boolean =>
  egressIP.assignments.get(address)?.node === node;

/** A request that the cloud does not answer is a failure, but not of the node: no cooldown. */
export function observeUnanswered(state: State, egressIP: EgressIPState): void {
  if (state.failures.size === 0) return;
  for (const [address, { node }] of egressIP.assignments) {
    const failure = state.failures.get(address);
    if (failure?.node !== node) continue;
    // An address has one timer, the earliest: this one may have been replaced.
    if (failure.countsFromMs > state.nowMs) state.setTimer(failure.countsFromMs, address);
    else if (failure.unanswered) addFailure(egressIP, address, node);
  }
}

/** Forgets the failures of addresses that have another node by now, or that the cloud confirms. */
export function forgetConfirmed(state: State, egressIP: EgressIPState): void {
  for (const failure of egressIP.cloudFailures) {
    const { address, node } = failure;
    // An evicted address has no node for the moment, and may return.
    const now = egressIP.assignments.get(address)?.node;
    const config = state.cloudConfigs.get(address);
    if (now === node && config?.node === node && isConfirmed(config))
      forgetFailure(egressIP, address, node);
    else if (now !== node && !egressIP.evictions.has(address))
      egressIP.cloudFailures = egressIP.cloudFailures.filter((one) => one !== failure);
  }
}

/** The failures in a decision. Earlier releases store each as a cooldown on the address's node. */
export function failuresIn(decided: Decided): readonly CloudFailure[] {
  const { cloudFailures = [], cooldowns, placements } = decided;
  if (cloudFailures.length > 0 || cooldowns.length === 0) return cloudFailures;
  return cooldowns
    .filter((one) => placements.some(({ address, node }) => isOf(one, address, node)))
    .map(({ address, node }) => ({ address, node }));
}

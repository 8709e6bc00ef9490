/**
 * Reports addresses that the cloud does not assign to their node while no other node can take them:
 * the decision has a node for them, the cluster has none. Each one is reported once.
 */
import type { CloudFailure, Cooldown } from '../../../core/events/decision.ts';
import type { KubeEvent } from '../../../core/events/kube-event.ts';
import { failuresIn, isOf, isOnOwnNode } from '../state/cloud.ts';
import type { EgressIPState } from '../state/entities.ts';
import type { State } from '../state/state.ts';

/** The cooldowns that a restart must know. */
export const cooldownsOf = (state: State, egressIP: EgressIPState): readonly Cooldown[] =>
  egressIP.cooldowns.filter(({ untilMs }) => untilMs > state.nowMs);

/** The addresses that fail on the node that they have now. */
export const failuresOf = (egressIP: EgressIPState): readonly CloudFailure[] =>
  onOwnNodes(egressIP, egressIP.cloudFailures);

/** Those that the last decision reported, and that are still on that node. */
const reportedFailures = (egressIP: EgressIPState): readonly CloudFailure[] =>
  egressIP.decided === undefined ? [] : onOwnNodes(egressIP, failuresIn(egressIP.decided));

const onOwnNodes = (
  egressIP: EgressIPState,
  failures: readonly CloudFailure[],
): readonly CloudFailure[] =>
  failures.length === 0 ? failures : failures.filter((one) => isOnOwnNode(egressIP, one));

const without = (
  failures: readonly CloudFailure[],
  others: readonly CloudFailure[],
): readonly CloudFailure[] =>
  failures.filter(({ address, node }) => !others.some((one) => isOf(one, address, node)));

export function areFailuresReported(egressIP: EgressIPState): boolean {
  const [now, reported] = [failuresOf(egressIP), reportedFailures(egressIP)];
  return now.length === reported.length && without(now, reported).length === 0;
}

/** The reported failures that are over, a sentence each. */
export function describeRecovered(egressIP: EgressIPState): readonly string[] {
  return without(reportedFailures(egressIP), failuresOf(egressIP)).map(
    ({ address, node }) => `${address} is now assigned in the cloud on ${node}`,
  );
}

/** A Warning for each new failure. */
export function failureEvents(state: State, egressIP: EgressIPState): readonly KubeEvent[] {
  return without(failuresOf(egressIP), reportedFailures(egressIP)).map(({ address, node }) => ({
    reason: 'CloudAssignmentFailed',
    type: 'Warning',
    note: `${address} is not assigned: ${explainFailure(state, address, node)}`,
  }));
}

function explainFailure(state: State, address: string, node: string): string {
  const failure = state.failures.get(address);
  if (failure?.unanswered === true) {
    const hint = failure.why === '' ? 'is its controller running?' : `last error: ${failure.why}`;
    return `the cloud has not confirmed it on ${node} for a minute; ${hint}`;
  }
  const why = failure === undefined || failure.why === '' ? '' : ` (${failure.why})`;
  return `the cloud refuses it on ${node}${why}, and no other node can take it`;
}

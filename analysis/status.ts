/** Each address of each EgressIP: the node that was decided, the node in the status, and why. */
import type { Probing } from '../core/events/fact.ts';
import type { EgressIPState } from '../services/assigner/state/entities.ts';
import { PEACE_MS } from '../services/publisher/state/conflict.ts';
import {
  type AddressStatus,
  addressStatuses,
  awaitsMark,
  isFine,
  isolationOf,
  isOnlyAgainstCloud,
  isPublished,
  isWritten,
  outcomeOf,
  unwrittenReason,
} from './account.ts';
import type { AssignmentHistory } from './assignment-history.ts';
import type { Snapshot } from './snapshot.ts';
import { describeState, explainState, stateOf } from './why/address-state.ts';

export { type Chooser, chooserIn, type LabelReport, labelReports } from './why/assist.ts';
export type { BuiltInProblem } from './built-in/built-in-problem.ts';
export { builtInProblems, failoverIn, isWithoutSluice } from './built-in/built-in.ts';

/** `other keeps changing the status`, or '' when that was long ago. */
function conflictOf(snapshot: Snapshot, name: string, nowMs: number): string {
  const writer = outcomeOf(snapshot, name)?.conflictingWriter ?? '';
  const atMs = snapshot.latest('publisher', 'egressip', name)?.atMs ?? 0;
  return writer === '' || nowMs - atMs >= PEACE_MS ? '' : `${writer} keeps changing the status`;
}

export interface AddressReport {
  readonly address: string;
  /** '' = none. */
  readonly node: string;
  readonly previous: string;
  readonly sinceMs: number | undefined;
  /** `Placed`, `NoAvailableNode (1 not ready)`. */
  readonly state: string;
  /** Half a sentence. */
  readonly reason: string;
  /** The node that the status in the cluster has, or ''. */
  readonly statusNode: string;
  /** Present while that node is not ready, unreachable or gone. */
  readonly nodeDown?: true;
  /** What its CloudPrivateIPConfig says against the status, if nothing else is wrong. */
  readonly cloudFault?: string;
  /** Whether the status is as decided. */
  readonly written: boolean;
  /** Sluice is in shadow mode and does not write this status. */
  readonly shadow: boolean;
  /** Whether the cluster has it where it belongs, on a node that is not down. */
  readonly fine: boolean;
}

export interface EgressIPReport {
  readonly name: string;
  readonly selector: string;
  /** 0 = none. */
  readonly mark: number;
  readonly addresses: readonly AddressReport[];
}

export interface StatusReport {
  readonly egressIPs: readonly EgressIPReport[];
  /** Every address is on its node, in the cluster too. */
  readonly fine: boolean;
  /** Undefined until the watcher has listed the cluster. */
  readonly probing: Probing | undefined;
  /** Why results of probes are ignored, or ''. */
  readonly isolated: string;
  /** Nodes whose failure takes longer to detect, because their own address does not answer. */
  readonly hostsSilent: readonly string[];
  /** How many EgressIPs do not have the status that was decided. */
  readonly pendingWrites: number;
  /** Whether the last write of some EgressIP failed. */
  readonly failing: boolean;
}

/** The node answers, but its own address does not. */
export function isHostSilent(snapshot: Snapshot, node: string): boolean {
  const event = snapshot.latest('watcher', 'probe', node)?.event;
  return event?.kind === 'ReachabilityObserved' && event.reachable && event.hostSilent === true;
}

/** With `previous` and `sinceMs`, which the last events alone do not show. */
export function withHistory(egressIP: EgressIPReport, history: AssignmentHistory): EgressIPReport {
  const addresses = egressIP.addresses.map((one) => {
    const assignment = history.of(egressIP.name, one.address);
    return { ...one, previous: assignment?.previous ?? '', sinceMs: assignment?.sinceMs };
  });
  return { ...egressIP, addresses };
}

export function statusOf(snapshot: Snapshot, nowMs: number): StatusReport {
  const egressIPs = [...snapshot.assigner.egressIPs.values()]
    .filter(({ observed }) => observed !== undefined)
    .sort((a, b) => compareNames(a.name, b.name));
  const outcomes = egressIPs.map(({ name }) => outcomeOf(snapshot, name));
  const reports = egressIPs.map((egressIP) => ({
    name: egressIP.name,
    selector: egressIP.group?.selector.description ?? '',
    mark: egressIP.decided?.mark ?? 0,
    addresses: addressReports(snapshot, egressIP, nowMs),
  }));
  return {
    egressIPs: reports,
    fine: reports.every(({ addresses }) => addresses.every(({ fine }) => fine)),
    probing: snapshot.assigner.probing,
    isolated: isolationOf(snapshot),
    hostsSilent: [...snapshot.assigner.nodes.keys()]
      .filter((name) => isHostSilent(snapshot, name))
      .sort(compareNames),
    pendingWrites: egressIPs.filter(
      (egressIP, index) =>
        !isPublished(egressIP) && !awaitsMark(egressIP) && outcomes[index]?.shadow !== true,
    ).length,
    failing: outcomes.some((outcome) => outcome !== undefined && outcome.failure !== ''),
  };
}

/** `worker-2` before `worker-10`. */
const collator = new Intl.Collator('en', { numeric: true });
export const compareNames = (a: string, b: string): number => collator.compare(a, b);

export function addressReports(
  snapshot: Snapshot,
  egressIP: EgressIPState,
  nowMs: number,
): readonly AddressReport[] {
  const conflict = conflictOf(snapshot, egressIP.name, nowMs);
  return [...addressStatuses(snapshot, egressIP.name)].map(([address, status]) => {
    const state = stateOf(egressIP, address);
    const written = isWritten(status);
    const unwritten = status.shadow ? 'Shadow' : 'Pending';
    const { nodeDown, cloudFault } = status;
    const fault = nodeDown === '' ? cloudFault && 'CloudDisagrees' : 'NodeDown';
    const obstacle = written ? fault : unwritten;
    const description =
      (state.kind === 'placed' && obstacle) || describeState(snapshot, egressIP, state);
    const reasons = [
      state.kind === 'placed' ? '' : explainState(snapshot.assigner, egressIP, state),
      written ? nodeDown || cloudFault : unwrittenReason(status, nowMs),
      conflict,
    ];
    const remark = written ? nodeDown || cloudFault || conflict : whereStill(status);
    return {
      address,
      node: status.decided,
      statusNode: status.actual,
      ...(nodeDown !== '' && { nodeDown: true }),
      ...(isOnlyAgainstCloud(status) && { cloudFault }),
      previous: '',
      sinceMs: undefined,
      state: remark === '' ? description : `${description}: ${remark}`,
      reason: reasons.filter((reason) => reason !== '').join('; '),
      written,
      shadow: status.shadow,
      fine: isFine(status),
    };
  });
}

function whereStill(status: AddressStatus): string {
  if (status.actual !== '') return `still on ${status.actual}`;
  return status.awaitsMark ? 'awaits its mark' : (status.failedRelease ?? 'not in the status yet');
}

/** The addresses that a node hosts, each with its EgressIP. */
export const addressesOn = (snapshot: Snapshot, node: string): ReadonlyMap<string, string> =>
  new Map(
    [...(snapshot.assigner.nodes.get(node)?.assigned ?? [])].map(([address, { name }]) => [
      address,
      name,
    ]),
  );

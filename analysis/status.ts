/** Each address of each EgressIP: the node that was decided, the node in the status, and why. */
import { parseAddress } from '../core/address.ts';
import { must } from '../core/assert.ts';
import type { Probing } from '../core/events/fact.ts';
import type { Outcome } from '../core/events/outcome.ts';
import { RETRY_MS } from '../core/events/write-failure.ts';
import { moment } from '../core/sentences.ts';
import type { EgressIPState } from '../services/assigner/state/entities.ts';
import type { State } from '../services/assigner/state/state.ts';
import { PEACE_MS } from '../services/publisher/state/conflict.ts';
import type { AssignmentHistory } from './assignment-history.ts';
import { whyDown } from './installation.ts';
import type { Snapshot } from './snapshot.ts';
import { addressesOf, describeState, explainState, stateOf } from './why/address-state.ts';

export { type Chooser, chooserOf, type LabelReport, labelReports } from './why/assist.ts';

export interface AddressStatus {
  /** The node that was decided, or ''. */
  readonly decided: string;
  /** The node that the status has, or ''. */
  readonly actual: string;
  /** `worker-1 is unreachable`, of the node that the status has, or ''. */
  readonly nodeDown: string;
  /** Sluice is in shadow mode and does not write this status. */
  readonly shadow: boolean;
  /** Why the last write failed, or ''. */
  readonly failure: string;
  /** When it is tried again, in milliseconds since 1970. */
  readonly retryAtMs: number;
  readonly decidedMs: number;
}

/** A write may take this long before it is reported. */
export const GRACE_MS = 10_000;

export type Published = Extract<Outcome, { kind: 'EgressIPPublished' }>;

function outcomeOf(snapshot: Snapshot, name: string): Published | undefined {
  const event = snapshot.latest('publisher', 'egressip', name)?.event;
  return event?.kind === 'EgressIPPublished' ? event : undefined;
}

/** `other keeps changing the status`, or '' when that was long ago. */
function conflictOf(snapshot: Snapshot, name: string, nowMs: number): string {
  const writer = outcomeOf(snapshot, name)?.conflictingWriter ?? '';
  const atMs = snapshot.latest('publisher', 'egressip', name)?.atMs ?? 0;
  return writer === '' || nowMs - atMs >= PEACE_MS ? '' : `${writer} keeps changing the status`;
}

/** By address, for everything that an existing EgressIP lists. */
export function addressStatuses(
  snapshot: Snapshot,
  name: string,
): ReadonlyMap<string, AddressStatus> {
  const egressIP = must(snapshot.assigner.egressIPs.get(name), `EgressIP ${name}`);
  const decidedMs = snapshot.latest('assigner', 'egressip', name)?.atMs ?? 0;
  return statusesOf(snapshot.assigner, egressIP, outcomeOf(snapshot, name), decidedMs);
}

/** The same from its last decision, of `decidedMs`, and the last outcome. */
export function statusesOf(
  assigner: State,
  egressIP: EgressIPState,
  outcome: Published | undefined,
  decidedMs: number,
): ReadonlyMap<string, AddressStatus> {
  const placements = egressIP.decided?.placements ?? [];
  const decided = new Map(placements.map(({ address, node }) => [address, node]));
  const actual = nodesInStatus(egressIP);
  const common = {
    shadow: outcome?.shadow === true,
    failure: outcome?.failure ?? '',
    retryAtMs: outcome?.retryAtMs ?? 0,
    decidedMs,
  };
  return new Map(
    addressesOf(egressIP).map((address) => {
      const nodes = { decided: decided.get(address) ?? '', actual: actual.get(address) ?? '' };
      const down = whyDown(assigner, nodes.actual);
      return [address, { ...nodes, nodeDown: down && `${nodes.actual} ${down}`, ...common }];
    }),
  );
}

const nodesInStatus = ({ observed }: EgressIPState): ReadonlyMap<string, string> =>
  new Map(observed?.items.map(({ egressIP, node }) => [parseAddress(egressIP)?.text ?? '', node]));

export const isWritten = ({ decided, actual }: AddressStatus): boolean => decided === actual;

/** Whether the address is on the node that was decided, or will be in a moment. */
export const isFine = (status: AddressStatus, nowMs: number): boolean =>
  status.decided !== '' && !isStranded(status) && !isOverdue(status, nowMs);

/** In shadow mode, a status that differs from the decision is up to the other controller. */
const isStranded = (status: AddressStatus): boolean =>
  status.nodeDown !== '' && (isWritten(status) || !status.shadow);

const isOverdue = (status: AddressStatus, nowMs: number): boolean =>
  !isWritten(status) &&
  !status.shadow &&
  (status.failure !== '' || nowMs - status.decidedMs > GRACE_MS);

/** `denied by policy freeze; next attempt at 10:14:20`. */
export function unwrittenReason(status: AddressStatus, nowMs: number): string {
  const { shadow, failure, retryAtMs } = status;
  if (shadow) return 'Sluice is in shadow mode and writes nothing';
  if (failure === '') return 'the status is not written yet';
  // Only the first failure is on the log, not each later attempt.
  const next =
    retryAtMs > nowMs
      ? `next attempt at ${moment(retryAtMs, nowMs)}`
      : `tried again every ${RETRY_MS / 1_000} s`;
  return `${failure}; ${next}`;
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
  /** Whether the status is as decided. */
  readonly written: boolean;
  /** Sluice is in shadow mode and does not write this status. */
  readonly shadow: boolean;
  /** Whether it has a node, and is there or will be in a moment. */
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

/** Why the log may call a dead node alive although the watcher runs, or ''. */
export function unconfirmedOf(snapshot: Snapshot): string {
  const event = snapshot.latest('watcher', 'prober', 'cluster')?.event;
  return event?.kind === 'ProberObserved' && event.isolated ? 'the prober appears isolated' : '';
}

/** With `previous` and `sinceMs`, which the last events alone do not show. */
export function withHistory(egressIP: EgressIPReport, history: AssignmentHistory): EgressIPReport {
  const addresses = egressIP.addresses.map((one) => {
    const assignment = history.of(egressIP.name, one.address);
    return { ...one, previous: assignment?.previous ?? '', sinceMs: assignment?.stored.atMs };
  });
  return { ...egressIP, addresses };
}

export function statusOf(snapshot: Snapshot, nowMs: number): StatusReport {
  const egressIPs = [...snapshot.assigner.egressIPs.values()]
    .filter(({ observed }) => observed !== undefined)
    .sort((a, b) => compareNames(a.name, b.name));
  const outcomes = egressIPs.map(({ name }) => outcomeOf(snapshot, name));
  const prober = snapshot.latest('watcher', 'prober', 'cluster')?.event;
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
    isolated: prober?.kind === 'ProberObserved' && prober.isolated ? prober.because : '',
    hostsSilent: [...snapshot.assigner.nodes.keys()]
      .filter((name) => isHostSilent(snapshot, name))
      .sort(compareNames),
    pendingWrites: egressIPs.filter(
      (egressIP, index) => !isPublished(egressIP) && outcomes[index]?.shadow !== true,
    ).length,
    failing: outcomes.some((outcome) => outcome !== undefined && outcome.failure !== ''),
  };
}

/** `worker-2` before `worker-10`. */
const collator = new Intl.Collator('en', { numeric: true });
export const compareNames = (a: string, b: string): number => collator.compare(a, b);

function addressReports(
  snapshot: Snapshot,
  egressIP: EgressIPState,
  nowMs: number,
): readonly AddressReport[] {
  const conflict = conflictOf(snapshot, egressIP.name, nowMs);
  return [...addressStatuses(snapshot, egressIP.name)].map(([address, status]) => {
    const state = stateOf(egressIP, address);
    const written = isWritten(status);
    const unwritten = status.shadow ? 'Shadow' : 'Pending';
    const { nodeDown } = status;
    const obstacle = written ? nodeDown && 'NodeDown' : unwritten;
    const description =
      (state.kind === 'placed' && obstacle) || describeState(snapshot, egressIP, state);
    const reasons = [
      state.kind === 'placed' ? '' : explainState(snapshot.assigner, egressIP, state),
      written ? nodeDown : unwrittenReason(status, nowMs),
      conflict,
    ];
    const remark = written ? nodeDown || conflict : whereStill(status);
    return {
      address,
      node: status.decided,
      statusNode: status.actual,
      ...(nodeDown !== '' && { nodeDown: true }),
      previous: '',
      sinceMs: undefined,
      state: remark === '' ? description : `${description}: ${remark}`,
      reason: reasons.filter((reason) => reason !== '').join('; '),
      written,
      shadow: status.shadow,
      fine: isFine(status, nowMs),
    };
  });
}

const whereStill = ({ actual }: AddressStatus): string =>
  actual === '' ? 'not in the status yet' : `still on ${actual}`;

/** Whether the status as a whole is as the last decision says. */
function isPublished(egressIP: EgressIPState): boolean {
  const placements = egressIP.decided?.placements ?? [];
  const nodes = nodesInStatus(egressIP);
  return (
    (egressIP.observed?.items.length ?? 0) === placements.length &&
    placements.every(({ address, node }) => nodes.get(address) === node)
  );
}

/** The addresses that a node hosts, each with its EgressIP. */
export const addressesOn = (snapshot: Snapshot, node: string): ReadonlyMap<string, string> =>
  new Map(
    [...(snapshot.assigner.nodes.get(node)?.assigned ?? [])].map(([address, { name }]) => [
      address,
      name,
    ]),
  );

/** Who fails over, and what keeps the cluster manager of OVN-Kubernetes from working. */
import { parseAddress } from '../../core/address.ts';
import { EGRESSIP_MARK, readMark, sharedMarks } from '../../core/annotations.ts';
import type { EgressIP } from '../../core/events/fact.ts';
import type { WayReported } from '../../core/events/outcome.ts';
import { list } from '../../core/sentences.ts';
import { type Failover, failoverOf, rolesOf, wayOf } from '../../core/ways.ts';
import type { Snapshot } from '../snapshot.ts';

export interface BuiltInProblem {
  readonly reason:
    | 'ManagerDown'
    | 'DuplicateMark'
    | 'InvalidMark'
    | 'MissingMark'
    | 'InvalidAddress';
  /** A warning changes no exit code. */
  readonly state: 'problem' | 'warning';
  readonly egressIPs: readonly string[];
  readonly detail: string;
  readonly advice: string;
}

export const MANAGER_REMEDY: string = 'look at the pods of ovnkube-control-plane, and at the marks';
const PAGE = '(docs/guide/pools.md)';

/** A running cluster manager has given a mark by then. The publisher may wait a minute for it. */
const MARK_MS = 90_000;

function reportIn(snapshot: Snapshot): WayReported | undefined {
  const event = snapshot.latest('publisher', 'platform', 'cluster')?.event;
  return event?.kind === 'WayReported' ? event : undefined;
}

/** The publisher of an earlier release reports nothing. Then the way of the watcher counts. */
export function failoverIn(snapshot: Snapshot): Failover {
  const report = reportIn(snapshot);
  if (report !== undefined)
    return failoverOf(wayOf(report.way, report.mode), report.held, report.builtIn);
  const event = snapshot.latest('watcher', 'platform', 'cluster')?.event;
  const beside = event?.kind === 'PlatformObserved' ? event.beside : undefined;
  return rolesOf(beside).chooses === 'built-in' ? 'assisted' : 'sluice';
}

export function builtInProblems(snapshot: Snapshot, nowMs: number): readonly BuiltInProblem[] {
  const report = reportIn(snapshot);
  const { egressIPs, roles } = snapshot.assigner;
  const all = [...egressIPs.values()].flatMap(({ observed }) => observed ?? []);
  // After a takeover it is switched off, and gives the marks again only after handing back.
  const isWaiting =
    report?.builtIn === 'off' && !wayOf(report.way, report.mode).writes.includes('statuses');
  const isNeeded = roles.marks === 'built-in' || failoverIn(snapshot) !== 'sluice';
  const isDown = isNeeded && (report?.builtIn === 'down' || report?.builtIn === 'off');
  const untilMs = isDown || isWaiting ? Infinity : nowMs - MARK_MS;
  return [
    ...(isDown ? [managerProblem(report.builtIn === 'off')] : []),
    ...duplicateMarks(all),
    ...invalidMarks(all, isNeeded || isWaiting),
    ...(isNeeded || isWaiting ? missingMarks(all, untilMs) : []),
  ];
}

function managerProblem(isOff: boolean): BuiltInProblem {
  const what = isOff ? 'runs without its EgressIP controller' : 'is down';
  const detail = `the cluster manager of OVN-Kubernetes ${what}`;
  const advice = isOff ? 'switch that controller on' : MANAGER_REMEDY;
  return { reason: 'ManagerDown', state: 'problem', egressIPs: [], detail, advice };
}

const markText = ({ annotations }: EgressIP): string | undefined => annotations[EGRESSIP_MARK];
const namesOf = (some: readonly EgressIP[]): readonly string[] => some.map(({ name }) => name);

function duplicateMarks(all: readonly EgressIP[]): readonly BuiltInProblem[] {
  return sharedMarks(all).map(([mark, sharing]): BuiltInProblem => {
    const egressIPs = namesOf(sharing.toSorted((a, b) => a.createdMs - b.createdMs));
    const detail = `${list(egressIPs)} share the mark ${mark}, so the cluster manager cannot start`;
    const newer = list(egressIPs.slice(1));
    const advice = `delete ${newer}, and create it again when the cluster manager runs ${PAGE}`;
    return { reason: 'DuplicateMark', state: 'problem', egressIPs, detail, advice };
  });
}

function invalidMarks(all: readonly EgressIP[], isNeeded: boolean): readonly BuiltInProblem[] {
  const isInvalid = (text?: string): boolean => text !== undefined && readMark(text) === undefined;
  const egressIPs = namesOf(all.filter((one) => isInvalid(markText(one))));
  if (egressIPs.length === 0 || !isNeeded) return [];
  const detail = `the cluster manager cannot start with the invalid mark of ${list(egressIPs)}`;
  const advice = `delete the EgressIP, and create it again without a mark ${PAGE}`;
  return [{ reason: 'InvalidMark', state: 'problem', egressIPs, detail, advice }];
}

/** Those created until that time should have a mark. */
function missingMarks(all: readonly EgressIP[], untilMs: number): readonly BuiltInProblem[] {
  const unmarked = all.filter((one) => markText(one) === undefined && one.addresses.length > 0);
  const isSkipped = ({ addresses }: EgressIP): boolean =>
    addresses.some((address) => parseAddress(address) === undefined);
  const skipped = namesOf(unmarked.filter(isSkipped));
  const late = namesOf(unmarked.filter((one) => !isSkipped(one) && one.createdMs <= untilMs));
  const found: readonly BuiltInProblem[] = [
    {
      reason: 'MissingMark',
      state: 'problem',
      egressIPs: late,
      detail: `no mark on ${list(late)}: a starting cluster manager may give one that is taken`,
      advice: `give each address a node, or delete the EgressIP until that manager runs ${PAGE}`,
    },
    {
      reason: 'InvalidAddress',
      state: 'warning',
      egressIPs: skipped,
      detail: `no mark on ${list(skipped)}: OVN-Kubernetes skips EgressIPs with an invalid address`,
      advice: 'correct spec.egressIPs',
    },
  ];
  return found.filter(({ egressIPs }) => egressIPs.length > 0);
}

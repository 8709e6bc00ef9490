/** Who fails over, and what keeps the cluster manager of OVN-Kubernetes from working. */
import { parseAddress } from '../../core/address.ts';
import { EGRESSIP_MARK, readMark, sharedMarks } from '../../core/annotations.ts';
import type { EgressIP } from '../../core/events/fact.ts';
import type { WayReported } from '../../core/events/outcome.ts';
import { list } from '../../core/sentences.ts';
import { type Failover, failoverOf, rolesOf, wayOf } from '../../core/ways.ts';
import type { Snapshot } from '../snapshot.ts';
import type { BuiltInProblem } from './built-in-problem.ts';
import { webhookProblems } from './webhook.ts';

export const MANAGER_REMEDY: string = 'look at the pods of ovnkube-control-plane, and at the marks';
const PAGE = '(docs/guide/pools.md)';

/** A running cluster manager has given a mark by then. It repeats a failed write within 90 s. */
const MARK_MS = 90_000;

export function reportIn(snapshot: Snapshot): WayReported | undefined {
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

/** After a takeover it is switched off, and gives the marks again only after handing back. */
const isWaiting = (report: WayReported | undefined): boolean =>
  report?.builtIn === 'off' && !wayOf(report.way, report.mode).writes.includes('statuses');

const isNeeded = (snapshot: Snapshot): boolean =>
  snapshot.assigner.roles.marks === 'built-in' || failoverIn(snapshot) !== 'sluice';

/** Whether a missing or invalid mark hinders the cluster manager. */
export const expectsMarks = (snapshot: Snapshot): boolean =>
  isNeeded(snapshot) || isWaiting(reportIn(snapshot));

export function builtInProblems(snapshot: Snapshot, nowMs: number): readonly BuiltInProblem[] {
  const report = reportIn(snapshot);
  const all = [...snapshot.assigner.egressIPs.values()].flatMap(({ observed }) => observed ?? []);
  const isDown = isNeeded(snapshot) && (report?.builtIn === 'down' || report?.builtIn === 'off');
  const webhook = report?.webhook;
  const isWebhookDown = webhook !== undefined && webhook.failure !== '';
  const untilMs = isDown || isWebhookDown || isWaiting(report) ? Infinity : nowMs - MARK_MS;
  const missing = webhook === undefined ? missingMarks : missingMarksWithWebhook;
  return [
    ...(isDown ? [managerProblem(report.builtIn === 'off')] : []),
    ...handBackProblems(snapshot),
    ...webhookProblems(webhook, nowMs),
    ...duplicateMarks(all),
    ...(expectsMarks(snapshot) ? [...invalidMarks(all), ...missing(all, untilMs)] : []),
  ];
}

function managerProblem(isOff: boolean): BuiltInProblem {
  const what = isOff ? 'runs without its EgressIP controller' : 'is down';
  const detail = `the cluster manager of OVN-Kubernetes ${what}`;
  const advice = isOff ? 'switch that controller on' : MANAGER_REMEDY;
  return { reason: 'ManagerDown', state: 'problem', egressIPs: [], detail, advice };
}

/** Pools has ended, as by a sync or a rollback, and the cluster manager has not started since. */
export function handBackProblems(snapshot: Snapshot): readonly BuiltInProblem[] {
  if (reportIn(snapshot)?.poolsLeaderMs === undefined) return [];
  if (failoverIn(snapshot) === 'sluice') return [];
  const detail = 'pools has ended without a hand-back, so its addresses do not fail over';
  const advice =
    'return to pools, or correct the selectors and restart the cluster manager ' +
    '(docs/install/change-to-assist.md)';
  return [{ reason: 'NotHandedBack', state: 'problem', egressIPs: [], detail, advice }];
}

const markText = ({ annotations }: EgressIP): string | undefined => annotations[EGRESSIP_MARK];
const namesOf = (some: readonly EgressIP[]): readonly string[] => some.map(({ name }) => name);

/** `usual` is for the EgressIPs that belong to no claim. */
function adviceFor(some: readonly EgressIP[], usual: string): string {
  const ofClaims = namesOf(some.filter(({ claim }) => claim !== undefined));
  if (ofClaims.length === 0) return `${usual} ${PAGE}`;
  const own = `delete the EgressIP ${list(ofClaims)}, not its claim: Sluice recreates it safely`;
  return `${own}${ofClaims.length < some.length ? `; for the others, ${usual}` : ''} ${PAGE}`;
}

function duplicateMarks(all: readonly EgressIP[]): readonly BuiltInProblem[] {
  return sharedMarks(all).map(([mark, sharing]): BuiltInProblem => {
    const byAge = sharing.toSorted((a, b) => a.createdMs - b.createdMs);
    const egressIPs = namesOf(byAge);
    const detail = `${list(egressIPs)} share the mark ${mark}, so the cluster manager cannot start`;
    const newer = list(namesOf(byAge.slice(1).filter(({ claim }) => claim === undefined)));
    const usual = `delete ${newer}, and create it again when the cluster manager runs`;
    const advice = adviceFor(byAge.slice(1), usual);
    return { reason: 'DuplicateMark', state: 'problem', egressIPs, detail, advice };
  });
}

function invalidMarks(all: readonly EgressIP[]): readonly BuiltInProblem[] {
  const isInvalid = (text?: string): boolean => text !== undefined && readMark(text) === undefined;
  const invalid = all.filter((one) => isInvalid(markText(one)));
  const egressIPs = namesOf(invalid);
  if (egressIPs.length === 0) return [];
  const detail = `the cluster manager cannot start with the invalid mark of ${list(egressIPs)}`;
  const advice = adviceFor(invalid, 'delete the EgressIP, and create it again without a mark');
  return [{ reason: 'InvalidMark', state: 'problem', egressIPs, detail, advice }];
}

const hasPlaceholders = ({ placeholders, addresses }: EgressIP): boolean =>
  placeholders === addresses.length;

/** A starting manager must mark each of them, and cannot while the webhook is down. */
function missingMarksWithWebhook(
  all: readonly EgressIP[],
  untilMs: number,
): readonly BuiltInProblem[] {
  const egressIPs = namesOf(
    all.filter((one) => markText(one) === undefined && one.createdMs <= untilMs),
  );
  if (egressIPs.length === 0) return [];
  const risk = 'the cluster manager cannot start while the webhook is down';
  const detail = `no mark on ${list(egressIPs)}: ${risk}`;
  const advice =
    'repair the webhook and that manager, or delete the EgressIP (docs/operate/alerts.md)';
  return [{ reason: 'MissingMark', state: 'problem', egressIPs, detail, advice }];
}

/** Those created until that time should have a mark. */
function missingMarks(all: readonly EgressIP[], untilMs: number): readonly BuiltInProblem[] {
  // Releases before 1.1 give none, and while no mark is taken, none can be given twice.
  if (all.every((one) => markText(one) === undefined)) return [];
  const unmarked = all.filter((one) => markText(one) === undefined && one.addresses.length > 0);
  const isSkipped = ({ addresses }: EgressIP): boolean =>
    addresses.some((address) => parseAddress(address) === undefined);
  const skipped = namesOf(unmarked.filter(isSkipped));
  // A start marks it properly, and creating it again would only cut its traffic.
  const isPlacedClaim = ({ claim, items, addresses }: EgressIP): boolean =>
    claim !== undefined && items.length === addresses.length;
  const due = unmarked.filter(
    (one) => !isSkipped(one) && !isPlacedClaim(one) && one.createdMs <= untilMs,
  );
  const waiting = namesOf(due.filter(hasPlaceholders));
  const exposed = due.filter((one) => !hasPlaceholders(one));
  const late = namesOf(exposed);
  const found: readonly BuiltInProblem[] = [
    {
      reason: 'MissingMark',
      state: 'problem',
      egressIPs: late,
      detail: `no mark on ${list(late)}: a starting cluster manager may give one that is taken`,
      advice: adviceFor(
        exposed,
        'give each address a node, or delete the EgressIP until that manager runs',
      ),
    },
    {
      reason: 'MissingMark',
      state: 'problem',
      egressIPs: waiting,
      detail: `no mark on ${list(waiting)}: the addresses get no node before it`,
      advice: `see that the cluster manager runs, and that builtIn.users names it ${PAGE}`,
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

/** The objects of the cluster show that the built-in controller works alone. */
export const isWithoutSluice = (snapshot: Snapshot): boolean =>
  !snapshot.knows('components') && snapshot.knows('way') && failoverIn(snapshot) === 'built-in';

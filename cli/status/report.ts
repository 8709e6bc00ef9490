/** Everything that `sluice status` shows: from the log, and from the components themselves. */
import type { CopyStatus } from '../../adapters/nats/services.ts';
import { isListed, isolationOf, unconfirmedOf } from '../../analysis/account.ts';
import { unevenPools } from '../../analysis/balance.ts';
import { type HeadroomReport, isAssured, outlookOf } from '../../analysis/headroom.ts';
import { type Maintenance, maintenanceOf } from '../../analysis/nodes.ts';
import {
  aboutEgressIPs,
  isWell,
  type LastEvents,
  lastEventsOf,
  type Problem,
  problemsOf,
  type Topic,
  type Unchecked,
  uncheckedIn,
  unprocessed,
} from '../../analysis/problems.ts';
import type { Snapshot } from '../../analysis/snapshot.ts';
import {
  type BuiltInProblem,
  builtInProblems,
  type Chooser,
  chooserIn,
  type EgressIPReport,
  failoverIn,
  type LabelReport,
  labelReports,
  statusOf,
  type StatusReport,
} from '../../analysis/status.ts';
import { type NextSteps, nextStepsOf, usesBgp } from '../../analysis/next-steps.ts';
import { type SelectionReport, selectionReportOf } from '../../analysis/why.ts';
import type { ServiceName, StoredEvent } from '../../core/events/event.ts';
import { didYouMean } from '../../core/names.ts';
import type { Failover } from '../../core/ways.ts';
import type { RefusedPods } from '../../core/undefined-request.ts';
import {
  type ComponentNow,
  type Components,
  leaderOf,
  withIsolation,
} from '../shared/components.ts';
import { exit, Failure } from '../shared/failure.ts';
import { addressIn } from '../shared/object-name.ts';
import { type BgpReport, bgpReportOf } from './bgp.ts';
import { type Recent, RecentReader } from './recent.ts';
import { SinceReader } from './since.ts';

export interface Report
  extends Pick<StatusReport, 'egressIPs' | 'hostsSilent' | 'isolated' | 'probing'>,
    Pick<Components, 'unconfirmed' | 'canMove' | 'note'> {
  /** Nothing that the report has is a problem. */
  readonly fine: boolean;
  readonly knows: Snapshot['knows'];
  /** False = `egressIPs` may lack some that exist. */
  readonly hasAllEgressIPs: boolean;
  readonly unchecked: readonly Unchecked[];
  /** Undefined where there is a problem, or no traffic to follow. */
  readonly next: NextSteps | undefined;
  /** How many addresses are fine, and not in `egressIPs` because they were not read. */
  readonly unread: number;
  /** With a filter, those of the chosen addresses and of the components. */
  readonly problems: readonly Problem[];
  /** How many events all components have written. */
  readonly events: number;
  /** When the components were asked, in milliseconds since 1970. */
  readonly checkedMs: number;
  readonly components: readonly ComponentReport[];
  /** Sentences about components that do not work. */
  readonly warnings: readonly string[];
  readonly chosenBy: Chooser;
  readonly failover: Failover;
  /** With a filter, those of the chosen EgressIPs. */
  readonly builtInProblems: readonly BuiltInProblem[];
  /** Assist: nodes whose label is removed, or should be. */
  readonly labels: readonly LabelReport[];
  readonly maintenance: readonly Maintenance[];
  /** Half a sentence for each pool that `sluice rebalance` would change. */
  readonly uneven: readonly string[];
  /** Undefined until the watcher has listed the whole cluster. */
  readonly headroom: HeadroomReport | undefined;
  /** Undefined where BGP routing is not used. */
  readonly bgp: BgpReport | undefined;
  /** It has only some addresses, and neither headroom nor BGP routing. */
  readonly isFiltered: boolean;
  readonly selectors: SelectionReport;
  /** Undefined = the past is unknown, or is not printed. */
  readonly recent?: Recent | undefined;
}

/** What the report says about one topic, for people. */
export interface SummaryLine {
  readonly topic:
    | Topic
    | 'HEADROOM'
    | 'BALANCE'
    | 'VERDICT'
    | 'WARNING'
    | 'NOTE'
    | 'RECENT'
    | 'CHECKED'
    | 'NEXT';
  readonly text: string;
  /** A warning does not change the exit code. */
  readonly state: 'problem' | 'warning' | 'fine' | 'neutral';
}

/** Which addresses the report has: those of these EgressIPs, and those on this node. */
export interface Filter {
  /** Empty = all EgressIPs. */
  readonly names?: readonly string[];
  /** Undefined = all nodes. */
  readonly node?: string | undefined;
}

/** People wait for the answer: headroom may take this long, even in the largest cluster. */
const HEADROOM_MS = 2_000;

/** The time counts from the first question. */
function lateAfter(ms: number): () => boolean {
  let endMs: number | undefined;
  return () => performance.now() >= (endMs ??= performance.now() + ms);
}

/** Collects events, and makes a report of them whenever it is asked. */
export class StatusReader {
  readonly #snapshot: Snapshot;
  readonly since: SinceReader;
  readonly recent: RecentReader;
  readonly #filter: Filter;

  constructor(snapshot: Snapshot, filter: Filter) {
    this.#snapshot = snapshot;
    this.since = new SinceReader(this.#snapshot);
    this.recent = new RecentReader(snapshot, filter);
    this.#filter = filter;
  }

  add(stored: StoredEvent): void {
    this.#snapshot.add(stored);
    this.since.add(stored);
    this.recent.add(stored);
  }

  /** Throws Failure 1 when the filter names an object that does not exist. */
  report(asked: Components, nowMs: number, refusedPods?: RefusedPods): Report {
    const known = withIsolation(asked, isolationOf(this.#snapshot));
    const { all, checkedMs, warnings, canMove } = known;
    const unconfirmed = known.unconfirmed || unconfirmedOf(this.#snapshot);
    const status = statusOf(this.#snapshot, nowMs);
    const { hostsSilent, isolated, probing } = status;
    const chosen = filtered(status.egressIPs, this.#filter, this.#snapshot);
    const egressIPs = unconfirmed === '' ? chosen : chosen.map((one) => doubted(one, unconfirmed));
    const names = chosen.map(({ name }) => name);
    const isFiltered = chosen !== status.egressIPs;
    const bgp = isFiltered ? undefined : bgpReportOf(this.#snapshot);
    const labels = labelReports(this.#snapshot);
    const maintenance = maintenanceOf(this.#snapshot);
    const troubles = builtInProblems(this.#snapshot, nowMs).filter(
      (one) => !isFiltered || one.egressIPs.some((name) => names.includes(name)),
    );
    const found = problemsOf(this.#snapshot, nowMs, { ...asked, refusedPods });
    const problems = isFiltered ? concerning(found, chosen, this.#filter) : found;
    const last = lastEventsOf(this.#snapshot);
    const selectors = selectionReportOf(this.#snapshot, names);
    const failover = failoverIn(this.#snapshot);
    const chosenBy = chooserIn(this.#snapshot);
    const unchecked = uncheckedIn(this.#snapshot, { refusedPods });
    const { unread } = this.#snapshot;
    const next = isWell(problems) ? nextStepsFor(this.#snapshot, chosen, isFiltered) : undefined;
    const { pendingDecisions, headroom } = outlookOf(this.#snapshot, {
      isAssured: unread !== undefined || isAssured(leaderOf(asked, 'assigner'), last),
      ...(!isFiltered && { isLate: lateAfter(HEADROOM_MS) }),
    });
    const backlog = { ...status, pendingDecisions };
    const components = all.map((now) => componentReport(now, last, backlog, nowMs));
    return {
      events: last.values().reduce((sum, { sequence }) => sum + sequence, 0),
      checkedMs,
      hasAllEgressIPs: isListed(this.#snapshot) && this.#snapshot.sourceKnows('egressips'),
      probing,
      components,
      warnings,
      note: asked.note,
      unconfirmed,
      canMove: canMove && !components.some(isStuckMover),
      egressIPs,
      unread: isFiltered ? 0 : (unread ?? 0),
      hostsSilent,
      isolated,
      chosenBy,
      failover,
      builtInProblems: troubles,
      labels,
      maintenance,
      uneven: isFiltered ? [] : unevenPools(this.#snapshot),
      headroom,
      bgp,
      isFiltered,
      selectors,
      fine: isWell(problems),
      knows: (need) => this.#snapshot.knows(need),
      unchecked,
      next,
      problems,
    };
  }
}

function nextStepsFor(
  snapshot: Snapshot,
  chosen: readonly EgressIPReport[],
  isFiltered: boolean,
): NextSteps | undefined {
  const hasUnread = !isFiltered && Boolean(snapshot.unread);
  const hasAddresses = hasUnread || chosen.some(({ addresses }) => addresses.length > 0);
  const reach = hasAddresses ? 'EGRESSIP' : undefined;
  return nextStepsOf(snapshot, { reach, isRouted: !isFiltered && usesBgp(snapshot) });
}

/** What `sluice status NAME` and `--node` report: Sluice itself always counts. */
function concerning(
  problems: readonly Problem[],
  chosen: readonly EgressIPReport[],
  { node }: Filter,
): readonly Problem[] {
  const shown = new Set(chosen.flatMap(({ addresses }) => addresses.map((one) => one.address)));
  const names = new Set(chosen.map(({ name }) => name));
  const own = new Set(aboutEgressIPs(problems, names, (address) => shown.has(address)));
  return problems.filter(
    (one) =>
      own.has(one) ||
      ['CLUSTER', 'PROBER', 'ASSIST'].includes(one.kind.topic) ||
      (one.kind.topic === 'NODES' && one.object === `node/${node}`),
  );
}

const isStuckMover = ({ component, state }: ComponentReport): boolean =>
  state === 'not ready' && (component === 'assigner' || component === 'publisher');

/** What looks fine on an outdated log may be on a dead node. */
const doubted = (egressIP: EgressIPReport, reason: string): EgressIPReport => ({
  ...egressIP,
  addresses: egressIP.addresses.map((one) =>
    one.fine && one.written ? { ...one, state: 'Unconfirmed', reason, fine: false } : one,
  ),
});

function filtered(
  all: readonly EgressIPReport[],
  { names = [], node }: Filter,
  snapshot: Snapshot,
): readonly EgressIPReport[] {
  if (names.length === 0 && node === undefined) return all;
  const known = new Set(all.map(({ name }) => name));
  for (const name of names) if (!known.has(name)) throw unknown('EgressIP', name, known);
  const { nodeNames } = snapshot;
  if (node !== undefined && !nodeNames.includes(node) && snapshot.factsOf(node).length === 0)
    throw unknown('node', node, nodeNames);
  const chosen = names.length === 0 ? all : all.filter(({ name }) => names.includes(name));
  if (node === undefined) return chosen;
  return chosen
    .map((one) => ({
      ...one,
      addresses: one.addresses.filter((address) =>
        [address.node, address.statusNode].includes(node),
      ),
    }))
    .filter(({ addresses }) => addresses.length > 0);
}

function unknown(kind: string, name: string, known: Iterable<string>): Failure {
  const hint = addressIn(name) ? ` For an address: sluice why ${name}` : didYouMean(name, known);
  return new Failure(exit.notFine, `there is no ${kind} "${name}".${hint}`);
}

interface ComponentReport {
  readonly component: ServiceName;
  /** `behind` = it still has to apply changes; `failing` = its last write of some object failed. */
  readonly state: ComponentNow['state'] | 'behind' | 'failing';
  /** Since when it is down, what it waits for, or ''. */
  readonly detail: string;
  readonly downSinceMs: ComponentNow['downSinceMs'];
  /** How many events it has written. */
  readonly events: number;
  /** When it wrote the last one, in milliseconds since 1970. */
  readonly lastMs: number | undefined;
  /** Changes that it has not applied yet; undefined where they cannot be counted. */
  readonly pending: number | undefined;
  readonly copies: readonly CopyStatus[];
}

function componentReport(
  { component, copies, state, detail, downSinceMs }: ComponentNow,
  last: LastEvents,
  status: StatusReport & { readonly pendingDecisions: number },
  nowMs: number,
): ComponentReport {
  const { pendingDecisions, pendingWrites } = status;
  const pendingOf: Partial<Record<ServiceName, number>> = {
    assigner: pendingDecisions,
    publisher: pendingWrites,
  };
  const pending = pendingOf[component];
  const stuck = state === 'running' ? unprocessed({ component, copies }, last, nowMs) : '';
  const isFailing = component === 'publisher' && status.failing;
  const working = isFailing ? 'failing' : (pending ?? 0) > 0 ? 'behind' : 'running';
  const own = last.get(component);
  return {
    component,
    state: stuck !== '' ? 'not ready' : state === 'running' ? working : state,
    detail: stuck || detail,
    downSinceMs,
    events: own?.sequence ?? 0,
    lastMs: own?.atMs,
    pending,
    copies: copies.map((copy) => ({ ...copy, assured: undefined, offsetMs: undefined })),
  };
}

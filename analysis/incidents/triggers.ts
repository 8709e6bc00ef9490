/** The changes in the cluster that may begin an incident, and which of them explains a loss. */
import type { Labels } from '../../core/annotations.ts';
import type { BgpConfig } from '../../core/events/bgp.ts';
import type { StoredEvent } from '../../core/events/event.ts';
import type { Node } from '../../core/events/fact.ts';
import { same } from '../../core/json.ts';
import { type FailureReport, failuresIn, type NodeCondition } from '../../core/node-conditions.ts';
import { editOf, MAX_REPORT_DELAY_MS } from '../../core/rollout.ts';
import { objectName } from '../coverage.ts';

export type IncidentCause =
  | 'NodeFailed'
  | 'NodeDrained'
  | 'NodeRelabelled'
  | 'NodeDeleted'
  | 'Edit'
  | 'Neighbor'
  | 'Other';

export interface Trigger {
  readonly cause: IncidentCause;
  /** `node/worker-4`, `egressip/web` or `neighbor/203.0.113.1`. */
  readonly object: string;
  /** When Sluice learned of it. */
  readonly atMs: number;
  /** Of a failure, what was reported first. */
  readonly condition?: NodeCondition;
  /** Of a failure or a deletion, what had been done to the node before. */
  readonly maintenance?: Maintenance | undefined;
  /** Of a confirmed failure, the failed probes that led up to it. */
  readonly suspicion?: Trigger | undefined;
  /** Of the cause `NodeRelabelled`, the labels before and after it. */
  readonly labels?: readonly [Labels, Labels];
  /** Of the cause `Other`, the reason in the decision. */
  readonly reason?: string;
  /** The log no longer has its first report. */
  readonly isLate?: true;
}

type Maintenance = 'drained' | 'cordoned';

interface Period extends Trigger {
  readonly sequence: number;
  /** Infinity = it lasts. */
  untilMs: number;
  /** The log also has the time before it. */
  readonly isChange: boolean;
  /** Of a failure: only the agent is known to be silent, and not the node itself. */
  readonly isOnlyAgent?: boolean;
}

/** The built-in controller may act on a change this long after it was undone. */
const MAX_REACTION_MS: number = 60_000;

/** A node stops being probed just before it is reported as not ready. */
const MAX_GAP_MS: number = 1_000;

/** The built-in controller's write may arrive this long after a silent agent has returned. */
export const MAX_WRITE_DELAY_MS: number = 2_000;

/** The key of the periods of the BGP config, whichever API it has. */
const CONFIG: string = 'config';

export interface Move {
  /** The node that the address has left. */
  readonly node: string;
  readonly egressIP: string;
  /** The sequences of the facts that the decision names. */
  readonly linked: readonly number[];
  /** The built-in controller has made it. */
  readonly isFollowed: boolean;
}

interface NodePast {
  observed?: Node;
  /** By condition, whether it holds. */
  readonly failures: Map<NodeCondition, boolean>;
}

export class Triggers {
  /** By object, the oldest first. */
  readonly #periods = new Map<string, Period[]>();
  readonly #nodes = new Map<string, NodePast>();
  readonly #edits = new Map<string, string>();

  /** The events are in order. */
  constructor(events: readonly StoredEvent[]) {
    for (const stored of events) this.#add(stored);
  }

  /** What took an address from its node at that time. */
  ofMove({ node, egressIP, linked, isFollowed }: Move, atMs: number): Trigger | undefined {
    const ofNode = this.#until(`node/${node}`, atMs);
    const edits = this.#until(`egressip/${egressIP}`, atMs);
    const isLinked = ({ sequence }: Period): boolean => linked.includes(sequence);
    const recent = [...ofNode, ...edits]
      .filter((period) => isLinked(period) || atMs <= period.untilMs + MAX_REACTION_MS)
      .sort((a, b) => a.atMs - b.atMs);
    const lasting = recent.filter(({ untilMs }) => untilMs > atMs);
    // In assist, Sluice itself relabels a failed or drained node, so a new label counts last.
    return (
      beginningOf(lasting.findLast(is('NodeFailed'))) ??
      lasting.findLast(is('NodeDeleted')) ??
      lasting.findLast(is('NodeDrained')) ??
      edits.findLast(isLinked) ??
      (isFollowed ? this.#suspicionAt(node, atMs) : undefined) ??
      beginningOf(recent.findLast(is('NodeFailed', 'NodeDeleted', 'NodeDrained'))) ??
      recent.findLast(isLinked) ??
      recent.at(-1)
    );
  }

  /** What ended a session of the node, unless its neighbor did. Reports come late. */
  ofSession(node: string, atMs: number, isReportGone: boolean): Trigger | undefined {
    const recent = (object: string): readonly Period[] =>
      this.#until(object, atMs).filter(({ untilMs }) => atMs <= untilMs + MAX_REPORT_DELAY_MS);
    const ofNode = recent(`node/${node}`);
    // A drain keeps the sessions, but the reboot that follows it deletes their reports.
    const reboot = isReportGone ? ofNode.findLast(is('NodeDrained')) : undefined;
    return (
      ofNode.findLast(is('NodeFailed')) ??
      ofNode.findLast(is('NodeDeleted')) ??
      recent(CONFIG).at(-1) ??
      reboot
    );
  }

  /** The failure or deletion that the node still has, if the log shows its beginning. */
  lastingFailureOf(node: string): Trigger | undefined {
    const periods = this.#periods.get(`node/${node}`) ?? [];
    const lasting = periods.filter(({ untilMs, isChange }) => untilMs === Infinity && isChange);
    return beginningOf(lasting.find(is('NodeFailed', 'NodeDeleted')));
  }

  /**
   * The built-in controller gives a silent agent up sooner than Sluice does. So its failed probes
   * explain a move, unless the node has changed since they began.
   */
  #suspicionAt(node: string, atMs: number): Period | undefined {
    const suspicion = this.#until(`probe/${node}`, atMs).at(-1);
    if (suspicion === undefined || atMs > suspicion.untilMs + MAX_WRITE_DELAY_MS) return undefined;
    const lastChange = this.#until(`node/${node}`, atMs).at(-1);
    return (lastChange?.atMs ?? 0) > suspicion.atMs ? undefined : suspicion;
  }

  /** Each new node begins as not ready. Once that is over, it explains nothing. */
  #until(object: string, atMs: number): readonly Period[] {
    const begun = this.#periods.get(object)?.filter((period) => period.atMs <= atMs) ?? [];
    return begun.filter(({ isChange, untilMs }) => isChange || untilMs > atMs);
  }

  #add(stored: StoredEvent): void {
    const { event } = stored;
    // A failure is judged by the node as it was before: a crashed one may be cordoned at once.
    for (const report of failuresIn(event)) this.#observeFailure(stored, report);
    if (event.kind === 'NodeObserved') this.#observeNode(stored, event.node);
    if (event.kind === 'NodeDeleted') {
      const maintenance = maintenanceOf(this.#pastOf(event.name).observed);
      this.#set(stored, `node/${event.name}`, 'NodeDeleted', true, { maintenance });
      this.#set(stored, `node/${event.name}`, 'NodeDrained', false);
    }
    if (event.kind === 'EgressIPObserved' && event.specChanges?.length)
      this.#note(stored, objectName(event), 'Edit');
    if (event.kind === 'BgpConfigObserved') this.#observeConfig(stored, event.config);
  }

  #observeFailure(stored: StoredEvent, { node, condition, isSo }: FailureReport): void {
    const { event, atMs } = stored;
    const { failures, observed } = this.#pastOf(node);
    const object = `node/${node}`;
    const maintenance = maintenanceOf(observed);
    if (condition === 'unreachable') {
      const isSuspect = event.kind === 'ReachabilityObserved' && !isSo && event.suspect === true;
      this.#set(stored, `probe/${node}`, 'NodeFailed', isSuspect, {
        object,
        condition,
        maintenance,
      });
    }
    const last = this.#periods.get(`probe/${node}`)?.at(-1);
    const suspicion = last && atMs <= last.untilMs + MAX_GAP_MS ? last : undefined;
    const isChange = failures.get(condition) === false;
    failures.set(condition, isSo);
    const hasFailed = failures.values().some(Boolean);
    this.#set(stored, object, 'NodeFailed', hasFailed, {
      condition,
      isChange,
      maintenance,
      suspicion,
      isOnlyAgent: event.kind === 'ReachabilityObserved' && event.host !== undefined,
    });
  }

  #pastOf(node: string): NodePast {
    const past = this.#nodes.get(node) ?? { failures: new Map() };
    this.#nodes.set(node, past);
    return past;
  }

  #observeNode(stored: StoredEvent, node: Node): void {
    const past = this.#pastOf(node.name);
    const object = `node/${node.name}`;
    this.#set(stored, object, 'NodeDeleted', false);
    this.#set(stored, object, 'NodeDrained', Boolean(node.drainReason));
    if (past.observed !== undefined && !same(past.observed.labels, node.labels))
      this.#note(stored, object, 'NodeRelabelled', { labels: [past.observed.labels, node.labels] });
    past.observed = node;
  }

  /** An edit lasts while it goes from router to router. */
  #observeConfig(stored: StoredEvent, config: BgpConfig): void {
    const object = objectName(stored.event);
    const [before, edit] = [this.#edits.get(object), editOf(config)];
    this.#edits.set(object, edit);
    if (before !== undefined && before !== edit) this.#note(stored, CONFIG, 'Edit', { object });
    const last = this.#periods.get(CONFIG)?.at(-1);
    const isUnderWay = config.status.conditions.some(
      ({ reason }) => reason === 'ReplacingSessions',
    );
    if (isUnderWay && last !== undefined) last.untilMs = Infinity;
    else this.#set(stored, CONFIG, 'Edit', isUnderWay, { object });
  }

  /** Records a change that takes no time. */
  #note(stored: StoredEvent, key: string, cause: IncidentCause, more: Partial<Period> = {}): void {
    this.#set(stored, key, cause, false);
    this.#begin(stored, key, cause, { ...more, untilMs: stored.atMs });
  }

  /** Begins, continues or ends a period. */
  #set(
    stored: StoredEvent,
    key: string,
    cause: IncidentCause,
    holds: boolean,
    more: Partial<Period> = {},
  ): void {
    const last = this.#periods.get(key)?.findLast(is(cause));
    if (!holds) {
      if (last?.untilMs === Infinity) last.untilMs = stored.atMs;
    } else if (last !== undefined && stored.atMs <= last.untilMs + MAX_GAP_MS)
      last.untilMs = Infinity;
    else this.#begin(stored, key, cause, more);
  }

  #begin(stored: StoredEvent, key: string, cause: IncidentCause, more: Partial<Period>): void {
    const { atMs, sequence } = stored;
    const periods = this.#periods.get(key) ?? [];
    periods.push({
      cause,
      object: key,
      atMs,
      sequence,
      untilMs: Infinity,
      isChange: true,
      ...more,
    });
    this.#periods.set(key, periods);
  }
}

/** The verdict on a silent agent takes many seconds, so its failure counts from the first probe. */
const beginningOf = (period: Period | undefined): Trigger | undefined =>
  (period?.isOnlyAgent ? period.suspicion : undefined) ?? period;

function maintenanceOf(node: Node | undefined): Maintenance | undefined {
  if (node?.drainReason && node.drainReason !== 'cordon') return 'drained';
  return node?.cordoned || node?.drainReason ? 'cordoned' : undefined;
}

const is =
  (...causes: readonly IncidentCause[]) =>
  ({ cause }: Trigger): boolean =>
    causes.includes(cause);

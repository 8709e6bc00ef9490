/**
 * Tells whether a report of frr-k8s must be newer than the last change of its session. A report
 * has no time of its own, and an old session stays `Established` until FRR is read again.
 */
import type { ManagedObject, Session } from '../events/bgp.ts';
import { MAX_RELOAD_MS, MAX_REPORT_DELAY_MS } from '../rollout.ts';
import { parseFrrSpec } from './frr-spec.ts';
import { isClosed, selectorOf } from './node-choice.ts';

/** The place of an event on the stream of the watcher. */
export interface Moment {
  readonly sequence: number;
  readonly atMs: number;
}

/** The last change of one neighbor of an FRRConfiguration. */
interface Change extends Moment {
  readonly settings: string;
  /** The object did not have this neighbor before. */
  readonly isAddition: boolean;
  /** FRR may not have loaded the change before this one, so a flap may be due to that. */
  readonly overlaps: boolean;
  readonly bfd: BfdSetting;
  /** Its session was closed for so long that a report of the old one shows a failure. */
  readonly needsNewSession: boolean;
}

/** FRR switches BFD without a flap, but each report shows whether the session has it. */
interface BfdSetting {
  readonly isOn: boolean;
  /** When it was last switched, and the time before; the latest comes first. */
  readonly switchedMs: readonly number[];
  /** A report that changes to this setting can only be due to this change. */
  readonly provesReload: boolean;
}

interface History {
  readonly node: string;
  /** When its node or FRR came back, if no report has followed. */
  returnedMs?: number | undefined;
  readonly firstSequence: number;
  /** When it last ceased to be established; 0 = never. */
  lostSequence: number;
  /** Since when it is established; undefined = it is not. */
  up: Moment | undefined;
  /** Whether it is reported with BFD, and the report that last changed this. */
  hasBfd?: boolean;
  bfdSwitch?: Moment;
}

function bfdAfter(last: BfdSetting, isOn: boolean, { atMs }: Moment): BfdSetting {
  if (last.isOn === isOn) return { ...last, provesReload: false };
  const [oppositeMs = -Infinity, sameMs = -Infinity] = last.switchedMs;
  return {
    isOn,
    switchedMs: [atMs, oppositeMs],
    provesReload: atMs - sameMs >= MAX_REPORT_DELAY_MS,
  };
}

export class Reports {
  /** By the name of the FRRConfiguration, then by the address of the neighbor. */
  readonly #changes = new Map<string, ReadonlyMap<string, Change>>();
  readonly #histories = new Map<string, History>();
  /** The nodes of each FRRConfiguration as text, and since when it has them. */
  readonly #choices = new Map<string, { readonly choice: string; readonly atMs: number }>();
  /** Since when each FRRConfiguration has its sessions closed. */
  readonly #closures = new Map<string, Moment>();
  /** By node, the sequences at which it was last seen down, and last lost a report. */
  readonly #downSequences = new Map<string, number>();
  readonly #removalSequences = new Map<string, number>();

  /** Nothing is known about the past of an object in the first list, so it counts as changed. */
  observeSettings(
    { name, generation, spec }: Pick<ManagedObject, 'name' | 'generation' | 'spec'>,
    moment: Moment,
    isFirstList: boolean,
  ): void {
    const closure = this.#closures.get(name);
    if (isClosed(spec)) {
      this.#closures.set(name, closure ?? moment);
      this.#changes.set(name, new Map());
      return;
    }
    this.#closures.delete(name);
    const needsNewSession =
      closure !== undefined && moment.atMs - closure.atMs >= MAX_REPORT_DELAY_MS;
    const choice = JSON.stringify(selectorOf(spec));
    if (this.#choices.get(name)?.choice !== choice)
      this.#choices.set(name, { choice, atMs: moment.atMs });
    const known = this.#changes.get(name);
    const knowsPast = known !== undefined || (generation <= 1 && !isFirstList);
    const changes = new Map<string, Change>();
    const switchedMs = knowsPast ? [] : [moment.atMs, moment.atMs];
    for (const { peer, settings, hasBfd: isOn } of parseFrrSpec(spec).neighbors) {
      const last = known?.get(peer);
      const isAddition = last === undefined && knowsPast;
      const overlaps = last?.isAddition === false && moment.atMs - last.atMs < MAX_RELOAD_MS;
      const bfd = last
        ? bfdAfter(last.bfd, isOn, moment)
        : { isOn, switchedMs, provesReload: false };
      const change = { ...moment, settings, isAddition, overlaps, bfd, needsNewSession };
      changes.set(peer, last?.settings === settings ? last : change);
    }
    this.#changes.set(name, changes);
  }

  forgetSettings(name: string): void {
    this.#changes.delete(name);
    this.#choices.delete(name);
    this.#closures.delete(name);
  }

  observeSession({ name, node, bgpStatus, bfdStatus }: Session, moment: Moment): void {
    const fresh = { node, firstSequence: moment.sequence, lostSequence: 0, up: undefined };
    const history: History = this.#histories.get(name) ?? fresh;
    this.#histories.set(name, history);
    history.returnedMs = undefined;
    if (bfdStatus !== '') {
      const hasBfd = bfdStatus !== 'N/A';
      if (history.hasBfd === !hasBfd) history.bfdSwitch = moment;
      history.hasBfd = hasBfd;
    }
    if (bgpStatus === 'Established') history.up ??= moment;
    else if (history.up !== undefined) {
      history.lostSequence = moment.sequence;
      history.up = undefined;
    }
  }

  observeOutage(node: string, { sequence }: Moment): void {
    this.#downSequences.set(node, sequence);
  }

  /** The reports of a node that was down are from before that, unless they have just come. */
  observeReturn(node: string, { atMs }: Moment): void {
    const downSequence = this.#downSequences.get(node) ?? Infinity;
    // FRR may have its sessions before the kubelet calls the pod ready.
    const isFresh = (up: Moment | undefined): boolean =>
      up !== undefined && up.sequence > downSequence && atMs - up.atMs < MAX_RELOAD_MS;
    for (const history of this.#histories.values())
      if (history.node === node && !isFresh(history.up)) history.returnedMs = atMs;
  }

  /** Whether a report of the node is from before its return. */
  awaitsReport(node: string): boolean {
    return this.#histories
      .values()
      .some((history) => history.node === node && history.returnedMs !== undefined);
  }

  forgetSession(name: string, { sequence }: Moment): void {
    const node = this.#histories.get(name)?.node;
    if (node !== undefined && this.#closures.size > 0) this.#removalSequences.set(node, sequence);
    this.#histories.delete(name);
  }

  forgetNode(node: string): void {
    this.#downSequences.delete(node);
    this.#removalSequences.delete(node);
  }

  /** Whether frr-k8s has removed a report of the node since the FRRConfiguration was closed. */
  followedClosure(source: string, node: string): boolean {
    const closed = this.#closures.get(source)?.sequence ?? Infinity;
    return (this.#removalSequences.get(node) ?? 0) > closed;
  }

  /** When the FRRConfiguration last got other nodes, or a neighbor was added or changed. */
  changedMs(source: string): number {
    const changes = this.#changes.get(source)?.values() ?? [];
    return Math.max(this.#choices.get(source)?.atMs ?? 0, ...[...changes].map(({ atMs }) => atMs));
  }

  /**
   * Whether the session was reported to come up after the change, though perhaps before a reload.
   */
  cameUp(source: string, peer: string, session: string): boolean {
    const changed = this.#changes.get(source)?.get(peer)?.sequence ?? Infinity;
    return (this.#histories.get(session)?.up?.sequence ?? 0) > changed;
  }

  /**
   * From when the established session counts. If nothing reports sessions, only the reload does.
   */
  confirmedMs(source: string, peer: string, session: string): number {
    const change = this.#changes.get(source)?.get(peer);
    const history = this.#histories.get(session);
    if (change === undefined) return Infinity;
    const reloadedMs = change.atMs + MAX_RELOAD_MS;
    if (history?.up === undefined) return reloadedMs;
    if (change.needsNewSession && history.up.sequence < change.sequence) return Infinity;
    if (history.returnedMs !== undefined)
      return Math.max(history.returnedMs, change.atMs) + MAX_REPORT_DELAY_MS;
    const { hasBfd, bfdSwitch } = history;
    const showsBfd = change.bfd.provesReload && hasBfd === change.bfd.isOn;
    if (showsBfd && bfdSwitch !== undefined && bfdSwitch.sequence > change.sequence)
      return Math.max(bfdSwitch.atMs, history.up.atMs);
    const isNew = change.isAddition && history.firstSequence > change.sequence;
    const hasFlapped = !change.overlaps && history.lostSequence > change.sequence;
    const isNewer = isNew || hasFlapped || history.up.atMs >= reloadedMs;
    return isNewer ? history.up.atMs : change.atMs + MAX_REPORT_DELAY_MS;
  }
}

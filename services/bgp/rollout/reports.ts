/**
 * Tells whether a report of frr-k8s must be newer than the last change of its session. A report
 * has no time of its own, and an old session stays `Established` until FRR is read again.
 */
import type { ManagedObject, Session } from '../../../core/events/bgp.ts';
import { MAX_RELOAD_MS, MAX_REPORT_DELAY_MS } from '../../../core/rollout.ts';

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
}

interface History {
  readonly firstSequence: number;
  /** When it last ceased to be established; 0 = never. */
  lostSequence: number;
  /** Since when it is established; undefined = it is not. */
  up: Moment | undefined;
}

export class Reports {
  /** By the name of the FRRConfiguration, then by the address of the neighbor. */
  readonly #changes = new Map<string, ReadonlyMap<string, Change>>();
  readonly #histories = new Map<string, History>();

  /** Nothing is known about the past of an object in the first list, so it counts as changed. */
  observeSettings(
    { name, generation }: ManagedObject,
    byNeighbor: ReadonlyMap<string, string>,
    moment: Moment,
    isFirstList: boolean,
  ): void {
    const known = this.#changes.get(name);
    const knowsPast = known !== undefined || (generation <= 1 && !isFirstList);
    const changes = new Map<string, Change>();
    for (const [peer, settings] of byNeighbor) {
      const last = known?.get(peer);
      const isAddition = last === undefined && knowsPast;
      const overlaps = last?.isAddition === false && moment.atMs - last.atMs < MAX_RELOAD_MS;
      const change = { ...moment, settings, isAddition, overlaps };
      changes.set(peer, last?.settings === settings ? last : change);
    }
    this.#changes.set(name, changes);
  }

  forgetSettings(name: string): void {
    this.#changes.delete(name);
  }

  observeSession({ name, bgpStatus }: Session, moment: Moment): void {
    const fresh = { firstSequence: moment.sequence, lostSequence: 0, up: undefined };
    const history: History = this.#histories.get(name) ?? fresh;
    this.#histories.set(name, history);
    if (bgpStatus === 'Established') history.up ??= moment;
    else if (history.up !== undefined) {
      history.lostSequence = moment.sequence;
      history.up = undefined;
    }
  }

  forgetSession(name: string): void {
    this.#histories.delete(name);
  }

  /** When a neighbor of the FRRConfiguration was last added or changed. */
  changedMs(source: string): number {
    const changes = this.#changes.get(source)?.values() ?? [];
    return Math.max(0, ...[...changes].map(({ atMs }) => atMs));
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
    const isNew = change.isAddition && history.firstSequence > change.sequence;
    const hasFlapped = !change.overlaps && history.lostSequence > change.sequence;
    const isNewer = isNew || hasFlapped || history.up.atMs >= reloadedMs;
    return isNewer ? history.up.atMs : change.atMs + MAX_REPORT_DELAY_MS;
  }
}

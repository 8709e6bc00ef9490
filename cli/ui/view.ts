/** The cluster at one time, as the page shows it, and what changes from there. */
import { isListed, isolationOf } from '../../analysis/account.ts';
import { EgressMap, type MapChanges } from '../../analysis/map.ts';
import { type Health, problemsOf, unprobedVerdict } from '../../analysis/problems.ts';
import { type Settings, Snapshot } from '../../analysis/snapshot.ts';
import { DutyCycle } from '../../core/duty-cycle.ts';
import type { StoredEvent } from '../../core/events/event.ts';
import { bgpReportOf, sessionTexts, summaryOf } from '../status/bgp.ts';
import { UNASKED } from './doubts.ts';
import { verdictFor } from './verdict.ts';
import type { RoutingUpdate, Update, VerdictUpdate } from './wire.ts';

/** With more EgressIPs and nodes, a pause follows each verdict, so that the map stays fluid. */
const FEW_OBJECTS = 1_000;
/** Verdicts then get this share of a core, after a burst of so many milliseconds. */
const SHARE: number = 1 / 12;
const BURST_MS: number = 1_000;

const CHECKING = { fine: false, headline: 'checking the latest changes' } as const;

export const NO_CHANGES: MapChanges = {
  nodes: [],
  egressIPs: [],
  goneNodes: [],
  goneEgressIPs: [],
};

const unprobed = (found: VerdictUpdate, headline: string): VerdictUpdate => ({
  ...found,
  fine: false,
  unprobed: true,
  headline,
});

const unasked = (found: VerdictUpdate): VerdictUpdate => ({
  ...found,
  fine: false,
  unasked: true,
  headline: `${found.headline || 'the log shows no problem'}; whether Sluice ran is not confirmed`,
});

function routingOf(snapshot: Snapshot): RoutingUpdate | null {
  const report = bgpReportOf(snapshot);
  if (report === undefined) return null;
  const { config } = report;
  const textOf = config && sessionTexts(config);
  const sessions = config?.zones.flatMap((zone) => zone.sessions) ?? [];
  const texts = sessions.map((one) => [`${one.node} ${one.address}`, textOf?.(one)]);
  return { ...report, summary: summaryOf(report), sessionTexts: Object.fromEntries(texts) };
}

export class View {
  readonly #map: EgressMap;
  readonly #snapshot: Snapshot;
  #routing: RoutingUpdate | null = null;
  /** An event has come that may change the routing. */
  #isRoutingOld = true;
  #isolation = '';
  #health: Health;
  #verdict: VerdictUpdate = { ...CHECKING, count: 0, problems: [], causes: [] };
  /** By `performance.now()`. */
  readonly #judging = new DutyCycle(SHARE, BURST_MS);
  /** An event has come since the last call of `changes`. It may change any answer. */
  #hasNews = false;

  /** `events` in the order of time. */
  constructor(
    settings: Settings,
    events: readonly StoredEvent[],
    atMs: number,
    health: Health = {},
  ) {
    this.#health = health;
    this.#snapshot = new Snapshot(settings, events);
    this.#map = new EgressMap(
      this.#snapshot.settings,
      events,
      this.#snapshot.knows('cloudprivateipconfigs'),
    );
    this.changes(atMs, true);
  }

  add(stored: StoredEvent): void {
    this.#hasNews = true;
    this.#map.add(stored);
    this.#snapshot.add(stored);
    this.#isRoutingOld ||= !/^(EgressIP|CloudPrivateIP|NamespaceL|Selection)/.test(
      stored.event.kind,
    );
  }

  /** What the components have answered; it counts from the next call of `changes`. */
  set health(health: Health) {
    this.#health = health;
  }

  /** As of the last call of `changes`. */
  get verdict(): VerdictUpdate {
    return this.#verdict;
  }

  /** Why results of probes are ignored, or ''. */
  get isolation(): string {
    return isolationOf(this.#snapshot);
  }

  /** What has changed since the last call, or undefined. */
  changes(atMs: number, live: boolean): Update | undefined {
    // A part of the cluster would pass for all of it, so the changes wait until it is listed.
    const changes = isListed(this.#snapshot) ? this.#map.changes() : NO_CHANGES;
    const routing = this.#isRoutingOld ? routingOf(this.#snapshot) : this.#routing;
    this.#isRoutingOld = false;
    const isRerouted = JSON.stringify(routing) !== JSON.stringify(this.#routing);
    this.#routing = routing;
    const isSame = !isRerouted && this.isolation === this.#isolation;
    this.#isolation = this.isolation;
    const isEmpty = isSame && Object.values(changes).every(({ length }) => length === 0);
    const hasNews = this.#hasNews;
    this.#hasNews = false;
    const verdict = this.#judge(atMs, hasNews || !isEmpty);
    const isRejudged = JSON.stringify(verdict) !== JSON.stringify(this.#verdict);
    this.#verdict = verdict;
    if (isEmpty && !isRejudged && !hasNews) return undefined;
    return {
      atMs,
      complete: false,
      live,
      ...changes,
      ...(isRerouted && { routing }),
      ...(isRejudged && { verdict }),
      ...this.#doubt,
    };
  }

  /** Everything, as of the last call of `changes`. */
  all(atMs: number, live: boolean): Update {
    const state = { routing: this.#routing, verdict: this.#verdict, ...this.#doubt };
    const { nodes, egressIPs, ...gone } = this.#map.all;
    const lists = isListed(this.#snapshot) && { nodes, egressIPs };
    return { atMs, complete: true, live, ...lists, ...gone, ...state };
  }

  /** During a pause the last verdict stays, but a change ends its all-clear. */
  #judge(atMs: number, isChanged: boolean): VerdictUpdate {
    const startMs = performance.now();
    const last = this.#verdict;
    const isWarned = this.#health.all?.some(({ warning }) => warning !== undefined);
    const isDoubted = isChanged || isWarned || this.#health === UNASKED;
    if (this.#judging.waitMs(startMs) > 0) {
      if (!isDoubted && !(last.fine && this.#health.unconfirmed)) return last;
      return { ...last, ...(last.fine && CHECKING), stale: true };
    }
    const problems = problemsOf(this.#snapshot, atMs, this.#health);
    const judged = verdictFor(problems, atMs);
    const found = judged.fine && this.#health === UNASKED ? unasked(judged) : judged;
    const verdict =
      found.fine && !this.#snapshot.knows('probes')
        ? unprobed(found, unprobedVerdict(problems))
        : found;
    const endMs = performance.now();
    const { nodes, egressIPs } = this.#map.all;
    const isLarge = nodes.length + egressIPs.length > FEW_OBJECTS;
    if (isLarge) this.#judging.charge(endMs - startMs, endMs);
    return verdict;
  }

  get #doubt(): Pick<Update, 'isolated'> {
    return this.isolation === '' ? {} : { isolated: this.isolation };
  }
}

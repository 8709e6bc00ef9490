/** Reads a limited part of the log, and finds the incidents in it (ADR 82). */
import type { Read } from '../../../adapters/nats/history-reader.ts';
import { objectName, type Span } from '../../../analysis/coverage.ts';
import {
  bearsOnIncidents,
  Departures,
  factsBehind,
  HitNamespaces,
  type Incident,
  incidentsOf,
  showsLoss,
  StatusDepartures,
  tellsNamespaces,
  unwatchedIn,
} from '../../../analysis/incidents.ts';
import { type LastEvents, lastEventsOf } from '../../../analysis/problems.ts';
import type { Snapshot } from '../../../analysis/snapshot.ts';
import type { Event, ServiceName, StoredEvent } from '../../../core/events/event.ts';
import { type Topic, topicOf } from '../../../core/events/subject.ts';
import { takesNodeDown } from '../../../core/node-conditions.ts';
import type { Readable } from '../read.ts';
import { lastingDecisions } from './lasting.ts';
import { LimitedReads, MAX_SUBJECTS } from './reads.ts';
import { waysSince } from './ways.ts';

export interface IncidentAsk {
  readonly sinceMs: number;
  /** Only these EgressIPs; empty = all. */
  readonly names?: readonly string[] | undefined;
  readonly node?: string | undefined;
  /** It also reads the history of that time and the namespaces, which is slower. */
  readonly readsHistory?: boolean;
}

export interface FoundIncidents {
  /** The oldest is first. */
  readonly incidents: readonly Incident[];
  /** A limit has left out events before this time; 0 = none. */
  readonly readSinceMs: number;
  /** The times of the period in which no watcher was recording, the oldest first. */
  readonly unwatched: readonly Span[];
  readonly namespaces?: HitNamespaces | undefined;
}

/** `history` and `why` look this far back. */
export const USUAL_PERIOD_MS: number = 86_400_000;

const MAX_DECISIONS: number = 1_000;
/** A move on a cloud or in assist writes the status twice, and its node has facts too. */
const MAX_FACTS: number = 3 * MAX_DECISIONS;
/** Where decisions are only advice, the statuses of up to so many EgressIPs are read one by one. */
const MAX_SINGLE_READS: number = 20;
/** One read of all statuses is given up after so many. */
const MAX_STATUSES: number = 20_000;
/** The cause of a decision is looked for this long before it. */
const MAX_CAUSE_AGE_MS: number = 120_000;

/** `snapshot` has the last events. Throws Failure if the log cannot be read. */
export async function readIncidents(
  log: Readable,
  snapshot: Snapshot,
  ask: IncidentAsk,
  signal: AbortSignal,
): Promise<FoundIncidents> {
  const [ofStreams, ofHistory] = [new LimitedReads(log, signal), new LimitedReads(log, signal)];
  const historyOf = async (stream: ServiceName): Promise<readonly Read[]> =>
    ask.readsHistory ? ofHistory.history(stream, Math.max(0, ask.sinceMs - MAX_CAUSE_AGE_MS)) : [];
  const [decisions, facts] = await Promise.all([historyOf('assigner'), historyOf('watcher')]);
  const evidence = new Evidence(ofStreams, snapshot, ask);
  const events = [...facts, ...(await evidence.read(decisions))];
  // The history has all that the limits of the streams have left out of its time.
  const leftOutMs = ask.readsHistory ? Math.min(ofStreams.sinceMs, ask.sinceMs) : ofStreams.sinceMs;
  const readSinceMs = Math.max(ofHistory.sinceMs, leftOutMs);
  const knownMs = ask.readsHistory ? Math.max(ask.sinceMs, readSinceMs) : Infinity;
  const statusesSinceMs = Math.min(evidence.statusesSinceMs, knownMs);
  const incidents = incidentsOf(events, { ...ask, statusesSinceMs });
  const unwatched = unwatchedIn(events, ask.sinceMs);
  const found = { incidents, readSinceMs, unwatched };
  const firstHit = incidents.find(({ addresses }) => addresses.length > 0);
  if (!ask.readsHistory || firstHit === undefined) return found;
  const labels = await namespaceFacts(ofStreams, snapshot, firstHit.startMs);
  return { ...found, namespaces: new HitNamespaces([...events, ...labels]) };
}

/** The last facts on the namespaces, and their past if one has changed since then. */
async function namespaceFacts(
  reads: LimitedReads,
  snapshot: Snapshot,
  sinceMs: number,
): Promise<readonly StoredEvent[]> {
  const latest = [...snapshot].filter(({ event }) => tellsNamespaces(objectName(event)));
  const changed = latest.filter(({ atMs }) => atMs >= sinceMs).map(({ event }) => topicOf(event));
  return [...latest, ...(await reads.aboutAll('watcher', changed))];
}

/** The EgressIPs that have lost a node, and have changed lately or lack one. */
interface Moves {
  /** Their decisions and, where those are only advice, their statuses. */
  readonly events: Read[];
  /** The nodes that their addresses have left. */
  readonly nodes: Set<string>;
  /** When the first of them left; Infinity = none did. */
  firstMs: number;
  /** The same for the decisions alone, whose statuses are still to be read. */
  firstDecidedMs: number;
  /** The first fact that has caused a move in the period; Infinity = none is named. */
  firstCause: number;
}

/** It begins with the last events, so that a cluster at rest costs few reads. */
class Evidence {
  readonly #reads: LimitedReads;
  readonly #snapshot: Snapshot;
  readonly #ask: IncidentAsk;
  readonly #asked: readonly Topic[];
  readonly #last: LastEvents;
  /** The last fact on each subject. */
  readonly #facts: readonly StoredEvent[];
  /** The last decisions on the addresses that were lost before the period, and are not back. */
  readonly #lasting: readonly StoredEvent[];
  /** Earlier statuses were left out; 0 = none. */
  statusesSinceMs = 0;

  constructor(reads: LimitedReads, snapshot: Snapshot, ask: IncidentAsk) {
    this.#reads = reads;
    this.#snapshot = snapshot;
    this.#ask = ask;
    this.#asked = (ask.names ?? []).map((name) => ({ kind: 'egressip', name }));
    this.#last = lastEventsOf(snapshot);
    this.#facts = [...snapshot].filter((one) => one.stream === 'watcher' && bearsOnIncidents(one));
    this.#lasting = lastingDecisions(snapshot, ask.sinceMs).filter((one) => this.#isAsked(one));
  }

  #isAsked({ event }: StoredEvent): boolean {
    return this.#asked.length === 0 || this.#ask.names?.includes(topicOf(event).name) === true;
  }

  /** `known` are decisions that were read elsewhere. */
  async read(known: readonly Read[]): Promise<readonly StoredEvent[]> {
    const { reports, hasAdvice, hasOthers } = await waysSince(
      this.#reads,
      this.#snapshot,
      this.#ask.sinceMs,
    );
    const unsettled = hasAdvice ? this.#unsettled() : [];
    const [decisions, statuses, sessions, syncs] = await Promise.all([
      hasOthers ? this.#decisions(known) : [],
      this.#statusesOf(unsettled),
      this.#sessions(),
      this.#withPasts(this.#factsOf('Synced').filter(endsVacancy), this.#ask.sinceMs),
    ]);
    const moves = this.#movesIn(decisions, statuses, unsettled);
    const { hosts, lastStatuses } = this.#lastStatuses(moves);
    const configs = sessions.length > 0 ? this.#factsOf('BgpConfigObserved') : [];
    // The cause of a session that is still down may be as old as its loss.
    const down = this.#factsOf('SessionObserved').filter(({ event }) => showsLoss(event));
    const sinceMs = down.length > 0 ? 0 : this.#ask.sinceMs - MAX_CAUSE_AGE_MS;
    const others = await Promise.all([
      this.#statuses(moves),
      this.#nodes(moves.nodes.union(hosts).union(routersOf(sessions)), moves, routersOf(down)),
      this.#withPasts(configs, sinceMs),
    ]);
    return [moves.events, lastStatuses, sessions, syncs, ...others, reports].flat();
  }

  async #decisions(known: readonly Read[]): Promise<readonly Read[]> {
    const reads = [this.#newestDecisions(), this.#pastsOf('assigner', this.#lasting)];
    return [...(await Promise.all(reads)).flat(), ...known];
  }

  /** The last facts on the EgressIPs that have changed in the period, or lack a node. */
  #unsettled(): readonly StoredEvent[] {
    return [...this.#factsOf('EgressIPObserved'), ...this.#factsOf('EgressIPDeleted')]
      .filter((one) => this.#isAsked(one))
      .filter(({ event, atMs }) => atMs >= this.#ask.sinceMs || showsLoss(event));
  }

  /** For many EgressIPs, one read of all statuses is faster than one read for each. */
  async #statusesOf(unsettled: readonly StoredEvent[]): Promise<readonly Read[]> {
    const isMany = unsettled.length > MAX_SINGLE_READS;
    if (isMany && this.#factsOf('EgressIPObserved').length <= MAX_FACTS) {
      const all = await this.#reads.after('watcher', 0, 'egressip.*', MAX_STATUSES);
      const names = new Set(unsettled.map(({ event }) => topicOf(event).name));
      if (all.length < MAX_STATUSES)
        return all.filter(({ event }) => names.has(topicOf(event).name));
    }
    return this.#pastsOf('watcher', unsettled);
  }

  #factsOf(kind: Event['kind']): readonly StoredEvent[] {
    return this.#facts.filter(({ event }) => event.kind === kind);
  }

  async #newestDecisions(): Promise<readonly Read[]> {
    const isActive = (stream: ServiceName): boolean =>
      (this.#last.get(stream)?.atMs ?? -1) >= this.#ask.sinceMs;
    if (!isActive('assigner') && !isActive('publisher')) return [];
    if (this.#asked.length > 0) return this.#reads.about('assigner', this.#asked);
    const after = (this.#last.get('assigner')?.sequence ?? 0) - MAX_DECISIONS;
    const reads = await this.#reads.after('assigner', after);
    if (after > 0) this.#reads.leaveOutBefore(reads[0]?.atMs ?? 0);
    return reads;
  }

  #movesIn(
    decisions: readonly Read[],
    statuses: readonly Read[],
    unsettled: readonly StoredEvent[],
  ): Moves {
    const moves: Moves = {
      events: [],
      nodes: new Set(),
      firstMs: Infinity,
      firstDecidedMs: Infinity,
      firstCause: Infinity,
    };
    this.#addMoves(moves, decisions, new Departures(), this.#lasting);
    moves.firstDecidedMs = moves.firstMs;
    this.#addMoves(moves, statuses, new StatusDepartures(), unsettled);
    return moves;
  }

  /** The EgressIPs of `needed` count even if they have not changed in the period. */
  #addMoves(
    moves: Moves,
    all: readonly Read[],
    departures: Pick<Departures, 'in'>,
    needed: readonly StoredEvent[],
  ): void {
    const { sinceMs } = this.#ask;
    const lasting = new Set(needed.map(({ event }) => topicOf(event).name));
    const sorted = all.filter(bearsOnIncidents).sort((a, b) => a.atMs - b.atMs);
    for (const [name, own] of Map.groupBy(sorted, ({ event }) => topicOf(event).name)) {
      const latest = [own.at(-1), this.#snapshot.latest('watcher', 'egressip', name)];
      if (!lasting.has(name) && latest.every((one) => (one?.atMs ?? -1) < sinceMs)) continue;
      const left = own.flatMap((read) =>
        departures.in(read.event).map(({ from }) => ({ from, read })),
      );
      for (const { from, read } of left) {
        moves.nodes.add(from);
        moves.firstMs = Math.min(moves.firstMs, read.atMs);
        if (read.atMs >= sinceMs)
          moves.firstCause = Math.min(moves.firstCause, ...factsBehind(read));
      }
      if (left.length > 0) for (const read of own) moves.events.push(read);
    }
  }

  async #statuses({ firstDecidedMs: firstMs }: Moves): Promise<readonly Read[]> {
    if (firstMs === Infinity) return [];
    if (this.#asked.length > 0) return this.#reads.about('watcher', this.#asked);
    const start = await this.#reads.firstSince('watcher', Math.max(0, firstMs - MAX_CAUSE_AGE_MS));
    const last = this.#last.get('watcher');
    if (start === undefined || last === undefined) return [];
    const after = Math.max(start.sequence - 1, last.sequence - MAX_FACTS);
    const reads = await this.#reads.after('watcher', after, 'egressip.*');
    if (after >= start.sequence) this.statusesSinceMs = (reads[0] ?? last).atMs;
    this.#reads.leaveOutBefore(this.statusesSinceMs);
    return reads;
  }

  /** Those of the EgressIPs that have moved, and of those on the failed `hosts`. */
  #lastStatuses({ events }: Moves): { hosts: Set<string>; lastStatuses: StoredEvent[] } {
    const nameOf = ({ event }: StoredEvent): string => topicOf(event).name;
    const names = new Set(events.map(nameOf));
    const failed = new Set(this.#facts.filter(({ event }) => takesNodeDown(event)).map(nameOf));
    const hosts = new Set<string>();
    const lastStatuses = this.#facts.filter(({ event }) => {
      if (event.kind === 'EgressIPDeleted') return names.has(event.name);
      if (event.kind !== 'EgressIPObserved') return false;
      const stranded = event.egressIP.items.filter(({ node }) => failed.has(node));
      for (const { node } of stranded) hosts.add(node);
      return names.has(event.egressIP.name) || stranded.length > 0;
    });
    return { hosts, lastStatuses };
  }

  /** `cutOff` are the routers with a session that is still down. */
  async #nodes(
    names: ReadonlySet<string>,
    moves: Moves,
    cutOff: ReadonlySet<string>,
  ): Promise<readonly StoredEvent[]> {
    const { node, sinceMs, readsHistory } = this.#ask;
    const asked = [...names].filter((name) => name === (node ?? name));
    const latest = asked.flatMap((name) => this.#snapshot.factsOf(name));
    const horizonMs = Math.min(sinceMs, moves.firstMs) - MAX_CAUSE_AGE_MS;
    const isMany = latest.filter(({ atMs }) => atMs >= horizonMs).length > MAX_SUBJECTS;
    if (!isMany || readsHistory || moves.firstCause === Infinity)
      return this.#withPasts(latest, horizonMs, cutOff);
    // When a whole zone fails, the facts that follow the first cause have the others.
    const causes = await this.#reads.after('watcher', moves.firstCause - 1, undefined, MAX_FACTS);
    this.#reads.leaveOutBefore(causes.at(-1)?.atMs ?? 0);
    return [...latest, ...causes.filter(({ event }) => topicOf(event).kind !== 'egressip')];
  }

  async #sessions(): Promise<readonly StoredEvent[]> {
    const { sinceMs, node } = this.#ask;
    if (this.#asked.length > 0 || this.#snapshot.isBgpOff) return [];
    const reports = this.#facts.filter(({ event }) =>
      event.kind === 'SessionObserved'
        ? event.session.node === (node ?? event.session.node)
        : event.kind === 'SessionDeleted',
    );
    return this.#withPasts(reports, sinceMs);
  }

  /** Adds the past of the subjects that have changed since then, show a loss, or are named. */
  async #withPasts(
    latest: readonly StoredEvent[],
    sinceMs: number,
    names: ReadonlySet<string> = new Set(),
  ): Promise<StoredEvent[]> {
    const needed = latest.filter(
      ({ event, atMs }) => atMs >= sinceMs || showsLoss(event) || names.has(topicOf(event).name),
    );
    return [...latest, ...(await this.#pastsOf('watcher', needed))];
  }

  /** Beyond the limit, only `history` reads more than the subjects that have changed last. */
  #pastsOf(stream: ServiceName, latest: readonly StoredEvent[]): Promise<readonly Read[]> {
    const sorted = latest.toSorted((a, b) => b.atMs - a.atMs);
    const topics = sorted.map(({ event }) => topicOf(event));
    if (this.#ask.readsHistory) return this.#reads.aboutAll(stream, topics);
    this.#reads.leaveOutBefore(sorted[MAX_SUBJECTS]?.atMs ?? 0);
    return this.#reads.about(stream, topics.slice(0, MAX_SUBJECTS));
  }
}

const endsVacancy = ({ event }: StoredEvent): boolean =>
  event.kind === 'Synced' && event.unwatchedSinceMs !== undefined;

const routersOf = (reports: readonly StoredEvent[]): ReadonlySet<string> =>
  new Set(
    reports.flatMap(({ event }) => (event.kind === 'SessionObserved' ? event.session.node : [])),
  );

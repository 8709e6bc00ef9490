/** Reads a limited part of the log, and finds the incidents in it (ADR 82). */
import type { Read, ReadOptions } from '../../../adapters/nats/history-reader.ts';
import { MAX_EVENTS_PER_SUBJECT } from '../../../adapters/nats/stream-limits.ts';
import {
  bearsOnIncidents,
  Departures,
  type Incident,
  incidentsOf,
} from '../../../analysis/incidents.ts';
import { type LastEvents, lastEventsOf } from '../../../analysis/problems.ts';
import type { Snapshot } from '../../../analysis/snapshot.ts';
import type { ServiceName, StoredEvent } from '../../../core/events/event.ts';
import { token, topicOf } from '../../../core/events/subject.ts';
import { takesNodeDown } from '../../../core/node-conditions.ts';
import { MOST_EVENTS } from '../log-copy.ts';
import { eventsOf } from '../past-events.ts';
import { type Readable, readToEnd } from '../read.ts';

export interface IncidentAsk {
  readonly sinceMs: number;
  /** Only these EgressIPs; empty = all. */
  readonly names?: readonly string[] | undefined;
  readonly node?: string | undefined;
  /** It also reads the history of that time, which is slower. */
  readonly readsHistory?: boolean;
}

export interface FoundIncidents {
  /** The oldest is first. */
  readonly incidents: readonly Incident[];
  /** A limit has left out events before this time; 0 = none. */
  readonly readSinceMs: number;
}

/** `history` and `why` look this far back. */
export const USUAL_PERIOD_MS: number = 86_400_000;

const MAX_DECISIONS: number = 2_000;
/** A move on a cloud or in assist writes the status twice. */
const MAX_FACTS: number = 2 * MAX_DECISIONS;
/** Of so many nodes, probes or sessions, the earlier facts are read one by one. */
const MAX_SUBJECTS: number = 200;
/** The cause of a decision is looked for this long before it. */
const MAX_CAUSE_AGE_MS: number = 120_000;

/** `snapshot` has the last events. Throws Failure if the log cannot be read. */
export async function readIncidents(
  log: Readable,
  snapshot: Snapshot,
  ask: IncidentAsk,
  signal: AbortSignal,
): Promise<FoundIncidents> {
  const evidence = new Evidence(log, snapshot, ask, signal);
  const events = await evidence.read();
  const { statusesSinceMs, readSinceMs } = evidence;
  const incidents = incidentsOf(events, { ...ask, statusesSinceMs });
  return { incidents, readSinceMs };
}

/** It begins with the decisions, so that a cluster at rest costs few reads. */
class Evidence {
  readonly #log: Readable;
  readonly #snapshot: Snapshot;
  readonly #ask: IncidentAsk;
  readonly #signal: AbortSignal;
  readonly #last: LastEvents;
  /** The last fact on each subject. */
  readonly #facts: readonly StoredEvent[];
  readSinceMs = 0;
  statusesSinceMs = 0;

  constructor(log: Readable, snapshot: Snapshot, ask: IncidentAsk, signal: AbortSignal) {
    this.#log = log;
    this.#snapshot = snapshot;
    this.#ask = ask;
    this.#signal = signal;
    this.#last = lastEventsOf(snapshot);
    this.#facts = [...snapshot].filter((one) => one.stream === 'watcher' && bearsOnIncidents(one));
  }

  async read(): Promise<readonly StoredEvent[]> {
    const { sinceMs, readsHistory } = this.#ask;
    const [history, newest, sessions] = await Promise.all([
      readsHistory ? this.#history() : undefined,
      this.#newestDecisions(),
      this.#sessions(),
    ]);
    const { decisions, left, firstMs } = this.#departuresIn([
      ...newest,
      ...(history?.decisions ?? []),
    ]);
    const statuses = [...(await this.#statuses(firstMs)), ...this.#lastStatuses(decisions)];
    const routers = sessions.flatMap(({ event }) =>
      event.kind === 'SessionObserved' ? event.session.node : [],
    );
    const nodes = new Set([...left, ...routers, ...this.#failedHosts(statuses)]);
    const about = nodes
      .values()
      .filter((name) => name === (this.#ask.node ?? name))
      .flatMap((name) => this.#snapshot.factsOf(name));
    const configs = this.#facts.filter(({ event }) => event.kind === 'BgpConfigObserved');
    const causes = await this.#withPasts(
      [...about, ...(sessions.length > 0 ? configs : [])],
      Math.min(sinceMs, firstMs) - MAX_CAUSE_AGE_MS,
    );
    const way = this.#snapshot.latest('publisher', 'platform', 'cluster') ?? [];
    if (history !== undefined) {
      // The history has all that the limits of the streams have left out of its time.
      this.readSinceMs = history.sinceMs > sinceMs ? history.sinceMs : 0;
      this.statusesSinceMs = Math.min(this.statusesSinceMs, history.sinceMs);
    }
    return [decisions, statuses, sessions, causes, way, history?.facts ?? []].flat();
  }

  async #newestDecisions(): Promise<readonly Read[]> {
    const { sinceMs, names = [] } = this.#ask;
    const isActive = (stream: ServiceName): boolean =>
      (this.#last.get(stream)?.atMs ?? -1) >= sinceMs;
    if (!isActive('assigner') && !isActive('publisher')) return [];
    if (names.length > 0) return this.#ofEgressIPs('assigner', names);
    const after = this.#endOf('assigner') - MAX_DECISIONS;
    const reads = await this.#all('assigner', after > 0 ? { after: { assigner: after } } : {});
    if (after > 0) this.#leaveOutBefore(reads[0]?.atMs ?? 0);
    return reads;
  }

  /** Keeps the decisions on the EgressIPs that have changed lately, and have ever lost a node. */
  #departuresIn(all: readonly Read[]): { decisions: Read[]; left: string[]; firstMs: number } {
    const found = { decisions: [] as Read[], left: [] as string[], firstMs: Infinity };
    const departures = new Departures();
    const sorted = all.filter(bearsOnIncidents).sort((a, b) => a.atMs - b.atMs);
    for (const [name, own] of Map.groupBy(sorted, ({ event }) => topicOf(event).name)) {
      const latest = [own.at(-1), this.#snapshot.latest('watcher', 'egressip', name)];
      if (latest.every((one) => (one?.atMs ?? -1) < this.#ask.sinceMs)) continue;
      const moves = own.flatMap(({ event, atMs }) =>
        departures.in(event).map(({ from }) => ({ from, atMs })),
      );
      if (moves[0] === undefined) continue;
      found.firstMs = Math.min(found.firstMs, moves[0].atMs);
      for (const { from } of moves) found.left.push(from);
      for (const decision of own) found.decisions.push(decision);
    }
    return found;
  }

  async #statuses(firstMs: number): Promise<readonly Read[]> {
    const { names = [] } = this.#ask;
    if (firstMs === Infinity) return [];
    if (names.length > 0) return this.#ofEgressIPs('watcher', names);
    const start = await this.#firstFactSince(Math.max(0, firstMs - MAX_CAUSE_AGE_MS));
    if (start === undefined) return [];
    const after = Math.max(start.sequence - 1, this.#endOf('watcher') - MAX_FACTS);
    const reads = await this.#all('watcher', { filter: 'egressip.*', after: { watcher: after } });
    if (after >= start.sequence) {
      this.statusesSinceMs = reads[0]?.atMs ?? this.#last.get('watcher')?.atMs ?? 0;
      this.#leaveOutBefore(this.statusesSinceMs);
    }
    return reads;
  }

  /** Those of the EgressIPs that were decided on, or that have an address on a failed node. */
  #lastStatuses(decisions: readonly Read[]): readonly StoredEvent[] {
    const names = new Set(decisions.map(({ event }) => topicOf(event).name));
    const failed = this.#failedNodes;
    return this.#facts.filter(({ event }) => {
      if (event.kind === 'EgressIPDeleted') return names.has(event.name);
      if (event.kind !== 'EgressIPObserved') return false;
      const { name, items } = event.egressIP;
      return names.has(name) || items.some(({ node }) => failed.has(node));
    });
  }

  get #failedNodes(): ReadonlySet<string> {
    const failures = this.#facts.filter(({ event }) => takesNodeDown(event));
    return new Set(failures.map(({ event }) => topicOf(event).name));
  }

  #failedHosts(statuses: readonly StoredEvent[]): ReadonlySet<string> {
    const hosts = statuses.flatMap(({ event }) =>
      event.kind === 'EgressIPObserved' ? event.egressIP.items.map(({ node }) => node) : [],
    );
    return this.#failedNodes.intersection(new Set(hosts));
  }

  async #sessions(): Promise<readonly StoredEvent[]> {
    const { sinceMs, names = [], node } = this.#ask;
    if (names.length > 0 || this.#snapshot.isBgpOff) return [];
    const reports = this.#facts.filter(({ event }) =>
      event.kind === 'SessionObserved'
        ? event.session.node === (node ?? event.session.node)
        : event.kind === 'SessionDeleted',
    );
    return this.#withPasts(reports, sinceMs);
  }

  /** Adds the earlier facts of the subjects that have changed since then. */
  async #withPasts(latest: readonly StoredEvent[], sinceMs: number): Promise<StoredEvent[]> {
    const changed = latest.filter(({ atMs }) => atMs >= sinceMs).sort((a, b) => b.atMs - a.atMs);
    const topics = changed.map(({ event }) => topicOf(event));
    const readsKinds = topics.length > MAX_SUBJECTS && this.#ask.readsHistory === true;
    if (!readsKinds) this.#leaveOutBefore(changed[MAX_SUBJECTS]?.atMs ?? 0);
    const filters = readsKinds
      ? [...new Set(topics.map(({ kind }) => `${kind}.*`))]
      : topics.slice(0, MAX_SUBJECTS).map(({ kind, name }) => `${kind}.${token(name)}`);
    const pasts = await Promise.all(filters.map((filter) => this.#all('watcher', { filter })));
    return [...latest, ...pasts.flat()];
  }

  async #ofEgressIPs(stream: ServiceName, names: readonly string[]): Promise<readonly Read[]> {
    const own = names.map((name) => this.#all(stream, { filter: `egressip.${token(name)}` }));
    return (await Promise.all(own)).flat();
  }

  /** Beyond its limit, it keeps the newest events. */
  async #history(): Promise<{ decisions: Read[]; facts: Read[]; sinceMs: number }> {
    let { sinceMs } = this.#ask;
    const earliestMs = Math.max(0, sinceMs - MAX_CAUSE_AGE_MS);
    const of = async (stream: ServiceName): Promise<Read[]> => {
      const reads: Read[] = [];
      const extent = { streams: [stream], filter: undefined, sinceMs: earliestMs };
      for await (const read of eventsOf(this.#log, extent, this.#signal)) {
        if (read.stream === stream && bearsOnIncidents(read)) reads.push(read);
        if (reads.length <= MOST_EVENTS / 2) continue;
        reads.splice(0, MOST_EVENTS / 10);
        sinceMs = Math.max(sinceMs, reads[0]?.atMs ?? 0);
      }
      return reads;
    };
    const [decisions, facts] = await Promise.all([of('assigner'), of('watcher')]);
    return { decisions, facts, sinceMs };
  }

  async #firstFactSince(sinceMs: number): Promise<Read | undefined> {
    const later = { streams: ['watcher'], from: 'all', sinceMs, isBrief: true } as const;
    for await (const read of readToEnd(this.#log, later, this.#signal)) return read;
    return undefined;
  }

  async #all(stream: ServiceName, part: Pick<ReadOptions, 'filter' | 'after'>): Promise<Read[]> {
    const reads: Read[] = [];
    const options = { streams: [stream], from: 'all', ...part } as const;
    for await (const read of readToEnd(this.#log, options, this.#signal))
      if (read.sequence > (part.after?.[stream] ?? 0)) reads.push(read);
    // A stream keeps only the last events of a subject.
    for (const own of Map.groupBy(reads, ({ subject }) => subject).values())
      if (own.length >= MAX_EVENTS_PER_SUBJECT) this.#leaveOutBefore(own[0]?.atMs ?? 0);
    return reads;
  }

  #endOf(stream: ServiceName): number {
    return this.#last.get(stream)?.sequence ?? 0;
  }

  #leaveOutBefore(atMs: number): void {
    this.readSinceMs = Math.max(this.readSinceMs, atMs);
  }
}

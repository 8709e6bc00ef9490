/** Limited reads of a period of the log, which remember what their limits have left out. */
import type { ReadOptions } from '../../../adapters/nats/history-reader.ts';
import { bearsOnIncidents, needsPast } from '../../../analysis/incidents.ts';
import { type LastEvents, lastEventsOf } from '../../../analysis/problems.ts';
import type { Snapshot } from '../../../analysis/snapshot.ts';
import type { ServiceName, StoredEvent } from '../../../core/events/event.ts';
import { token, topicOf } from '../../../core/events/subject.ts';
import type { TopicKind } from '../../../core/kinds.ts';
import { isAnswer } from '../../../core/routing/inquiries.ts';
import { MAX_KEPT_EVENTS } from '../log-copy.ts';
import { eventsOf, firstOfFull } from '../past-events.ts';
import { type Readable, readToEnd } from '../read.ts';

/** Of a kind, so many events are read from the beginning of the period, and so many at its end. */
const MAX_EVENTS_OF_KIND: number = 2_000;
/** So many subjects are read one by one. */
const MAX_SUBJECTS: number = 200;

export type Events = readonly StoredEvent[];

interface Source {
  readonly log: Readable;
  readonly snapshot: Snapshot;
  readonly fromMs: number;
  readonly readsHistory: boolean;
  readonly signal: AbortSignal;
}

export class PeriodReader {
  readonly source: Source;
  readonly #last: LastEvents;
  readonly #histories: Partial<Record<ServiceName, Promise<Events>>> = {};
  /** The subjects whose past has been read, behind their streams. */
  readonly #withPast = new Set<string>();
  /** Events before this time may have been left out; 0 = none. */
  sinceMs = 0;
  /** By kind, when a subject last changed before the period, unless its past was read. */
  readonly unreadMs: Partial<Record<TopicKind, number>> = {};

  constructor(source: Source) {
    this.source = source;
    this.#last = lastEventsOf(source.snapshot);
  }

  leaveOutBefore(atMs: number = 0): void {
    this.sinceMs = Math.max(this.sinceMs, atMs);
  }

  /**
   * Returns the events of the period, and the last one of each subject before it. If that one shows
   * a loss, the subject's past tells when it began. Without `names`, all subjects count.
   */
  async during(stream: ServiceName, kind: TopicKind, names?: ReadonlySet<string>): Promise<Events> {
    const isWanted = (one: StoredEvent): boolean => {
      const topic = one.stream === stream && !one.isUndated ? topicOf(one.event) : undefined;
      return topic?.kind === kind && names?.has(topic.name) !== false;
    };
    const latest = [...this.source.snapshot].filter(isWanted);
    const filters = this.#filtersFor(kind, latest, names);
    const changes = (await this.#changes(stream, filters)).filter(isWanted);
    const before = await this.#stateBefore(stream, latest, changes);
    return [...(await this.#pastsOfLosses(stream, kind, before)), ...before, ...changes];
  }

  /** The subjects that may have changed in the period. */
  #filtersFor(kind: TopicKind, latest: Events, names?: ReadonlySet<string>): readonly string[] {
    const { snapshot, fromMs } = this.source;
    const recent = latest.filter(({ atMs }) => atMs >= fromMs);
    // The answers of many routers would fill the limit of a read.
    const changed = recent.filter(({ event }) => !isAnswer(event));
    if (changed.length < recent.length && changed.length <= MAX_SUBJECTS) return filtersOf(changed);
    // The snapshot may lack the EgressIPs that are fine (ADR 73).
    const lacksSome = kind === 'egressip' && snapshot.unread && latest.length !== names?.size;
    return lacksSome || (!names && recent.length > 0) ? [`${kind}.*`] : filtersOf(recent);
  }

  /** The last event of each subject before the period. */
  async #stateBefore(stream: ServiceName, latest: Events, changes: Events): Promise<Events> {
    const changed = new Set(changes.map(filterOf));
    const unchanged = latest.filter((one) => !changed.has(filterOf(one)));
    return [...(await this.#lastBefore(stream, changes)), ...unchanged];
  }

  /** The pasts of the other subjects stay unread. */
  #pastsOfLosses(stream: ServiceName, kind: TopicKind, before: Events): Promise<Events> {
    const lost = new Set(before.filter(({ event }) => needsPast(event, this.source.snapshot)));
    for (const { atMs } of before.filter((one) => !lost.has(one)))
      this.unreadMs[kind] = Math.max(this.unreadMs[kind] ?? atMs, atMs);
    return this.pastsOf(stream, [...lost]);
  }

  /** Returns each past only once. Beyond the limit, only `history` reads more than the newest. */
  async pastsOf(stream: ServiceName, latest: Events): Promise<Events> {
    const { readsHistory, fromMs } = this.source;
    const sorted = latest
      .filter((one) => one.stream === stream && !this.#withPast.has(stream + filterOf(one)))
      .sort((a, b) => b.atMs - a.atMs);
    if (!readsHistory) this.leaveOutBefore(sorted.splice(MAX_SUBJECTS)[0]?.atMs);
    for (const one of sorted) this.#withPast.add(stream + filterOf(one));
    const reads = filtersOf(sorted).map((filter) => this.#read(stream, { from: 'all', filter }));
    const all = (await Promise.all(reads)).flat();
    // The history has all of its time.
    const untilMs = readsHistory ? fromMs : Infinity;
    for (const { atMs } of firstOfFull(all)) this.leaveOutBefore(Math.min(atMs, untilMs));
    return all;
  }

  /** It may also return the events of other subjects. */
  async #changes(stream: ServiceName, filters: readonly string[]): Promise<Events> {
    // The publisher reports its way so seldom that its stream has all that is needed.
    if (this.source.readsHistory && stream !== 'publisher')
      return (this.#histories[stream] ??= this.#history(stream));
    if ((this.#last.get(stream)?.atMs ?? -1) < this.source.fromMs) return [];
    return (await Promise.all(filters.map((filter) => this.#newest(stream, filter)))).flat();
  }

  async #newest(stream: ServiceName, filter: string): Promise<Events> {
    const since = { from: 'all', filter, sinceMs: this.source.fromMs } as const;
    const first = await this.#read(stream, since, MAX_EVENTS_OF_KIND);
    const reached = first[MAX_EVENTS_OF_KIND - 1];
    if (reached === undefined) return first;
    const nearEnd = (this.#last.get(stream)?.sequence ?? 0) - MAX_EVENTS_OF_KIND;
    const after = { [stream]: Math.max(reached.sequence, nearEnd) };
    const rest = await this.#read(stream, { from: 'all', filter, after });
    if (reached.sequence >= nearEnd) return [...first, ...rest];
    this.leaveOutBefore((rest[0] ?? this.#last.get(stream))?.atMs);
    return rest;
  }

  async #lastBefore(stream: ServiceName, changes: Events): Promise<Events> {
    const { readsHistory, fromMs } = this.source;
    for (const { event, atMs } of firstOfFull(changes)) {
      const isOlder = event.kind === 'EgressIPObserved' && event.egressIP.createdMs < fromMs;
      if (!readsHistory || isOlder) this.leaveOutBefore(atMs);
    }
    const sequence = changes.reduce((least, one) => Math.min(least, one.sequence - 1), Infinity);
    const earlier = { subjects: [...new Set(changes.map(filterOf))], sequence };
    return changes.length === 0 ? [] : this.#read(stream, { from: 'last-per-subject', earlier });
  }

  async #read(
    stream: ServiceName,
    options: Omit<ReadOptions, 'streams' | 'follow'>,
    limit: number = Infinity,
  ): Promise<Events> {
    const { log, signal } = this.source;
    const reads: StoredEvent[] = [];
    for await (const read of readToEnd(log, { ...options, streams: [stream] }, signal))
      if (read.sequence > (options.after?.[stream] ?? 0) && reads.push(read) >= limit) break;
    return reads;
  }

  /** Beyond its limit, it keeps the newest events. */
  async #history(stream: ServiceName): Promise<Events> {
    const reads: StoredEvent[] = [];
    const { log, fromMs: sinceMs, signal } = this.source;
    const extent = { streams: [stream], filter: undefined, sinceMs };
    for await (const read of eventsOf(log, extent, signal)) {
      if (read.stream === stream && bearsOnIncidents(read)) reads.push(read);
      if (reads.length <= MAX_KEPT_EVENTS / 2) continue;
      reads.splice(0, MAX_KEPT_EVENTS / 10);
      this.leaveOutBefore(reads[0]?.atMs);
    }
    return reads;
  }
}

function filterOf({ event }: StoredEvent): string {
  const { kind, name } = topicOf(event);
  return `${kind}.${token(name)}`;
}

/** Of many subjects, their whole kinds are read. */
function filtersOf(latest: Events): readonly string[] {
  if (latest.length <= MAX_SUBJECTS) return latest.map(filterOf);
  return [...new Set(latest.map(({ event }) => `${topicOf(event).kind}.*`))];
}

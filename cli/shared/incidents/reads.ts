/** Limited reads of the components' streams, which remember what their limits have left out. */
import type { Read, ReadOptions } from '../../../adapters/nats/history-reader.ts';
import { MAX_EVENTS_PER_SUBJECT } from '../../../adapters/nats/stream-limits.ts';
import { bearsOnIncidents } from '../../../analysis/incidents.ts';
import type { ServiceName } from '../../../core/events/event.ts';
import { token, type Topic } from '../../../core/events/subject.ts';
import { MOST_EVENTS } from '../log-copy.ts';
import { eventsOf } from '../past-events.ts';
import { type Readable, readToEnd } from '../read.ts';

/** Of so many subjects of a kind, the earlier events are read one by one. */
export const MAX_SUBJECTS: number = 200;

export class LimitedReads {
  readonly #log: Readable;
  readonly #signal: AbortSignal;
  /** Events before this time may have been left out; 0 = none. */
  sinceMs = 0;

  constructor(log: Readable, signal: AbortSignal) {
    this.#log = log;
    this.#signal = signal;
  }

  leaveOutBefore(atMs: number): void {
    this.sinceMs = Math.max(this.sinceMs, atMs);
  }

  /** Returns the events behind a sequence, the oldest first. */
  async after(
    stream: ServiceName,
    sequence: number,
    filter?: string,
    most: number = Infinity,
  ): Promise<readonly Read[]> {
    const options: Omit<ReadOptions, 'follow'> = {
      streams: [stream],
      from: 'all',
      ...(filter !== undefined && { filter }),
      ...(sequence > 0 && { after: { [stream]: sequence } }),
    };
    const reads: Read[] = [];
    for await (const read of readToEnd(this.#log, options, this.#signal))
      if (read.sequence > sequence && reads.push(read) >= most) break;
    // A stream keeps only the last events of a subject.
    for (const own of Map.groupBy(reads, ({ subject }) => subject).values())
      if (own.length >= MAX_EVENTS_PER_SUBJECT) this.leaveOutBefore(own[0]?.atMs ?? 0);
    return reads;
  }

  async about(stream: ServiceName, topics: readonly Topic[]): Promise<readonly Read[]> {
    const pasts = topics.map(({ kind, name }) => this.after(stream, 0, `${kind}.${token(name)}`));
    return (await Promise.all(pasts)).flat();
  }

  /** The same for any number of subjects. Of many, it reads their whole kinds. */
  async aboutAll(stream: ServiceName, topics: readonly Topic[]): Promise<readonly Read[]> {
    if (topics.length <= MAX_SUBJECTS) return this.about(stream, topics);
    const kinds = [...new Set(topics.map(({ kind }) => kind))];
    return (await Promise.all(kinds.map((kind) => this.after(stream, 0, `${kind}.*`)))).flat();
  }

  async firstSince(stream: ServiceName, sinceMs: number): Promise<Read | undefined> {
    const later = { streams: [stream], from: 'all', sinceMs, isBrief: true } as const;
    for await (const read of readToEnd(this.#log, later, this.#signal)) return read;
    return undefined;
  }

  /** Returns what the history has of a component. Beyond its limit, it keeps the newest events. */
  async history(stream: ServiceName, sinceMs: number): Promise<readonly Read[]> {
    const reads: Read[] = [];
    const extent = { streams: [stream], filter: undefined, sinceMs };
    for await (const read of eventsOf(this.#log, extent, this.#signal)) {
      if (read.stream === stream && bearsOnIncidents(read)) reads.push(read);
      if (reads.length <= MOST_EVENTS / 2) continue;
      reads.splice(0, MOST_EVENTS / 10);
      this.leaveOutBefore(reads[0]?.atMs ?? 0);
    }
    return reads;
  }
}

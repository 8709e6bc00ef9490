/** The streams of the event log in memory, with the rules of NATS; each simulated log has them. */
import { decode, encode } from '../adapters/nats/envelope.ts';
import { must } from '../core/assert.ts';
import type { Event, NewEvent, ServiceName, StoredEvent } from '../core/events/event.ts';
import { topicOf } from '../core/events/subject.ts';
import { StaleWriter } from '../core/ports.ts';

/** A stream that is replaced is another object, so that readers notice it. */
export interface Stream {
  /** When it was created; no two streams have the same. */
  readonly created: string;
  /** The sequence before its first one. */
  readonly base: number;
  readonly events: StoredEvent[];
}

export const endOf = ({ base, events }: Stream): number => base + events.length;

export class Streams {
  readonly #nowMs: () => number;
  readonly #streams = new Map<ServiceName, Stream>();
  #created = 0;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  stream(service: ServiceName): Stream {
    return this.#streams.get(service) ?? this.replace(service);
  }

  /** Deletes the stream with all its events; it begins again empty. */
  replace(service: ServiceName, base = 0): Stream {
    const date = new Date(this.#nowMs()).toISOString().slice(0, -1);
    const created = `${date}${String(++this.#created).padStart(6, '0')}Z`;
    const stream: Stream = { created, base, events: [] };
    this.#streams.set(service, stream);
    return stream;
  }

  /**
   * Stores all of the events, or none if `last` is not the last sequence. Writers may append to an
   * empty stream without knowing that (`adapters/nats/writer.ts`).
   */
  append(service: ServiceName, events: readonly NewEvent[], last: number): readonly StoredEvent[] {
    const stream = this.stream(service);
    const end = endOf(stream);
    if (end !== last && !(last === 0 && stream.events.length === 0))
      throw new StaleWriter(`stream ${service} is at ${end}, not at ${last}`);
    const stored = events.map((event, index): StoredEvent => {
      const bytes = encode({ atMs: this.#nowMs(), ...event });
      const read = must(decode(bytes), `the event "${event.summary}" as it was read back`);
      return { stream: service, sequence: end + index + 1, ...read };
    });
    stream.events.push(...stored);
    return stored;
  }

  /** Stores one event at the end of the stream. */
  add(service: ServiceName, event: Event, more: Partial<NewEvent> = {}): StoredEvent {
    const last = endOf(this.stream(service));
    const [stored] = this.append(service, [{ event, causes: [], summary: '', ...more }], last);
    return must(stored, 'the stored event');
  }

  /** The last event on each subject, stream by stream, in order. */
  latest(...services: readonly ServiceName[]): readonly StoredEvent[] {
    return services.flatMap((service) => {
      const last = new Map<string, StoredEvent>();
      for (const stored of this.stream(service).events) last.set(subjectOf(stored), stored);
      return [...last.values()].sort((a, b) => a.sequence - b.sequence);
    });
  }
}

/** Events never change, and each call of `latest` asks for the subjects of the whole log. */
const subjects = new WeakMap<Event, string>();

export function subjectOf({ event }: StoredEvent): string {
  const known = subjects.get(event);
  if (known !== undefined) return known;
  const { kind, name } = topicOf(event);
  const subject = `${kind} ${name}`;
  subjects.set(event, subject);
  return subject;
}

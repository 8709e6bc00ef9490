/** The log as one process reaches it: reads are late and partial, appends are checked. */
import type { StreamIdentity } from '../../adapters/nats/streams.ts';
import type { NewEvent, ServiceName, StoredEvent } from '../../core/events/event.ts';
import { type EventBatch, type Log, StaleWriter } from '../../core/ports.ts';
import { endOf, type Stream } from '../../simulation/streams.ts';
import type { Faults } from './faults.ts';
import type { LogServer } from './log-server.ts';
import type { Network } from './network.ts';
import { HARM_MS } from './points.ts';
import type { Process } from './processes.ts';

export interface LogContext {
  readonly server: LogServer;
  readonly faults: Faults;
  readonly network: Network;
  readonly readings: Set<LogReading>;
  /** Called with each batch that a service reads. */
  onRead(by: Process, batch: EventBatch): void;
}

/** NATS' limit for an atomic batch. */
const BATCH = 1_000;

export class LogPort implements Log {
  readonly #processes: LogContext;
  readonly #process: Process;
  /** The last event that was read from each stream (`adapters/nats/log.ts`). */
  readonly known: Partial<Record<ServiceName, StreamIdentity>> = {};
  /** When the process began to read the log. */
  #bornMs = 0;

  constructor(system: LogContext, process: Process) {
    this.#processes = system;
    this.#process = process;
  }

  async *subscribe(
    streams: readonly ServiceName[],
    signal: AbortSignal,
  ): AsyncGenerator<EventBatch> {
    const { server, network, faults, readings } = this.#processes;
    await this.#connect(signal);
    const mine = new LogReading(server, streams, faults, network, this.#process);
    readings.add(mine);
    this.#bornMs = this.#process.scheduler.nowMs;
    const stop = (): void => mine.close();
    signal.addEventListener('abort', stop, { once: true });
    try {
      while (!signal.aborted) {
        const batch = await mine.next();
        if (batch === undefined) return;
        this.#processes.onRead(this.#process, batch);
        yield batch;
      }
    } finally {
      for (const [service, memory] of mine.memories()) this.known[service] = memory;
      mine.close();
      readings.delete(mine);
      signal.removeEventListener('abort', stop);
    }
  }

  async #connect(signal: AbortSignal): Promise<void> {
    const { server, network } = this.#processes;
    do {
      const waitMs = server.awayMs(this.#process);
      await abortable(network.back(this.#process, 'connect', waitMs), signal);
    } while (server.awayMs(this.#process) > 0);
  }

  async append(
    service: ServiceName,
    events: readonly NewEvent[],
    last: number,
    signal: AbortSignal,
  ): Promise<readonly number[]> {
    const sequences: number[] = [];
    for (let from = 0; from < events.length; from += BATCH) {
      const batch = events.slice(from, from + BATCH);
      const added = await this.#append(service, batch, sequences.at(-1) ?? last, signal);
      sequences.push(...added.map(({ sequence }) => sequence));
    }
    return sequences;
  }

  /** A cycle is appended in parts, so a crash may leave the first events only. */
  async #append(
    service: ServiceName,
    events: readonly NewEvent[],
    last: number,
    signal: AbortSignal,
  ): Promise<readonly StoredEvent[]> {
    const { faults } = this.#processes;
    const inParts = events.length > 1 && faults.happens('log publish in parts');
    const cut = inParts ? this.#process.draw.between(1, events.length - 1) : events.length;
    const first = await this.#post(service, events.slice(0, cut), last, signal);
    if (cut === events.length) return first;
    const end = first.at(-1)?.sequence ?? last;
    return [...first, ...(await this.#post(service, events.slice(cut), end, signal))];
  }

  async #post(
    service: ServiceName,
    events: readonly NewEvent[],
    last: number,
    signal: AbortSignal,
  ): Promise<readonly StoredEvent[]> {
    const { server, network, faults } = this.#processes;
    const harm = faults.points.at('append', this.#process.name);
    const draw = this.#process.draw;
    const slowMs = faults.happens('log publish slow') ? draw.between(500, 20_000) : 0;
    const lateMs = harm === 'delay' ? HARM_MS : slowMs;
    do {
      const waitMs = server.awayMs(this.#process);
      await abortable(network.go(this.#process, `append ${service}`, waitMs + lateMs), signal);
    } while (server.awayMs(this.#process) > 0);
    const added = this.#land(service, events, last);
    if (harm === 'crash') this.#process.crash();
    const lost = faults.happens('log acknowledgement lost') || harm === 'lose the answer';
    await abortable(network.back(this.#process, 'appended', lost ? 2_000 : 0), signal);
    if (added instanceof StaleWriter) throw added;
    if (lost) this.#lookBack(service, added);
    return added;
  }

  #land(
    service: ServiceName,
    events: readonly NewEvent[],
    last: number,
  ): readonly StoredEvent[] | StaleWriter {
    try {
      const author = { name: this.#process.name, bornMs: this.#bornMs };
      return this.#processes.server.write(service, events, last, author);
    } catch (error) {
      if (error instanceof StaleWriter) return error;
      throw error;
    }
  }

  /** After an append without an answer the adapter reads the end of the stream. */
  #lookBack(service: ServiceName, added: readonly StoredEvent[]): void {
    const stream = this.#processes.server.stream(service);
    const end = added.at(-1);
    if (end !== undefined && (endOf(stream) !== end.sequence || stream.events.at(-1) !== end))
      throw new StaleWriter(`stream ${service} is not as it was left`);
  }
}

/** Rejects with the signal's reason when that aborts first. */
function abortable(work: Promise<void>, signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const leave = (): void => reject(signal.reason as Error);
    if (signal.aborted) return leave();
    signal.addEventListener('abort', leave, { once: true });
    void work.then(() => {
      signal.removeEventListener('abort', leave);
      resolve();
    });
  });
}

// One reading of some streams: each arrives at its own pace, in order and without gaps.

interface Reader {
  readonly service: ServiceName;
  readonly stream: Stream;
  /** What is on its way or has come. */
  at: number;
  last: StoredEvent | undefined;
  /** The last that has come. */
  arrived: StoredEvent | undefined;
  fetching: boolean;
}

export class LogReading {
  readonly #server: LogServer;
  readonly #faults: Faults;
  readonly #network: Network;
  readonly #process: Process;
  readonly #readers: readonly Reader[];
  readonly #arrived: EventBatch[] = [];
  #failure: StaleWriter | undefined;
  #closed = false;
  #wake: () => void = () => undefined;

  constructor(
    server: LogServer,
    streams: readonly ServiceName[],
    faults: Faults,
    network: Network,
    process: Process,
  ) {
    this.#server = server;
    this.#faults = faults;
    this.#network = network;
    this.#process = process;
    this.#readers = streams.map((service) => {
      const stream = server.stream(service);
      return {
        service,
        stream,
        at: endOf(stream),
        last: stream.events.at(-1),
        arrived: undefined,
        fetching: true,
      };
    });
    for (const { service } of this.#readers) this.#past(service, [...server.latest(service)]);
  }

  /** The last event of each subject, in pieces; an empty stream brings one empty batch. */
  #past(stream: ServiceName, events: StoredEvent[]): void {
    const part = events.splice(0, this.#process.draw.chance(0.5) ? events.length : 3);
    this.#process.scheduler.after(
      this.#network.latencyMs(),
      this.#process,
      `read ${stream}`,
      () => {
        this.#arrive({ stream, events: part, pending: events.length });
        if (events.length > 0) return this.#past(stream, events);
        for (const reader of this.#readers) if (reader.service === stream) reader.fetching = false;
        return this.news(stream);
      },
    );
  }

  /** There may be something new on the stream. */
  news(service: ServiceName): void {
    const reader = this.#readers.find((one) => one.service === service);
    if (reader === undefined || reader.fetching || this.#closed) return;
    if (!this.#isNew(reader)) return;
    reader.fetching = true;
    const awayMs = this.#server.awayMs(this.#process);
    const lateMs = this.#faults.happens('log stream late')
      ? this.#process.draw.between(500, 30_000)
      : 0;
    const waitMs = this.#network.latencyMs() + Math.max(awayMs, lateMs);
    this.#process.scheduler.after(waitMs, this.#process, `read ${service}`, () => {
      reader.fetching = false;
      this.#fetch(reader);
    });
  }

  #isNew({ service, stream, at, last }: Reader): boolean {
    const now = this.#server.stream(service);
    return now !== stream || endOf(now) !== at || now.events.at(-1) !== last;
  }

  /** What the shipped reader remembers of each stream when its reading ends. */
  *memories(): Generator<readonly [ServiceName, StreamIdentity]> {
    for (const { service, stream, arrived: stored } of this.#readers) {
      if (stored === undefined) continue;
      const { created } = stream;
      yield [service, { created, sequence: stored.sequence, id: this.#server.idOf(stored) }];
    }
  }

  /** The last event that was read must still be at its place. */
  #fetch(reader: Reader): void {
    const { service, stream, at, last } = reader;
    const now = this.#server.stream(service);
    if (now !== stream) return this.#fail(`stream ${service} was replaced`);
    const { events, base } = stream;
    if (events[at - base - 1] !== last) return this.#fail(`stream ${service} lost its end`);
    const fresh = events.slice(at - base);
    if (fresh.length === 0) return undefined;
    const { name } = this.#process;
    const harm = this.#faults.points.at('read', name, name.startsWith(`${service}-`));
    if (harm === 'delay') return this.#later(reader);
    reader.at = endOf(stream);
    reader.last = events.at(-1);
    const isFault = last !== undefined && this.#faults.happens('log event twice');
    const isTwice = isFault || harm === 'duplicate';
    const twice = isTwice ? fresh.slice(-1) : [];
    this.#arrive({ stream: service, events: [...fresh, ...twice], pending: 0 });
    if (harm === 'crash') this.#process.crash();
    return undefined;
  }

  /** It comes after a while, with whatever comes until then. */
  #later(reader: Reader): void {
    reader.fetching = true;
    this.#process.scheduler.after(HARM_MS, this.#process, `read ${reader.service}`, () => {
      reader.fetching = false;
      this.#fetch(reader);
    });
  }

  /** The reading of this process is over, for whatever reason. */
  fail(of: Process | undefined, why: string): void {
    if (this.#process === of) this.#fail(why);
  }

  #fail(why: string): void {
    this.#failure = new StaleWriter(why);
    this.#wake();
  }

  #arrive(batch: EventBatch): void {
    if (this.#closed) return;
    const reader = this.#readers.find(({ service }) => service === batch.stream);
    if (reader !== undefined) reader.arrived = batch.events.at(-1) ?? reader.arrived;
    this.#arrived.push(batch);
    this.#wake();
  }

  close(): void {
    this.#closed = true;
    this.#wake();
  }

  /** The next batch; undefined when it was closed. Throws when a stream is not what it was. */
  async next(): Promise<EventBatch | undefined> {
    for (;;) {
      if (this.#closed) return undefined;
      if (this.#failure !== undefined) throw this.#failure;
      const batch = this.#arrived.shift();
      if (batch !== undefined) return batch;
      await new Promise<void>((wake) => (this.#wake = wake));
    }
  }

  get isOver(): boolean {
    return this.#closed || this.#process.dead;
  }
}

/** An ordered pull consumer of one stream: without gaps, without repeats, with back pressure. */
import { StaleWriter } from '../../core/ports.ts';
import { ask, isTransient, json, notFound, streamInfo, unless } from './api.ts';
import { type Connection, type Delivery, Unanswered } from './connection.ts';
import { checkIdentity, type StreamIdentity } from './streams.ts';
import { backOff } from './wait.ts';

export class Reader {
  readonly #reading: StreamReading;
  #start: Start;
  #created = '';
  #waiting: Delivered[] = [];
  #pending: number | undefined;
  #reportedPending: number | undefined;
  #last: Delivered | undefined;
  #delivered = 0;
  #pulls: Pulls | undefined;
  #restart: () => void = () => {};
  #failures = 0;

  constructor(metric: StreamReading) {
    this.#reading = metric;
    this.#start = metric.start;
  }

  /** Everything that has arrived; undefined if there is nothing new. Requests more messages. */
  take(): Arrived | undefined {
    if (this.#waiting.length === 0 && this.#pending === this.#reportedPending) return undefined;
    const messages = this.#waiting;
    this.#waiting = [];
    this.#reportedPending = this.#pending;
    this.#pulls?.refill(0);
    return { messages, pending: this.#pending ?? 0 };
  }

  /** Reads until `signal` aborts. Throws StaleWriter when the stream was deleted or replaced. */
  async run(signal: AbortSignal): Promise<void> {
    try {
      await this.#read(signal);
    } finally {
      this.#reading.leave?.(this.#memory());
    }
  }

  async #read(signal: AbortSignal): Promise<void> {
    for (; !signal.aborted; this.#failures += 1) {
      try {
        await this.#reading.connection.ready(signal);
        if (this.#created === '') await this.#meet();
        await this.#session(signal);
      } catch (error) {
        if (signal.aborted) return;
        if (!isTransient(error)) throw error;
      }
      await backOff(this.#failures, signal);
    }
  }

  async #meet(): Promise<void> {
    const { connection, stream, ensure } = this.#reading;
    await ensure();
    const info = await streamInfo(connection, stream);
    if (!info) throw new Unanswered(`stream ${stream} does not exist yet`);
    this.#created = info.created;
    // "New" means from now on, even after a later reconnection.
    if (this.#start.at !== 'new') return;
    this.#start = { at: 'sequence', sequence: info.state.last_seq + 1 };
  }

  /** One consumer, from its creation to its first failure. */
  async #session(signal: AbortSignal): Promise<void> {
    const { connection, stream } = this.#reading;
    const over = new Promise<void>((resolve) => (this.#restart = resolve));
    const name = connection.unique();
    const subscription = connection.subscribe((delivery) => this.#receive(delivery));
    const ignore = connection.onChange(this.#restart);
    signal.addEventListener('abort', this.#restart);
    const watch = setInterval(() => this.#pulls?.overdue() && this.#restart(), lookEveryMs);
    try {
      await this.#open(name, subscription.inbox);
      if (!signal.aborted) await over;
    } finally {
      clearInterval(watch);
      signal.removeEventListener('abort', this.#restart);
      ignore();
      this.#pulls = undefined;
      subscription.close();
      const unused = `${subscription.inbox}.closed`;
      connection.publish(`$JS.API.CONSUMER.DELETE.${stream}.${name}`, json({}), {}, unused);
    }
  }

  async #open(name: string, inbox: string): Promise<void> {
    const { connection, stream, filter } = this.#reading;
    const { sequence } = this.#memory();
    const start: Start = sequence > 0 ? { at: 'sequence', sequence: sequence + 1 } : this.#start;
    const pending = await createConsumer(connection, stream, { name, filter, start });
    if (pending === undefined) throw new StaleWriter(`stream ${stream} was deleted`);
    // Not earlier: a stream that is replaced later takes the consumer with it, which is noticed.
    await checkIdentity(connection, stream, this.#memory());
    this.#delivered = 0;
    const next = `$JS.API.CONSUMER.MSG.NEXT.${stream}.${name}`;
    this.#pulls = new Pulls((batch) => {
      connection.publish(next, json({ ...pull, batch }), {}, inbox);
    });
    this.#pulls.refill(this.#waiting.length);
    if (pending === 0) this.#reached(0);
  }

  #memory(): StreamIdentity {
    const last = this.#last;
    const id = last?.delivery.header('ce-id') ?? '';
    return { created: this.#created, sequence: last?.sequence ?? 0, id };
  }

  #receive(delivery: Delivery): void {
    this.#pulls?.alive();
    if (delivery.status !== 0) return this.#handleStatus(delivery);
    this.#failures = 0;
    const { sequence, delivered, pending } = positionOf(delivery.reply);
    const inOrder = delivered === this.#delivered + 1 && sequence > (this.#last?.sequence ?? 0);
    if (!inOrder) return this.#restart();
    this.#delivered = delivered;
    this.#last = { delivery, sequence };
    this.#waiting.push(this.#last);
    this.#pulls?.settle(1);
    this.#pulls?.refill(this.#waiting.length);
    this.#reached(pending);
    // Between accounts, NATS takes an empty message for the end of the answer: no more would come.
    if (delivery.data.length === 0) this.#restart();
  }

  #reached(pending: number): void {
    this.#pending = pending;
    this.#reading.notify();
  }

  /** A status of the server: a heartbeat, an expired pull, or the end of the consumer. */
  #handleStatus({ status, header }: Delivery): void {
    if (status === 100) return void (this.#failures = 0);
    const unused = Number(header('Nats-Pending-Messages'));
    if (status === 503 || status === 409 || unused === 0) return this.#restart();
    this.#pulls?.settle(unused);
    this.#pulls?.refill(this.#waiting.length);
  }
}

// What a reader reads.

export interface StreamReading {
  readonly connection: Connection;
  readonly stream: string;
  /** Subjects, within those of the stream. */
  readonly filter: string;
  readonly start: Start;
  /** Creates the stream, or waits for it, until it was found for the first time. */
  readonly ensure: () => Promise<void>;
  /** Called when there is something to take. */
  readonly notify: () => void;
  /** Called at the end, with the end of the stream as it was last read. */
  readonly leave?: (memory: StreamIdentity) => void;
}

export interface Delivered {
  readonly delivery: Delivery;
  readonly sequence: number;
}

/** What has arrived since the last call, and how many messages were left on the server. */
export interface Arrived {
  readonly messages: readonly Delivered[];
  readonly pending: number;
}

// The pull requests of one consumer, and whether a heartbeat is overdue.

/** At most this many messages are requested or wait to be taken: the back pressure. */
const window = 1_000;
/** The server reports when a pull request expires, and sends heartbeats before (in ns). */
const pull = { expires: 5e9, idle_heartbeat: 1e9 };
/** Three heartbeats. */
const silenceMs = 3_000;

class Pulls {
  readonly #send: (count: number) => void;
  /** Messages that the open pull requests may still bring. */
  #due = 0;
  #aliveMs = performance.now();

  /** `send` requests the given number of messages. */
  constructor(send: (count: number) => void) {
    this.#send = send;
  }

  /** Requests more when half of the window is free. */
  refill(waiting: number): void {
    const service = window - waiting - this.#due;
    if (service < window / 2) return;
    if (this.#due === 0) this.alive();
    this.#due += service;
    this.#send(service);
  }

  /** `count` messages of a pull have arrived, or never will. */
  settle(count: number): void {
    this.#due -= count;
  }

  alive(): void {
    this.#aliveMs = performance.now();
  }

  /** Neither messages nor heartbeats arrive: the server or the consumer is gone. */
  overdue(): boolean {
    return this.#due > 0 && performance.now() - this.#aliveMs > silenceMs;
  }
}

const lookEveryMs = silenceMs / 4;

/** Where reading starts. */
export type Start =
  | { readonly at: 'last-per-subject' | 'all' | 'new' }
  | { readonly at: 'time'; readonly sinceMs: number }
  | { readonly at: 'sequence'; readonly sequence: number };

/** The server deletes a consumer that was not used for this long. */
const inactiveNs = 120e9;

/** The number of messages for the new consumer; undefined if there is no such stream. */
async function createConsumer(
  connection: Connection,
  stream: string,
  consumer: { readonly name: string; readonly filter: string; readonly start: Start },
): Promise<number | undefined> {
  const { name, filter, start } = consumer;
  const config = {
    name,
    filter_subject: filter,
    ...policyOf(start),
    ack_policy: 'none',
    max_deliver: 1,
    mem_storage: true,
    num_replicas: 1,
    inactive_threshold: inactiveNs,
  };
  // The filter is also in the subject, so that the server's permissions can limit what is read.
  const subject = `CONSUMER.CREATE.${stream}.${name}.${filter}`;
  const body = { stream_name: stream, config, action: 'create' };
  const made = ask<{ num_pending: number }>(connection, subject, body);
  return (await unless(notFound.stream, made))?.num_pending;
}

function policyOf(start: Start): object {
  switch (start.at) {
    case 'last-per-subject':
      return { deliver_policy: 'last_per_subject' };
    case 'time':
      return {
        deliver_policy: 'by_start_time',
        opt_start_time: new Date(start.sinceMs).toISOString(),
      };
    case 'sequence':
      return { deliver_policy: 'by_start_sequence', opt_start_seq: start.sequence };
    case 'all':
    case 'new':
      return { deliver_policy: start.at };
  }
}

/** The position of a delivered message in the stream and in the consumer, and how many follow. */
interface ConsumerPosition {
  readonly sequence: number;
  readonly delivered: number;
  readonly pending: number;
}

/**
 * Reads the acknowledgement subject (ADR-15 of NATS), of 9 words
 * `$JS.ACK.<stream>.<consumer>.<tries>.<sequence>.<delivered>.<ns>.<pending>`, or of 11 or more
 * with domain and account before the stream.
 */
function positionOf(reply: string): ConsumerPosition {
  const words = reply.split('.');
  const [sequence, delivered, , pending] = words.slice(words.length > 9 ? 7 : 5).map(Number);
  return { sequence: sequence ?? 0, delivered: delivered ?? 0, pending: pending ?? 0 };
}

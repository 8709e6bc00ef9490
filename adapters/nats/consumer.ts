/** A pull consumer on the server: its creation, its pull requests and its heartbeats. */
import { ask, notFound, unless } from './api.ts';
import type { Connection } from './connection.ts';

/** At most this many messages are requested or wait to be taken: the back pressure. */
export const window = 1_000;
/** The server reports when a pull request expires, and sends heartbeats before (in ns). */
export const pull = { expires: 5e9, idle_heartbeat: 1e9 };
/** Three heartbeats. */
const silenceMs = 3_000;
/** One heartbeat is missing. */
export const doubtMs = 1_200;

export class Pulls {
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
    const free = window - waiting - this.#due;
    if (free < window / 2) return;
    if (this.#due === 0) this.alive();
    this.#due += free;
    this.#send(free);
  }

  /** `count` messages of a pull have arrived, or never will. */
  settle(count: number): void {
    this.#due -= count;
  }

  alive(): void {
    this.#aliveMs = performance.now();
  }

  /** Neither messages nor heartbeats arrive: the server or the consumer is gone. */
  overdue(ms: number = silenceMs): boolean {
    return this.#due > 0 && performance.now() - this.#aliveMs > ms;
  }
}

export const lookEveryMs = silenceMs / 4;

/** Where reading starts. */
export type Start =
  | { readonly at: 'last-per-subject' | 'all' | 'new' }
  | { readonly at: 'time'; readonly sinceMs: number }
  | { readonly at: 'sequence'; readonly sequence: number };

/** The server deletes a consumer that was not used for this long. */
const inactiveNs = 120e9;

/** The number of messages for the new consumer; undefined if there is no such stream. */
export async function createConsumer(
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
export function positionOf(reply: string): ConsumerPosition {
  const words = reply.split('.');
  const [sequence, delivered, , pending] = words.slice(words.length > 9 ? 7 : 5).map(Number);
  return { sequence: sequence ?? 0, delivered: delivered ?? 0, pending: pending ?? 0 };
}

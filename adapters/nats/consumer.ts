/** A pull consumer on the server: its creation, its pull requests and its heartbeats. */
import { ask, notFound, unless } from './api.ts';
import type { Connection } from './connection.ts';

/** At most this many messages are requested or wait to be taken: the back pressure. */
export const window = 1_000;
/** The server reports when a pull request expires, and sends heartbeats before. */
const EXPIRES_NS = 60e9;
const HEARTBEAT_MS = { urgent: 1_000, usual: 5_000 };
/** A heartbeat that is so late is missing. */
const LATE_MS = 200;
/** After so much more silence, the server or the consumer is gone. */
const GONE_MS = 1_800;
/**
 * NATS sends each message as it is stored, and waking a process costs more than reading it. So a
 * reader that is not urgent lets a burst gather: after so many messages it pauses.
 */
const BURST = { messages: 32, pauseMs: 500 };

interface PullActions {
  readonly send: (request: object) => void;
  readonly isUrgent: () => boolean;
  readonly onDoubt: () => void;
  readonly onGone: () => void;
}

export class Pulls {
  /** A heartbeat is missing, or none was seen since `hurry`. */
  isDoubted = false;
  readonly #actions: PullActions;
  /** Messages that the open pull requests may still bring. */
  #due = 0;
  #heartbeatMs: number;
  #timer: NodeJS.Timeout | undefined;
  #pause: NodeJS.Timeout | undefined;
  #openedMs = -Infinity;
  /** Whether what had gathered was requested since the last pause. */
  #hasFollowed = false;

  constructor(actions: PullActions) {
    this.#actions = actions;
    this.#heartbeatMs = heartbeatMsOf(actions);
  }

  /**
   * Requests more when half of the window is free. `pending` is what the server has left, and
   * undefined until the stream was read to its end once.
   */
  refill(waiting: number, pending?: number): void {
    const free = window - waiting - this.#due;
    if (free < window / 2) return;
    if (pending === undefined || this.#actions.isUrgent()) return this.#request(free);
    if (this.#due > 0 || this.#pause !== undefined) return;
    const isBehind = pending >= window / 2 || (pending > 0 && !this.#hasFollowed);
    this.#hasFollowed = isBehind;
    if (isBehind) return this.#request(Math.min(free, pending));
    const leftMs = this.#openedMs + BURST.pauseMs - performance.now();
    if (leftMs <= 0) this.#open();
    else this.#pause = setTimeout(() => this.#open(), leftMs);
  }

  #open(): void {
    clearTimeout(this.#pause);
    this.#pause = undefined;
    this.#openedMs = performance.now();
    this.#request(BURST.messages);
  }

  /** `count` messages of a pull have arrived, or never will. */
  settle(count: number): void {
    this.#due -= count;
  }

  alive(): void {
    this.isDoubted = false;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(this.#miss, this.#heartbeatMs + LATE_MS);
  }

  /** Takes up a new pace. The consumer may have died since its last slow heartbeat. */
  hurry(): void {
    if (this.#pause !== undefined) this.#open();
    const before = this.#heartbeatMs;
    this.#heartbeatMs = heartbeatMsOf(this.#actions);
    if (this.#heartbeatMs < before) {
      // An open request keeps its heartbeats.
      this.#request(window / 2);
      this.alive();
    }
    this.isDoubted = true;
    this.#actions.onDoubt();
  }

  close(): void {
    clearTimeout(this.#pause);
    clearTimeout(this.#timer);
  }

  #request(batch: number): void {
    if (this.#due === 0) this.alive();
    this.#due += batch;
    this.#actions.send({ batch, expires: EXPIRES_NS, idle_heartbeat: this.#heartbeatMs * 1e6 });
  }

  readonly #miss = (): void => {
    if (this.#due <= 0) return;
    this.isDoubted = true;
    this.#timer = setTimeout(this.#actions.onGone, GONE_MS);
    this.#actions.onDoubt();
  };
}

const heartbeatMsOf = ({ isUrgent }: PullActions): number =>
  HEARTBEAT_MS[isUrgent() ? 'urgent' : 'usual'];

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

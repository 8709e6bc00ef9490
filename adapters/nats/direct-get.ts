/** One batch of messages by JetStream's direct get (NATS' ADR-31): no consumer is made for it. */
import { json } from './api.ts';
import { type Connection, type Delivery, type Subscription, Unanswered } from './connection.ts';
import { LinkTimer, STEP_MS } from './link-timer.ts';
import type { Delivered, StreamReading } from './stream-reader.ts';

export interface Batch {
  readonly messages: readonly Delivered[];
  /** The number of matching messages that follow this batch. */
  readonly pending: number;
  /** There are more subjects than the server handles at once, and no messages. */
  readonly tooMany: boolean;
}

/** The server sends a batch without pauses. */
const SILENCE_MS = 2_000;
/** In a search, it loads the files between two matches. It also carries out every repetition. */
const SEARCH_SILENCE_MS = 10_000;

/** The query as JetStream expects it; without `batch`, there is one message at most. */
export type Query =
  | { readonly last_by_subj: string }
  | { readonly seq: number; readonly next_by_subj?: string }
  | { readonly multi_last: readonly string[]; readonly up_to_seq?: number }
  | { readonly batch: number; readonly next_by_subj: string; readonly seq: number }
  | { readonly batch: number; readonly next_by_subj: string; readonly start_time: string };

/** The last stored message that has arrived. While it changes, the server sends other batches. */
const busy = new WeakMap<Connection, Delivery>();

/** These releases take a stream's read lock twice for a batch. A write in between blocks both. */
const DEADLOCKING = /^2\.12\.[01](?!\d)/;

/** The server could deadlock a stream by the request, so it was not sent. */
export class UnsafeRead extends Error {}

/**
 * Rejects with Unanswered if the batch is incomplete, there is no such stream, or on abort.
 * Rejects with UnsafeRead if the server must not be asked.
 */
export function directGet(
  reading: Pick<StreamReading, 'connection' | 'stream' | 'onProgress'>,
  query: Query,
  searches: boolean,
  signal?: AbortSignal,
): Promise<Batch> {
  const { connection, stream, onProgress } = reading;
  const version = connection.serverVersion?.() ?? '';
  if ('batch' in query && DEADLOCKING.test(version))
    return Promise.reject(new UnsafeRead(`this read can deadlock nats-server ${version}`));
  return new Promise((resolve, reject) => {
    const messages: Delivered[] = [];
    const attempts: Subscription[] = [];
    const end = (): void => {
      timer.stop();
      signal?.removeEventListener('abort', abort);
      for (const attempt of attempts) attempt.close();
    };
    const fail = (why: string): void => {
      end();
      reject(new Unanswered(`direct get from ${stream}: ${why}`));
    };
    const abort = (): void => fail('the reader has stopped');
    const receive = (delivery: Delivery): void => {
      timer.restart();
      const { status } = delivery;
      if (status === 0) messages.push(stored(delivery));
      if (status === 0) onProgress?.();
      if (status === 0 && ('batch' in query || 'multi_last' in query)) return;
      // 204 = end of the batch, 404 = no messages, 413 = too many subjects.
      if (![0, 204, 404, 413].includes(status)) return fail(`status ${status}`);
      end();
      const pending = Number(delivery.header('Nats-Num-Pending'));
      resolve({ messages, pending, tooMany: status === 413 });
    };
    // NATS gives each request to any server, also to a dead one. The first to answer is followed.
    const send = (): void => {
      const attempt: Subscription = connection.subscribe((delivery) => {
        if (messages.length === 0)
          for (const other of attempts) if (other !== attempt) other.close();
        if (delivery.status === 0) busy.set(connection, delivery);
        receive(delivery);
      });
      attempts.push(attempt);
      connection.publish(`$JS.API.DIRECT.GET.${stream}`, json(query), {}, attempt.inbox);
    };
    let seen = busy.get(connection);
    let dueMs = STEP_MS;
    const timer = new LinkTimer(connection, (waitedMs) => {
      if (waitedMs >= (searches ? SEARCH_SILENCE_MS : SILENCE_MS)) return fail('no answer');
      const isIdle = seen === busy.get(connection);
      seen = busy.get(connection);
      const isDue = !searches || waitedMs >= dueMs;
      if (messages.length > 0 || !isIdle || !isDue || !connection.connected()) return;
      while (dueMs <= waitedMs) dueMs *= 2;
      send();
    });
    signal?.addEventListener('abort', abort);
    if (signal?.aborted === true) abort();
    else send();
  });
}

/** The message as it was stored: it arrives on the subject of the inbox. */
function stored(delivery: Delivery): Delivered {
  const subject = delivery.header('Nats-Subject');
  const sequence = Number(delivery.header('Nats-Sequence'));
  const { data, header } = delivery;
  return { delivery: { subject, reply: '', data, status: 0, header }, sequence };
}

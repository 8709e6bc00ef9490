/** Talks with the server: updates as they come, and answers to questions. */
import type { Update } from '../../wire.ts';

export interface Following {
  readonly onUpdate: (update: Update) => void;
  /** The past was played to its end. */
  readonly onPresent: () => void;
}

export type Query = readonly (readonly [string, string | number])[];

/** The page gets no data. */
export interface Outage {
  readonly sinceMs: number;
  /** The server answers, but it was started again and has another token. */
  readonly isRefused: boolean;
}

/** The question has not reached a server that would answer it, so asking again may help. */
export class Unanswered extends Error {}

export const RETRY_MS = 3_000;
/** The server sends a heartbeat every 3 s. */
const SILENCE_MS = 8_000;
const ANSWER_MS = 60_000;

let outage: Outage | undefined;
let tellOutage: (outage: Outage | undefined) => void = () => {};

export function onOutage(listener: typeof tellOutage): void {
  tellOutage = listener;
}

function noteContact(): void {
  outage = undefined;
  tellOutage(outage);
}

function noteOutage(sinceMs: number, isRefused = outage?.isRefused ?? false): void {
  outage = { sinceMs: outage?.sinceMs ?? sinceMs, isRefused };
  tellOutage(outage);
}

/** While a stream is open, only its messages show that the map is current. */
let streams = 0;

/** Follows the present, or plays the past. Call the result to stop. */
export function follow(
  from: { readonly atMs: number; readonly speed: number } | undefined,
  { onUpdate, onPresent }: Following,
): () => void {
  let playedMs = from?.atMs ?? 0;
  let source: EventSource;
  let timer = 0;
  let lastMs = Date.now();
  const reopen = (afterMs: number): void => {
    noteOutage(lastMs);
    source.close();
    clearTimeout(timer);
    timer = window.setTimeout(open, afterMs);
  };
  const expectMore = (): void => {
    clearTimeout(timer);
    timer = window.setTimeout(() => reopen(0), SILENCE_MS);
  };
  const received = (): void => {
    lastMs = Date.now();
    noteContact();
    expectMore();
  };
  const open = (): void => {
    const query = from === undefined ? '' : `&from=${Math.floor(playedMs)}&speed=${from.speed}`;
    source = new EventSource(`/api/live?heartbeat${query}`);
    expectMore();
    source.addEventListener('heartbeat', received);
    source.addEventListener('message', received);
    source.onmessage = ({ data }) => {
      const update = JSON.parse(String(data)) as Update;
      playedMs = update.atMs;
      onUpdate(update);
    };
    source.onerror = () => {
      // An EventSource does not tell the status of a refusal, but a question does.
      if (source.readyState === EventSource.CLOSED) ask('band', []).catch(() => {});
      reopen(RETRY_MS);
    };
    source.addEventListener('present', () => {
      clearTimeout(timer);
      source.close();
      onPresent();
    });
  };
  streams++;
  open();
  return () => {
    streams--;
    clearTimeout(timer);
    source.close();
  };
}

interface Asking {
  readonly signal?: AbortSignal;
  /** Gets the processor time that the answer has cost the server. */
  readonly onCost?: (ms: number) => void;
}

/** Throws an Error whose message is a sentence for people. */
export async function ask<T>(path: string, query: Query, asking: Asking = {}): Promise<T> {
  const { signal, onCost } = asking;
  const words = new URLSearchParams(query.map(([name, value]) => [name, String(value)]));
  const bounded = AbortSignal.any([AbortSignal.timeout(ANSWER_MS), ...(signal ? [signal] : [])]);
  const response = await fetch(`/api/${path}?${words}`, { signal: bounded }).catch(() => undefined);
  // A proxy may answer in place of the server, and not with JSON.
  const answer: unknown = await response?.json().catch(() => undefined);
  const isRefused = response?.status === 401;
  if (response === undefined || answer === undefined || isRefused) {
    if (signal?.aborted !== true) noteOutage(Date.now(), isRefused);
    throw new Unanswered(isRefused ? 'This needs the new address.' : 'The server does not answer.');
  }
  if (streams === 0) noteContact();
  onCost?.(Number(/dur=(\d+)/.exec(response.headers.get('Server-Timing') ?? '')?.[1] ?? 0));
  if (response.ok) return answer as T;
  throw new Error((answer as { error?: string }).error ?? `the server answered ${response.status}`);
}

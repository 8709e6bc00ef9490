/** Talks with the server: updates as they come, and answers to questions. */
import type { Message, Update } from '../../wire.ts';
import { serverNowMs, setClock, stopClock } from './clock.ts';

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

function noteContact(nowMs: number): void {
  setClock(nowMs);
  outage = undefined;
  tellOutage(outage);
}

function noteOutage(isRefused = outage?.isRefused ?? false): void {
  stopClock();
  outage = { sinceMs: serverNowMs(), isRefused };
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
  let socket: WebSocket;
  let timer = 0;
  const close = (): void => {
    clearTimeout(timer);
    socket.onmessage = socket.onclose = null;
    socket.close();
  };
  const reopen = (afterMs: number): void => {
    noteOutage();
    close();
    timer = window.setTimeout(open, afterMs);
  };
  const expectMore = (): void => {
    clearTimeout(timer);
    timer = window.setTimeout(() => reopen(0), SILENCE_MS);
  };
  const open = (): void => {
    const query = from === undefined ? '' : `?from=${Math.floor(playedMs)}&speed=${from.speed}`;
    socket = new WebSocket(`${location.origin.replace('http', 'ws')}/api/live${query}`);
    expectMore();
    socket.onmessage = ({ data }) => {
      const { event, nowMs, update } = JSON.parse(String(data)) as Message;
      noteContact(nowMs);
      expectMore();
      playedMs = update?.atMs ?? playedMs;
      if (update !== undefined) onUpdate(update);
      if (event !== 'present') return;
      close();
      onPresent();
    };
    socket.onclose = () => {
      // A WebSocket does not tell the status of a refusal, but a question does.
      ask('band', []).catch(() => {});
      reopen(RETRY_MS);
    };
  };
  streams++;
  open();
  return () => {
    streams--;
    close();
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
  // Without a stream there is no heartbeat. The question stays open, because it may only be slow.
  const silence = setTimeout(() => streams === 0 && noteOutage(), SILENCE_MS);
  const response = await fetch(`/api/${path}?${words}`, { signal: bounded }).catch(() => undefined);
  // A proxy may answer in place of the server, and not with JSON.
  const answer: unknown = await response?.json().catch(() => undefined);
  clearTimeout(silence);
  const isRefused = response?.status === 401;
  if (response === undefined || answer === undefined || isRefused) {
    if (signal?.aborted !== true) noteOutage(isRefused);
    throw new Unanswered(isRefused ? 'This needs the new address.' : 'The server does not answer.');
  }
  if (streams === 0) noteContact(Number(response.headers.get('Sluice-Now') ?? serverNowMs()));
  onCost?.(Number(/dur=(\d+)/.exec(response.headers.get('Server-Timing') ?? '')?.[1] ?? 0));
  if (response.ok) return answer as T;
  throw new Error((answer as { error?: string }).error ?? `the server answered ${response.status}`);
}

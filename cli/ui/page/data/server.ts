/** Talks with the server: updates as they come, and answers to questions. */
import type { Update } from '../../wire.ts';

export interface Following {
  readonly onUpdate: (update: Update) => void;
  /** Since when the server has been silent; undefined = it answers again. */
  readonly onSilence: (sinceMs: number | undefined) => void;
  /** The past was played to its end. */
  readonly onPresent: () => void;
}

const RETRY_MS = 3_000;
/** The server sends a heartbeat every 3 s. */
const SILENCE_MS = 8_000;
const ANSWER_MS = 60_000;

/** Follows the present, or plays the past from `fromMs`. Call the result to stop. */
export function follow(
  from: { readonly atMs: number; readonly speed: number } | undefined,
  { onUpdate, onSilence, onPresent }: Following,
): () => void {
  const query = from === undefined ? '' : `&from=${Math.round(from.atMs)}&speed=${from.speed}`;
  let source: EventSource;
  let timer = 0;
  let lastMs = Date.now();
  const expectMore = (): void => {
    clearTimeout(timer);
    timer = window.setTimeout(() => {
      onSilence(lastMs);
      source.close();
      open();
    }, SILENCE_MS);
  };
  const received = (): void => {
    lastMs = Date.now();
    onSilence(undefined);
    expectMore();
  };
  const open = (): void => {
    source = new EventSource(`/api/live?heartbeat${query}`);
    expectMore();
    source.addEventListener('heartbeat', received);
    source.addEventListener('message', received);
    source.onmessage = ({ data }) => onUpdate(JSON.parse(String(data)) as Update);
    source.onerror = () => {
      onSilence(lastMs);
      // The browser tries again by itself, but not after an answer with an error.
      if (source.readyState !== EventSource.CLOSED) return;
      clearTimeout(timer);
      timer = window.setTimeout(open, RETRY_MS);
    };
    source.addEventListener('present', () => {
      clearTimeout(timer);
      source.close();
      onPresent();
    });
  };
  open();
  return () => {
    clearTimeout(timer);
    source.close();
  };
}

/** Throws an Error whose message is a sentence for people. */
export async function ask<T>(
  path: string,
  query: readonly (readonly [string, string | number])[],
  signal?: AbortSignal,
): Promise<T> {
  const words = new URLSearchParams(query.map(([name, value]) => [name, String(value)]));
  const bounded = AbortSignal.any([AbortSignal.timeout(ANSWER_MS), ...(signal ? [signal] : [])]);
  const response = await fetch(`/api/${path}?${words}`, { signal: bounded });
  const answer = (await response.json()) as T & { readonly error?: string };
  if (!response.ok) throw new Error(answer.error ?? `the server answered ${response.status}`);
  return answer;
}

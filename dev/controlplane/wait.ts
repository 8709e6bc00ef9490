/** Polls until a condition is true or its deadline has passed, or until it is stopped. */
import { setTimeout as sleep } from 'node:timers/promises';

/** A wait that succeeds ends long before this, also on a busy machine. */
export const MAX_WAIT_MS: number = 180_000;

export interface Waiting {
  /** `MAX_WAIT_MS` by default. A test may only give a longer one. */
  readonly withinMs?: number;
  /** How often to look again. */
  readonly everyMs?: number;
  /** What to add to the error when time is up, such as the end of a log. */
  readonly detail?: () => string;
}

type Look<T> = () => Promise<T | undefined | false> | T | undefined | false;

/**
 * Looks until `look` gives something other than undefined or false, and returns that. Throws
 * `<what> did not happen within <n> s` when time is up; what `look` throws ends the waiting.
 */
export async function eventually<T>(
  what: string,
  ...rest: [look: Look<T>] | [waiting: Waiting, look: Look<T>]
): Promise<T> {
  const [waiting, look]: [Waiting, Look<T>] = rest.length === 1 ? [{}, ...rest] : rest;
  const { withinMs = MAX_WAIT_MS } = waiting;
  const deadline = Date.now() + withinMs;
  for (;;) {
    const seen = await look();
    if (seen !== undefined && seen !== false) return seen;
    if (Date.now() > deadline) {
      const detail = waiting.detail?.() ?? '';
      throw new Error(`"${what}" is not so after ${withinMs / 1000} s${detail}`);
    }
    await sleep(waiting.everyMs ?? 25);
  }
}

/** Repeats `pass` until `signal` aborts. The API server may be down, so a pass may fail. */
export async function keepPolling(
  everyMs: number,
  signal: AbortSignal,
  pass: () => Promise<void>,
): Promise<void> {
  while (!signal.aborted) {
    await pass().catch(() => {});
    await sleep(everyMs, undefined, { signal }).catch(() => {});
  }
}

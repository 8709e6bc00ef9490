/** One probe: it repeats its question, and ends at its deadline or when it is cancelled. */
import type { End } from './connect.ts';

/** A timer that is later than this was delayed by a busy event loop. */
const LATE_MS = 20;

/**
 * How long a question may stay unanswered before it is asked again. The kernel repeats a lost SYN
 * only after a second.
 */
export const repeatMs = (deadlineMs: number): number => Math.min(200, Math.max(20, deadlineMs / 5));

class Deadline implements End {
  aborted = false;
  #listeners: (() => void)[] = [];

  addEventListener(_: 'abort', listener: () => void): void {
    this.#listeners.push(listener);
  }

  removeEventListener(_: 'abort', listener: () => void): void {
    this.#listeners = this.#listeners.filter((one) => one !== listener);
  }

  abort(): void {
    this.aborted = true;
    while (this.#listeners.length > 0) this.#listeners.shift()?.();
  }
}

export class Attempt {
  /** Aborts at the deadline, or when the probe is cancelled. */
  readonly end = new Deadline();
  #timer: NodeJS.Timeout | undefined;
  #cancelled = false;
  #over = false;

  /**
   * Calls `repeat` now and then until the deadline, when `end` aborts; not while the event loop is
   * busy, because then the answer may be late for that reason.
   */
  begin(deadlineMs: number, repeat?: () => void, everyMs: number = repeatMs(deadlineMs)): void {
    const waitMs = repeat === undefined ? deadlineMs : Math.min(everyMs, deadlineMs);
    this.#wait(waitMs, (isBusy) => {
      if (deadlineMs - waitMs < 1) return this.end.abort();
      this.begin(deadlineMs - waitMs, repeat, everyMs);
      if (!isBusy) repeat?.();
    });
  }

  /**
   * A busy event loop must not make a node look dead. When the timer is late, the node gets as much
   * more time, at most twice in total; and data that has already arrived is read first, by one
   * round of the event loop.
   */
  #wait(ms: number, then: (isBusy: boolean) => void): void {
    const dueMs = performance.now() + ms;
    this.#timer = setTimeout(() => {
      const lateMs = Math.min(performance.now() - dueMs, ms);
      const isBusy = lateMs > LATE_MS;
      const next = (): void => void setImmediate(() => this.#over || then(isBusy));
      if (isBusy) this.#timer = setTimeout(next, lateMs);
      else next();
    }, ms);
  }

  /** The answer is no longer needed, and says nothing about the node. */
  get cancelled(): boolean {
    return this.#cancelled;
  }

  cancel(): void {
    this.#cancelled = true;
    this.finish(true);
  }

  /** There is an answer. `abandon`: other questions are still open. */
  finish(abandon: boolean): void {
    this.#over = true;
    clearTimeout(this.#timer);
    if (abandon) this.end.abort();
  }
}

/**
 * Cancels attempts when their caller's signal aborts. Thousands of attempts share one signal, and a
 * signal searches its listeners one by one: hence one listener for each signal.
 */
export class Callers {
  readonly #attempts = new Map<AbortSignal, Set<Attempt>>();

  add(signal: AbortSignal, attempt: Attempt): void {
    if (signal.aborted) return attempt.cancel();
    const attempts = this.#attempts.get(signal);
    if (attempts !== undefined) return void attempts.add(attempt);
    this.#attempts.set(signal, new Set([attempt]));
    signal.addEventListener('abort', this.#cancelAll);
  }

  release(signal: AbortSignal, attempt: Attempt): void {
    const attempts = this.#attempts.get(signal);
    attempts?.delete(attempt);
    if (attempts?.size !== 0) return;
    this.#attempts.delete(signal);
    signal.removeEventListener('abort', this.#cancelAll);
  }

  readonly #cancelAll = (event: globalThis.Event): void => {
    const attempts = this.#attempts.get(event.target as AbortSignal) ?? [];
    for (const attempt of [...attempts]) attempt.cancel();
  };
}

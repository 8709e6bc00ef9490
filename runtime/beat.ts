/**
 * The lease wakes a replica once a second, and more often in trouble. Periodic checks run then,
 * because at rest a timer of their own would cost more than their work.
 */

export class Beat {
  readonly #listeners = new Set<() => void>();
  readonly #monotonicMs: () => number;

  constructor(monotonicMs: () => number) {
    this.#monotonicMs = monotonicMs;
  }

  emit(): void {
    for (const listener of [...this.#listeners]) listener();
  }

  /** Calls `isDone` at each beat, until it returns true or `signal` aborts. */
  until(isDone: () => boolean, signal: AbortSignal): Promise<void> {
    if (signal.aborted) return Promise.resolve();
    return new Promise((resolve) => {
      const end = (): void => {
        this.#listeners.delete(listener);
        signal.removeEventListener('abort', end);
        resolve();
      };
      const listener = (): void => {
        if (isDone()) end();
      };
      this.#listeners.add(listener);
      signal.addEventListener('abort', end);
    });
  }

  /** Ends at the first beat after about `ms`. */
  sleep(ms: number, signal: AbortSignal): Promise<void> {
    const endMs = this.#monotonicMs() + ms - JITTER_MS;
    return this.until(() => this.#monotonicMs() >= endMs, signal);
  }
}

/** A beat that is this early still counts; otherwise a second would often last two. */
export const JITTER_MS = 100;

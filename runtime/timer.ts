/** The one timer of a service: it wakes the service when the last decision asked for it. */
import type { Clock } from '../core/ports.ts';

export class Timer {
  readonly #clock: Clock;
  readonly #signal: AbortSignal;
  readonly #wake: () => void;
  /** When it fires; Infinity = it is not set. */
  #atMs = Infinity;
  #sleep = new AbortController();

  constructor(clock: Clock, signal: AbortSignal, wake: () => void) {
    this.#clock = clock;
    this.#signal = signal;
    this.#wake = wake;
    signal.addEventListener('abort', () => this.#sleep.abort());
  }

  /** Wakes the service by that time. A timer may fire a millisecond early: then it is set again. */
  set(atMs: number): void {
    if (atMs >= this.#atMs || this.#signal.aborted) return;
    if (this.#atMs !== Infinity) {
      // Without a reason, each abort would create an exception with a stack.
      this.#sleep.abort('replaced');
      this.#sleep = new AbortController();
    }
    this.#atMs = atMs;
    void this.#run(atMs, this.#sleep.signal);
  }

  async #run(atMs: number, signal: AbortSignal): Promise<void> {
    await this.#clock.sleep(Math.max(1, atMs - this.#clock.nowMs()), signal);
    if (signal.aborted) return;
    this.#atMs = Infinity;
    this.#wake();
  }
}

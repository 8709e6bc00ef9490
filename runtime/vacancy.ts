/** A time in which no replica of a service held the lease, until the service has learned of it. */
import { once } from 'node:events';

/** A standby takes over sooner. */
export const MAX_VACANT_MS: number = 5_000;

export class Vacancy {
  readonly #changes = new EventTarget();
  #sinceMs: number | undefined;

  /** When it began; undefined = there is none to report. */
  get sinceMs(): number | undefined {
    return this.#sinceMs;
  }

  /** Takes the times of two successive writes of the lease. */
  notePause(fromMs: number, untilMs: number): void {
    if (untilMs - fromMs > MAX_VACANT_MS) this.begin(fromMs);
  }

  /** Two vacancies without work in between are one. */
  begin(sinceMs: number): void {
    this.#sinceMs = Math.min(sinceMs, this.#sinceMs ?? Infinity);
    this.#changes.dispatchEvent(new Event('begun'));
  }

  end(): void {
    this.#sinceMs = undefined;
  }

  /** Yields the beginning of the current vacancy, and of each later one. */
  async *beginnings(signal: AbortSignal): AsyncIterable<number> {
    while (!signal.aborted) {
      const next = once(this.#changes, 'begun', { signal }).catch(() => undefined);
      if (this.#sinceMs !== undefined) yield this.#sinceMs;
      await next;
    }
  }
}

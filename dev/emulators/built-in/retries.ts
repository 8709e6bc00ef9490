/** When the built-in controller repeats a failed write, and when it gives up (rule 15). */
import type { Clock } from '../../../core/ports.ts';

const MAX_ATTEMPTS: number = 15;
const FIRST_BACKOFF_MS: number = 1_000;
const MAX_BACKOFF_MS: number = 60_000;

interface Entry {
  readonly attempts: number;
  readonly notBeforeMs: number;
}

export class Retries {
  /** This is the metric `ovnkube_resource_retry_failures_total`. */
  abandoned: number = 0;
  readonly #clock: Clock;
  readonly #entries = new Map<string, Entry>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  note(name: string, hasSucceeded: boolean): void {
    if (hasSucceeded) return this.reset(name);
    const earlier = this.#entries.get(name)?.attempts ?? 0;
    const backoffMs = Math.min(FIRST_BACKOFF_MS * 2 ** earlier, MAX_BACKOFF_MS);
    const notBeforeMs = this.#clock.nowMs() + backoffMs;
    this.#entries.set(name, { attempts: earlier + 1, notBeforeMs });
  }

  reset(name: string): void {
    this.#entries.delete(name);
  }

  /** Returns the names to try now, and abandons those that have had all their attempts. */
  due(): readonly string[] {
    const names: string[] = [];
    for (const [name, { attempts, notBeforeMs }] of this.#entries) {
      if (attempts >= MAX_ATTEMPTS) {
        this.reset(name);
        this.abandoned++;
      } else if (notBeforeMs < this.#clock.nowMs()) names.push(name);
    }
    return names;
  }
}

/** The calls that had no timely answer lately: they get a new connection and more time (ADR 17). */
import type { HttpRequest } from './http.ts';

type Target = Pick<HttpRequest, 'method' | 'path'>;

/** Much longer than the pause between two attempts of a write. */
const REMEMBER_MS = 600_000;
/** Two paths for each EgressIP of the largest cluster. */
const MOST = 20_000;

export class SlowCalls {
  /** The oldest first. */
  readonly #untilMs = new Map<string, number>();

  add(target: Target): void {
    const nowMs = performance.now();
    this.#untilMs.delete(keyOf(target));
    this.#untilMs.set(keyOf(target), nowMs + REMEMBER_MS);
    for (const [key, untilMs] of this.#untilMs) {
      if (untilMs > nowMs && this.#untilMs.size <= MOST) break;
      this.#untilMs.delete(key);
    }
  }

  /** A quick answer changes nothing: of two patches of one object, a webhook may delay only one. */
  has(target: Target): boolean {
    return this.#untilMs.size > 0 && (this.#untilMs.get(keyOf(target)) ?? 0) > performance.now();
  }
}

const keyOf = ({ method, path }: Target): string => `${method} ${path.split('?')[0]}`;

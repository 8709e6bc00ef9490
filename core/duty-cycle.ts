/** Limits repeated work to a share of the time. After a rest, a burst of work needs no pause. */
export class DutyCycle {
  readonly #share: number;
  readonly #burstMs: number;
  /** When the pauses that all work so far has caused would be over. */
  #paidMs = -Infinity;

  constructor(share: number, burstMs: number) {
    this.#share = share;
    this.#burstMs = burstMs;
  }

  /** Counts work that has ended at `nowMs`. */
  charge(workMs: number, nowMs: number): void {
    this.#paidMs = Math.max(this.#paidMs, nowMs - workMs) + workMs / this.#share;
  }

  /** How long the next work must wait. */
  waitMs(nowMs: number): number {
    return Math.max(0, this.#paidMs - nowMs - this.#burstMs / this.#share);
  }
}

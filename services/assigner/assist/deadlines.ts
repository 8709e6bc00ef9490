/** Assist: remembers the next time at which a pass over the nodes may have another result. */
export class Deadlines {
  nextMs: number = Infinity;
  readonly #nowMs: number;

  constructor(nowMs: number) {
    this.#nowMs = nowMs;
  }

  isPast(atMs: number): boolean {
    if (atMs <= this.#nowMs) return true;
    this.nextMs = Math.min(this.nextMs, atMs);
    return false;
  }
}

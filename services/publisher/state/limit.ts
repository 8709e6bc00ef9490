/** A limit on concurrent requests. It knows nothing of their order, which is in `queue.ts`. */

export interface InFlight<Item> {
  readonly item: Item;
  readonly begunMs: number;
}

export class ConcurrencyLimit<Item> {
  readonly #slots: number;
  readonly #most: number;
  /** When each request began, in that order. */
  readonly #inFlight = new Map<Item, number>();
  /** The requests that have a slot. */
  readonly #working = new Map<Item, number>();

  /** `most` also counts the requests that have released their slots. */
  constructor(slots: number, most = slots) {
    this.#slots = slots;
    this.#most = most;
  }

  get hasSlot(): boolean {
    return this.#working.size < this.#slots && this.#inFlight.size < this.#most;
  }

  /** Whether no slot is in use. */
  get isIdle(): boolean {
    return this.#working.size === 0;
  }

  /** Whether all slots are in use, and `release` would make room. */
  get needsRelease(): boolean {
    return !this.hasSlot && this.#inFlight.size < this.#most;
  }

  /** With or without a slot. */
  get oldest(): InFlight<Item> | undefined {
    const [first] = this.#inFlight;
    return first && { item: first[0], begunMs: first[1] };
  }

  begin(item: Item, nowMs: number): void {
    this.#inFlight.set(item, nowMs);
    this.#working.set(item, nowMs);
  }

  end(item: Item): void {
    this.#inFlight.delete(item);
    this.#working.delete(item);
  }

  /** The requests that had begun by that time release their slots. */
  release(byMs: number): void {
    for (const [item, begunMs] of this.#working) if (begunMs <= byMs) this.#working.delete(item);
  }
}

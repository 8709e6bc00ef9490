/** A time for each key, and which keys are due. */
import { Heap } from './heap.ts';

interface Timer<K> {
  readonly key: K;
  readonly atMs: number;
  /** Of two with the same time, the one that was set first is due first. */
  readonly serial: number;
}

const isBefore = <K>(a: Timer<K>, b: Timer<K>): boolean =>
  a.atMs === b.atMs ? a.serial < b.serial : a.atMs < b.atMs;

export class Timers<K> {
  readonly #timers = new Map<K, Timer<K>>();
  /** A timer that was replaced stays here until it is the first. */
  readonly #heap = new Heap<Timer<K>>(isBefore);
  #serial = 0;

  /** Infinity = none is set. */
  get nextMs(): number {
    return this.#first()?.atMs ?? Infinity;
  }

  /** The key with the earliest time. */
  get first(): K | undefined {
    return this.#first()?.key;
  }

  /** Infinity = it has none. */
  timeOf(key: K): number {
    return this.#timers.get(key)?.atMs ?? Infinity;
  }

  /** Replaces the time that the key had. */
  set(key: K, atMs: number): void {
    if (this.timeOf(key) === atMs) return;
    const timer = { key, atMs, serial: this.#serial++ };
    this.#timers.set(key, timer);
    this.#heap.push(timer);
  }

  delete(key: K): void {
    this.#timers.delete(key);
  }

  /** Removes and returns the keys whose time has come, the earliest first. */
  due(nowMs: number): readonly K[] {
    const due: K[] = [];
    for (let next = this.#first(); next !== undefined && next.atMs <= nowMs; next = this.#first()) {
      this.#timers.delete(next.key);
      due.push(next.key);
    }
    return due;
  }

  #first(): Timer<K> | undefined {
    for (;;) {
      const first = this.#heap.peek();
      if (first === undefined || this.#timers.get(first.key) === first) return first;
      this.#heap.pop();
    }
  }
}

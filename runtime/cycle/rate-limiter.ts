/** Keeps the event loop free, and makes a few larger cycles of many small ones. */
import type { Clock } from '../../core/ports.ts';

/** The longest that applying or deciding may block the event loop. */
const BLOCK_MS = 2;

/** While events are written without a break, cycles become up to this many times rarer. */
const MOST_SLOWDOWN = 6;
/** The slowdown grows by one each time this many events have been written. */
const EVENTS_PER_STEP = 50;

export class RateLimiter {
  readonly #clock: Clock;
  readonly #paceMs: number;
  readonly #signal: AbortSignal;
  #yieldedMs: number;
  #sentMs = -Infinity;
  /** The events that were appended since the last break. */
  #burst = 0;

  constructor(clock: Clock, paceMs: number, signal: AbortSignal) {
    this.#clock = clock;
    this.#paceMs = paceMs;
    this.#signal = signal;
    this.#yieldedMs = clock.nowMs();
  }

  async yieldToEventLoop(): Promise<void> {
    const agoMs = this.#clock.nowMs() - this.#yieldedMs;
    if (agoMs >= 0 && agoMs < BLOCK_MS) return;
    await this.#clock.yieldToEventLoop();
    this.#yieldedMs = this.#clock.nowMs();
  }

  /** After a cycle that began at that time: waits until the next one may begin. */
  async pause(startedMs: number): Promise<void> {
    const leftMs = this.#leftMs(startedMs, this.#paceMs * this.#slowdown);
    if (leftMs > 0) await this.#clock.sleep(leftMs, this.#signal);
  }

  /** Events were appended. */
  sent(events: number): void {
    this.#burst = this.#isInBurst ? this.#burst + events : events;
    this.#sentMs = this.#clock.nowMs();
  }

  /** Until when new events may wait because others were just appended; 0 = they may not. */
  get sendAtMs(): number {
    const leftMs = this.#leftMs(this.#sentMs, this.#paceMs * this.#slowdown);
    return leftMs > 0 ? this.#clock.nowMs() + leftMs : 0;
  }

  get #isInBurst(): boolean {
    return this.#leftMs(this.#sentMs, 2 * MOST_SLOWDOWN * this.#paceMs) > 0;
  }

  get #slowdown(): number {
    const steps = this.#isInBurst ? Math.floor(this.#burst / EVENTS_PER_STEP) : 0;
    return Math.min(1 + steps, MOST_SLOWDOWN);
  }

  /** 0 when the clock was put back since. */
  #leftMs(sinceMs: number, ms: number): number {
    const agoMs = this.#clock.nowMs() - sinceMs;
    return agoMs < 0 ? 0 : ms - agoMs;
  }
}

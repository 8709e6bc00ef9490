/** What the components have answered over time. The log lacks it: a crash writes no event. */
import type { Components } from '../shared/components.ts';
import type { SluiceOutage } from './wire.ts';

/** After a longer pause between two answers, as on a sleeping laptop, the time is unknown. */
const MAX_PAUSE_MS: number = 30_000;
const MAX_PERIODS: number = 10_000;

export const UNASKED: Components = {
  all: [],
  checkedMs: 0,
  warnings: ['sluice ui did not run at this time, and the log does not show whether Sluice did'],
  unconfirmed: '',
  canMove: true,
};

interface Period {
  readonly fromMs: number;
  lastMs: number;
  readonly components: Components;
  /** The parts of Sluice that did not work. */
  readonly down: readonly string[];
}

export class Doubts {
  /** The oldest is first. */
  readonly #periods: Period[] = [];

  add(nowMs: number, components: Components, down: readonly string[] = []): void {
    const last = this.#periods.at(-1);
    const goesOn = last !== undefined && nowMs - last.lastMs <= MAX_PAUSE_MS;
    if (goesOn && JSON.stringify(last.components) === JSON.stringify(components)) {
      last.lastMs = nowMs;
      return;
    }
    // A fault has begun at some time since the last answer.
    const fromMs = goesOn && components.warnings.length > 0 ? last.lastMs + 1 : nowMs;
    this.#periods.push({ fromMs: Math.min(fromMs, nowMs), lastMs: nowMs, components, down });
    if (this.#periods.length > MAX_PERIODS) this.#periods.shift();
  }

  at(atMs: number): Components {
    const period = this.#periods.findLast(({ fromMs }) => fromMs <= atMs);
    return period && atMs <= period.lastMs + MAX_PAUSE_MS ? period.components : UNASKED;
  }

  /** The oldest is first. One that has lasted until `nowMs` has no end. */
  outages(nowMs: number): readonly SluiceOutage[] {
    const found: { fromMs: number; untilMs: number; down: readonly string[] }[] = [];
    for (const [index, { fromMs, lastMs, down }] of this.#periods.entries()) {
      if (down.length === 0) continue;
      const nextMs = this.#periods[index + 1]?.fromMs ?? Infinity;
      const untilMs = Math.min(nextMs, lastMs + MAX_PAUSE_MS);
      const last = found.at(-1);
      if (last?.untilMs !== fromMs) found.push({ fromMs, untilMs, down });
      else Object.assign(last, { untilMs, down: [...new Set([...last.down, ...down])] });
    }
    return found.map(({ untilMs, ...rest }) => (untilMs > nowMs ? rest : { ...rest, untilMs }));
  }

  /** When the answers changed next; Infinity = they have not. */
  nextChangeMs(atMs: number): number {
    return this.#periods.find(({ fromMs }) => fromMs > atMs)?.fromMs ?? Infinity;
  }
}

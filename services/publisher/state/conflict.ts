/** Another client keeps changing what belongs to Sluice: it is restored at once, up to a limit. */
import { backoffMs } from '../../../core/backoff.ts';

/** After this many restorations within the window, the next one has to wait. */
export interface ConflictLimits {
  readonly most: number;
  readonly windowMs: number;
}

/** A conflict is over when nothing had to be restored for this long. */
export const PEACE_MS = 120_000;
/** This many restorations within `PEACE_MS` are reported: one may be an accident. */
const REPORTED = 5;
const BACKOFF = { firstMs: 10_000, longestMs: 60_000 };

export class Conflict {
  /** When the object was restored lately, in milliseconds since 1970. */
  restoredMs: readonly number[] = [];
  /** The object is not restored before; 0 = at once. */
  backoffUntilMs = 0;
  /** The field manager that keeps changing it; '' = no conflict. */
  writer = '';
  /** How often in a row the publisher has backed off. */
  #backoffs = 0;
  /** The last field manager that was seen to change it, or ''. */
  #lastWriter = '';
  readonly #limits: ConflictLimits;

  constructor(limits: ConflictLimits) {
    this.#limits = limits;
  }

  /** The object was restored. Returns whether the conflict must be reported now. */
  addRestoration(atMs: number, writer: string): boolean {
    const { most, windowMs } = this.#limits;
    this.#lastWriter = writer || this.#lastWriter;
    if (atMs - (this.restoredMs.at(-1) ?? 0) >= PEACE_MS) this.end();
    this.restoredMs = [...this.restoredMs, atMs].slice(-most);
    const recent = this.restoredMs.filter((restoredMs) => atMs - restoredMs < windowMs);
    if (recent.length >= most || this.#backoffs > 0) {
      this.backoffUntilMs = atMs + backoffMs(BACKOFF, this.#backoffs);
      this.#backoffs++;
    }
    if (this.restoredMs.length < REPORTED || this.writer !== '') return false;
    this.writer = this.#lastWriter || 'somebody';
    return true;
  }

  end(): void {
    this.restoredMs = [];
    this.backoffUntilMs = 0;
    this.writer = '';
    this.#backoffs = 0;
  }

  /** The log has a conflict from before the restart. */
  recall(writer: string, atMs: number): void {
    this.writer = writer;
    this.restoredMs = [atMs];
  }
}

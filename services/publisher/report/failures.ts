/** What the publisher logs about failed writes. */
import type { RequestsDone } from '../reconcile/actions.ts';

/** An object that keeps failing is logged again after this many attempts: about five minutes. */
const EVERY = 10;
const MOST = 20;
const WINDOW_MS = 60_000;

/** The failed writes in the publisher's log: not each attempt, and never a flood. */
export class FailureLog {
  #sinceMs = 0;
  #lines = 0;
  #left = 0;

  /** The line to log; undefined = none. */
  sentenceOn({ action, failing, throttled, message, atMs }: RequestsDone): string | undefined {
    if (failing === '' || action.failed % EVERY !== 0) return undefined;
    if (Math.abs(atMs - this.#sinceMs) >= WINDOW_MS) {
      this.#sinceMs = atMs;
      this.#lines = 0;
    }
    if (this.#lines >= MOST) {
      this.#left++;
      return undefined;
    }
    this.#lines++;
    const more = this.#left === 0 ? '' : ` (${this.#left} more failures were not logged)`;
    this.#left = 0;
    const how = throttled === true ? 'throttled' : failing;
    return `cannot write ${titleOf(action)} (${how}): ${message}${more}`;
  }
}

function titleOf({ kind, target }: RequestsDone['action']): string {
  const title = target.title.toLowerCase();
  return kind === 'Record' ? `the events of ${title}` : title;
}

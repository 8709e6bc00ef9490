/** A write that keeps failing: why, since when, and when it is tried again. */
import { backoffMs } from '../../../core/backoff.ts';
import {
  type Failing,
  noFailure,
  RETRY_MS,
  type WriteFailure,
} from '../../../core/events/write-failure.ts';
import type { KubeAnswer } from '../../../core/ports.ts';

interface FailedAttempt {
  /** '' = it came too early or too late, which is not a failure. */
  readonly failing: Failing;
  readonly message: string;
  readonly atMs: number;
  /** How long to wait before the next attempt. */
  readonly againMs: number;
}

const RETRY = { firstMs: 200, longestMs: RETRY_MS };

/**
 * How long until the next attempt, whatever was answered: a policy may be lifted at any time.
 * `failed` = attempts that failed before this one; `jitter` = a number from 0 to 1.
 */
export function waitMs(
  { retryAfterMs }: Pick<KubeAnswer, 'retryAfterMs'>,
  failed: number,
  jitter: number,
): number {
  return Math.min(RETRY_MS, Math.max(retryAfterMs, backoffMs(RETRY, failed, jitter)));
}

/** How many attempts may come too early: about a second. */
const LATE_FACTS = 3;

export class Retry {
  /** Attempts in a row that did not succeed. */
  failed = 0;
  /** '' = no trouble, though the last attempt may have come too early or too late. */
  failing: Failing = '';
  failure = '';
  /** Since when it has been failing for this reason. */
  sinceMs = 0;
  /** The earliest time of the next attempt; 0 = at once. */
  atMs = 0;
  /** When a Kubernetes Event last reported it; 0 = never. */
  warnedMs = 0;
  /** Something failed since the start: what the log says of earlier failures is old. */
  lived = false;

  /** For the log. */
  get outcome(): WriteFailure {
    const { failing, failure, atMs } = this;
    return failing === '' ? noFailure : { failing, failure, retryAtMs: Math.ceil(atMs) };
  }

  /** Returns whether the reason is new: a hundred equal failures are reported once. */
  miss({ failing, message, againMs, atMs }: FailedAttempt): boolean {
    this.lived = true;
    this.failed++;
    this.atMs = atMs + againMs;
    if (failing === '' || (this.failing === failing && this.failure === message)) return false;
    if (this.failing === '') this.sinceMs = atMs;
    this.failing = failing;
    this.failure = message;
    this.warnedMs = 0;
    return true;
  }

  /**
   * The publisher's own rules forbid the write. The fact that would allow it may be late, so this
   * counts as trouble only when it lasts. Returns whether the reason is new.
   */
  forbid(objection: string, atMs: number): boolean {
    const failing = this.failed < LATE_FACTS ? '' : 'denied';
    const message = `refused by the publisher's own checks: ${objection}`;
    const againMs = waitMs({ retryAfterMs: 0 }, this.failed, 1);
    return this.miss({ failing, message, againMs, atMs });
  }

  /** All is as desired, or something else is desired now. Returns whether there was trouble. */
  clear(): boolean {
    const was = this.failing !== '';
    this.failed = 0;
    this.failing = '';
    this.failure = '';
    this.atMs = 0;
    this.warnedMs = 0;
    return was;
  }

  /** It was the same trouble under another name. */
  inherit(other: Pick<Retry, 'failing' | 'failure' | 'sinceMs' | 'warnedMs'>): void {
    this.failing = other.failing;
    this.failure = other.failure;
    this.sinceMs = other.sinceMs;
    this.warnedMs = other.warnedMs;
  }

  /** The log has a failure from before the restart. */
  recall({ failing, failure }: WriteFailure, atMs: number): void {
    if (!this.lived) this.inherit({ failing, failure, sinceMs: atMs, warnedMs: atMs });
  }
}

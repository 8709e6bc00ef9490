/**
 * The rule for a packet mark that is refused. The mark is written with the first status (rule E17),
 * but must not keep that from being written:
 *
 * 1. If the server refuses the two together, the mark is blamed, and the status is tried alone.
 * 2. If that fails too, the two attempts take turns among the retries.
 * 3. Once a status was accepted, statuses no longer wait for the mark: it has its own attempts.
 */
import type { Failing } from '../../../../core/events/write-failure.ts';
import { Retry } from '../../state/retry.ts';
import type { Step, Writes } from '../../state/target.ts';

/** What the attempt writes. */
interface Parts {
  readonly writesStatus: boolean;
  /** 0 = none. */
  readonly mark: number;
}

export class MarkAttempts {
  /** Of the mark alone. */
  readonly retry = new Retry();
  readonly #status: Writes<Step>;
  /** The last attempt was refused with both. */
  #isBlamed = false;

  constructor(status: Writes<Step>) {
    this.#status = status;
  }

  /** How the next status is written. */
  get phase(): 'together' | 'taking turns' | 'apart' {
    if (this.retry.failing === '') return 'together';
    return this.#status.content === '' ? 'taking turns' : 'apart';
  }

  get goesWithStatus(): boolean {
    return !this.#isBlamed && this.phase !== 'apart';
  }

  /** What counts a failure of these parts. A server that does not answer refuses neither. */
  retryOf({ writesStatus, mark }: Parts, failing: Failing): Retry {
    const isRefused = failing !== '' && failing !== 'unreachable';
    return mark !== 0 && (isRefused || !writesStatus) ? this.retry : this.#status.retry;
  }

  failed(parts: Parts, failing: Failing): void {
    this.#isBlamed = parts.writesStatus && this.retryOf(parts, failing) === this.retry;
  }
}

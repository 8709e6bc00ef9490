/**
 * Tells a lost answer from a late one. Requests and direct gets wait with this timer.
 *
 * It counts in steps, and each step ends with a round trip. An answer that the server has sent
 * arrives before the end of that round trip, however slow or full the link is. So the timer counts
 * only time in which the server could have answered.
 */

/** The way to the server. */
export interface Link {
  /**
   * Resolves when everything has arrived that the server had sent before it got this ping, or when
   * there is no connection. Absent = nothing is ever on its way, as with a log in memory.
   */
  roundTrip?(): Promise<void>;
}

/** How long a request waits for its answer before it is sent once more. */
export const STEP_MS: number = 250;

export class LinkTimer {
  readonly #link: Link;
  readonly #onStep: (waitedMs: number) => void;
  readonly #stepMs: number;
  #timer: NodeJS.Timeout | undefined;
  #waitedMs = 0;
  /** A round trip that began before a restart does not count. */
  #restarts = 0;
  #isStopped = false;

  /** Calls `onStep` after each step, until it is stopped. */
  constructor(link: Link, onStep: (waitedMs: number) => void, stepMs: number = STEP_MS) {
    this.#link = link;
    this.#onStep = onStep;
    this.#stepMs = stepMs;
    this.#beginStep();
  }

  /** Counts from zero again. It is cheap enough to call for each message. */
  restart(): void {
    this.#waitedMs = 0;
    this.#restarts += 1;
    this.#timer?.refresh();
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }

  #beginStep(): void {
    this.#timer = setTimeout(() => {
      this.#timer = undefined;
      const restarts = this.#restarts;
      const end = (): void => this.#endStep(restarts === this.#restarts);
      if (this.#link.roundTrip === undefined) end();
      else void this.#link.roundTrip().then(end);
    }, this.#stepMs);
  }

  #endStep(counts: boolean): void {
    if (this.#isStopped) return;
    this.#beginStep();
    if (!counts) return;
    this.#waitedMs += this.#stepMs;
    this.#onStep(this.#waitedMs);
  }
}

/** Like `setTimeout`, in the time of a `LinkTimer`. */
export function linkTimeout(link: Link, ms: number, act: () => void): LinkTimer {
  const onStep = (waitedMs: number): void => {
    if (waitedMs < ms) return;
    timer.stop();
    act();
  };
  const timer = new LinkTimer(link, onStep, Math.min(ms, STEP_MS));
  return timer;
}

/** Resolves after `ms` in the time of a `LinkTimer`, or at once when `signal` aborts. */
export function linkSleep(link: Link, ms: number, signal: AbortSignal): Promise<void> {
  if (signal.aborted) return Promise.resolve();
  return new Promise((resolve) => {
    const wake = (): void => {
      timer.stop();
      signal.removeEventListener('abort', wake);
      resolve();
    };
    const timer = linkTimeout(link, ms, wake);
    signal.addEventListener('abort', wake);
  });
}

/** Gives `work` a signal that also aborts after `ms` in the time of a `LinkTimer`. */
export async function withinLinkTime<Result>(
  link: Link,
  ms: number,
  signal: AbortSignal,
  work: (within: AbortSignal) => Promise<Result>,
): Promise<Result> {
  const late = new AbortController();
  const timer = linkTimeout(link, ms, () => late.abort());
  try {
    return await work(AbortSignal.any([signal, late.signal]));
  } finally {
    timer.stop();
  }
}

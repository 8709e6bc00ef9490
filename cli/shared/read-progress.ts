/** Shows people that a command still reads the log. */
import type { NatsLog } from '../../adapters/nats/log.ts';
import { count } from '../../core/sentences.ts';

/** A quicker read shows nothing. */
const QUIET_MS: number = 2_000;
const REDRAW_MS: number = 250;
/** Reads with shorter pauses between them count as one. */
const MAX_PAUSE_MS: number = 500;

export class ReadProgress {
  readonly #show: (text: string) => void;
  #timer: NodeJS.Timeout | undefined;
  #reads = 0;
  #events = 0;
  #readingMs = 0;
  #pauseMs = 0;

  /** `show` replaces the text before; '' removes it. */
  constructor(show: (text: string) => void) {
    this.#show = show;
  }

  /** The same log, with its reads counted. A read that follows the log has no end to wait for. */
  watching<Log extends Pick<NatsLog, 'read'>>(log: Log): Log {
    const read: NatsLog['read'] = (options, signal) => {
      if (options.follow) return log.read(options, signal);
      const onProgress = (): void => {
        this.#events += 1;
        options.onProgress?.();
      };
      return this.#during(log.read({ ...options, onProgress }, signal));
    };
    return { ...log, read };
  }

  end(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
    this.#events = 0;
    this.#readingMs = 0;
    this.#show('');
  }

  async *#during<Item>(items: AsyncIterable<Item>): AsyncGenerator<Item> {
    this.#reads += 1;
    this.#pauseMs = 0;
    this.#timer ??= setInterval(() => this.#redraw(), REDRAW_MS).unref();
    try {
      yield* items;
    } finally {
      this.#reads -= 1;
    }
  }

  #redraw(): void {
    this.#readingMs += REDRAW_MS;
    if (this.#reads === 0) this.#pauseMs += REDRAW_MS;
    if (this.#pauseMs > MAX_PAUSE_MS) return this.end();
    if (this.#reads === 0 || this.#readingMs < QUIET_MS) return;
    const seconds = Math.floor(this.#readingMs / 1_000);
    this.#show(`Reading the event log: ${count(this.#events, 'event')} in ${seconds} s`);
  }
}

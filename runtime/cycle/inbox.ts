/** Collects what arrives from several sources while a service decides. */

/** When this many batches wait, the sources wait, too: this limits memory. */
const LIMIT = 256;

export class Inbox<T> {
  #items: T[] = [];
  #failure: { readonly error: unknown } | undefined;
  #wake: () => void = () => undefined;
  #drained: () => void = () => undefined;
  /** Resolves when a source may go on. */
  #hasRoom: Promise<void> = Promise.resolve();

  readonly #signal: AbortSignal;
  readonly #onFailure: (error: unknown) => void;

  constructor(signal: AbortSignal, onFailure: (error: unknown) => void) {
    this.#onFailure = onFailure;
    this.#signal = signal;
    signal.addEventListener('abort', () => {
      this.#wake();
      this.#drained();
    });
  }

  put(item: T): void {
    this.#items.push(item);
    if (this.#items.length === LIMIT) this.#hasRoom = new Promise((done) => (this.#drained = done));
    this.#wake();
  }

  /** The next `take` throws the error. */
  fail(error: unknown): void {
    this.#failure ??= { error };
    this.#onFailure(error);
    this.#wake();
  }

  async pump(source: AsyncIterable<T>): Promise<void> {
    try {
      for await (const item of source) {
        this.put(item);
        if (this.#items.length >= LIMIT) await this.#hasRoom;
        if (this.#signal.aborted) return;
      }
      if (!this.#signal.aborted) this.fail(new Error('an event source ended unexpectedly'));
    } catch (error) {
      if (!this.#signal.aborted) this.fail(error);
    }
  }

  /** Everything that has arrived; waits for the first. Nothing when the signal aborts. */
  async take(): Promise<readonly T[]> {
    while (this.#items.length === 0 && this.#failure === undefined && !this.#signal.aborted)
      await new Promise<void>((wake) => (this.#wake = wake));
    if (this.#failure !== undefined) throw this.#failure.error;
    const items = this.#items;
    this.#items = [];
    this.#drained();
    return items;
  }
}

/**
 * Looks up headers in the bytes of a message (ADR-4 of NATS). The client would parse and check all
 * of them, which takes longer than decoding the event.
 */
export class RawHeaders {
  readonly #bytes: Uint8Array;
  readonly #length: number;
  #decoded: string | undefined;

  /** The headers are the first `length` bytes; -1 = there are none. */
  constructor(bytes: Uint8Array, length: number) {
    this.#bytes = bytes;
    this.#length = length;
  }

  /** 404 of `NATS/1.0 404 No Messages`; 0 = none. */
  get status(): number {
    // Most messages have none: their first line ends behind the version.
    if (this.#bytes[8] === 13) return 0;
    return Number(/^NATS\/1\.0 +(\d+)/.exec(this.#text)?.[1] ?? 0);
  }

  /** The first value, or ''. */
  get(name: string): string {
    const text = this.#text;
    const key = `\r\n${name}:`;
    const start = text.indexOf(key);
    if (start < 0) return '';
    return text.slice(start + key.length, text.indexOf('\r\n', start + key.length)).trim();
  }

  get #text(): string {
    if (this.#length <= 0) return '';
    return (this.#decoded ??= decoder.decode(this.#bytes.subarray(0, this.#length)));
  }
}

const decoder = new TextDecoder();

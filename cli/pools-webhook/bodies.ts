/** Reads the bodies of requests, within limits for each one and for all together. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { type Answer, failure } from './review.ts';

/** A review has an object twice, and etcd stores at most 1.5 MiB of it. */
export const MAX_BODY_BYTES: number = 4 * 1_024 * 1_024;
/** A body of the usual size is always read, so that large ones cannot keep it out. */
const USUAL_BYTES: number = 32 * 1_024;
const MAX_SHARED_BYTES: number = 2 * MAX_BODY_BYTES;
/** A parsed entry needs up to 100 bytes. Two copies of the largest new EgressIP have fewer. */
export const MAX_ENTRIES: number = 600_000;

export class Bodies {
  /** The larger bodies have reserved so much, each until its answer is sent. */
  #sharedBytes: number = 0;

  /** Resolves with the text, or with the answer that refuses it. */
  async read(request: IncomingMessage, response: ServerResponse): Promise<string | Answer> {
    const length = Number(request.headers['content-length']);
    if (Number.isNaN(length)) return failure(411, 'the header Content-Length is required');
    if (length > MAX_BODY_BYTES)
      return failure(413, `the body has ${length} bytes; at most ${MAX_BODY_BYTES} are allowed`);
    const reserved = length > USUAL_BYTES ? length : 0;
    if (this.#sharedBytes + reserved > MAX_SHARED_BYTES)
      return failure(503, `large requests may have ${MAX_SHARED_BYTES} bytes together; try again`);
    if (reserved > 0) this.#reserve(reserved, response);
    const body = await collect(request, length);
    if (typeof body !== 'string' || !hasTooManyEntries(body)) return body;
    return failure(413, `the body may have at most ${MAX_ENTRIES} fields and list entries`);
  }

  /** A response that waits behind another one does not learn that its connection has closed. */
  #reserve(bytes: number, response: ServerResponse): void {
    const { socket } = response.req;
    let held = bytes;
    const release = (): void => {
      this.#sharedBytes -= held;
      held = 0;
      socket.off('close', release);
    };
    this.#sharedBytes += bytes;
    response.on('close', release);
    socket.on('close', release);
  }
}

/** Counts the characters that begin an entry of JSON, outside its strings. */
function hasTooManyEntries(json: string): boolean {
  if (json.length <= MAX_ENTRIES) return false;
  const special = /[\\",[{]/g;
  let entries = 0;
  let isInString = false;
  while (entries <= MAX_ENTRIES && special.test(json)) {
    const character = json[special.lastIndex - 1];
    if (character === '\\') special.lastIndex++;
    else if (character === '"') isInString = !isInString;
    else if (!isInString) entries++;
  }
  return entries > MAX_ENTRIES;
}

/** One buffer takes all chunks, because each tiny chunk would cost far more than its length. */
function collect(request: IncomingMessage, length: number): Promise<string | Answer> {
  const body = Buffer.allocUnsafe(length);
  let filled = 0;
  return new Promise((resolve) => {
    request.on('data', (chunk: Buffer) => (filled += chunk.copy(body, filled)));
    request.on('end', () => resolve(body.toString('utf8', 0, filled)));
    request.on('close', () => resolve(failure(400, 'the body is incomplete')));
  });
}

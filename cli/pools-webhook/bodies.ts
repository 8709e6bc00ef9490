/** Reads the bodies of requests, within limits for each one and for all together. */
import type { IncomingMessage } from 'node:http';
import { type Answer, failure } from './review.ts';

/** A review has an object twice, and etcd stores at most 1.5 MiB of it. */
export const MAX_BODY_BYTES: number = 4 * 1_024 * 1_024;
/** A body of the usual size is always read, so that large ones cannot keep it out. */
const USUAL_BYTES: number = 32 * 1_024;
const MAX_SHARED_BYTES: number = 2 * MAX_BODY_BYTES;

export class Bodies {
  /** The larger bodies that are being read have reserved so much. */
  #sharedBytes: number = 0;

  /** Resolves with the text, or with the answer that refuses it. */
  async read(request: IncomingMessage): Promise<string | Answer> {
    const length = Number(request.headers['content-length']);
    if (Number.isNaN(length)) return failure(411, 'the header Content-Length is required');
    if (length > MAX_BODY_BYTES)
      return failure(413, `the body has ${length} bytes; at most ${MAX_BODY_BYTES} are allowed`);
    const reserved = length > USUAL_BYTES ? length : 0;
    if (this.#sharedBytes + reserved > MAX_SHARED_BYTES)
      return failure(503, `large requests may have ${MAX_SHARED_BYTES} bytes together; try again`);
    this.#sharedBytes += reserved;
    const body = await collect(request, length);
    this.#sharedBytes -= reserved;
    return body;
  }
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

/** The lines of a file of any size, gzipped or not; `-` is the standard input. */
import { createReadStream } from 'node:fs';
import { pipeline, Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';

/** An event has at most 1 MB as protobuf. */
export const MAX_LINE_LENGTH: number = 8 * 2 ** 20;

/** Calls `take` with each line, or undefined for one that is too long. Throws Error. */
export async function readLines(
  file: string,
  take: (line: string | undefined) => void,
  signal: AbortSignal,
): Promise<void> {
  const raw = await withHead(file === '-' ? process.stdin : createReadStream(file));
  const { head, chunks } = raw.head === '1f8b' ? await withHead(unzipped(raw.chunks)) : raw;
  // PowerShell writes UTF-16.
  const decoder = new TextDecoder({ fffe: 'utf-16le', feff: 'utf-16be' }[head] ?? 'utf-8');
  let rest: string | undefined = '';
  for await (const chunk of chunks) {
    signal.throwIfAborted();
    for (const [index, part] of decoder.decode(chunk, { stream: true }).split('\n').entries()) {
      if (index > 0) take(rest);
      rest = index > 0 ? part : rest?.concat(part);
      if ((rest?.length ?? 0) > MAX_LINE_LENGTH) rest = undefined;
    }
  }
  if (rest !== '') take(rest);
}

/** An error of either stream reaches the reader of the result. */
const unzipped = (chunks: AsyncIterable<Buffer>): AsyncIterable<Buffer> =>
  pipeline(Readable.from(chunks), createGunzip({ chunkSize: 65_536 }), () => {});

/** The first two bytes in hex, and the whole stream. */
async function withHead(
  stream: AsyncIterable<Buffer>,
): Promise<{ readonly head: string; readonly chunks: AsyncIterable<Buffer> }> {
  const iterator = stream[Symbol.asyncIterator]();
  let first = Buffer.alloc(0);
  while (first.length < 2) {
    const next = await iterator.next();
    if (next.done === true) break;
    first = Buffer.concat([first, next.value]);
  }
  async function* chunks(): AsyncGenerator<Buffer> {
    yield first;
    yield* { [Symbol.asyncIterator]: () => iterator };
  }
  return { head: first.toString('hex', 0, 2), chunks: chunks() };
}

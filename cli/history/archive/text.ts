/** The text of a file of any size, plain or with gzip or zstd; `-` is the standard input. */
import { createReadStream } from 'node:fs';
import { pipeline, Readable, type Transform } from 'node:stream';
import { createGunzip, createZstdDecompress } from 'node:zlib';
import { withinFrames } from './zstd.ts';

/** The signature of tar ends here. */
const HEAD_BYTES = 263;
/** An export of a log system may be compressed again for its download. */
const MAX_COMPRESSIONS = 3;

/** Each pattern matches the first bytes in hex. */
const otherFormats: readonly (readonly [RegExp, string])[] = [
  [/^fd377a585a00/, 'it is compressed with xz; unpack it with xz -dc'],
  [/^425a683.314159/, 'it is compressed with bzip2; unpack it with bzip2 -dc'],
  [/^04224d18/, 'it is compressed with lz4; unpack it with lz4 -dc'],
  [/^504b0304/, 'it is a zip file; unpack it with unzip -p'],
  [/^.{514}7573746172(00|20)/, 'it is a tar file; unpack it with tar -xOf'],
  [/^4c504b5348485248/, 'it is a journal of systemd; print it with journalctl -o cat --file'],
  [/^50415231/, 'it is a Parquet file; export it as JSON'],
];

interface Bytes {
  /** The first bytes, in hex. */
  readonly head: string;
  readonly chunks: AsyncIterable<Buffer>;
}

/** Yields the text in chunks. Throws Error. */
export async function* textIn(file: string): AsyncGenerator<string> {
  const source = file === '-' ? process.stdin : createReadStream(file);
  try {
    const { head, chunks } = await plainBytes(source, MAX_COMPRESSIONS);
    const other = otherFormats.find(([signature]) => signature.test(head));
    if (other !== undefined) throw new Error(other[1]);
    // PowerShell writes UTF-16.
    const encoding = { fffe: 'utf-16le', feff: 'utf-16be' }[head.slice(0, 4)];
    const decoder = new TextDecoder(encoding ?? 'utf-8');
    for await (const chunk of chunks) yield decoder.decode(chunk, { stream: true });
  } finally {
    source.destroy();
  }
}

async function plainBytes(source: AsyncIterable<Buffer>, levels: number): Promise<Bytes> {
  const { head, chunks } = await withHead(source);
  const isZstd = /^(28b52ffd|5.2a4d18)/.test(head);
  if (!isZstd && !head.startsWith('1f8b')) return { head, chunks };
  if (levels === 0) throw new Error(`it is compressed more than ${MAX_COMPRESSIONS} times`);
  const options = { chunkSize: 65_536 };
  const inner = isZstd
    ? through(withinFrames(chunks), createZstdDecompress(options))
    : through(chunks, createGunzip(options));
  return plainBytes(inner, levels - 1);
}

/** An error of the source is thrown last, so that all bytes before it are still read. */
async function* through(chunks: AsyncIterable<Buffer>, to: Transform): AsyncGenerator<Buffer> {
  let failure: unknown;
  async function* untilFailure(): AsyncGenerator<Buffer> {
    try {
      yield* chunks;
    } catch (error) {
      failure = error;
    }
  }
  yield* pipeline(Readable.from(untilFailure()), to, () => {});
  if (failure !== undefined) throw failure;
}

async function withHead(stream: AsyncIterable<Buffer>): Promise<Bytes> {
  const iterator = stream[Symbol.asyncIterator]();
  let first = Buffer.alloc(0);
  while (first.length < HEAD_BYTES) {
    const next = await iterator.next();
    if (next.done === true) break;
    first = Buffer.concat([first, next.value]);
  }
  async function* chunks(): AsyncGenerator<Buffer> {
    yield first;
    yield* { [Symbol.asyncIterator]: () => iterator };
  }
  return { head: first.toString('hex', 0, HEAD_BYTES), chunks: chunks() };
}

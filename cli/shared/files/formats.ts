/** Recognises a file by its first bytes, because a pipe has no name. */

/** Each signature matches the first bytes in hex. A reader that lacks it gives the advice. */
const formats = {
  gzip: [/^1f8b/, 'it is compressed with gzip; unpack it with gzip -dc'],
  zstd: [/^(28b52ffd|5.2a4d18)/, 'it is compressed with zstd; unpack it with zstd -dc'],
  xz: [/^fd377a585a/, 'it is compressed with xz; unpack it with xz -dc'],
  bzip2: [/^425a683.314159/, 'it is compressed with bzip2; unpack it with bzip2 -dc'],
  lz4: [/^04224d18/, 'it is compressed with lz4; unpack it with lz4 -dc'],
  zip: [/^504b0304/, 'it is a zip file; unpack it with unzip'],
  '7z': [/^377abcaf/, 'it is a 7z file; unpack it with 7z x'],
  tar: [/^.{514}7573746172(00|20)/, 'it is a tar file; unpack it with tar -xOf'],
  journal: [
    /^4c504b5348485248/,
    'it is a journal of systemd; print it with journalctl -o cat --file',
  ],
  parquet: [/^50415231/, 'it is a Parquet file; export it as JSON'],
} as const;

export type Format = keyof typeof formats;

/** A file that need not be read to its end. */
export interface Peeked {
  /** The first bytes, which the chunks also have. */
  readonly head: Buffer;
  /** Undefined = none of the table, so probably text. */
  readonly format: Format | undefined;
  readonly chunks: AsyncIterable<Buffer>;
  /** Closes the source, also if no chunk was read. */
  readonly close: () => void;
}

const HEAD_BYTES: number = 4_096;
/** The signature of tar ends here. */
const SIGNATURE_BYTES: number = 263;

export async function peek(bytes: AsyncIterable<Buffer>): Promise<Peeked> {
  const rest = chunksOf(bytes);
  let first = Buffer.alloc(0);
  while (first.length < HEAD_BYTES) {
    const { done, value } = await rest.next();
    if (done === true) break;
    first = Buffer.concat([first, value]);
  }
  async function* all(): AsyncGenerator<Buffer> {
    yield first;
    yield* rest;
  }
  const hex = first.toString('hex', 0, SIGNATURE_BYTES);
  const format = (Object.keys(formats) as Format[]).find((name) => formats[name][0].test(hex));
  const close = (): void => void rest.return(undefined).catch(() => {});
  return { head: first.subarray(0, HEAD_BYTES), format, chunks: all(), close };
}

/** Throws an Error with advice, unless the file may be text. */
export function requireText({ format }: Peeked): void {
  if (format !== undefined) throw new Error(formats[format][1]);
}

export async function* chunksOf(bytes: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  yield* bytes;
}

/** The files of a folder or an archive, one after the other. Nothing is written to the disk. */
import { on } from 'node:events';
import { createReadStream } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { pipeline, Readable } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import { createGunzip } from 'node:zlib';
import tar from 'tar-stream';
import { chunksOf, peek, requireText } from './formats.ts';
import { refuseUrl, unreadable } from './input.ts';

/** A file can be opened once, during its visit. */
export interface Entry {
  /** Below the given path, where an archive counts as a folder; '' = the path itself. */
  readonly name: string;
  /** For messages. */
  readonly file: string;
  /** When it was last written; 0 = unknown. */
  readonly modifiedMs: () => Promise<number>;
  /** Passes the file to `use`, or else visits the files of the archive. Throws Failure 64. */
  readonly open: (use: (content: Content) => Promise<void>) => Promise<void>;
}

/** A file without its compression. It need not be read to its end. */
export interface Content {
  /** The first bytes, which the stream also has. */
  readonly head: Buffer;
  readonly stream: Readable;
}

type Visit = (entry: Entry) => Promise<void>;
type Place = Pick<Entry, 'name' | 'file'> & {
  readonly depth: number;
  readonly size?: number;
  readonly mtime?: Date;
};
type Bytes = AsyncIterable<Buffer>;

const MAX_ENTRIES = 1_000_000;
const MAX_UNPACKED_GIB = 100;
const MAX_NESTED_ARCHIVES = 3;
const CHUNK_BYTES = 2 ** 18;
const MAX_STEPS_AHEAD = 8;

/** Throws Failure 64 if the path does not exist. A limit or the signal ends the walk. */
export async function walk(path: string, signal: AbortSignal, visit: Visit): Promise<void> {
  refuseUrl(path);
  const walker = new Walker(signal, visit);
  const place = { name: '', file: path, depth: 0 };
  if (path === '-') await walker.file(place, () => process.stdin);
  else if ((await stat(path).catch(unreadable(path))).isDirectory()) await walker.folder(place);
  else await walker.file(place, () => bytesOf(path));
}

class Walker {
  readonly #signal: AbortSignal;
  readonly #visit: Visit;
  #entries = 0;
  #unpacked = 0;
  #isExhausted = false;

  constructor(signal: AbortSignal, visit: Visit) {
    this.#signal = signal;
    this.#visit = visit;
  }

  /** Links are not followed: they could lead out of the folder, or in a circle. */
  async folder(place: Place): Promise<void> {
    const found = await readdir(place.file, { withFileTypes: true }).catch(
      (error: unknown) => error as Error,
    );
    if (found instanceof Error)
      return this.#refuse({ ...place, name: posix.join(place.name, '*.yaml') }, found.message);
    for (const entry of found.sort((a, b) => (a.name < b.name ? -1 : 1))) {
      const file = join(place.file, entry.name);
      const inner = { name: posix.join(place.name, entry.name), file, depth: 0 };
      if (!(await this.#admits(inner))) return;
      if (entry.isDirectory()) await this.folder(inner);
      else if (entry.isFile()) await this.file(inner, () => bytesOf(file));
      else await this.#refuse(inner, NO_FILE);
    }
  }

  file(place: Place, bytes: () => Bytes): Promise<void> {
    const { name, file } = place;
    return this.#visit({
      name,
      file,
      modifiedMs: async () => (place.mtime ?? (await modified(file)))?.getTime() ?? 0,
      open: (use) => this.#open(place, bytes(), use).catch(unreadable(file)),
    });
  }

  #refuse({ name, file }: Place, because: string): Promise<void> {
    const fail = async (): Promise<never> => unreadable(file)(because);
    return this.#visit({ name, file, modifiedMs: async () => 0, open: fail });
  }

  /** The limits count for all archives together. */
  async #admits(place: Place): Promise<boolean> {
    if (this.#isExhausted || this.#signal.aborted) return false;
    this.#unpacked += place.size ?? 0;
    if (++this.#entries <= MAX_ENTRIES && this.#unpacked <= MAX_UNPACKED_GIB * 2 ** 30) return true;
    this.#isExhausted = true;
    const limit = `${MAX_ENTRIES} files or ${MAX_UNPACKED_GIB} GiB`;
    await this.#refuse({ ...place, name: '' }, `reading ends after ${limit}; name a part`);
    return false;
  }

  async #open(place: Place, bytes: Bytes, use: (content: Content) => Promise<void>): Promise<void> {
    const raw = await peek(bytes);
    let content = raw;
    let stream: Readable | undefined;
    try {
      if (raw.format === 'gzip') content = await peek(gunzip(raw.chunks, place.file));
      if (content.format !== 'tar') requireText(content);
      stream = Readable.from(content.chunks);
      if (content.format === 'tar') await this.#archive(place, stream);
      else await use({ head: content.head, stream });
    } finally {
      stream?.destroy();
      content.close();
      raw.close();
    }
  }

  async #archive(outer: Place, stream: Readable): Promise<void> {
    if (outer.depth >= MAX_NESTED_ARCHIVES)
      throw new Error(`it is inside ${MAX_NESTED_ARCHIVES} other archives; unpack them`);
    const archive = tar.extract();
    stream.on('error', (error) => archive.destroy(error)).pipe(archive);
    for await (const entry of archive) {
      const { name, type, size, mtime } = entry.header;
      const file = `${outer.file}:${name}`;
      const place = {
        name: posix.join(outer.name, name),
        file,
        size,
        mtime,
        depth: outer.depth + 1,
      };
      if (!(await this.#admits(place))) return;
      const chunks = chunksOf(entry as Bytes);
      // This iterator has no `return`, with which a reader that stops would end the archive.
      const lent = { [Symbol.asyncIterator]: () => ({ next: () => chunks.next() }) };
      if (type === 'file') await this.file(place, () => lent);
      else if (type !== 'directory') await this.#refuse(place, NO_FILE);
      for await (const _ of chunks) if (this.#signal.aborted) return;
    }
  }
}

const modified = async (file: string): Promise<Date | undefined> =>
  (await stat(file).catch(() => undefined))?.mtime;

const NO_FILE = 'it is a link or a special file; give its target its own --from';

/** Large steps let the unpacking get ahead. For many small files, their buffers would cost time. */
const stepBytesOf = (file: string): Readonly<Record<'packed' | 'unpacked', number>> =>
  /\.(tar\.gz|tgz)$/.test(file)
    ? { packed: 2 ** 20, unpacked: 2 ** 21 }
    : { packed: 2 ** 16, unpacked: CHUNK_BYTES };

const bytesOf = (file: string): Bytes =>
  createReadStream(file, { highWaterMark: stepBytesOf(file).packed });

/** Another thread unpacks while the reader works. An error follows the steps before it. */
async function* gunzip(packed: Bytes, file: string): AsyncGenerator<Buffer> {
  const chunkSize = stepBytesOf(file).unpacked;
  const unpacked = pipeline(Readable.from(packed), createGunzip({ chunkSize }), () => {});
  const steps = on(unpacked, 'data', {
    close: ['end'],
    highWaterMark: MAX_STEPS_AHEAD,
    lowWaterMark: MAX_STEPS_AHEAD,
  }) as AsyncIterable<[Buffer]>;
  try {
    for await (const [step] of steps)
      for (let at = 0; at < step.length; at += CHUNK_BYTES) {
        yield step.subarray(at, at + CHUNK_BYTES);
        // Only a turn of the event loop starts the next step.
        await setImmediate();
      }
  } finally {
    // After a reader has stopped early, nobody needs an error in the rest of the file.
    unpacked.on('error', () => {}).destroy();
  }
}

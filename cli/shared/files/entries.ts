/** The files of a folder or an archive, one after the other. Nothing is written to the disk. */
import { createReadStream } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline, Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import tar from 'tar-stream';
import { readInput, refuseUrl, textOfStream, unreadable } from './input.ts';

export interface Entry {
  /** Inside the folder or archive; '' = the path is a single file. */
  readonly name: string;
  /** For messages. */
  readonly file: string;
  /** Call it before the next entry, or never. Throws Failure 64. */
  readonly read: () => Promise<string>;
}

const MOST_ENTRIES = 1_000_000;
const MOST_UNPACKED_GIB = 100;
/** A tar file has its signature at the end of this many bytes. */
const HEAD = 262;

const otherFormats: Readonly<Record<string, string>> = {
  'PK\x03\x04': 'zip',
  '\xfd7zXZ': 'xz',
  BZh9: 'bzip2',
  '(\xb5/\xfd': 'zstd',
  '7z\xbc\xaf': '7z',
};

/** Throws Failure 64 if the path cannot be read, or an archive ends too early. */
export async function* entriesOf(path: string): AsyncGenerator<Entry> {
  refuseUrl(path);
  try {
    const isFolder = path !== '-' && (await stat(path)).isDirectory();
    let entries = 0;
    for await (const entry of isFolder ? inFolder(path, '') : inFile(path)) {
      if (++entries > MOST_ENTRIES) throw new Error(`it has more than ${MOST_ENTRIES} files`);
      yield entry;
    }
  } catch (error) {
    unreadable(path)(error);
  }
}

/** Links are not followed: they could lead out of the folder, or in a circle. */
async function* inFolder(root: string, folder: string): AsyncGenerator<Entry> {
  const found = await readdir(join(root, folder), { withFileTypes: true }).catch(
    (error: unknown) => error as Error,
  );
  if (found instanceof Error) {
    const file = join(root, folder);
    yield { name: `${folder}/*.yaml`, file, read: async () => unreadable(file)(found) };
    return;
  }
  for (const entry of found.sort((a, b) => (a.name < b.name ? -1 : 1))) {
    const name = folder === '' ? entry.name : `${folder}/${entry.name}`;
    const file = join(root, name);
    if (entry.isDirectory()) yield* inFolder(root, name);
    else if (entry.isFile()) yield { name, file, read: () => readInput(file) };
  }
}

/** The content decides, not the name: a pipe has none. */
async function* inFile(path: string): AsyncGenerator<Entry> {
  const source = path === '-' ? process.stdin : createReadStream(path);
  try {
    let { head, stream } = await peek(source);
    if (head.startsWith('\x1f\x8b'))
      ({ head, stream } = await peek(
        pipeline(stream, createGunzip({ chunkSize: 2 ** 18 }), () => {}),
      ));
    const [, other] = Object.entries(otherFormats).find(([start]) => head.startsWith(start)) ?? [];
    if (other !== undefined) throw new Error(`it is a ${other} archive; unpack it, or use tar.gz`);
    if (head.slice(HEAD - 5, HEAD) === 'ustar') yield* inArchive(path, stream);
    else yield { name: '', file: path, read: () => textOfStream(stream).catch(unreadable(path)) };
  } finally {
    source.destroy();
  }
}

async function* inArchive(path: string, stream: Readable): AsyncGenerator<Entry> {
  const archive = tar.extract();
  stream.on('error', (error) => archive.destroy(error)).pipe(archive);
  let unpacked = 0;
  for await (const entry of archive) {
    const { name, type, size } = entry.header;
    unpacked += size;
    if (unpacked > MOST_UNPACKED_GIB * 2 ** 30)
      throw new Error(`it unpacks to more than ${MOST_UNPACKED_GIB} GiB`);
    const file = `${path}:${name}`;
    const read = (): Promise<string> =>
      textOfStream(entry as AsyncIterable<Buffer>, size).catch(unreadable(file));
    if (type === 'file') yield { name, file, read };
    entry.resume();
  }
}

/** The first bytes as Latin-1, and a stream that still has them. */
async function peek(source: Readable): Promise<{ head: string; stream: Readable }> {
  const chunks: AsyncIterableIterator<Buffer> = source[Symbol.asyncIterator]();
  let first = Buffer.alloc(0);
  while (first.length < HEAD) {
    const { done, value } = await chunks.next();
    if (done === true) break;
    first = Buffer.concat([first, value]);
  }
  async function* all(): AsyncGenerator<Buffer> {
    yield first;
    yield* chunks;
  }
  return { head: first.toString('latin1', 0, HEAD), stream: Readable.from(all()) };
}

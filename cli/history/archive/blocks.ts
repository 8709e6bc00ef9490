/** Keeps blocks of bytes compressed: the first ones in memory, and the rest in a temporary file. */
import { randomUUID } from 'node:crypto';
import { closeSync, openSync, readSync, unlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { constants, zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import { exit, Failure } from '../../shared/failure.ts';

const fastest = { params: { [constants.ZSTD_c_compressionLevel]: 1 } };

/** It returns the bytes that were stored. */
export type Block = () => Buffer;

export class Blocks {
  #freeBytes: number;
  #file: number | undefined;
  #fileBytes = 0;

  constructor(memoryBytes: number) {
    this.#freeBytes = memoryBytes;
  }

  /** Throws Failure 64 if the temporary file cannot be written. */
  store(bytes: Buffer): Block {
    const packed = zstdCompressSync(bytes, fastest);
    this.#freeBytes -= packed.length;
    const load = this.#freeBytes >= 0 ? inMemory(packed) : this.#inFile(packed);
    const { length } = bytes;
    return () => unpacked(load(), length);
  }

  close(): void {
    if (this.#file !== undefined) closeSync(this.#file);
  }

  #inFile(packed: Buffer): Block {
    try {
      this.#file ??= namelessFile();
      writeFileSync(this.#file, packed);
    } catch (error) {
      const problem = `cannot sort so many events in ${tmpdir()} (${String(error)})`;
      throw new Failure(exit.usage, problem, 'Name fewer files, or another folder in TMPDIR');
    }
    const file = this.#file;
    const position = this.#fileBytes;
    const { length } = packed;
    this.#fileBytes += length;
    return () => {
      const bytes = Buffer.alloc(length);
      readSync(file, bytes, { position });
      return bytes;
    };
  }
}

/** Node's decompressor holds its buffer until a full garbage collection, unless that is taken. */
function unpacked(packed: Buffer, length: number): Buffer {
  // A buffer of this size is never shared with others.
  const { buffer } = zstdDecompressSync(packed, { chunkSize: length + Buffer.poolSize });
  return Buffer.from(buffer.transfer(), 0, length);
}

/** The result of the compressor is a part of a larger buffer, which a copy sets free. */
function inMemory(packed: Buffer): Block {
  const copy = Buffer.alloc(packed.length, packed);
  return () => copy;
}

/** A file without a name goes with the process, even after a kill. */
function namelessFile(): number {
  const path = join(tmpdir(), `sluice-${randomUUID()}`);
  const file = openSync(path, 'wx+', 0o600);
  unlinkSync(path);
  return file;
}

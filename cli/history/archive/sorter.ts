/** A merge sort in bounded memory, for any number of texts. */
import { exit, Failure } from '../../shared/failure.ts';
import { type Block, Blocks } from './blocks.ts';

const BLOCK_BYTES = 2 ** 17;
/** Each batch that overlaps the others needs one block in memory. */
const MAX_OPEN_BATCHES = 1_024;

/** An item is stored as its key, the lengths of its head and body, and these two texts. */
const KEY_BYTES = 32;
const HEADER_BYTES = KEY_BYTES + 8;

export type Key = readonly [number, number, number, number];

export interface Item {
  readonly key: Key;
  readonly head: string;
  /** Most bodies are never decoded. */
  readonly body: () => string;
}

/** The items of a batch are sorted. */
interface Batch {
  readonly key: Key;
  readonly blocks: readonly Block[];
}

/** It stands before `item`, or before a batch that is not open yet. */
interface Reader {
  key: Key;
  item?: Item;
  readonly items: Iterator<Item>;
}

const byKey = ({ key: a }: { key: Key }, { key: b }: { key: Key }): number =>
  a[0] - b[0] || a[1] - b[1] || a[2] - b[2] || a[3] - b[3];

export class Sorter {
  readonly #batchBytes: number;
  readonly #blocks: Blocks;
  readonly #batches: Batch[] = [];
  #bytes: Buffer = Buffer.alloc(0);
  #starts: number[] = [];
  #used = 0;

  constructor(batchBytes: number = 8 * 2 ** 20, memoryBytes: number = 32 * 2 ** 20) {
    this.#batchBytes = batchBytes;
    this.#blocks = new Blocks(memoryBytes);
  }

  add(key: Key, head: string, body: string): void {
    const start = this.#used;
    const needed = start + HEADER_BYTES + 3 * (head.length + body.length);
    if (needed > this.#bytes.length)
      this.#bytes = Buffer.concat([this.#bytes], needed + Math.min(needed, 2 ** 21));
    const bytes = this.#bytes;
    for (const [index, part] of key.entries()) bytes.writeDoubleLE(part, start + 8 * index);
    const headBytes = bytes.write(head, start + HEADER_BYTES);
    const bodyBytes = bytes.write(body, start + HEADER_BYTES + headBytes);
    bytes.writeUInt32LE(headBytes, start + KEY_BYTES);
    bytes.writeUInt32LE(bodyBytes, start + KEY_BYTES + 4);
    this.#starts.push(start);
    this.#used = endOf(bytes, start);
    if (this.#used >= this.#batchBytes) this.#endBatch();
  }

  /** It can be called again. Throws Failure 64 beyond the limit. */
  *sorted(): Generator<Item> {
    this.#endBatch();
    const readers: Reader[] = this.#batches
      .map(({ key, blocks }) => ({ key, items: itemsIn(blocks) }))
      .sort((a, b) => byKey(b, a));
    let open = 0;
    for (let reader = readers.pop(); reader !== undefined; reader = readers.pop()) {
      if (reader.item !== undefined) yield reader.item;
      else if (++open > MAX_OPEN_BATCHES)
        throw new Failure(exit.usage, 'too many events are out of order', 'Name fewer files');
      const next = reader.items.next();
      if (next.done === true) open--;
      else {
        reader.item = next.value;
        reader.key = next.value.key;
        const larger = readers.findLastIndex((other) => byKey(other, next.value) >= 0);
        readers.splice(larger + 1, 0, reader);
      }
    }
  }

  close(): void {
    this.#blocks.close();
  }

  #endBatch(): void {
    const bytes = this.#bytes;
    const places = this.#starts.map((start) => ({ start, key: keyAt(bytes, start) })).sort(byKey);
    if (places[0] === undefined) return;
    const blocks: Block[] = [];
    let block = Buffer.allocUnsafe(2 * BLOCK_BYTES);
    let length = 0;
    for (const place of places) {
      const end = endOf(bytes, place.start);
      const needed = length + end - place.start;
      if (needed > block.length) block = Buffer.concat([block], needed);
      length += bytes.copy(block, length, place.start, end);
      if (length < BLOCK_BYTES && place !== places.at(-1)) continue;
      blocks.push(this.#blocks.store(block.subarray(0, length)));
      length = 0;
    }
    this.#batches.push({ key: places[0].key, blocks });
    this.#starts = [];
    this.#used = 0;
  }
}

const keyAt = (bytes: Buffer, start: number): Key => [
  bytes.readDoubleLE(start),
  bytes.readDoubleLE(start + 8),
  bytes.readDoubleLE(start + 16),
  bytes.readDoubleLE(start + 24),
];

const bodyAt = (bytes: Buffer, start: number): number =>
  start + HEADER_BYTES + bytes.readUInt32LE(start + KEY_BYTES);

const endOf = (bytes: Buffer, start: number): number =>
  bodyAt(bytes, start) + bytes.readUInt32LE(start + KEY_BYTES + 4);

function* itemsIn(blocks: readonly Block[]): Generator<Item> {
  for (const block of blocks) {
    const bytes = block();
    for (let start = 0; start < bytes.length; start = endOf(bytes, start))
      yield {
        key: keyAt(bytes, start),
        head: bytes.toString('utf8', start + HEADER_BYTES, bodyAt(bytes, start)),
        body: () => bytes.toString('utf8', bodyAt(bytes, start), endOf(bytes, start)),
      };
  }
}

/**
 * Node's decompressor stops at a zstd frame that ends inside a chunk, and accepts a frame that is
 * cut off. So the frames are found here, by their headers (RFC 8878).
 */

const MAGIC = 0xfd2fb528;
const SKIPPABLE_MAGIC = 0x184d2a5;
const REPEATED_BYTE = 1;
const MAX_PART_BYTES = 2 ** 17;

/** Yields the same bytes in chunks that never span two frames. Throws Error if one is not whole. */
export async function* withinFrames(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let rest: Buffer = Buffer.alloc(0);
  let frame = partsOfFrame();
  let wanted = frame.next();
  let isInFrame = false;
  for await (const chunk of chunks) {
    rest = Buffer.concat([rest, chunk]);
    while (wanted.done !== true && rest.length >= wanted.value) {
      const part = rest.subarray(0, wanted.value);
      rest = rest.subarray(part.length);
      if (part.length > 0) yield part;
      wanted = frame.next(part);
      isInFrame = wanted.done !== true;
      if (isInFrame) continue;
      frame = partsOfFrame();
      wanted = frame.next();
    }
  }
  if (isInFrame || rest.length > 0) throw new Error('unexpected end of file');
}

/** Yields the length of each part, and is given its bytes. */
function* partsOfFrame(): Generator<number, void, Buffer> {
  const magic = (yield 4).readUInt32LE();
  if (magic >>> 4 === SKIPPABLE_MAGIC) {
    for (let left = (yield 4).readUInt32LE(); left > 0; left -= MAX_PART_BYTES)
      yield Math.min(left, MAX_PART_BYTES);
    return;
  }
  if (magic !== MAGIC) throw new Error('the rest is not zstd');
  const flags = (yield 1).readUInt8();
  const windowBytes = flags & 0x20 ? 0 : 1;
  const dictionaryBytes = [0, 1, 2, 4][flags & 3] ?? 0;
  const sizeBytes = [1 - windowBytes, 2, 4, 8][flags >> 6] ?? 0;
  yield windowBytes + dictionaryBytes + sizeBytes;
  for (let isLast = false; !isLast;) {
    const block = (yield 3).readUIntLE(0, 3);
    isLast = (block & 1) === 1;
    yield ((block >> 1) & 3) === REPEATED_BYTE ? 1 : block >> 3;
  }
  const hasChecksum = (flags & 4) !== 0;
  if (hasChecksum) yield 4;
}

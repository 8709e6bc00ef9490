/** The records of a standalone OVSDB file: a line `OVSDB JSON LENGTH SHA1`, and then the JSON. */
import { hash } from 'node:crypto';

/** The file cannot be read beyond this point. The message is a clause about the file. */
export class OvsdbError extends Error {}

const MAX_RECORD_MIB = 256;
const MAX_FILE_MIB = 1_024;
const MAX_HEADER_BYTES = 80;
const HEADER = /OVSDB (JSON|CLUSTER) (\d{1,12}) ([\da-f]{40})\n/y;

/** `latin1` has a character for each byte of `json`. */
type OnRecord = (json: Buffer, latin1: string) => void;

/** Calls `onRecord` for each record, and keeps none. Throws OvsdbError at the first bad one. */
export async function readRecords(
  chunks: AsyncIterable<Buffer>,
  onRecord: OnRecord,
): Promise<void> {
  let waiting: Buffer[] = [];
  let missingBytes = 1;
  let totalBytes = 0;
  for await (const chunk of chunks) {
    totalBytes += chunk.length;
    if (totalBytes > MAX_FILE_MIB * 2 ** 20)
      throw new OvsdbError(`it has more than ${MAX_FILE_MIB} MiB`);
    waiting.push(chunk);
    missingBytes -= chunk.length;
    if (missingBytes > 0) continue;
    const rest = takeRecords(Buffer.concat(waiting), onRecord);
    waiting = [rest.bytes];
    missingBytes = rest.missingBytes;
  }
  if (totalBytes === 0) throw new OvsdbError('it is empty');
  if (waiting.some(({ length }) => length > 0)) throw new OvsdbError('it is cut off');
}

/** Returns the start of the first incomplete record, and how much it lacks at least. */
function takeRecords(
  bytes: Buffer,
  onRecord: OnRecord,
): { readonly bytes: Buffer; readonly missingBytes: number } {
  const latin1 = bytes.toString('latin1');
  for (let at = 0; ;) {
    HEADER.lastIndex = at;
    const header = HEADER.exec(latin1);
    if (header === null) {
      if (bytes.length - at < MAX_HEADER_BYTES)
        return { bytes: bytes.subarray(at), missingBytes: 1 };
      throw new OvsdbError('a record has no valid header');
    }
    const [, format, length, checksum] = header;
    if (format === 'CLUSTER')
      throw new OvsdbError('it is a clustered database, and Sluice knows only those of one node');
    if (Number(length) > MAX_RECORD_MIB * 2 ** 20)
      throw new OvsdbError(`a record has more than ${MAX_RECORD_MIB} MiB`);
    const start = HEADER.lastIndex;
    const end = start + Number(length);
    if (end > bytes.length) return { bytes: bytes.subarray(at), missingBytes: end - bytes.length };
    const json = bytes.subarray(start, end);
    if (hash('sha1', json) !== checksum) throw new OvsdbError('a record has a wrong checksum');
    onRecord(json, latin1.slice(start, end));
    at = end;
  }
}

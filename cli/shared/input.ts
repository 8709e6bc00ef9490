/** Files that people name on the command line; `-` is the standard input, as for kubectl. */
import { readFile } from 'node:fs/promises';
import { buffer } from 'node:stream/consumers';
import { exit, Failure } from './failure.ts';

/** Throws Failure 64 when it cannot be read. */
export async function readInput(file: string): Promise<string> {
  try {
    return decoded(await (file === '-' ? buffer(process.stdin) : readFile(file)));
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    throw new Failure(exit.usage, `cannot read ${file} (${why})`);
  }
}

/** Windows PowerShell writes `kubectl get -o yaml > FILE` in UTF-16, with a byte order mark. */
function decoded(bytes: Buffer): string {
  const isWide = bytes[0] === 0xff && bytes[1] === 0xfe;
  return isWide ? bytes.toString('utf16le', 2) : bytes.toString('utf8');
}

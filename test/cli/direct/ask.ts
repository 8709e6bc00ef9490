/** Runs a command line of `sluice` in this process, and makes its files. */
import { once } from 'node:events';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import tar from 'tar-stream';
import { main } from '../../../cli/main.ts';
import { screenAt } from '../stage.ts';

export interface Said {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

export async function ask(words: readonly string[], nowMs = Date.now()): Promise<Said> {
  const errors: string[] = [];
  const screen = screenAt(nowMs, { err: (text) => void errors.push(text) });
  const code = await main(words, screen);
  return { code, out: screen.text(), err: errors.join('') };
}

export const dumpOf = (name: string): string =>
  join(import.meta.dirname, `../../field-reports/dumps/${name}.yaml`);

/** One entry of a tar.gz, as members of a gzip file. `mib` is a multiple of 8. */
export async function zerosIn(name: string, mib: number): Promise<readonly Buffer[]> {
  const pack = tar.pack();
  pack.entry({ name, size: mib * 2 ** 20 }).write('x');
  const [header] = await once(pack, 'data');
  const zeros = gzipSync(Buffer.alloc(8 * 2 ** 20));
  return [gzipSync(header.subarray(0, 512)), ...Array<Buffer>(mib / 8).fill(zeros)];
}

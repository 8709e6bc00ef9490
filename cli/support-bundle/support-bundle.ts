/** `sluice support-bundle`: writes everything that support needs into one file. */
import { writeFileSync } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import tar from 'tar-stream';
import { exit, Failure } from '../shared/failure.ts';
import { interrupted } from '../shared/read.ts';
import type { Terminal } from '../shared/terminal.ts';

/** One file of the bundle. */
export interface Piece {
  readonly name: string;
  /** A description for `--dry-run`. */
  readonly about: string;
  /** The redacted text. @throws if it cannot be read: then the bundle does without this file. */
  readonly read: () => Promise<string>;
}

interface BundleAsk {
  readonly file: string;
  readonly dryRun: boolean;
}

/** Exit code 1 when something is missing; `missing.txt` lists it. */
export async function supportBundle(
  pieces: readonly Piece[],
  { file, dryRun }: BundleAsk,
  terminal: Terminal,
): Promise<number> {
  if (dryRun) return list(pieces, terminal);
  const entries: Entry[] = [];
  const missing: string[] = [];
  for (const { name, read } of pieces) {
    if (terminal.signal.aborted) throw interrupted();
    terminal.err(`${name} … `);
    try {
      const text = await read();
      entries.push({ name: `sluice/${name}`, text });
      terminal.err(`${sizeOf(text.length)}\n`);
    } catch (error) {
      const why = error instanceof Error ? error.message : String(error);
      missing.push(`${name}: ${why}\n`);
      terminal.err(`missing: ${why}\n`);
    }
  }
  if (missing.length > 0) entries.push({ name: 'sluice/missing.txt', text: missing.join('') });
  const bytes = await archive(entries, terminal.nowMs());
  write(file, bytes);
  terminal.err(`${file}: ${entries.length} files, ${sizeOf(bytes.length)}. `);
  terminal.err(
    'Passwords, tokens and account IDs are removed; check the file before you send it.\n',
  );
  terminal.out(`${file}\n`);
  return missing.length === 0 ? exit.fine : exit.notFine;
}

function list(pieces: readonly Piece[], terminal: Terminal): number {
  for (const { name, about } of pieces) terminal.out(`${name.padEnd(40)} ${about}\n`);
  return exit.fine;
}

/** Only its owner can read it. Throws Failure 64 if it exists or cannot be written. */
function write(file: string, bytes: Uint8Array): void {
  try {
    writeFileSync(file, bytes, { flag: 'wx', mode: 0o600 });
  } catch (error) {
    throw new Failure(exit.usage, `--file ${file}: ${(error as Error).message}`);
  }
}

function sizeOf(bytes: number): string {
  return bytes < 1_000_000 ? `${Math.ceil(bytes / 1000)} kB` : `${(bytes / 1e6).toFixed(1)} MB`;
}

interface Entry {
  readonly name: string;
  readonly text: string;
}

/** The bytes of the `.tar.gz`. */
async function archive(entries: readonly Entry[], nowMs: number): Promise<Buffer> {
  const pack = tar.pack();
  const mtime = new Date(nowMs);
  for (const { name, text } of entries) pack.entry({ name, mode: 0o600, mtime }, text);
  pack.finalize();
  return gzipSync(await buffer(pack));
}

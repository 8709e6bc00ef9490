/** Ends all servers with the run that started them, even after a `kill -9`. */
import type { ChildProcess } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, readlinkSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { hasEnded, RUN_ID } from './run-id.ts';

const children = new Set<ChildProcess>();
const folders = new Set<string>();
const prefix = 'sluice-run-';
let watching = false;

/** Marks servers and services: the next run kills those whose own run has ended. */
const markName = 'TEST_RUN_ID';

/** The mark, as a part of a child's environment. */
export const childMark: NodeJS.ProcessEnv = { [markName]: RUN_ID };

export function rememberChild(child: ChildProcess): void {
  watchOurEnd();
  children.add(child);
}

export function forgetChild(child: ChildProcess): void {
  children.delete(child);
}

/** A new folder for the data of one run, below the system's temporary folder. */
export function temporaryFolder(): string {
  watchOurEnd();
  const folder = mkdtempSync(join(tmpdir(), `${prefix}${RUN_ID}-`));
  folders.add(folder);
  return folder;
}

/** Removes a folder made by `temporaryFolder`, with all that is in it. */
export function removeFolder(folder: string): void {
  rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  folders.delete(folder);
}

function watchOurEnd(): void {
  if (watching) return;
  watching = true;
  sweep();
  process.on('exit', killAll);
  for (const [signal, number] of [
    ['SIGTERM', 15],
    ['SIGHUP', 1],
  ] as const) {
    // By default these end the process without an 'exit' event.
    process.once(signal, () => process.exit(128 + number));
  }
  // Ctrl-C does not reach the servers, which have their own process groups. A caller that listens
  // for it ends them in its own way.
  process.prependListener('SIGINT', () => {
    if (process.listenerCount('SIGINT') === 1) process.exit(130);
  });
}

function killAll(): void {
  for (const child of children) child.kill('SIGKILL');
  for (const folder of folders) removeFolder(folder);
}

/** Kills the servers of killed runs, and removes their folders. */
function sweep(): void {
  const orphans = listing(tmpdir())
    .map((entry) => ({ entry, owner: /^sluice-run-(\w+)-/.exec(entry)?.[1] }))
    .filter(({ owner }) => owner !== undefined && hasEnded(owner))
    .filter(({ entry }) => isOwnFile(join(tmpdir(), entry)));
  if (orphans.length === 0) return;
  for (const pid of processIds()) {
    const owner = ownerOf(pid);
    if (owner !== undefined && hasEnded(owner)) killQuietly(pid);
  }
  for (const { entry } of orphans) removeFolder(join(tmpdir(), entry));
}

/** What a killed run of another user has left can be neither changed nor removed. */
export const isOwnFile = (path: string): boolean =>
  statSync(path, { throwIfNoEntry: false })?.uid === process.getuid?.();

function processIds(): number[] {
  const ids = listing('/proc').filter((entry) => /^\d+$/.test(entry));
  // The /proc of an outer PID namespace has IDs that mean other processes here.
  const isOwnProc = ids.length > 0 && readlinkSync('/proc/self') === String(process.pid);
  return isOwnProc ? ids.map(Number) : [];
}

function listing(folder: string): string[] {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
}

/** The id of the run that started a process, by the mark in its environment. */
function ownerOf(pid: number): string | undefined {
  try {
    const words = readFileSync(`/proc/${pid}/environ`, 'utf8').split('\0');
    const mark = words.find((word) => word.startsWith(`${markName}=`));
    return mark?.slice(markName.length + 1);
  } catch {
    // It has ended, or belongs to another user.
    return undefined;
  }
}

function killQuietly(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL');
  } catch {
    // It has ended in the meantime.
  }
}

/** A lock in the file system, so that two runs on one machine share one build. */
import {
  closeSync,
  openSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeSync,
} from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { hasEnded, RUN_ID } from './run-id.ts';

const beatMs = 2_000;
/** A lock that was not renewed for this time is stale, even if its process id is in use again. */
const staleMs = 30_000;

/**
 * Waits for the lock and holds it while `act` runs. `waiting` hears of each look at a lock that
 * somebody else holds. A lock whose owner is gone is taken over. Two runs that take over at the
 * same instant would both build, which costs time only: results are renamed into place.
 */
export async function withLock<T>(
  file: string,
  waiting: (owner: string) => void,
  act: () => Promise<T>,
): Promise<T> {
  while (!tryLock(file)) {
    const owner = ownerOf(file);
    if (owner === undefined) rmSync(file, { force: true });
    else {
      waiting(owner);
      await sleep(250);
    }
  }
  const beat = setInterval(() => touch(file), beatMs);
  try {
    return await act();
  } finally {
    clearInterval(beat);
    rmSync(file, { force: true });
  }
}

function tryLock(file: string): boolean {
  try {
    const handle = openSync(file, 'wx');
    writeSync(handle, RUN_ID);
    closeSync(handle);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw error;
  }
}

/** The process that holds the lock; undefined if it is stale, '' if it was just released. */
function ownerOf(file: string): string | undefined {
  try {
    const age = Date.now() - statSync(file).mtimeMs;
    const owner = readFileSync(file, 'utf8');
    return age < staleMs && !hasEnded(owner) ? owner : undefined;
  } catch {
    return '';
  }
}

function touch(file: string): void {
  const now = new Date();
  try {
    utimesSync(file, now, now);
  } catch {
    // Another run took the lock over; both builds produce the same file.
  }
}

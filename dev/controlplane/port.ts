/** Ports on loopback that a server can come back to after it was killed. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isOwnFile } from './leftovers.ts';
import { hasEnded, RUN_ID } from './run-id.ts';

/**
 * Below the range from which the kernel takes ports for outgoing connections (32768 and up on
 * Linux): one of those could sit on the port of a server that is down for a moment.
 */
const lowest = 20_000;
const highest = 32_000;

const reserved = new Set<string>();

/**
 * A port that nothing listens on at 127.0.0.1 (or `host`). It is ours until this process ends: else
 * tests that run beside each other could choose the same one before a server listens on it.
 */
export async function freePort(host = '127.0.0.1'): Promise<number> {
  for (;;) {
    const port = lowest + Math.floor(Math.random() * (highest - lowest));
    if (reserve(port) && (await isFree(port, host))) return port;
  }
}

/** One file for each port in use, with the id of its run. */
function reserve(port: number): boolean {
  const file = join(tmpdir(), `sluice-port-${port}`);
  try {
    writeFileSync(file, RUN_ID, { flag: 'wx' });
  } catch {
    if (isInUse(file) || !isOwnFile(file)) return false;
    writeFileSync(file, RUN_ID);
  }
  if (reserved.size === 0) process.on('exit', release);
  reserved.add(file);
  return true;
}

function isInUse(file: string): boolean {
  try {
    return !hasEnded(readFileSync(file, 'utf8'));
  } catch {
    return true;
  }
}

function release(): void {
  for (const file of reserved) rmSync(file, { force: true });
}

function isFree(port: number, host: string): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const server = createServer();
    server.once('error', (error: NodeJS.ErrnoException) =>
      // Another port helps only if this one is taken.
      error.code === 'EADDRINUSE' ? resolve(false) : reject(error),
    );
    server.listen(port, host, () => server.close(() => resolve(true)));
  });
}

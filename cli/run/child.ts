/** A process that `sluice run` has started, and a port for it. */
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { exit, Failure } from '../shared/failure.ts';

export interface Child {
  /** Resolves with a sentence on how it ended. */
  readonly ended: Promise<string>;
  stop(): Promise<void>;
}

/** A process that has not ended this long after SIGTERM is killed. */
const STOP_MS = 5_000;

export function childOf(name: string, started: ChildProcess): Child {
  const terminate = (): void => void started.kill();
  process.once('exit', terminate);
  const ended = new Promise<string>((resolve) => {
    started.on('error', (error) => resolve(`${name} cannot be started: ${error.message}`));
    started.once('close', (code, signal) =>
      resolve(`${name} ended (${signal ?? `exit code ${code}`})`),
    );
  });
  const stop = async (): Promise<void> => {
    terminate();
    const late = setTimeout(() => started.kill('SIGKILL'), STOP_MS);
    await ended;
    clearTimeout(late);
    process.off('exit', terminate);
  };
  return { ended, stop };
}

/** The wanted port, or any for 0. @throws Failure, which names `setting`, if it is not free. */
export async function freePort(wanted: number, setting: string): Promise<number> {
  const server = createServer();
  try {
    await once(server.listen(wanted, '127.0.0.1'), 'listening');
    return (server.address() as AddressInfo).port;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    throw new Failure(
      exit.unavailable,
      `cannot listen on port ${wanted} (${code}); set ${setting}`,
    );
  } finally {
    await new Promise((resolve) => void server.close(resolve));
  }
}

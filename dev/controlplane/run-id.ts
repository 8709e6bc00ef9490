/** Identifies the run that owns a server, folder, port or lock, also across containers. */
import { existsSync, statSync } from 'node:fs';

const NAMESPACE_FILE = '/proc/self/ns/pid';

/** The number is written short, because it becomes a part of the paths of Unix sockets. */
const namespace = existsSync(NAMESPACE_FILE) ? statSync(NAMESPACE_FILE).ino.toString(36) : '0';

/** A process ID has a meaning only together with its PID namespace. */
export const runIdFor = (pid: number): string => `${pid}_${namespace}`;

export const RUN_ID: string = runIdFor(process.pid);

/** A run in another PID namespace cannot be seen from here, so it never counts as ended. */
export function hasEnded(runId: string): boolean {
  const pid = Number.parseInt(runId, 10);
  return runId === runIdFor(pid) && !isAlive(pid);
}

/** Whether a process of this id exists. */
export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}

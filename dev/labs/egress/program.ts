/** A program of the lab: it runs in the network of a machine, and ends with its input. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { childMark, forgetChild, rememberChild } from '../../controlplane/leftovers.ts';
import type { Box } from '../box.ts';

export interface Program {
  /** SIGKILL; resolves when it is gone. */
  kill(): Promise<void>;
}

/** Starts `FILE ARGS…` in the network of a machine, or the host's; resolves when it is ready. */
export async function startProgram(
  box: Box | undefined,
  words: readonly [string, ...string[]],
  onLine: (line: string) => void = () => undefined,
): Promise<Program> {
  const [file, ...rest] = words;
  const node = [process.execPath, join(import.meta.dirname, file), ...rest];
  const [command = '', ...args] = box === undefined ? node : box.command('wire', node);
  const env = { ...process.env, ...childMark };
  const child = spawn(command, args, { stdio: ['pipe', 'pipe', 'inherit'], env, detached: true });
  rememberChild(child);
  const gone = once(child, 'exit').then(() => forgetChild(child));
  const lines = createInterface({ input: child.stdout });
  const ready = once(lines, 'line');
  const isReady = await Promise.race([ready.then(() => true), gone.then(() => false)]);
  if (!isReady) throw new Error(`${words.join(' ')} does not start`);
  lines.on('line', onLine);
  return { kill: () => ended(child, gone) };
}

async function ended(child: ChildProcess, gone: Promise<void>): Promise<void> {
  child.kill('SIGKILL');
  await gone;
}

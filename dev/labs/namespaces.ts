/** Whether this machine allows the namespaces in which boxes run, and how to make them. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { childMark, rememberChild } from '../controlplane/leftovers.ts';

export interface Entrance {
  /** What a command begins with so that it may make namespaces: nothing, as root. */
  readonly enter: readonly string[];
}

const execute = promisify(execFile);

/** Where Debian has what a user without root may not have on PATH. */
export const systemPath = [process.env['PATH'] ?? '', '/usr/sbin', '/sbin'].join(delimiter);

/** A sentence about the commands that are missing; '' if all are there. */
export function missingCommands(commands: readonly string[]): string {
  const isOnPath = (command: string): boolean =>
    systemPath.split(delimiter).some((folder) => existsSync(join(folder, command)));
  const unknown = commands.filter((command) => !isOnPath(command));
  return unknown.length === 0 ? '' : `there is no ${unknown.join(', no ')} on PATH`;
}

/**
 * As root, or as root of a user namespace; the reason if the kernel allows neither. `script` tries
 * what the boxes will need, in namespaces that end with it; its last line is what it tried.
 */
export async function entrance(script: string): Promise<Entrance | string> {
  const asRoot = process.getuid?.() === 0 ? await refusal([], script) : 'it needs root';
  if (asRoot === '') return { enter: [] };
  const holder = await userNamespace();
  if (holder === undefined) return `no namespaces: ${asRoot}, and users may make none`;
  const enter = ['nsenter', '-t', String(holder), '-U', '-m', '--preserve-credentials'];
  const asUser = await refusal(enter, script);
  return asUser === '' ? { enter } : asUser;
}

/** The flags that give a box its namespaces. */
export const boxed = ['--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc'];

/** Why no box can be made that way; '' when it can. */
async function refusal(enter: readonly string[], script: string): Promise<string> {
  const [command, ...args] = [...enter, 'unshare', ...boxed, 'sh', script];
  try {
    await execute(command, args, { env: { ...process.env, PATH: systemPath }, timeout: 20_000 });
    return '';
  } catch (error) {
    const { stdout = '', stderr = '' } = error as { stdout?: string; stderr?: string };
    const tried = stdout.trim().split('\n').at(-1) || 'namespaces';
    return `the kernel refuses ${tried} (${stderr.trim().split('\n').at(-1) || String(error)})`;
  }
}

/** A process that keeps a user namespace open; undefined if the kernel refuses it. */
async function userNamespace(): Promise<number | undefined> {
  const args = ['--user', '--map-root-user', '--mount', 'sh', '-c', 'echo held; exec cat'];
  const holder = spawn('unshare', args, {
    stdio: ['pipe', 'pipe', 'ignore'],
    env: { ...process.env, ...childMark },
  });
  const held = await Promise.race([
    once(holder.stdout, 'data').then(() => true),
    once(holder, 'exit').then(() => false),
  ]);
  if (!held) return undefined;
  rememberChild(holder);
  // It must not keep this process running.
  holder.unref();
  for (const stream of [holder.stdin, holder.stdout] as unknown as { unref(): void }[])
    stream.unref();
  return holder.pid;
}

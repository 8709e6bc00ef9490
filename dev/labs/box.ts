/** A simulated machine in its own namespaces. It ends with the run that started it. */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdirSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { childMark, forgetChild, rememberChild } from '../controlplane/leftovers.ts';
import { eventually } from '../controlplane/wait.ts';
import { boxed, type Entrance, systemPath } from './namespaces.ts';

export interface BoxSpec {
  readonly name: string;
  /** For its files; `box.log` is its log. */
  readonly folder: string;
  /**
   * The shell script that is its first process, with its arguments. It prints `ready`, and ends
   * with its standard input.
   */
  readonly script: readonly [string, ...string[]];
}

/**
 * `network` = all of the box; `files` = its files and processes, but the host's network; `wire` =
 * its network, but the host's files and processes.
 */
export type Place = keyof typeof places;

const places = {
  network: ['-n', '-m', '-p'],
  files: ['-m', '-p'],
  wire: ['-n'],
} as const;

export interface Box extends BoxSpec {
  /** Its first process, with the id that the host uses. */
  readonly pid: number;
  /** The command line that runs a command in the box. */
  command(place: Place, command: readonly string[]): [string, ...string[]];
  /** Runs a command in the box, and returns its output. */
  run(place: Place, ...command: readonly string[]): Promise<string>;
  /** Ends it with all that runs in it. May be called twice. */
  stop(): Promise<void>;
}

const execute = promisify(execFile);
const env = { ...process.env, PATH: systemPath, ...childMark };

/** Starts a box; resolves when it is ready. */
export async function startBox(ground: Entrance, spec: BoxSpec): Promise<Box> {
  mkdirSync(spec.folder, { recursive: true });
  const logFile = join(spec.folder, 'box.log');
  const log = openSync(logFile, 'a');
  const [command = '', ...rest] = [...ground.enter, 'unshare', ...boxed, 'sh', ...spec.script];
  const child = spawn(command, rest, { stdio: ['pipe', 'pipe', log], env, detached: true });
  closeSync(log);
  rememberChild(child);
  const gone = new Promise<void>((resolve) => child.once('exit', () => resolve()));
  void gone.then(() => forgetChild(child));
  if (!(await isReady(child))) {
    child.kill('SIGKILL');
    throw new Error(`the box ${spec.name} does not start:\n${readFileSync(logFile, 'utf8')}`);
  }
  const pid = await firstProcess(child);
  const within = (place: Place, inner: readonly string[]): [string, ...string[]] => {
    const entered = [...ground.enter, 'nsenter', '-t', `${pid}`, ...places[place]];
    const [first = '', ...words] = [...entered, ...inner];
    return [first, ...words];
  };
  const run: Box['run'] = async (place, ...inner) => {
    const [file, ...words] = within(place, inner);
    try {
      return (await execute(file, words, { env, timeout: 60_000 })).stdout;
    } catch (error) {
      const { stderr = '', signal } = error as { stderr?: string; signal?: string };
      const what = inner.join(' ').slice(0, 500);
      throw new Error(`${spec.name}: ${what}: ${stderr || `ended by ${signal}`}`, { cause: error });
    }
  };
  return { ...spec, pid, command: within, run, stop: () => stop(child, gone) };
}

/** Whether the box is ready within 30 s; it reports this in its first line. */
async function isReady(child: ChildProcess): Promise<boolean> {
  const lines = createInterface({ input: child.stdout as NodeJS.ReadableStream });
  const late = AbortSignal.timeout(30_000);
  return await Promise.race([
    once(lines, 'line', { signal: late }).then(() => true),
    once(child, 'exit', { signal: late }).then(() => false),
  ]).catch(() => false);
}

/** The child of `unshare --fork`, which is process 1 inside. */
async function firstProcess(child: ChildProcess): Promise<number> {
  const { pid } = child;
  const file = `/proc/${pid}/task/${pid}/children`;
  return await eventually('the box has a process', () => {
    const [first] = readFileSync(file, 'utf8').trim().split(' ');
    return first ? Number(first) : undefined;
  });
}

async function stop(child: ChildProcess, gone: Promise<void>): Promise<void> {
  child.stdin?.end();
  const late = setTimeout(() => child.kill('SIGKILL'), 3_000);
  await gone;
  clearTimeout(late);
}

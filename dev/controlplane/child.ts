/** A server or service as a child process that a test can kill, freeze and start again. */
import { spawn } from 'node:child_process';
import { closeSync, openSync, readdirSync, readFileSync } from 'node:fs';
import { childMark, forgetChild, rememberChild } from './leftovers.ts';
import { eventually } from './wait.ts';

export interface ChildSpec {
  readonly name: string;
  readonly command: string;
  readonly args: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
  /** Receives stdout and stderr; a restart appends. */
  readonly logFile: string;
  /** Whether it serves; asked again and again after a start. Must not throw. */
  readonly ready: () => Promise<boolean>;
  /** How long a start may take before `start` gives up, in milliseconds. */
  readonly readyWithinMs: number;
}

export interface Child {
  readonly name: string;
  readonly logFile: string;
  /** The process id; 0 when it is not running. */
  readonly pid: number;
  /** Starts it and waits until it serves. Throws with the end of its log when it does not. */
  start(): Promise<void>;
  /** SIGKILL; resolves when the process is gone. */
  kill(): Promise<void>;
  /** SIGSTOP: connections stay open and nothing answers. */
  freeze(): void;
  /** SIGCONT. */
  thaw(): void;
  /** Kills it if it runs, and starts it on the same port and data. */
  restart(): Promise<void>;
  /** SIGTERM, after 5 s SIGKILL; resolves when the process is gone. */
  stop(): Promise<void>;
  /** The last lines of its log. */
  logTail(lines?: number): string;
  /** Called when the process ends unexpectedly. */
  onDeath(callback: (how: string) => void): void;
}

const stopMs = 5_000;

/** A child that does not run yet: call `start`. */
export function newChild(spec: ChildSpec): Child {
  let current: RunningProcess | undefined;
  let onDeath = (_how: string): void => {};
  const tail = (lines = 15): string => lastLines(spec.logFile, lines);
  const child: Child = {
    name: spec.name,
    logFile: spec.logFile,
    get pid() {
      return current?.running() ? current.pid : 0;
    },
    async start() {
      if (current?.running()) throw new Error(`${spec.name} runs already`);
      const started = startProcess(spec, (how) => onDeath(how));
      current = started;
      const detail = (): string => `; the end of its log:\n${tail()}`;
      const waiting = { withinMs: spec.readyWithinMs, detail };
      await eventually(`${spec.name} serves`, waiting, () => {
        if (!started.running()) throw new Error(`${spec.name} ended (${started.how()})${detail()}`);
        return spec.ready();
      });
    },
    kill: async () => current?.end('SIGKILL'),
    freeze() {
      current?.signal('SIGSTOP');
      waitUntilStopped(child.pid);
    },
    thaw: () => current?.signal('SIGCONT'),
    async restart() {
      await child.kill();
      await child.start();
    },
    stop: async () => current?.end('SIGTERM'),
    logTail: tail,
    onDeath(callback) {
      onDeath = callback;
    },
  };
  return child;
}

/** One process, from its start to its end. */
interface RunningProcess {
  readonly pid: number;
  running(): boolean;
  /** How it ended: `exit code 1`, `SIGKILL`. */
  how(): string;
  signal(signal: NodeJS.Signals): void;
  end(signal: 'SIGTERM' | 'SIGKILL'): Promise<void>;
}

function startProcess(spec: ChildSpec, unexpected: (how: string) => void): RunningProcess {
  const log = openSync(spec.logFile, 'a');
  // In its own process group, Ctrl-C does not reach it: this process stops it.
  const process_ = spawn(spec.command, spec.args, {
    env: { ...process.env, ...spec.env, ...childMark },
    stdio: ['ignore', log, log],
    detached: true,
  });
  closeSync(log);
  let expected = false;
  let how = '';
  const gone = new Promise<void>((resolve) => {
    const ended = (text: string): void => {
      how = text;
      forgetChild(process_);
      resolve();
      if (!expected) unexpected(text);
    };
    process_.once('error', (error) => ended(error.message));
    process_.once('exit', (code, signal) => ended(signal ?? `exit code ${code}`));
  });
  rememberChild(process_);
  const end = async (signal: 'SIGTERM' | 'SIGKILL'): Promise<void> => {
    expected = true;
    if (how !== '') return;
    process_.kill(signal);
    process_.kill('SIGCONT');
    const late = setTimeout(() => process_.kill('SIGKILL'), stopMs);
    await gone;
    clearTimeout(late);
  };
  const running = (): boolean => how === '';
  return {
    pid: process_.pid ?? 0,
    running,
    how: () => how,
    signal: (signal) => void process_.kill(signal),
    end,
  };
}

function lastLines(file: string, lines: number): string {
  try {
    return readFileSync(file, 'utf8').trimEnd().split('\n').slice(-lines).join('\n');
  } catch {
    return '';
  }
}

/** On a busy machine, threads still answer for a moment after SIGSTOP. Blocks for 1 s at most. */
function waitUntilStopped(pid: number): void {
  const threads = `/proc/${pid}/task`;
  const isStopped = (id: string): boolean =>
    /^State:\s+T/m.test(readFileSync(`${threads}/${id}/status`, 'utf8'));
  try {
    for (const endMs = Date.now() + 1_000; Date.now() < endMs;)
      if (readdirSync(threads).every(isStopped)) return;
  } catch {
    // The process has ended.
  }
}

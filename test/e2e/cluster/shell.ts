/** Runs the programs that make and use the cluster. */
import { execFile } from 'node:child_process';
import { repository } from '../../../dev/controlplane/go-module.ts';

export interface Running {
  readonly env?: NodeJS.ProcessEnv;
  readonly cwd?: string;
  readonly input?: string;
}

/** The standard output of a command. Throws with all of its output if it fails. */
export function output(command: readonly string[], running: Running = {}): Promise<string> {
  const [file = '', ...args] = command;
  const { env = process.env, cwd = repository, input = '' } = running;
  return new Promise((resolve, reject) => {
    const options = { env, cwd, maxBuffer: 64e6, timeout: 900_000 };
    const child = execFile(file, args, options, (error, stdout) => {
      if (error === null) resolve(stdout);
      else reject(new Error(`${error.message}${stdout}`));
    });
    // A command may end without reading its input.
    child.stdin?.on('error', () => undefined).end(input);
  });
}

export const succeeds = (work: Promise<unknown>): Promise<boolean> =>
  work.then(
    () => true,
    () => false,
  );

/** `{ a: 1 }` as `--a=1`. */
export const flags = (values: Readonly<Record<string, string | number | boolean>>): string[] =>
  Object.entries(values).map(([name, value]) => `--${name}=${value}`);

/**
 * What kubectl gives a credential plugin and the client library does not: `KUBERNETES_EXEC_INFO`,
 * the terminal, and a hint when it is missing. It also gets a deadline.
 */
import { spawn } from 'node:child_process';
import { type JsonObject, listOf, property, textOf } from '../../../core/json.ts';
import { type Credential, execLogin, type Start, type User } from './client-node.ts';

/** At a terminal, a person may have to log in first. */
export const loginDeadlineMs = (): number => (process.stdin.isTTY === true ? 300_000 : 60_000);
/** A credential has some kilobytes. */
const MOST_CHARACTERS = 1_000_000;

/** `cluster` is what `provideClusterInfo` passes on. `fresh` discards the last credential. */
export function pluginLogin(
  user: User,
  cluster: JsonObject,
  deadlineMs: number = loginDeadlineMs(),
): (fresh: boolean) => Promise<Credential> {
  const exec = user.exec as JsonObject;
  const command = textOf(exec['command']);
  const interactive = process.stdin.isTTY === true && exec['interactiveMode'] !== 'Never';
  if (!interactive && exec['interactiveMode'] === 'Always')
    throw new Error(`${command} needs a terminal (interactiveMode: Always)`);
  const spec = { interactive, ...(exec['provideClusterInfo'] === true && { cluster }) };
  const info = JSON.stringify({ apiVersion: exec['apiVersion'], kind: 'ExecCredential', spec });
  const env = [...listOf(exec['env']), { name: 'KUBERNETES_EXEC_INFO', value: info }];
  const start = starter(interactive, textOf(exec['installHint']).trim(), deadlineMs);
  const open = (): (() => Promise<Credential>) =>
    execLogin({ ...user, exec: { ...exec, env } }, start);
  let login = open();
  let running: Promise<Credential> | undefined;
  const run = async (fresh: boolean): Promise<Credential> => {
    if (fresh) login = open();
    try {
      const credential = await login();
      if (property(credential.headers, 'Authorization') || credential.cert) return credential;
      throw new PluginFailure('returned no credential');
    } catch (error) {
      login = open();
      // Another message would quote the output, which may hold a secret.
      const why = error instanceof PluginFailure ? error.message : 'returned no credential';
      throw new Error(`${command}${why.startsWith(':') ? '' : ' '}${why}`);
    }
  };
  return (fresh) => (running ??= run(fresh).finally(() => (running = undefined)));
}

class PluginFailure extends Error {}

/** The library rejects with the last `error` of the process, once it has closed. */
const starter =
  (interactive: boolean, hint: string, deadlineMs: number): Start =>
  (command, args, options) => {
    const stdin = interactive ? 'inherit' : 'ignore';
    const child = spawn(command, args ?? [], { ...options, stdio: [stdin, 'pipe', 'pipe'] });
    let why: string | undefined;
    const stop = (reason: string): void => {
      why ??= reason;
      child.kill('SIGKILL');
      child.stdout.destroy();
      child.stderr.destroy();
    };
    const late = `returned no credential within ${deadlineMs / 1000} s`;
    const timer = setTimeout(stop, deadlineMs, late);
    let characters = 0;
    const count = ({ length }: string): void => {
      characters += length;
      if (characters > MOST_CHARACTERS) stop(`printed over ${MOST_CHARACTERS} characters`);
    };
    child.stdout.on('data', count);
    child.stderr.on('data', count).pipe(process.stderr, { end: false });
    child.once('error', (error) => (why ??= `: ${hint || error.message}`));
    // A browser that the plugin has opened keeps its standard error.
    child.stdout.on('close', () =>
      child.exitCode === null ? child.once('exit', release) : release(),
    );
    const release = (): void => void setTimeout(() => child.stderr.destroy(), 100).unref();
    child.on('close', (code) => {
      clearTimeout(timer);
      if (code !== 0) why ??= `failed with exit code ${code}`;
      if (why !== undefined) child.emit('error', new PluginFailure(why));
    });
    return child;
  };

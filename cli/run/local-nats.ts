/** The nats-server that `sluice run` starts when it is given none. */
import { spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { exit, Failure } from '../shared/failure.ts';
import type { Terminal } from '../shared/terminal.ts';
import { type Child, childOf, freePort } from './child.ts';

/** The first version with atomic batches. */
const OLDEST = '2.12';

export interface LocalNatsOptions {
  readonly port: number;
  /** '' = a temporary folder. */
  readonly store: string;
}

/** Does not wait until it serves: the components do. @throws Failure */
export async function startNats(
  options: LocalNatsOptions,
  { env, err }: Terminal,
): Promise<Child & { readonly url: string }> {
  checkVersion(env);
  const port = await freePort(options.port, '--nats-port, or NATS_URL to use a running server');
  const store = options.store || mkdtempSync(join(tmpdir(), 'sluice-log-'));
  const args = ['--jetstream', '--addr=127.0.0.1', `--port=${port}`, `--store_dir=${store}`];
  const server = spawn('nats-server', args, { env, stdio: ['ignore', 'ignore', 'pipe'] });
  createInterface({ input: server.stderr }).on('line', (line) => {
    if (!line.includes('[INF]')) err(`nats-server: ${line}\n`);
  });
  const child = childOf('nats-server', server);
  const stop = async (): Promise<void> => {
    await child.stop();
    if (options.store === '') rmSync(store, { recursive: true, force: true });
  };
  return { url: `nats://127.0.0.1:${port}`, ended: child.ended, stop };
}

function checkVersion(env: Terminal['env']): void {
  const refusal = (problem: string): Failure =>
    new Failure(
      exit.unavailable,
      `nats-server ${problem}. Install ${OLDEST} or newer from nats.io, or set NATS_URL`,
    );
  const how = { env, encoding: 'utf8', timeout: 30_000 } as const;
  const { error, stdout } = spawnSync('nats-server', ['--version'], how);
  if (error?.message.includes('ENOENT')) throw refusal('is not in your PATH');
  if (error !== undefined) throw refusal(`cannot be started: ${error.message}`);
  const version = /\d+\.\d+\.\d+/.exec(stdout)?.[0];
  if (version === undefined) throw refusal('does not print its version');
  if (version.localeCompare(OLDEST, 'en', { numeric: true }) < 0)
    throw refusal(`${version} is too old`);
}

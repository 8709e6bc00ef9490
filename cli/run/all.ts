/** Runs all components, each as a process of its own, until one ends or the user stops them. */
import { spawn } from 'node:child_process';
import { isSea } from 'node:sea';
import { sleep } from '../../adapters/clock.ts';
import type { Check } from '../../core/service.ts';
import { environment } from '../../runtime/config/schema.ts';
import { exit, Failure } from '../shared/failure.ts';
import type { Terminal } from '../shared/terminal.ts';
import { type Child, childOf, freePort } from './child.ts';
import { components } from './component.ts';
import { type LocalNatsOptions, startNats } from './local-nats.ts';

const POLL_MS = 250;
/** How often to say what the components still wait for. */
const REPORT_MS = 10_000;

/** `local` = undefined: the log is at NATS_URL. @throws Failure when a process ends by itself. */
export async function runAll(
  local: LocalNatsOptions | undefined,
  terminal: Terminal,
): Promise<void> {
  const { signal } = terminal;
  const ports = await healthPorts(Number(terminal.env['SLUICE_HEALTH_PORT'] ?? 0));
  const nats = local && (await startNats(local, terminal));
  if (nats) terminal.err(`sluice: for other commands, export NATS_URL=${nats.url}\n`);
  const env = { ...terminal.env, ...(nats && { NATS_URL: nats.url }) };
  const children = [...ports].map(([name, port], index) =>
    start(name, { ...env, SLUICE_HEALTH_PORT: String(port), ...metricsPortOf(env, index) }),
  );
  const over = new AbortController();
  void reportStart(ports, terminal, over.signal);
  const stopped = new Promise<string>((resolve) => {
    if (signal.aborted) resolve('');
    signal.addEventListener('abort', () => resolve(''));
  });
  const all = nats ? [...children, nats] : children;
  const sentence = await Promise.race([stopped, ...all.map(({ ended }) => ended)]);
  over.abort();
  // NATS last: the components give up their leases.
  await Promise.all(children.map((child) => child.stop()));
  await nats?.stop();
  if (!signal.aborted) throw new Failure(exit.notFine, sentence);
}

/** From `first` upwards, or any for 0. */
async function healthPorts(first: number): Promise<ReadonlyMap<string, number>> {
  const entries = components.map(async (name, index): Promise<[string, number]> => {
    return [name, await freePort(first === 0 ? 0 : first + index, 'SLUICE_HEALTH_PORT')];
  });
  return new Map(await Promise.all(entries));
}

/** These ports count upwards too. A component refuses a value that is not a port. */
function metricsPortOf(env: Terminal['env'], index: number): Terminal['env'] {
  const { name, usual } = environment.metricsPort;
  const first = Number(env[name] || usual);
  return env[environment.metricsTls.name] && first > 0 ? { [name]: String(first + index) } : {};
}

/** By the IPC channel, the component notices when this process is killed. */
function start(name: string, env: Terminal['env']): Child {
  const args = [...(isSea() ? [] : process.argv.slice(1, 2)), 'run', name];
  const child = spawn(process.execPath, args, {
    env,
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
  });
  return childOf(name, child);
}

async function reportStart(
  ports: ReadonlyMap<string, number>,
  { err, nowMs }: Terminal,
  signal: AbortSignal,
): Promise<void> {
  for (let reportedMs = nowMs(); ; await sleep(POLL_MS, signal)) {
    const all = await Promise.all([...ports].map(([name, port]) => problemsOf(name, port)));
    const problems = all.flat();
    if (signal.aborted) return;
    if (problems.length === 0) return err('sluice: all components are ready\n');
    if (nowMs() - reportedMs < REPORT_MS) continue;
    reportedMs = nowMs();
    for (const problem of problems) err(`sluice: ${problem}\n`);
  }
}

async function problemsOf(name: string, port: number): Promise<readonly string[]> {
  try {
    const signal = AbortSignal.timeout(REPORT_MS);
    const headers = { accept: 'application/json' };
    const answer = await fetch(`http://127.0.0.1:${port}/readyz`, { signal, headers });
    const { checks } = (await answer.json()) as { readonly checks: readonly Check[] };
    const failed = checks.filter(({ ok }) => !ok).map((one) => `${one.name}: ${one.state}`);
    return failed.length === 0 ? [] : [`${name} is not ready: ${failed.join('; ')}`];
  } catch {
    return [`${name} does not answer yet`];
  }
}

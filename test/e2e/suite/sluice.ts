/** What the suite asks of Sluice: its way and versions, a pod that asks a server, and a bundle. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { withLog } from '../../../cli/shared/connection.ts';
import { readLatest } from '../../../cli/shared/read.ts';
import type { Terminal } from '../../../cli/shared/terminal.ts';
import { type Way, wayOf } from '../../../core/ways.ts';
import { Refusal } from './profile.ts';

const PROGRAM: string = join(import.meta.dirname, '..', '..', '..', 'cli', 'sluice.ts');

export interface Installation {
  readonly way: Way;
  /** `None`, `AWS`, … */
  readonly platform: string;
  readonly hasBgp: boolean;
  /** `watcher 0.11.0`, for each component. */
  readonly versions: readonly string[];
  /** Only Sluice knows which taints drain a node: those in SLUICE_DRAIN_ON. */
  readonly drainedByTaint: readonly string[];
}

/** As for each command, NATS_URL leads to a log that is not in the cluster. */
const logContext = (context: string): string => (process.env['NATS_URL'] ? '' : context);

export async function readInstallation(
  context: string,
  signal: AbortSignal,
): Promise<Installation> {
  const err = (sentence: string): void => void process.stderr.write(sentence);
  const { env } = process;
  const terminal: Terminal = {
    out: err,
    err,
    colours: false,
    screen: false,
    env,
    nowMs: Date.now,
    signal,
  };
  return withLog({ context: logContext(context) }, terminal, async (log) => {
    const reads = await readLatest(log, ['watcher', 'publisher'], signal, 'platform.*');
    const events = reads.map(({ event }) => event);
    const reported = events.find((event) => event.kind === 'WayReported');
    const observed = events.find((event) => event.kind === 'PlatformObserved');
    if (reported === undefined || observed === undefined)
      throw new Refusal('Sluice has not reported its way yet. See: sluice status');
    const versions = (await log.servicesNow(signal)).map(({ service, copies }) => {
      const running = [...new Set(copies.map(({ version }) => version))];
      return `${service} ${running.join(' and ') || 'not running'}`;
    });
    const way = wayOf(reported.way, reported.mode);
    const nodes = await readLatest(log, ['watcher'], signal, 'node.*');
    const drainedByTaint = nodes
      .flatMap(({ event }) => (event.kind === 'NodeObserved' ? event.node : []))
      .filter(({ drainReason }) => drainReason?.startsWith('taint '))
      .map(({ name }) => name);
    const hasBgp = observed.bgp !== 'off';
    return { way, platform: observed.platform, hasBgp, versions, drainedByTaint };
  });
}

export interface Command {
  /** It resolves with the first word on standard error, or at the end. */
  readonly hasSpoken: Promise<unknown>;
  readonly ended: Promise<{ readonly code: number; readonly out: string; readonly err: string }>;
  /** As Ctrl-C does. */
  interrupt(): void;
}

/** Runs the command line of this checkout. */
export function sluice(words: readonly string[], signal: AbortSignal): Command {
  const child = spawn(process.execPath, [PROGRAM, ...words], { stdio: ['ignore', 'pipe', 'pipe'] });
  const interrupt = (): void => void child.kill('SIGINT');
  signal.addEventListener('abort', interrupt);
  const hasSpoken = once(child.stderr, 'readable');
  const ended = Promise.all([once(child, 'close'), text(child.stdout), text(child.stderr)])
    .then(([[code], out, err]) => ({ code, out, err }))
    .finally(() => signal.removeEventListener('abort', interrupt));
  return { hasSpoken, ended, interrupt };
}

export function supportBundle(file: string, context: string, signal: AbortSignal): Command {
  const where = logContext(context) === '' ? [] : [`--context=${context}`];
  return sluice(['support-bundle', `--file=${file}`, '--since=2h', ...where], signal);
}

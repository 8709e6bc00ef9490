/** The screen of the demo: what happens, what Sluice does about it, and how long that takes. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { subjectOf } from '../../core/events/subject.ts';
import { projectPath } from '../controlplane/services.ts';
import { eventually } from '../controlplane/wait.ts';
import { type LogLine, storyOf } from './story.ts';

/** Whether to print all events of the log, and what starts. */
export const verbose = (process.env['VERBOSE'] ?? '') !== '';

export function heading(line: string): void {
  console.log(`\n${line}\n${'─'.repeat(line.length)}`);
}

/** Something to know that is not a step. */
export function note(line: string): void {
  console.log(`  ${line}`);
}

/** Details for VERBOSE=1, such as which server starts. */
export function detail(line: string): void {
  if (verbose) process.stderr.write(`${line}\n`);
}

/** Runs `sluice` in the foreground; resolves with its exit code. */
export async function sluice(args: readonly string[], env: NodeJS.ProcessEnv): Promise<number> {
  const [code] = await once(started(args, env, 'inherit'), 'exit');
  return typeof code === 'number' ? code : 1;
}

/** Runs `sluice` without showing its output. Throws unless it exits with 0. */
export async function runQuietly(args: readonly string[], env: NodeJS.ProcessEnv): Promise<void> {
  const child = started(args, env, 'pipe');
  const exited = once(child, 'exit');
  const output = child.stdout === null ? '' : await text(child.stdout);
  const [code] = await exited;
  if (code !== 0) throw new Error(`sluice ${args.join(' ')} exited with ${code}:\n${output}`);
}

/** What `sluice status` says about BGP, and its table of sessions. */
export async function bgpStatus(env: NodeJS.ProcessEnv): Promise<string> {
  const child = started(['status'], env, 'pipe');
  const all = child.stdout === null ? '' : await text(child.stdout);
  const lines = all.trimEnd().split('\n');
  const summary = lines.filter((line) => line.startsWith('BGP'));
  const from = lines.findIndex((line) => line.startsWith('ZONE'));
  const to = lines.indexOf('', from);
  if (summary.length === 0 || from < 0 || to < 0)
    throw new Error(`sluice status has no part about BGP:\n${all}`);
  return ['$ sluice status', ...summary, '…', ...lines.slice(from, to)].join('\n');
}

/** The answer of `sluice why` and its table of nodes, without the events below them. */
export async function whyAnswer(
  target: readonly string[],
  env: NodeJS.ProcessEnv,
): Promise<string> {
  const child = started(['why', ...target], env, 'pipe');
  const all = child.stdout === null ? '' : await text(child.stdout);
  const end = all.indexOf('\nBecause of:');
  if (end < 0) throw new Error(`sluice why names no cause:\n${all}`);
  return `$ sluice why ${target.join(' ')}\n${all.slice(0, end)}…`;
}

function started(
  args: readonly string[],
  env: NodeJS.ProcessEnv,
  stdout: 'inherit' | 'pipe',
): ChildProcess {
  const child = spawn('node', ['cli/sluice.ts', ...args], {
    stdio: ['ignore', stdout, 'inherit'],
    env: { ...env, PATH: projectPath() },
  });
  process.once('exit', () => child.kill('SIGKILL'));
  return child;
}

/**
 * Takes a step of the tour: `title` is what happens, `act` resolves when Sluice has reacted, and
 * `tell` chooses the events to print.
 */
export type Step = (
  title: string,
  act: () => Promise<void>,
  tell?: typeof storyOf,
) => Promise<void>;

/** Time to read, in milliseconds, and for the last events to arrive. */
const readMs = 800;

export interface Tour {
  readonly step: Step;
  stop(): void;
}

/** Follows the log, and prints with each step what Sluice did. */
export function openTour(env: NodeJS.ProcessEnv): Tour {
  let events: LogLine[] = [];
  const tail = started(['tail', '--since', '1h', ...(verbose ? [] : ['-o', 'json'])], env, 'pipe');
  let isFollowing = false;
  createInterface({ input: tail.stdout as NodeJS.ReadableStream }).on('line', (line) => {
    isFollowing = true;
    if (verbose) return console.log(line);
    const { time, stream, object, summary, event } = JSON.parse(line);
    events.push({ time, subject: subjectOf('sluice', stream, event), object, summary, event });
  });
  const step: Step = async (title, act, tell = storyOf) => {
    // The log already has the nodes; a slow tail would show a step's events with the next one.
    await until('sluice tail follows the log', async () => isFollowing);
    events = [];
    console.log(`\n▸ ${title}`);
    const startedMs = performance.now();
    await act();
    const tookMs = performance.now() - startedMs;
    await sleep(readMs);
    for (const line of tell(events)) note(line);
    console.log(`  Done in ${seconds(tookMs)}.`);
  };
  return { step, stop: () => void tail.kill('SIGTERM') };
}

export const seconds = (ms: number): string =>
  ms < 1_000 ? `${Math.round(ms)} ms` : `${(ms / 1_000).toFixed(1)} s`;

/** Waits until it is so; throws with `what`, and with `detail`, when it is not within 45 s. */
export async function until(
  what: string,
  look: () => Promise<boolean>,
  explain: () => string = () => '',
): Promise<void> {
  await eventually(what, { withinMs: 45_000, everyMs: 50, detail: explain }, look);
}

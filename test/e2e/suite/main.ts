/**
 * `make test-e2e` and `make test-e2e-aws`: tests Sluice on the cluster of your kubeconfig.
 * Nothing is written before `confirm` returns. docs/install/test-your-cluster.md is the manual.
 */
import { join } from 'node:path';
import { createInterface } from 'node:readline/promises';
import Mocha from 'mocha';
import { openCluster } from '../../../adapters/kubernetes/cluster.ts';
import { kubeconfig } from '../../../adapters/kubernetes/kubeconfig.ts';
import { printable } from '../../../core/sentences.ts';
import { bgpPart } from './bgp.ts';
import { cleanUp } from './clean-up.ts';
import { Cluster } from './cluster.ts';
import { egressPart } from './egress.ts';
import { factsOf, inspect, leftoversOf } from './inspect.ts';
import { stoppedNodes } from './power.ts';
import { readProfile, Refusal } from './profile.ts';
import { lineOf, newFolder, type Outcome, totalsOf, writeResult } from './result.ts';
import { CannotRun, type Part, type Site } from './scenario.ts';
import { supportBundle } from './sluice.ts';

const exit = { passed: 0, failed: 1, refused: 64, interrupted: 130 } as const;
const MAX_TIMEOUT_S: number = 86_400;

const say = (text: string): void => void process.stdout.write(`${text}\n`);

function limitsOf(timeout: string): Cluster['limitsMs'] {
  if (timeout === '') return { short: 120_000, long: 900_000 };
  if (!/^[1-9]\d*$/.test(timeout) || Number(timeout) > MAX_TIMEOUT_S)
    throw new Refusal(`TIMEOUT=${timeout}: give the seconds of each wait, 1 to ${MAX_TIMEOUT_S}`);
  return { short: 1_000 * Number(timeout), long: 1_000 * Number(timeout) };
}

/** Shows what the run will do. Throws Refusal unless the user agrees. */
async function confirm(site: Site, server: string, parts: readonly Part[]): Promise<void> {
  const { context } = site;
  const leftovers = await leftoversOf(site);
  const items = (texts: readonly string[]): string[] =>
    texts.map((text) => `  * ${printable(text)}`);
  const sweep =
    leftovers.length === 0 ? [] : [`remove what an earlier run left: ${leftovers.join(', ')}`];
  const lasting = parts.flatMap((part) => part.lasting);
  const lines = [
    printable(`Context: ${context} (${server})`),
    'The suite will:',
    ...items([...sweep, ...parts.flatMap(({ actions }) => actions)]),
    `Then it restores the labels and removes its objects.${lasting.length > 0 ? ' But:' : ''}`,
    ...items(lasting),
  ];
  say(`${lines.join('\n')}\n`);
  const named = process.env['CONTEXT'] ?? '';
  if (named === context) return;
  if (named !== '') throw new Refusal(`CONTEXT is ${named}, but the current context is ${context}`);
  if (!process.stdin.isTTY) throw new Refusal(`without a terminal, agree with CONTEXT=${context}`);
  const terminal = createInterface({
    input: process.stdin,
    output: process.stdout,
    terminal: false,
  });
  const question = terminal.question('Is this a test cluster? Type yes to go on: ', {
    signal: site.cluster.signal,
  });
  const closed = new Promise<string>((resolve) => terminal.once('close', () => resolve('')));
  const answer = await Promise.race([question, closed]).finally(() => terminal.close());
  if (answer.trim() !== 'yes') throw new Refusal('the answer was not yes');
}

/** Runs the scenarios one after the other, and adds each outcome to `outcomes` at once. */
async function runScenarios(
  site: Site,
  parts: readonly Part[],
  folder: string,
  outcomes: Outcome[],
): Promise<void> {
  const { signal } = site.cluster;
  const mocha = new Mocha({ timeout: 0, reporter: Mocha.reporters.Base });
  for (const part of parts) {
    const suite = Mocha.Suite.create(mocha.suite, part.title);
    for (const { title, run } of part.scenarios)
      suite.addTest(
        new Mocha.Test(title, async function (this: Mocha.Context): Promise<void> {
          const outcome = await outcomeOf({ part: part.title, title }, run, signal);
          const isFirstFailure =
            outcome.state === 'FAILED' && outcomes.every(({ state }) => state !== 'FAILED');
          outcomes.push(outcome);
          say(lineOf(outcome));
          // The next scenario would change what has led to the failure.
          if (isFirstFailure) await collectBundle(site, folder);
          if (outcome.state === 'not run') this.skip();
          if (outcome.state === 'FAILED') throw new Error(outcome.detail);
        }),
      );
  }
  const failures = await new Promise<number>((resolve) => mocha.run(resolve));
  // Mocha also catches what is thrown outside of a scenario.
  if (failures > outcomes.filter(({ state }) => state === 'FAILED').length)
    outcomes.push(failureOf('runs without an error of its own', 'an exception was not caught'));
}

async function outcomeOf(
  name: Pick<Outcome, 'part' | 'title'>,
  run: () => Promise<string | void>,
  signal: AbortSignal,
): Promise<Outcome> {
  const begunMs = performance.now();
  const ended = (state: Outcome['state'], detail: string): Outcome => ({
    ...name,
    state,
    detail,
    ms: performance.now() - begunMs,
  });
  try {
    signal.throwIfAborted();
    return ended('passed', (await run()) ?? '');
  } catch (error) {
    if (signal.aborted) return ended('not run', 'the run was interrupted');
    return ended(error instanceof CannotRun ? 'not run' : 'FAILED', (error as Error).message);
  }
}

const failureOf = (title: string, detail: string): Outcome => ({
  part: 'the suite',
  title,
  state: 'FAILED',
  ms: 0,
  detail,
});

const leftOff = (node: string): Outcome =>
  failureOf(
    'leaves no node off',
    `${node} is off, as far as the suite can tell. Start it yourself`,
  );

async function collectBundle({ context, cluster }: Site, folder: string): Promise<void> {
  const file = join(folder, 'support-bundle.tar.gz');
  const { code, err } = await supportBundle(file, context, cluster.signal).ended;
  if (code !== 0)
    say(`The support bundle is incomplete: ${printable(err.trim().split('\n').at(-1) ?? '')}`);
}

async function test(
  site: Site,
  parts: readonly Part[],
  facts: Record<string, string>,
): Promise<number> {
  const { cluster, profile } = site;
  const folder = newFolder(process.env['RESULTS'] || 'e2e-results');
  // Ctrl-C ends the scenarios, and not the clean-up.
  const patient = new Cluster(cluster.api, new AbortController().signal, cluster.limitsMs);
  const clean = async (title: string): Promise<readonly Outcome[]> => {
    const failures = await cleanUp(patient, profile.egress?.power);
    return failures.map((detail) => failureOf(title, detail));
  };
  const during: Outcome[] = [];
  const report = (failures: readonly Outcome[]): void => {
    const ofSuite = [...failures, ...[...stoppedNodes].map(leftOff)];
    writeResult(folder, facts, [...during, ...ofSuite]);
    for (const outcome of ofSuite) say(lineOf(outcome));
    say(`\n${totalsOf([...during, ...ofSuite])}. The result is in ${folder}`);
  };
  // A second Ctrl-C ends the process wherever it waits.
  const reportEarlyEnd = (): void =>
    report([failureOf('runs to its end', 'it was interrupted, and the next run must clean up')]);
  process.once('exit', reportEarlyEnd);
  const before = await clean('removes what an earlier run left');
  if (before.length === 0) await runScenarios(site, parts, folder, during);
  const after = before.length > 0 ? [] : await clean('removes what it made');
  const own = [...before, ...after];
  const hasFailed = during.some(({ state }) => state === 'FAILED');
  if (own.length > 0 && !hasFailed) await collectBundle({ ...site, cluster: patient }, folder);
  const hasRun = own.length > 0 || during.some(({ state }) => state !== 'not run');
  if (cluster.signal.aborted) own.push(failureOf('runs to its end', 'it was interrupted'));
  else if (!hasRun)
    own.push(failureOf('runs a scenario', 'Expected at least one, but none could run'));
  process.off('exit', reportEarlyEnd);
  report(own);
  if (cluster.signal.aborted) return exit.interrupted;
  return hasFailed || own.length > 0 ? exit.failed : exit.passed;
}

function interruption(): AbortSignal {
  const stop = new AbortController();
  // A closed terminal must not end the clean-up.
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined);
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
    process.on(name, () => {
      if (stop.signal.aborted && name === 'SIGINT') process.exit(exit.interrupted);
      say('\nStopping and cleaning up. Another Ctrl-C leaves that to the next run.');
      stop.abort();
    });
  return stop.signal;
}

async function main([target, given = '']: readonly string[]): Promise<number> {
  const signal = interruption();
  let start: () => Promise<number>;
  try {
    const profile = readProfile(given, target === 'test-e2e-aws');
    const config = await kubeconfig();
    const api = openCluster({ ...config, isPatient: true });
    const cluster = new Cluster(api, signal, limitsOf(process.env['TIMEOUT'] ?? ''));
    const site = await inspect(cluster, config.context, profile);
    const parts = [await bgpPart(site), await egressPart(site)];
    const facts = await factsOf(site);
    await confirm(site, config.server, parts);
    start = () => test(site, parts, facts);
  } catch (error) {
    const why = signal.aborted ? 'it was interrupted' : (error as Error).message;
    process.stderr.write(`Nothing was changed: ${printable(why)}\n`);
    return signal.aborted ? exit.interrupted : exit.refused;
  }
  return start();
}

// Mocha may load this file as a test, and then it does nothing.
if (import.meta.main) process.exit(await main(process.argv.slice(2)));

/**
 * `make test`: the checks while the servers are built, then all tests; `N passed, N failed`.
 * `make check` and `make quick` run a part of that.
 */
import { spawn } from 'node:child_process';
import { existsSync, globSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { repository } from '../dev/controlplane/go-module.ts';
import { projectPath } from '../dev/controlplane/services.ts';
import { findTools } from '../dev/controlplane/tools.ts';

interface Count {
  readonly passed: number;
  readonly failed: number;
}

interface Check {
  readonly name: string;
  readonly command: string;
  readonly args: readonly string[];
}

/** What is formatted and linted: our own words, not what is generated from them. */
const sources = [
  'core',
  'runtime',
  'adapters',
  'services',
  'analysis',
  'simulation',
  'cli',
  'dev',
  'test',
  'tools',
].filter((path) => existsSync(path));

const checks: readonly Check[] = [
  { name: 'types', command: 'tsc', args: [] },
  { name: 'types of the page', command: 'tsc', args: ['-p', 'cli/ui/page'] },
  { name: 'lint', command: 'oxlint', args: ['--type-aware', '--deny-warnings', ...sources] },
  { name: 'format', command: 'biome', args: ['format', ...sources] },
  { name: 'protobuf lint', command: 'buf', args: ['lint'] },
  {
    name: 'protobuf compatibility',
    command: 'buf',
    args: ['breaking', '--against', 'proto/baseline.binpb'],
  },
];

/**
 * Tests that start a control plane wait most of the time: the others run beside them, and those
 * with real routers, so that the lanes last about as long. Single parts on real servers and the
 * demos wait even more.
 */
const lanes: readonly RegExp[] = [
  /^test\/(chart|cluster)\//,
  /^test\/(?!(attack|chaos|servers)\/)/,
  /./,
];

/**
 * These run last, and alone. On a busy machine a restart of Open vSwitch can take so long that its
 * node counts as dead, and the cluster of kubelets would take the processors from other tests.
 */
const isAlone = (file: string): boolean => /^test\/(real\/egress|e2e)\//.test(file);

/** The tests of `make quick`: those at the top, and in the folders that mirror the source. */
const quickTests = [
  'test/*.test.ts',
  'test/{adapters,analysis,cli,dev,runtime,services,simulation}/**/*.test.ts',
];

/** Long random and exhaustive runs are in folders of this name, which `make quick` leaves out. */
const isLaw = (file: string): boolean => file.includes('/laws/');

const summary = /^(\d+) passed, (\d+) failed$/;

/** The start of each failure, repeated before the count: the end of a long log must name them. */
const failures: string[] = [];
const startOfFailure = /^(\d+\) |✗ mocha ended|the tests are over, but)/;
const linesOfFailure = 8;

process.chdir(repository);
// The tests start hundreds of processes, which spend half of their start compiling the same files.
process.env['NODE_COMPILE_CACHE'] ??= join(repository, 'node_modules', '.cache', 'node');
const files = process.argv.slice(2).filter((argument) => !argument.startsWith('--'));
const total = await runRequested();
if (failures.length > 0) console.log(['Failed:', ...failures].join('\n'));
console.log(`${total.passed} passed, ${total.failed} failed`);
process.exit(total.failed === 0 ? 0 : 1);

function runRequested(): Promise<Count> {
  if (process.argv.includes('--checks-only')) return runChecks();
  return process.argv.includes('--quick') ? runQuick() : runAll();
}

async function runQuick(): Promise<Count> {
  const all = globSync(quickTests)
    .filter((file) => !isLaw(file))
    .sort();
  const halves = [0, 1].map((half) => all.filter((_, index) => index % 2 === half));
  return sum(await runTogether(halves));
}

async function runAll(): Promise<Count> {
  const building = findTools().then(
    () => undefined,
    (error: unknown) => String(error),
  );
  const checked = await runChecks();
  const broken = await building;
  if (broken !== undefined) {
    console.log(`✗ the servers of the tests\n${broken}`);
    return { passed: checked.passed, failed: checked.failed + 1 };
  }
  return sum([checked, ...(await runLanes())]);
}

function sum(counts: readonly Count[]): Count {
  return {
    passed: counts.reduce((all, { passed }) => all + passed, 0),
    failed: counts.reduce((all, { failed }) => all + failed, 0),
  };
}

async function runLanes(): Promise<readonly Count[]> {
  const all = files.length > 0 ? files : globSync('test/**/*.test.ts').sort();
  const laneOf = (file: string): number => lanes.findIndex((lane) => lane.test(file));
  const counts = await runTogether(
    lanes.map((_, lane) => all.filter((file) => !isAlone(file) && laneOf(file) === lane)),
  );
  return [...counts, await runMocha(all.filter(isAlone), console.log)];
}

/** One mocha for each list. The first is shown as it goes, the others when all are done. */
async function runTogether(lists: readonly (readonly string[])[]): Promise<readonly Count[]> {
  const [shown = [], ...kept] = lists.filter((list) => list.length > 0);
  const lines: string[][] = kept.map(() => []);
  const counts = await Promise.all([
    runMocha(shown, console.log),
    ...kept.map((lane, index) => runMocha(lane, (line) => void lines[index]?.push(line))),
  ]);
  for (const line of lines.flat()) console.log(line);
  return counts;
}

async function runChecks(): Promise<Count> {
  let failed = 0;
  for (const check of checks) {
    const { status, output } = await run(check.command, check.args);
    console.log(`${status === 0 ? '✓' : '✗'} ${check.name}`);
    if (status === 0) continue;
    failed += 1;
    failures.push(check.name);
    console.log(output);
  }
  return { passed: checks.length - failed, failed };
}

/** Runs mocha and shows what it prints, but for its last line, which goes into ours. */
async function runMocha(lane: readonly string[], show: (line: string) => void): Promise<Count> {
  if (lane.length === 0) return { passed: 0, failed: 0 };
  let toRepeat = 0;
  const print = (line: string): void => {
    show(line);
    if (startOfFailure.test(line)) toRepeat = linesOfFailure;
    if (toRepeat-- > 0) failures.push(line.slice(0, 300));
  };
  let count: Count | undefined;
  const { status } = await run('mocha', lane, (line) => {
    const [, passed, failed] = summary.exec(line) ?? [];
    if (passed === undefined) print(line);
    else count = { passed: Number(passed), failed: Number(failed) };
  });
  if (count === undefined) {
    print(`✗ mocha ended (${status}) before it had counted`);
    return { passed: 0, failed: 1 };
  }
  // Failures that no test stands for, such as an error after the last one.
  if (status === 0 || count.failed > 0) return count;
  print(`✗ mocha ended (${status}) after its last test`);
  return { ...count, failed: 1 };
}

function run(
  command: string,
  args: readonly string[],
  listener?: (line: string) => void,
): Promise<{ status: number | string; output: string }> {
  const env = { ...process.env, PATH: projectPath() };
  // What mocha says on stderr goes straight to ours; that of a check is part of its output.
  const stderr = listener === undefined ? 'pipe' : 'inherit';
  const child = spawn(command, [...args], { stdio: ['ignore', 'pipe', stderr], env });
  const lines: string[] = [];
  const keep = (line: string): void => void lines.push(line);
  if (child.stdout) createInterface({ input: child.stdout }).on('line', listener ?? keep);
  if (child.stderr) createInterface({ input: child.stderr }).on('line', keep);
  return new Promise((resolve) => {
    child.on('error', (error) => resolve({ status: error.message, output: error.message }));
    child.on('close', (code, signal) => {
      resolve({ status: code ?? signal ?? '', output: lines.join('\n') });
    });
  });
}

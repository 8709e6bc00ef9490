/**
 * `make simulate` searches new seeds of all subjects, or runs given ones; docs/dev/testing.md has
 * its settings. It exits with 1 when a seed fails or an expected situation never occurred.
 */
import type { Counted, Failed, Tally } from './counters.ts';
import { FIRST_BESIDE_SEED, hasReturns, planOf } from './plan.ts';
import { seedsByTurns, within } from './search.ts';
import { announceSearch, minutesToSearch, refuse, wholeNumberIn } from './settings.ts';
import { shrink, sizeOf } from './shrink.ts';
import { simulate } from './simulate.ts';
import { seedsOf, type Subject, subjects } from './subjects.ts';
import { simulateMany, simulateSeeds } from './threads.ts';

const DEFAULT_MINUTES: number = 10;
const DEFAULT_SEEDS: number = 2_000;

const { KEEP, VERBOSE = '', SUBJECT = '' } = process.env;
process.exit((await run()) ? 0 : 1);

function run(): Promise<boolean> {
  const [seed, first, count] = ['SEED', 'FROM', 'SEEDS'].map(wholeNumberIn);
  if ((seed ?? first ?? count) === undefined) return search(chosenSubjects());
  const surplus = ['MINUTES', 'SUBJECT', 'SEARCH'].find((name) => process.env[name]);
  if (surplus !== undefined) refuse(`${surplus} cannot be combined with SEED, FROM or SEEDS`);
  return seed === undefined ? many(first ?? 1, count ?? DEFAULT_SEEDS) : one(seed);
}

function chosenSubjects(): readonly Subject[] {
  if (SUBJECT === '') return subjects;
  const names = subjects.map(({ name }) => name);
  const chosen = SUBJECT.split(',');
  const unknown = chosen.find((name) => !names.includes(name));
  if (unknown !== undefined) refuse(`unknown subject "${unknown}"; use ${names.join(', ')}`);
  return subjects.filter(({ name }) => chosen.includes(name));
}

/** A random part need not have each rare situation, so only a failure counts. */
async function search(chosen: readonly Subject[]): Promise<boolean> {
  const minutes = minutesToSearch() ?? DEFAULT_MINUTES;
  const seeds = seedsByTurns(announceSearch(minutes), chosen);
  const tally = await simulateSeeds(within(minutes, seeds), printProgress);
  const tried = [...tally.traces.keys()].toSorted((a, b) => a - b);
  const failed = tally.failed.map(({ seed }) => seed);
  for (const subject of chosen) {
    const own = seedsOf(subject, tried);
    const range = own.length === 0 ? 'no seeds' : `FROM=${own[0]} SEEDS=${own.length}`;
    console.log(`${subject.name}: ${range}, ${seedsOf(subject, failed).length} failed`);
  }
  console.log(tally.summary());
  await report(tally);
  return failed.length === 0;
}

function printProgress({ failed }: Counted, all: Tally): void {
  for (const { seed, checker, sentence } of failed)
    console.log(`seed ${seed} FAILED ${checker}: ${sentence.slice(0, 300)}`);
  if (all.seeds % 100 !== 0) return;
  const hours = Math.round(all.virtualMs / 3_600_000);
  console.log(`${all.seeds} seeds so far, ${hours} simulated hours, ${all.failed.length} failed`);
}

async function one(seed: number): Promise<boolean> {
  const keep = KEEP === undefined || KEEP === '' ? undefined : new Set(KEEP.split(',').map(Number));
  const plan = planOf(seed, keep);
  console.log(JSON.stringify(plan.shape));
  for (const { rate, share } of plan.shares) console.log(`${rate}: ${(share * 100).toFixed(1)} %`);
  const print = VERBOSE === '0' ? undefined : (line: string) => console.log(line.slice(0, 900));
  const { failure, hash, virtualMs, measures = [] } = await simulate(plan, print);
  for (const [name, value] of measures) console.log(`${value}\t${name}`);
  console.log(`trace ${hash}, ${Math.round(virtualMs / 1_000)} simulated seconds`);
  if (failure !== undefined) console.log(`FAILED ${failure.checker}: ${failure.sentence}`);
  return failure === undefined;
}

async function many(first: number, seeds: number): Promise<boolean> {
  console.log(`seeds ${first} to ${first + seeds - 1}`);
  const tally = await simulateMany(first, seeds, printProgress);
  for (const kind of [...tally.fired.keys()].sort())
    console.log(`${tally.fired.get(kind) ?? 0}\t${kind}`);
  for (const [name, value] of tally.measures) console.log(`${value}\t${name}`);
  console.log(tally.summary());
  console.log(`all traces ${tally.digest()}`);
  // Those seeds are of one kind; their own tests say what must occur in them.
  const missing = first >= FIRST_BESIDE_SEED || hasReturns(first) ? [] : tally.missing();
  if (missing.length > 0) console.log(`never happened: ${missing.join(', ')}`);
  await report(tally);
  return tally.failed.length === 0 && missing.length === 0;
}

/** The first of each kind of failure, as small as it can be. */
async function report({ failed }: Tally): Promise<void> {
  const kinds = new Map<string, Failed>();
  for (const one of failed) if (!kinds.has(one.checker)) kinds.set(one.checker, one);
  for (const { seed, checker, sentence } of kinds.values()) {
    const seeds = failed.filter((one) => one.checker === checker).map((one) => one.seed);
    console.log(`FAILED ${checker} in seeds ${seeds.join(' ')}\n  ${seed}: ${sentence}`);
    const keep = await shrink(seed, checker);
    console.log(`  ${keep.length} of ${sizeOf(planOf(seed))} faults and steps are enough:`);
    console.log(`  make simulate SEED=${seed} KEEP=${keep.join(',') || 'none'}`);
  }
}

/**
 * Simulates seeds until one fails, and prints it. Seeds that cannot show the bug are skipped.
 * EXCEPT= seeds that fail without the bug, too; ONLY= one seed. `at N` on the error output is the
 * progress.
 */
import {
  FIRST_CLAIM_SEED,
  FIRST_RETURN_SEED,
  FIRST_ROLLOUT_SEED,
  type Plan,
  planOf,
} from '../plan.ts';
import { simulate } from '../simulate.ts';
import { allMutants } from './mutants.ts';

/** A sign of life after so many seeds. */
const STEP = 20;
const FIRST_SEEDS: Readonly<Record<string, number>> = {
  rollouts: FIRST_ROLLOUT_SEED,
  pools: FIRST_RETURN_SEED,
};

const { MUTANT = '', EXCEPT = '', ONLY = '' } = process.env;
const most = Number(process.argv[2] ?? 1_000);
const except = new Set(EXCEPT.split(',').map(Number));
const { world, needs, seed: first } = allMutants.find(({ name }) => name === MUTANT) ?? {};
const failures: string[] = [];
let tried = 0;
for (const seed of ONLY === '' ? seeds() : [Number(ONLY)]) {
  if (++tried % STEP === 0) console.error(`at ${tried}`);
  const { failure } = await simulate(planOf(seed));
  if (failure === undefined) continue;
  failures.push(`seed ${seed}, ${failure.checker}: ${failure.sentence}`);
  break;
}
console.log(failures[0]?.split('\n')[0]?.slice(0, 200) ?? `SURVIVED ${most} seeds`);
process.exit(failures.length === 0 ? 1 : 0);

/** The one that caught it last, then those that are simulated soon, then the others. */
function seeds(): readonly number[] {
  const from = FIRST_SEEDS[world ?? ''] ?? 1;
  const all = Array.from({ length: most }, (_, index) => from + index);
  if (world === 'claims')
    return [first ?? [], all.map((at) => FIRST_CLAIM_SEED + at)]
      .flat()
      .filter((seed) => !except.has(seed));
  const own = all.map((seed) => planOf(seed)).filter(shows);
  const isQuick = ({ shape }: Plan): boolean => shape.routing === 'none';
  const quickFirst = own.toSorted((a, b) => Number(isQuick(b)) - Number(isQuick(a)));
  const order = [...(first === undefined ? [] : [first]), ...quickFirst.map(({ seed }) => seed)];
  return order.filter((seed) => seed < from + most && !except.has(seed));
}

function shows({ shape: { cloud, routing, beside }, shares, steps }: Plan): boolean {
  const kinds = [...shares.map(({ rate }) => rate), ...steps.map(({ kind }) => kind)];
  if (needs !== undefined && !kinds.some((kind) => kind === needs)) return false;
  if (world === 'pools') return beside === 'pools';
  if (world === 'cloud') return cloud;
  if (world === 'routed' || world === 'rollouts') return routing !== 'none';
  return world === undefined || routing === world;
}

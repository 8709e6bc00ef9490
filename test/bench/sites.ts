/** Random clusters with sites, with Sluice and without it. The time is virtual. */
import { FIRST_SITES_SEED, type Plan } from '../simulator/plan.ts';
import { type Cause, causes } from '../simulator/sites/causes.ts';
import { type Difference, EQUAL_MS, mainCauseOf } from '../simulator/sites/compare.ts';
import { classes, classOf, sitesOf, SLUICE_CUT_OFF } from '../simulator/sites/histories.ts';
import { onThreads } from '../simulator/threads.ts';
import { POOL_SEED_OFFSET } from '../simulator/twins/pools.ts';
import { range } from './measure.ts';
import type { Row } from './row.ts';

const HISTORIES_PER_CLASS: number = 140;

interface Result extends Difference {
  readonly seed: number;
}

export async function benchSites(): Promise<readonly Row[]> {
  const older = await rowsFrom(FIRST_SITES_SEED);
  const pooled = await rowsFrom(FIRST_SITES_SEED + POOL_SEED_OFFSET);
  return [...older, ...pooled.map((row) => ({ ...row, name: `1.5 with node pools, ${row.name}` }))];
}

async function rowsFrom(firstSeed: number): Promise<readonly Row[]> {
  const seeds = range(HISTORIES_PER_CLASS * classes.length).map((at) => firstSeed + at);
  const all = await resultsOf(seeds.map((seed) => sitesOf(seed)));
  const worse = all.filter(isWorse);
  const rows: Row[] = [
    ...classes.flatMap((name) =>
      rowsOf(
        name,
        all.filter(({ seed }) => classOf(seed) === name),
      ),
    ),
    ...rowsOf('all', all),
    {
      name: 'all: share that is worse',
      value: (100 * worse.length) / all.length,
      unit: '%',
      limit: 0.4,
    },
    ...(Object.keys(causes) as Cause[]).map((cause) => ({
      ...counted(`worse: ${causes[cause]}`, worse, (one) => mainCauseOf(one) === cause),
      ...(cause === 'unknown' && { limit: 0 }),
    })),
    counted(
      'moved off a healthy node by a manager that was cut off',
      all,
      (one) => one.misjudgedMoves > 0,
    ),
    groundless('assist', all),
  ];
  const cutOff = seeds.filter((seed) => classOf(seed) === SLUICE_CUT_OFF);
  for (const way of ['pools', 'takeover'] as const)
    rows.push(groundless(way, await resultsOf(cutOff.map((seed) => sitesOf(seed, way)))));
  return rows;
}

async function resultsOf(plans: readonly Plan[]): Promise<readonly Result[]> {
  const results: Result[] = [];
  const worker = new URL('../simulator/sites/worker.ts', import.meta.url);
  await onThreads(worker, plans, (differences: readonly Difference[], { seed }) => {
    results.push(...differences.map((one) => ({ ...one, seed })));
  });
  return results;
}

const isBetter = ({ downMs }: Result): boolean => downMs < -EQUAL_MS;
const isWorse = ({ downMs }: Result): boolean => downMs > EQUAL_MS;

const counted = (name: string, all: readonly Result[], isMeant: (one: Result) => boolean): Row => ({
  name,
  value: all.filter(isMeant).length,
  unit: `of ${all.length}`,
});

const groundless = (way: string, all: readonly Result[]): Row => ({
  ...counted(`${way}: moved off a healthy node by Sluice`, all, (one) => one.groundlessMoves > 0),
  limit: 0,
});

function rowsOf(name: string, all: readonly Result[]): readonly Row[] {
  const seconds = (isMeant: (one: Result) => boolean): number =>
    all.filter(isMeant).reduce((ms, { downMs }) => ms + Math.abs(downMs), 0) / 1_000;
  return [
    counted(`${name}: better`, all, isBetter),
    counted(`${name}: worse`, all, isWorse),
    counted(`${name}: moved more often`, all, ({ moves }) => moves > 0),
    { name: `${name}: saved`, value: seconds(isBetter), unit: 's' },
    { name: `${name}: lost`, value: seconds(isWorse), unit: 's' },
  ];
}

/** Judges the checkout against another commit, from runs that alternate between the two. */
import { median } from './measure.ts';
import { isMissed, type Part, type Row } from './row.ts';

/** A smaller difference is not reported, even if all pairs show it. */
const MAX_RATIO = 1.1;

interface Pair {
  readonly base: readonly Row[];
  readonly checkout: readonly Row[];
}

/** The order changes from pair to pair, so that a machine that slows down favours neither side. */
export async function compare(base: Part, checkout: Part, pairCount: number): Promise<Row[]> {
  const pairs: Pair[] = [];
  for (let index = 0; index < pairCount; index++)
    pairs.push(
      index % 2 === 0
        ? { base: await base(), checkout: await checkout() }
        : { checkout: await checkout(), base: await base() },
    );
  const rows = pairs.flatMap((pair) => pair.checkout);
  return [...Map.groupBy(rows, ({ name }) => name).values()].flatMap((runs) => judge(runs, pairs));
}

/** `runs` has one figure from each run of the checkout. */
function judge(runs: readonly Row[], pairs: readonly Pair[]): Row[] {
  const [first] = runs;
  if (first === undefined) return [];
  const { name, unit } = first;
  const value = median(runs.map((row) => row.value));
  const valueIn = (rows: readonly Row[]) => rows.find((row) => row.name === name)?.value ?? NaN;
  const ratios = pairs.map(({ base, checkout }) => valueIn(checkout) / valueIn(base));
  const isComparable = first.isComputation === true && ratios.every(Number.isFinite);
  if (!isComparable) return [runs.find(isMissed) ?? { ...first, value }];
  const spread = [Math.min(...ratios), Math.max(...ratios)] as const;
  return [
    { name, value, unit },
    { name: `${name}, base = 1`, value: median(ratios), unit: '', limit: MAX_RATIO, spread },
  ];
}

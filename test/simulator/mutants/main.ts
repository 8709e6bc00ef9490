/**
 * `make mutants`: each known bug must be found within SEEDS (1,000) seeds; exit 1 if one is not.
 * MUTANT= only those whose name begins so. MINUTES= hunts a random part.
 */
import { availableParallelism } from 'node:os';
import { partOf } from '../search.ts';
import { hunt, hunted } from './hunter.ts';
import { allMutants } from './mutants.ts';

/** How often the progress is printed. */
const PROGRESS_MS = 30_000;

const { SEEDS = '', MUTANT = '' } = process.env;
const mutants = allMutants.filter(({ name }) => name.startsWith(MUTANT));
if (mutants.length === 0) {
  console.error(`no mutant has a name that begins with "${MUTANT}"`);
  process.exit(2);
}
const waiting = partOf(mutants);
let survived = 0;
let done = 0;
const work = async (): Promise<void> => {
  for (const next of waiting) {
    const { caught, summary } = await hunt(next.name, SEEDS || '1000');
    if (!caught) survived++;
    const count = `${++done} of ${mutants.length}`;
    console.log(`${caught ? '✓' : '✗'} ${count}: ${next.name} (${next.from})\n    ${summary}`);
  }
};
const progress = setInterval(() => {
  for (const [name, tried] of hunted) console.log(`… ${name}: ${tried} seeds tried`);
}, PROGRESS_MS);
await Promise.all(Array.from({ length: Math.max(1, availableParallelism()) }, work));
clearInterval(progress);
console.log(`${done - survived} of ${done} mutants caught, ${mutants.length - done} left out`);
process.exit(survived === 0 ? 0 : 1);

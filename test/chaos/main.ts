/**
 * `make chaos`: ROUNDS= how many; SEED= another schedule; KIND= only kinds whose name starts with
 * this. Prints a line per round, then a table. Exit 1 after a violation.
 */
import { isolateProcess } from '../../dev/controlplane/environment.ts';
import { scheduleOf } from './kinds.ts';
import { playRound, type Result } from './round.ts';
import { Site } from './site.ts';
import { lineOf, tableOf } from './table.ts';

isolateProcess();
const { seed, plan } = scheduleOf(process.env);
const results: Result[] = [];
let site: Site | undefined;
for (const [index, kind] of plan.entries()) {
  site ??= await Site.open();
  const options = { seed, round: index + 1, kind, longestMs: 20_000, goalS: 30 };
  const result = await playRound(site, options);
  results.push(result);
  console.log(lineOf(result));
  for (const sentence of result.violations) console.log(`  ${sentence}`);
  if (result.convergedS >= 0) continue;
  // It did not recover: the next round starts with new servers.
  await site.stop();
  site = undefined;
}
const silent = (await site?.isIdle(10_000)) ?? true;
if (!silent) console.log('something is still being written at the end');
await site?.stop();
console.table(tableOf(results));
process.exit(silent && results.every(({ violations }) => violations.length === 0) ? 0 : 1);

/**
 * `make bench`: measures, prints a table, leaves `.bench/latest.json`; exit 1 when a limit is
 * missed. PART= chooses the parts, and AGAIN=1 also repeats those that have passed.
 * BASE= names a commit to compare with, in PAIRS= pairs of runs.
 */
import { isolateProcess } from '../../dev/controlplane/environment.ts';
import { repository } from '../../dev/controlplane/go-module.ts';
import { findTools, serverTools } from '../../dev/controlplane/tools.ts';
import { versionsLine } from '../../dev/controlplane/versions.ts';
import { openBase, resolveCommit } from './base.ts';
import { parts, partsFor, settingNames } from './parts.ts';
import {
  commitOf,
  type Conditions,
  measurePart,
  type PartResult,
  store,
  storedPass,
} from './results.ts';
import { isMissed, type Row } from './row.ts';

const MIN_PAIRS = 3;
const MAX_PAIRS = 50;

isolateProcess();
const { PART = '', AGAIN = '', BASE = '', PAIRS = '' } = process.env;
const chosen = partsFor(PART);
if (chosen.length === 0)
  refuse(`unknown PART "${PART}"; use all, or one of ${Object.keys(parts).join(', ')}`);
const pairs = Number(PAIRS || 5);
if (!Number.isInteger(pairs) || pairs < MIN_PAIRS || pairs > MAX_PAIRS)
  refuse(`PAIRS is "${PAIRS}"; use a whole number from ${MIN_PAIRS} to ${MAX_PAIRS}`);
const base = BASE === '' ? '' : await resolveCommit(BASE);
if (base === undefined) refuse(`BASE is "${BASE}", which is not a commit of this clone`);
const compared = base === '' ? undefined : await openBase(base, pairs);
const against = base === '' ? '' : ` against ${base.slice(0, 12)} in ${pairs} pairs`;
const conditions: Conditions = {
  commit: commitOf(repository) + against,
  versions: await versionsLine(await findTools(serverTools)),
  settings: settingNames
    .filter((name) => process.env[name])
    .map((name) => `${name}=${process.env[name]}`),
};
console.error(`commit ${conditions.commit}; ${conditions.versions}`);
console.log(['FIGURE', 'VALUE', 'UNIT', 'LIMIT'].map(cell).join(''));
const rows: Row[] = [];
const outcomes: Record<PartResult['outcome'], string[]> = { passed: [], skipped: [], failed: [] };
for (const [name, part] of chosen) {
  const file = `.bench/parts/${name}.json`;
  const stored = AGAIN === '1' ? undefined : storedPass(file, conditions);
  const result = stored ?? (await measurePart(name, compared?.(name) ?? part, conditions));
  if (stored === undefined) store(file, result);
  rows.push(...result.rows);
  store('.bench/latest.json', rows.map(withOneLimit));
  outcomes[result.outcome].push(name);
  for (const row of result.rows) console.log(line(row));
  const when = stored === undefined ? '' : ' in an earlier run; AGAIN=1 repeats it';
  console.error(`${name} took ${result.seconds} s${when}`);
}
for (const [outcome, names] of Object.entries(outcomes))
  if (names.length > 0) console.error(`${outcome}: ${names.join(', ')}`);
process.exit(outcomes.failed.length > 0 ? 1 : 0);

function refuse(why: string): never {
  console.error(why);
  process.exit(2);
}

function withOneLimit({ name, value, unit, limit, least, spread }: Row): object {
  return { name, value, unit, limit: limit ?? least, spread };
}

function line(row: Row): string {
  const { name, value, unit, limit, least } = row;
  const bound = limit !== undefined ? `<= ${limit}` : least !== undefined ? `>= ${least}` : '';
  const figure = value >= 100 ? value.toFixed(0) : value.toFixed(2);
  const ends = row.spread?.map((ratio) => ratio.toFixed(2));
  const spread = ends === undefined ? '' : `  (pairs: ${ends.join(' to ')})`;
  return [name, figure, unit, `${bound}${spread}${isMissed(row) ? '  MISSED' : ''}`]
    .map(cell)
    .join('')
    .trimEnd();
}

function cell(text: string, index: number): string {
  return `${text} `.padEnd([72, 10, 10, 12][index] ?? 0);
}

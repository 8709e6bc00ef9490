/** `sluice history --from`: answers from archives, and from the output of `tail -o json`. */
import { gapsIn } from '../../../analysis/coverage.ts';
import { warningLines } from '../../shared/components.ts';
import { exit, Failure } from '../../shared/failure.ts';
import { refuseUrl, unreadable } from '../../shared/files/input.ts';
import { interrupted } from '../../shared/read.ts';
import type { Terminal } from '../../shared/terminal.ts';
import { unknownText } from '../address.ts';
import type { HistoryAsk } from '../at.ts';
import { addressHistory, history } from '../history.ts';
import { Excerpt } from './excerpt.ts';
import { parseLine } from './format.ts';
import { MAX_LINE_LENGTH, readLines } from './lines.ts';

/** Of each file, so many lines that are left out are named. */
const MAX_NAMED_LINES = 10;

/** Throws Failure 64 for a file that cannot be read, or that has lines but no event. */
export async function historyFrom(
  files: readonly string[],
  ask: HistoryAsk,
  terminal: Terminal,
): Promise<number> {
  const excerpt = new Excerpt(ask);
  const warnings: string[] = [];
  for (const file of files) warnings.push(...(await readArchive(file, excerpt, terminal.signal)));
  terminal.err(warningLines(warnings));
  const warned = { ...terminal, warnings };
  const { log, ...evidence } = excerpt.finish();
  if (ask.target.address !== undefined) return addressHistory(log, evidence, ask, warned);
  const { covered } = evidence;
  if (ask.atMs === undefined)
    for (const gap of gapsIn(covered).slice(1, -1)) terminal.err(`${unknownText(gap)}\n`);
  return history(log, { ...ask, covered }, warned);
}

/** Returns what is wrong with the file. */
async function readArchive(
  file: string,
  excerpt: Excerpt,
  signal: AbortSignal,
): Promise<readonly string[]> {
  refuseUrl(file);
  const warnings: string[] = [];
  const lines = { all: 0, good: 0, bad: 0 };
  const take = (text: string | undefined): void => {
    lines.all++;
    if (text?.trim() === '') return;
    const problem = addLine(text, excerpt);
    if (problem === undefined) lines.good++;
    else if (++lines.bad <= MAX_NAMED_LINES)
      warnings.push(`${file}, line ${lines.all} is left out: ${problem}`);
  };
  try {
    await readLines(file, take, signal);
  } catch (error) {
    if (signal.aborted) throw interrupted();
    if (error instanceof Failure) throw error;
    if (lines.good === 0) unreadable(file)(error);
    warnings.push(`${file} cannot be read beyond line ${lines.all} (${String(error)})`);
  }
  if (lines.good === 0 && lines.bad > 0)
    throw new Failure(exit.usage, `found no event (${warnings[0]})`, 'See: sluice tail --archive');
  if (lines.good === 0) warnings.push(`${file} is empty`);
  if (lines.bad > MAX_NAMED_LINES) warnings.push(`${file}: ${lines.bad} lines are left out in all`);
  if (excerpt.runs.endFile()) warnings.push(`${file} is cut off: it lacks its summary`);
  return warnings;
}

/** Returns why the line is left out, if it is. */
function addLine(text: string | undefined, excerpt: Excerpt): string | undefined {
  if (text === undefined) return `it has more than ${MAX_LINE_LENGTH} characters`;
  const line = parseLine(text);
  if (typeof line === 'string') return line;
  if ('archive' in line)
    return excerpt.addSummary(line) ? undefined : 'the baseline of this summary is not whole';
  return excerpt.add(line, text) ? undefined : 'its event is invalid';
}

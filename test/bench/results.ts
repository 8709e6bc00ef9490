/** Stores the result of each part of the benchmark, so that a part that passed is not repeated. */
import { execFileSync } from 'node:child_process';
import { createHash, randomUUID } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { isMissed, type Part, type Row } from './row.ts';

/** A stored result counts only while all of these are the same. */
export interface Conditions {
  readonly commit: string;
  readonly versions: string;
  readonly settings: readonly string[];
}

export interface PartResult {
  readonly conditions: Conditions;
  readonly outcome: 'passed' | 'failed' | 'skipped';
  readonly seconds: number;
  readonly rows: readonly Row[];
}

/** The commit of a work tree, with a hash of its uncommitted changes outside the manual. */
export function commitOf(folder: string): string {
  const git = (args: readonly string[], input = ''): string =>
    execFileSync('git', args, {
      cwd: folder,
      input,
      stdio: 'pipe',
      maxBuffer: Infinity,
    }).toString();
  const code = ['--', '.', ':!*.md'];
  try {
    const commit = git(['rev-parse', '--short=12', 'HEAD']).trim();
    const edits = git(['diff', 'HEAD', ...code]);
    const newFiles = git(['ls-files', '--others', '--exclude-standard', ...code]);
    const changes = edits + newFiles + git(['hash-object', '--stdin-paths'], newFiles);
    if (changes === '') return commit;
    return `${commit}+${createHash('sha256').update(changes).digest('hex').slice(0, 12)}`;
  } catch {
    // Without git, nothing shows that the code is still the same.
    return `unknown-${randomUUID()}`;
  }
}

/** The result in the file, if it passed under the same conditions. */
export function storedPass(file: string, conditions: Conditions): PartResult | undefined {
  try {
    const stored = JSON.parse(readFileSync(file, 'utf8')) as PartResult;
    const isCurrent = isDeepStrictEqual(stored.conditions, conditions);
    // JSON has no NaN and no Infinity.
    const isWhole = stored.rows.every(({ value }) => Number.isFinite(value));
    return isCurrent && isWhole && stored.outcome === 'passed' ? stored : undefined;
  } catch {
    // The file is missing, or its run was interrupted while it wrote.
    return undefined;
  }
}

/** An error becomes a missed limit, because it must not cost the figures of all later parts. */
export async function measurePart(
  name: string,
  part: Part,
  conditions: Conditions,
): Promise<PartResult> {
  const startMs = performance.now();
  const rows = await part().catch((error: unknown): readonly Row[] => {
    console.error(error);
    return [{ name: `${name}: failed`, value: 1, unit: 'times', limit: 0 }];
  });
  const seconds = Math.round((performance.now() - startMs) / 1_000);
  return { conditions, outcome: outcomeOf(rows), seconds, rows };
}

function outcomeOf(rows: readonly Row[]): PartResult['outcome'] {
  if (rows.length === 0) return 'skipped';
  return rows.some(isMissed) ? 'failed' : 'passed';
}

export function store(file: string, value: unknown): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, `${JSON.stringify(value, null, 2)}\n`);
}

/** `make bench BASE=COMMIT`: runs a part in that commit and in the checkout. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { repository } from '../../dev/controlplane/go-module.ts';
import { run } from '../../dev/controlplane/helm.ts';
import { temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { findTools, serverTools, variablesFor } from '../../dev/controlplane/tools.ts';
import { unpackRelease } from '../released.ts';
import { compare } from './comparison.ts';
import type { Part, Row } from './row.ts';

/** The full hash, or undefined if this clone has no such commit. */
export async function resolveCommit(name: string): Promise<string | undefined> {
  const args = ['rev-parse', '--verify', '--end-of-options', `${name}^{commit}`];
  const { status, out } = await run('git', args, { cwd: repository });
  return status === 0 ? out.trim() : undefined;
}

/** Builds the commit, and returns the comparing form of each part. */
export async function openBase(commit: string, pairs: number): Promise<(name: string) => Part> {
  const base = await unpackRelease(commit, temporaryFolder(), ['tools/page.sh']);
  return (name) => () =>
    compare(
      () => measureIn(base, name, '.bench/latest.json'),
      () => measureIn(repository, name, `.bench/parts/${name}.json`),
      pairs,
    );
}

/** Each run is a new process, so that neither side has code that is compiled already. */
async function measureIn(cwd: string, name: string, results: string): Promise<readonly Row[]> {
  console.error(`${name}: measuring the ${cwd === repository ? 'checkout' : 'base'}`);
  const file = join(cwd, results);
  rmSync(file, { force: true });
  // An older commit would build the servers that it pins, and they would be compared too.
  const servers = variablesFor(await findTools(serverTools));
  const env = { ...servers, PART: name, AGAIN: '1', BASE: '', PAIRS: '' };
  const args = [...process.execArgv, 'test/bench/run.ts'];
  const { err } = await run(process.execPath, args, { cwd, env });
  assert.ok(existsSync(file), `${name} gave no figures in ${cwd}:\n${err}`);
  const stored = JSON.parse(readFileSync(file, 'utf8')) as Row[] | { rows: Row[] };
  const rows = Array.isArray(stored) ? stored : stored.rows;
  // JSON stores a figure that could not be measured as null.
  const hasFailed = rows.some((row) => row.name === `${name}: failed` || row.value === null);
  assert.ok(!hasFailed, `${name} failed in ${cwd}:\n${err}`);
  return rows;
}

/** Which parts `make bench` repeats. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { removeFolder, temporaryFolder } from '../dev/controlplane/leftovers.ts';
import { commitOf, type Conditions, measurePart, store, storedPass } from './bench/results.ts';
import type { Row } from './bench/row.ts';

const conditions: Conditions = { commit: 'abc', versions: 'etcd 3.7.3', settings: [] };
const good: Row = { name: 'failover', value: 1, unit: 's', limit: 2 };

describe('a stored part of the benchmark', function () {
  this.timeout(60_000);
  let folder = '';
  const stored = async (rows: readonly Row[]): Promise<string> => {
    const file = join(folder, 'parts', 'failover.json');
    store(file, await measurePart('failover', async () => rows, conditions));
    return file;
  };

  beforeEach(() => {
    folder = temporaryFolder();
  });
  afterEach(() => removeFolder(folder));

  it('counts only with the same commit, servers and settings', async () => {
    const file = await stored([good]);
    assert.deepEqual(storedPass(file, conditions)?.rows, [good]);
    for (const change of [{ commit: 'def' }, { versions: '' }, { settings: ['ROUNDS=1'] }])
      assert.equal(storedPass(file, { ...conditions, ...change }), undefined);
  });

  it('is repeated if it missed a limit, lacks a figure, or was skipped', async () => {
    for (const rows of [[good, { ...good, value: 3 }], [{ ...good, value: NaN }], []])
      assert.equal(storedPass(await stored(rows), conditions), undefined);
  });

  it('is repeated if its file is cut short', async () => {
    const file = await stored([good]);
    truncateSync(file, 20);
    assert.equal(storedPass(file, conditions), undefined);
  });

  it('is outdated by each change of the code, but not by an edit of the manual', () => {
    const author = ['-c', 'user.name=test', '-c', 'user.email=test@example.com'];
    const git = (...args: string[]): unknown =>
      execFileSync('git', [...author, ...args], { cwd: folder, stdio: 'pipe' });
    const afterWriting = (name: string, text: string): string => {
      writeFileSync(join(folder, name), text);
      return commitOf(folder);
    };
    git('init');
    assert.notEqual(afterWriting('old.ts', '1'), commitOf(folder));
    git('add', '.');
    git('commit', '--no-gpg-sign', '--message=first');
    const clean = commitOf(folder);
    assert.equal(afterWriting('README.md', 'text'), clean);
    const edited = [
      afterWriting('old.ts', '2'),
      afterWriting('new.ts', '1'),
      afterWriting('new.ts', '2'),
    ];
    assert.equal(new Set([clean, ...edited]).size, 4);
  });
});

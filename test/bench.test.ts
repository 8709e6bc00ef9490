/** Which parts `make bench` repeats, and how it compares two commits. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { removeFolder, temporaryFolder } from '../dev/controlplane/leftovers.ts';
import { compare } from './bench/comparison.ts';
import { commitOf, type Conditions, measurePart, store, storedPass } from './bench/results.ts';
import { isMissed, type Row } from './bench/row.ts';

const conditions: Conditions = { commit: 'abc', versions: 'etcd 3.7.3', settings: [] };
const good: Row = { name: 'failover', value: 1, unit: 's', limit: 2 };

describe('a stored part of the benchmark', () => {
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

describe('a comparison with another commit', () => {
  /** `machine` has the slowness of the machine in each run, and `code` that of the checkout. */
  async function missed(machine: number[], code: number, more: Partial<Row> = {}) {
    const row = { name: 'placement', unit: 'ms', limit: 1_000, isComputation: true };
    const time = (factor: number) => 900 * factor * (machine.shift() ?? NaN);
    const rows = await compare(
      async () => [{ ...row, value: time(1) }],
      async () => [{ ...row, value: time(code), ...more }],
      3,
    );
    return rows.filter(isMissed).map(({ name }) => name);
  }

  it('passes equal code on a slow machine, and on one that slows down', async () => {
    assert.deepEqual(await missed([2, 2, 2, 2, 2, 2], 1), []);
    assert.deepEqual(await missed([1, 2, 3, 4, 5, 6], 1), []);
  });

  it('fails slow code on a machine that is fast enough to hide it', async () => {
    assert.deepEqual(await missed([0.5, 0.6, 0.5, 0.4, 0.5, 0.5], 1.3), ['placement, base = 1']);
  });

  it('keeps the limit of a figure that timers decide, or that the base lacks', async () => {
    assert.deepEqual(await missed([1, 1, 1, 1, 2, 2], 1, { isComputation: false }), ['placement']);
    assert.deepEqual(await missed([2, 2, 2, 2, 2, 2], 1, { name: 'new' }), ['new']);
  });
});

/** The source of a released commit, ready to run. */
import assert from 'node:assert/strict';
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { repository } from '../dev/controlplane/go-module.ts';
import { run } from '../dev/controlplane/helm.ts';

export async function hasRelease(commit: string) {
  const { status } = await run('git', ['show', '-s', commit], { cwd: repository });
  return status === 0;
}

/** Unpacks the commit below `folder`, runs its `scripts`, and returns its path. */
export async function unpackRelease(commit: string, folder: string, scripts: string[] = []) {
  const cwd = join(folder, commit);
  mkdirSync(cwd);
  symlinkSync(join(repository, 'node_modules'), join(cwd, 'node_modules'));
  const lines = [
    `git -C "$0" archive ${commit} | tar -x`,
    ...['proto/generate.sh', ...scripts].map((script) => `sh ${script}`),
  ];
  const built = await run('sh', ['-ec', lines.join('\n'), repository], { cwd, env: process.env });
  assert.equal(built.status, 0, built.err);
  return cwd;
}

/** The files of the project, in a clone or in a source archive. Generated ones are left out. */
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, matchesGlob } from 'node:path';
import { repository } from '../dev/controlplane/go-module.ts';

/** The paths begin at the top of the project. */
export function projectFiles(top: string = repository): readonly string[] {
  if (!existsSync(join(top, '.git'))) return filesBelow(top, '', ignoredPatterns(top));
  // Only git knows what the user's own settings ignore, such as the files of an editor.
  const args = ['ls-files', '--cached', '--others', '--exclude-standard'];
  return execFileSync('git', args, { cwd: top, encoding: 'utf8' })
    .split('\n')
    .filter((file) => file !== '' && existsSync(join(top, file)));
}

/** Our `.gitignore` has no exceptions and no comments. */
const ignoredPatterns = (top: string): readonly string[] =>
  readFileSync(join(top, '.gitignore'), 'utf8')
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => line.replace(/\/$/, ''))
    .map((line) => (line.includes('/') ? line.replace(/^\//, '') : `**/${line}`));

function filesBelow(top: string, folder: string, ignored: readonly string[]): readonly string[] {
  return readdirSync(join(top, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (ignored.some((pattern) => matchesGlob(path, pattern))) return [];
    return entry.isDirectory() ? filesBelow(top, path, ignored) : [path];
  });
}

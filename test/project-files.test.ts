/** The checks of the project see the same files without git. */
import assert from 'node:assert/strict';
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { repository } from '../dev/controlplane/go-module.ts';
import { removeFolder, temporaryFolder } from '../dev/controlplane/leftovers.ts';
import { projectFiles } from './project-files.ts';

describe('the files of a source archive', () => {
  it('are those that git would not ignore', () => {
    const top = temporaryFolder();
    const own = ['.ci/run', 'core/a.ts', 'test/coverage/b.ts'];
    const generated = ['node_modules/a/b.js', 'proto/gen/a.js', 'test/a.log', 'coverage/a.html'];
    try {
      cpSync(join(repository, '.gitignore'), join(top, '.gitignore'));
      for (const file of [...own, ...generated]) {
        mkdirSync(dirname(join(top, file)), { recursive: true });
        writeFileSync(join(top, file), '');
      }
      assert.deepEqual(projectFiles(top).toSorted(), [...own, '.gitignore'].toSorted());
    } finally {
      removeFolder(top);
    }
  });
});

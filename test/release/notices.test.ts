/** The notices and the manifests of a bundle agree with the code that is in it. */
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repository } from '../../dev/controlplane/go-module.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { NOTICES } from '../../tools/notices/packages.ts';
import { bundle } from '../chart/installed.ts';

const read = (...path: string[]) => readFileSync(join(...path), 'utf8');

describe('the notices of a bundle', () => {
  let folder = '';
  before(async () => void (folder = await bundle(temporaryFolder())));
  after(() => removeFolder(folder));

  it('have each package whose code is in it, with its version and terms', () => {
    // esbuild begins the code of each file with its path.
    const code = globSync(join(folder, 'bin/*.mjs')).map((file) => read(file));
    const comments = code
      .join('')
      .matchAll(/^\/\/ \S*?((?:node_modules\/(?:@[^/]+\/)?[^/]+\/)+)/gm);
    const paths = new Set([...comments].map(([, path = '']) => path.slice(0, -1)));
    assert.ok(paths.size > 100, `only ${paths.size} packages were found`);
    const sections = read(folder, NOTICES).split(/^={80}\n/m);
    const { packages } = JSON.parse(read(folder, 'third-party/package-lock.json'));
    for (const path of [...paths, 'node_modules/preact']) {
      const { name, version } = JSON.parse(read(repository, path, 'package.json'));
      const notice = sections.find((text) => text.startsWith(`${name}@${version} `)) ?? '';
      assert.match(notice, /permission|apache license|redistribution|public domain|terms/i, name);
      assert.equal(packages[path]?.version, version, name);
      assert.equal(JSON.parse(read(folder, 'third-party', path, 'package.json')).version, version);
    }
    assert.equal(packages['node_modules/mocha'], undefined);
  });
});

/** The folders of the publisher import each other in one direction (ADR 8). */
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { allKinds } from '../../../services/publisher/targets/kinds.ts';

const ROOT = 'services/publisher';

/** The folder of each kind, in the order of `kinds.ts`. */
async function kindFolders(): Promise<readonly string[]> {
  const folders: string[] = [];
  for (const file of globSync('targets/*/kind.ts', { cwd: ROOT })) {
    const exported: readonly unknown[] = Object.values(await import(`../../../${ROOT}/${file}`));
    const place = allKinds.findIndex((kind) => exported.includes(kind));
    assert.ok(place >= 0, `${file} is not listed in kinds.ts`);
    folders[place] = dirname(file);
  }
  return folders;
}

describe('the folders of the publisher', () => {
  it('import only the folders before them', async () => {
    const kinds = await kindFolders();
    const last = ['targets', 'report', 'way', 'adapters', '.'];
    const order = ['state', 'reconcile', 'events', ...kinds, ...last];
    const backward = globSync('**/*.ts', { cwd: ROOT }).flatMap((file) => {
      const imports = readFileSync(join(ROOT, file), 'utf8').matchAll(/from '(\.[^']*)'/g);
      return [...imports]
        .map(([, path = '']) => join(dirname(file), path))
        .filter((path) => order.indexOf(dirname(path)) > order.indexOf(dirname(file)))
        .map((path) => `${file} imports ${path}`);
    });
    assert.equal(kinds.length, allKinds.length);
    assert.deepEqual(backward, []);
  });
});

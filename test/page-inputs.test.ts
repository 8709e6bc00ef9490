/** The tests and the programs use the generated page, so `make` must not keep an old one. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { repository } from '../dev/controlplane/go-module.ts';
import { textIn } from './compatibility/surface.ts';

const PAGE: string = 'cli/ui/gen/page.js';

function prerequisitesOf(target: string): readonly string[] {
  const args = ['--print-data-base', '--dry-run', 'help'];
  const { stdout } = spawnSync('make', args, { cwd: repository, encoding: 'utf8' });
  const rule = stdout.split('\n').find((line) => line.startsWith(`${target}:`));
  return rule?.split(' ') ?? assert.fail(`make has no rule for ${target}`);
}

describe('the page of sluice ui', () => {
  it('is built again when any file changes that it contains', () => {
    const { inputs } = JSON.parse(textIn(repository, 'cli/ui/gen/inputs.json')) as {
      readonly inputs: object;
    };
    const bundled = Object.keys(inputs).filter((file) => !file.includes('node_modules/'));
    assert.ok(bundled.includes('core/shell.ts'));
    const known = prerequisitesOf(PAGE);
    const missing = [...bundled, 'cli/ui/page/page.html'].filter((file) => !known.includes(file));
    assert.deepEqual(missing, []);
  });
});

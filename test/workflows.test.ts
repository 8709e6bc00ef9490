/** The workflows of GitHub need nothing that a new fork lacks. */
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { parseYaml } from '../adapters/yaml.ts';

const textOf = (file: string) => readFileSync(file, 'utf8');
const goVersionOf = (file: string) => /^go (\S+)$/m.exec(textOf(file))?.[1] ?? assert.fail(file);

describe('the workflows of GitHub', () => {
  it('take the version of Go from one module, which needs the newest', () => {
    const all = globSync('.github/**/*.yaml').map(textOf).join('\n');
    const [setting = '', ...others] = new Set(all.match(/go-version.*/g));
    assert.deepEqual(others, []);
    const versions = globSync('tools/*/go.mod').map(goVersionOf);
    const newest = versions.sort(new Intl.Collator('en', { numeric: true }).compare).at(-1);
    assert.equal(goVersionOf(setting.replace('go-version-file: ', '')), newest);
  });

  it('wait for a self-hosted runner only if someone has asked for it', () => {
    for (const file of globSync('.github/workflows/*.yaml')) {
      const { jobs } = parseYaml(textOf(file)) as { jobs: Record<string, Record<string, unknown>> };
      for (const [name, job] of Object.entries(jobs))
        if (String(job['runs-on']).includes('self-hosted'))
          assert.match(String(job['if']), /vars\.OWN_RUNNER|workflow_dispatch/, `${file}: ${name}`);
    }
  });
});

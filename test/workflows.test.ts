/** The workflows of GitHub test all before a release, and otherwise run in any fork. */
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { parseYaml } from '../adapters/yaml.ts';

const textOf = (file: string) => readFileSync(file, 'utf8');
const jobsOf = (file: string) =>
  (parseYaml(textOf(file)) as { jobs: Record<string, Record<string, unknown>> }).jobs;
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

  it('publish a release only after all tests have run', () => {
    const jobs = jobsOf('.github/workflows/release.yaml');
    const tests = jobs[String(jobs['release']?.['needs'])];
    assert.equal(tests?.['if'], undefined);
    assert.match(textOf(String(tests?.['uses'])), /run: make test-weekly$/m);
  });

  it('wait for a self-hosted runner only if someone has asked for it', () => {
    for (const file of globSync('.github/workflows/*.yaml')) {
      for (const [name, job] of Object.entries(jobsOf(file)))
        if (String(job['runs-on']).includes('self-hosted'))
          assert.match(String(job['if']), /vars\.OWN_RUNNER|workflow_dispatch/, `${file}: ${name}`);
    }
  });
});

/** The command line as a single file runs here. */
import assert from 'node:assert/strict';
import { version } from '../../adapters/version.ts';
import { run } from '../../dev/controlplane/helm.ts';
import { TIMEOUT_MS } from '../seeds.ts';
import { programBuilder } from './programs.ts';
import { assertAssigns } from './running.ts';

describe('the command line as a single file', function () {
  this.timeout(TIMEOUT_MS * 1.5);
  const build = programBuilder();
  let program = '';

  before(() => void (program = build('linux-x64')));

  it('runs on Linux without Node, npm packages or this folder', async () => {
    const env = { PATH: '/nowhere', NODE_OPTIONS: '--not-for-sluice', KUBECONFIG: '' };
    const startMs = performance.now();
    const { out, err } = await run(program, ['--version'], { env, cwd: '/' });
    console.log(`    sluice --version took ${Math.round(performance.now() - startMs)} ms`);
    assert.ok(out.includes(version), out + err);
    const failed = await run(program, ['status', '--server', 'nats://127.0.0.1:9'], { env });
    assert.match(failed.err, /^sluice: .*127\.0\.0\.1:9/);
    assert.notEqual(failed.status, 0);
  });

  it('runs the components, which assign an egress IP', () => assertAssigns(program, []));
});

/** A run that a signal ends leaves no server and no folder behind. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';

const leftovers = new URL('../../../dev/controlplane/leftovers.ts', import.meta.url).href;

/** The server shares the run's output, so that the output closes only when both have ended. */
async function endRun(signal: NodeJS.Signals, before = '') {
  const script = `
    import { spawn } from 'node:child_process';
    import { rememberChild, temporaryFolder } from '${leftovers}';
    ${before}
    rememberChild(spawn('sleep', ['90'], { detached: true, stdio: 'inherit' }));
    console.log(temporaryFolder());`;
  const run = spawn(process.execPath, ['--input-type=module', '-e', script]);
  const folder = String(await once(run.stdout, 'data')).trim();
  assert.ok(existsSync(folder));
  run.kill(signal);
  const [status] = await once(run, 'close');
  return { status, hasFolder: existsSync(folder) };
}

describe('the servers of a run', () => {
  for (const [signal, status] of [
    ['SIGHUP', 129],
    ['SIGINT', 130],
    ['SIGTERM', 143],
  ] as const)
    it(`end with it at ${signal}`, async () => {
      assert.deepEqual(await endRun(signal), { status, hasFolder: false });
    });

  it('are left to a run that handles Ctrl-C itself, until it exits', async () => {
    const handler = `process.once('SIGINT', () => setImmediate(() => process.exit(7)));`;
    assert.deepEqual(await endRun('SIGINT', handler), { status: 7, hasFolder: false });
  });
});

/** The demo as a process. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { repository } from '../../../dev/controlplane/go-module.ts';
import { finish } from '../../cli/process.ts';

/** Runs the demo to its end, or until it waits for Ctrl-C; returns its output. */
export async function play(env: NodeJS.ProcessEnv): Promise<string> {
  const all = { ...process.env, ...env };
  const demo = spawn(process.execPath, ['dev/demo/main.ts'], { cwd: repository, env: all });
  demo.stdout.on('data', (chunk) => {
    if (String(chunk).includes('It runs until Ctrl-C')) demo.kill('SIGINT');
  });
  const { code, out, err } = await finish(demo);
  assert.equal(code, 0, `${out.slice(-4_000)}\n${err.slice(-4_000)}`);
  return out;
}

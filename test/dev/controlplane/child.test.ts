/** Child processes of the tests: errors at their start, restarts, and no leftovers. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Child, type ChildSpec, newChild } from '../../../dev/controlplane/child.ts';
import { answers } from '../../../dev/controlplane/http.ts';
import { isAlive } from '../../../dev/controlplane/run-id.ts';
import { freePort } from '../../../dev/controlplane/port.ts';
import { supervise } from '../../../dev/controlplane/services.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';

describe('a child process of the tests', () => {
  let folder = '';
  let child: Child;

  /** A child that runs `script`; SERVE stands for an HTTP server. */
  const make = async (script: string, more: Partial<ChildSpec> = {}): Promise<void> => {
    const port = await freePort();
    const serve = `require('http').createServer((q, r) => r.end('here')).listen(${port});`;
    child = newChild({
      name: 'server',
      command: process.execPath,
      args: ['-e', script.replace('SERVE', serve)],
      logFile: join(folder, `${port}.log`),
      ready: () => answers(`http://127.0.0.1:${port}`),
      readyWithinMs: 30_000,
      ...more,
    });
  };

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'sluice-child-'));
  });
  afterEach(async () => {
    await child.stop();
    rmSync(folder, { recursive: true });
  });

  it('is stopped even while it is frozen', async () => {
    await make('SERVE');
    await child.start();
    const { pid } = child;
    assert.ok(isAlive(pid));
    child.freeze();
    await child.stop();
    assert.deepEqual([isAlive(pid), child.pid], [false, 0]);
  });

  it('is reported with the end of its log when it ends or does not serve in time', async () => {
    await make('console.error("no port"); process.exit(3)');
    await assert.rejects(child.start(), /ended \(exit code 3\); the end of its log:\nno port/);
    // Node itself may need longer to start than the child is given.
    const ready = async (): Promise<boolean> => {
      await eventually('it has started', () => child.logTail() !== '');
      return false;
    };
    await make('console.log("thinking"); setInterval(() => {}, 1000)', {
      ready,
      readyWithinMs: 500,
    });
    await assert.rejects(child.start(), /"server serves" is not so after 0.5 s;.*log:\nthinking/s);
  });

  it('is restarted when it dies, but not when it is stopped', async () => {
    await make('SERVE');
    const lines: string[] = [];
    supervise(
      child,
      (line) => lines.push(line),
      () => false,
    );
    await child.start();
    await child.restart();
    assert.deepEqual(lines, []);
    const { pid } = child;
    process.kill(pid, 'SIGKILL');
    await eventually('it runs again', () => lines.length >= 2);
    assert.deepEqual(lines, [
      'the server ended (SIGKILL); it is started again in 1 s',
      `the server runs again as process ${child.pid}`,
    ]);
    assert.notEqual(child.pid, pid);
  });
});

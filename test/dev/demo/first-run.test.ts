/** The demo on a machine that has none of its servers. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { repository } from '../../../dev/controlplane/go-module.ts';
import { removeFolder, temporaryFolder } from '../../../dev/controlplane/leftovers.ts';
import { finish, type Ran } from '../../cli/process.ts';

/** Runs the demo with nothing on PATH but these shell scripts. */
async function demoWith(
  scripts: Readonly<Record<string, string>>,
  nodeArgs: readonly string[] = [],
): Promise<Ran> {
  const folder = temporaryFolder();
  for (const [name, script] of Object.entries(scripts))
    writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  const { NODE_COMPILE_CACHE } = process.env;
  const env = { PATH: folder, XDG_CACHE_HOME: folder, FRR: 'off', NODE_COMPILE_CACHE };
  const demo = spawn(process.execPath, [...nodeArgs, 'dev/demo/main.ts'], { cwd: repository, env });
  return finish(demo).finally(() => removeFolder(folder));
}

describe('the first run of the demo', function () {
  let ran: Ran;

  before(async () => {
    // Each build fails, so what is printed needs no server.
    const go = '[ "$1" = list ] || { echo disk is full >&2; exit 1; }';
    ran = await demoWith({ go, nice: 'shift 2; exec "$@"' });
  });

  it('says first what must be built, and how long that takes', () => {
    assert.match(
      ran.out,
      /^Go must first build kube-apiserver, .*helm, once\.\n.* \d+ to \d+ min /,
    );
  });

  it('shows an address move with its reason, and says that the cluster is simulated', () => {
    assert.match(ran.out, /in a simulated cluster[^]*worker-1 → worker-2: worker-1 is unreachable/);
    assert.match(ran.out, /now names worker-2\.\n\nPreparing the servers/);
  });

  it('fails with the cause if a server cannot be built', () => {
    assert.equal(ran.code, 1);
    assert.match(ran.err, /cannot be built: go build failed.*\ndisk is full/);
  });

  it('ends at once without Go, and names only what micromamba cannot download', async () => {
    const { code, out, err } = await demoWith({ micromamba: '' });
    assert.deepEqual({ code, out }, { code: 1, out: '' });
    assert.match(err, /^etcd, nats-server cannot be built: there is no go on PATH\nInstall Go/);
    assert.match(err, /make quick/);
  });

  it('ends at once if Go is too old', async () => {
    const { code, out, err } = await demoWith({ go: 'echo "requires go >= 1.26" >&2; exit 1' });
    assert.deepEqual({ code, out }, { code: 1, out: '' });
    assert.match(err, /requires go >= 1.26\nInstall Go/);
  });

  it('ends at once where the addresses of its nodes do not exist, as on macOS', async () => {
    const refusal = `import { Server } from 'node:net';
      Server.prototype.listen = function () {
        this.emit('error', { code: 'EADDRNOTAVAIL', syscall: 'listen' });
      };`;
    const { code, out, err } = await demoWith({}, [`--import=data:text/javascript,${refusal}`]);
    assert.deepEqual({ code, out }, { code: 1, out: '' });
    assert.match(err, /127\.64\.1\.2.*\nUse Linux/);
  });
});

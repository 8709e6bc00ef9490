/** The demo on a machine that has none of its servers. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { repository } from '../../../dev/controlplane/go-module.ts';
import { removeFolder, temporaryFolder } from '../../../dev/controlplane/leftovers.ts';
import { finish, type Ran } from '../../cli/process.ts';

describe('the first run of the demo', function () {
  this.timeout(120_000);
  let ran: Ran;

  before(async () => {
    // Without Go in PATH no build starts, so what is printed needs no server.
    const empty = temporaryFolder();
    const env = { PATH: empty, XDG_CACHE_HOME: empty, FRR: 'off' };
    ran = await finish(spawn(process.execPath, ['dev/demo/main.ts'], { cwd: repository, env }));
    removeFolder(empty);
  });

  it('says first what must be built, and how long that takes', () => {
    assert.match(
      ran.out,
      /^Go must first build kube-apiserver, .*helm, once\.\n.* \d+ to \d+ min /,
    );
  });

  it('shows an address move with its reason, and says that the cluster is simulated', () => {
    assert.match(ran.out, /in a simulated cluster[^]*worker-1 → worker-2: worker-1 is unreachable/);
    assert.match(ran.out, /now names worker-2\.\n\nBuilding the servers/);
  });

  it('fails with the cause if a server cannot be built', () => {
    assert.equal(ran.code, 1);
    assert.match(ran.err, /cannot be built: there is no go on PATH/);
  });
});

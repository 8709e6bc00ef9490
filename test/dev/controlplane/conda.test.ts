/** The choice between a download and a build, with shell scripts for micromamba and Go. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { downloadedPath, tryDownload } from '../../../dev/controlplane/conda.ts';
import { repository } from '../../../dev/controlplane/go-module.ts';
import { removeFolder, temporaryFolder } from '../../../dev/controlplane/leftovers.ts';
import { findTools, serverTools, usePinnedTools } from '../../../dev/controlplane/tools.ts';
import { versionsLine } from '../../../dev/controlplane/versions.ts';

const go = `[ "$1" = build ] || exit 0
  while [ "$1" != -o ]; do shift; done
  cp "$PATH/built" "$2"`;
const micromamba = `for arg; do case $arg in --prefix=*) bin="\${arg#*=}/bin";; esac; done
  mkdir -p "$bin"
  for name in kube-apiserver kubectl helm; do cp "$PATH/downloaded" "$bin/$name"; done`;
const allBuilt = /kube-apiserver 2.0.0, etcd 2.0.0, nats-server 2.0.0, helm 2.0.0$/;
const twoDownloaded = /kube-apiserver 1.0.0, etcd 2.0.0, nats-server 2.0.0, helm 1.0.0$/;

describe('the servers on a new machine', () => {
  const realEnv = process.env;
  let folder = '';
  let printed = '';
  const progress = (line: string): void => void (printed += `${line}\n`);
  const script = (name: string, text: string): void =>
    writeFileSync(join(folder, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  const versions = async (): Promise<string> =>
    versionsLine(await findTools(serverTools, progress));
  const prefetched = (): string[] => {
    const { stderr } = spawnSync('/bin/sh', [join(repository, 'tools/prefetch.sh')]);
    return String(stderr).match(/\S+$/gm) ?? [];
  };

  beforeEach(() => {
    folder = temporaryFolder();
    printed = '';
    for (const name of ['cp', 'dirname', 'ls', 'mkdir', 'nice', 'printenv', 'sleep', 'tr']) {
      const { stdout } = spawnSync('sh', ['-c', `command -v ${name}`], { encoding: 'utf8' });
      symlinkSync(stdout.trim(), join(folder, name));
    }
    script('go', go);
    script('micromamba', micromamba);
    script('downloaded', 'echo v1.0.0');
    script('built', 'echo v2.0.0');
    process.env = { PATH: folder, XDG_CACHE_HOME: folder };
  });
  afterEach(() => {
    process.env = realEnv;
    removeFolder(folder);
  });

  it('are downloaded once where conda-forge has them', async () => {
    assert.deepEqual(prefetched(), ['etcd', 'nats-server']);
    for (const line of await Promise.all([versions(), versions()]))
      assert.match(line, twoDownloaded);
    rmSync(join(folder, 'micromamba'));
    assert.match(await versions(), twoDownloaded);
    assert.equal(printed.match(/installing/g)?.length, 1);
    assert.deepEqual(prefetched(), []);
  });

  it('include Helm 4, in a folder of its own', async () => {
    const tools = await findTools(['helm', 'helm4'], progress);
    assert.match(await versionsLine(tools), /helm 1.0.0, helm4 1.0.0$/);
    assert.notEqual(tools.get('helm'), tools.get('helm4'));
  });

  it('are built without micromamba', async () => {
    rmSync(join(folder, 'micromamba'));
    assert.deepEqual(prefetched(), serverTools);
    assert.match(await versions(), allBuilt);
  });

  it('are built for a pinned run, and later runs prefer that build', async () => {
    await versions();
    usePinnedTools();
    assert.deepEqual(prefetched(), ['kube-apiserver', 'helm']);
    assert.match(await versions(), allBuilt);
    delete process.env['PINNED'];
    assert.match(await versions(), allBuilt);
  });

  it('are built if micromamba fails halfway', async () => {
    script('micromamba', `${micromamba}; echo connection lost >&2; exit 1`);
    assert.match(await versions(), allBuilt);
    assert.match(printed, /so Go builds the tools: connection lost/);
  });

  it('are built if the downloaded programs do not run', async () => {
    script('downloaded', 'exit 126');
    assert.match(await versions(), allBuilt);
  });

  it('do not wait for a micromamba that hangs', async () => {
    script('micromamba', `${micromamba}; trap '' TERM; exec sleep 100`);
    await tryDownload(['helm'], progress, 200);
    assert.match(printed, /so Go builds the tools: micromamba did not end within 0.2 s/);
    assert.equal(downloadedPath('helm'), undefined);
  });

  it('need no Go module if the environment names them', () => {
    script('etcd', '');
    process.env['KUBEBUILDER_ASSETS'] = folder;
    process.env['TEST_ASSET_NATS_SERVER'] = join(folder, 'built');
    assert.deepEqual(prefetched(), []);
  });
});

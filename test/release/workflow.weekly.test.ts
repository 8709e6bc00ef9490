/** The steps of the release workflow, in a clone and with a real registry on loopback. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { version } from '../../adapters/version.ts';
import { newChild } from '../../dev/controlplane/child.ts';
import { repository } from '../../dev/controlplane/go-module.ts';
import { objectsIn, run } from '../../dev/controlplane/helm.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { freePort } from '../../dev/controlplane/port.ts';
import { findTools } from '../../dev/controlplane/tools.ts';
import { steps } from '../hooks.ts';
import { lacks } from '../lacks.ts';
import { TIMEOUT_MS } from '../seeds.ts';
import { baseImageOfBoth, obstacle } from './base-image.ts';
import { podman } from './containers.ts';

interface Workflow {
  jobs: { release: { steps: { name?: string; run?: string }[] } };
}

const registryProgram = '/usr/bin/docker-registry';

function commandOf(step: string): string {
  const text = readFileSync(join(repository, '.github/workflows/release.yaml'), 'utf8');
  const [workflow] = objectsIn(text) as unknown as Workflow[];
  return workflow?.jobs.release.steps.find(({ name }) => name === step)?.run ?? assert.fail(step);
}

describe('the workflows', () => {
  it('pass actionlint', async () => {
    const args = ['tool', '-C', join(repository, 'tools/actionlint'), 'actionlint'];
    const { status, out, err } = await run('go', args);
    assert.equal(status, 0, out + err);
  });
});

describe('the release workflow', function () {
  this.timeout(TIMEOUT_MS * 1.5);
  steps();
  let folder = '';
  let host = '';
  let registry: ReturnType<typeof newChild> | undefined;
  let env = {};

  const shell = (command: string, more = {}) =>
    run('bash', ['-ec', command], { cwd: join(folder, 'clone'), env: { ...env, ...more } });

  async function succeed(command: string): Promise<string> {
    const { status, out, err } = await shell(command);
    assert.equal(status, 0, out + err);
    return out;
  }

  before(async function () {
    const why = existsSync(registryProgram) ? obstacle() : 'docker-registry is not installed';
    if (why !== undefined) lacks(this, why);
    if (!existsSync(join(repository, '.git'))) lacks(this, 'this is no clone');
    folder = temporaryFolder();
    host = `127.0.0.1:${await freePort()}`;
    execFileSync('git', ['clone', '--quiet', repository, join(folder, 'clone')]);
    const tls = { certificate: join(folder, 'tls.crt'), key: join(folder, 'tls.key') };
    const helm = (await findTools(['helm'])).get('helm') ?? '';
    env = {
      PATH: `${dirname(helm)}:${process.env['PATH']}`,
      BUILDER: podman,
      NODE_IMAGE: baseImageOfBoth(),
      PLATFORMS: 'linux-x64 linux-arm64',
      PUBLISH_TO: `${host}/Some-Owner`,
      TAG: `v${version}`,
      TOKEN: 'token',
      GITHUB_ACTOR: 'maintainer',
      SSL_CERT_DIR: folder,
      REGISTRY_AUTH_FILE: join(folder, 'podman.json'),
      HELM_REGISTRY_CONFIG: join(folder, 'helm.json'),
    };
    await succeed(
      'openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=registry ' +
        `-addext subjectAltName=IP:127.0.0.1 -keyout ${tls.key} -out ${tls.certificate}`,
    );
    const storage = { filesystem: { rootdirectory: join(folder, 'storage') } };
    const config = join(folder, 'registry.json');
    writeFileSync(config, JSON.stringify({ version: '0.1', storage, http: { addr: host, tls } }));
    const ping = `curl --fail --cacert ${tls.certificate} https://${host}/v2/`;
    registry = newChild({
      name: 'registry',
      command: registryProgram,
      args: ['serve', config],
      logFile: join(folder, 'registry.log'),
      ready: async () => (await shell(ping)).status === 0,
      readyWithinMs: 30_000,
    });
    await registry.start();
  });

  after(async () => {
    await registry?.stop();
    if (folder !== '') removeFolder(folder);
  });

  it('refuses a tag that is not the version', async () => {
    const { status, err } = await shell(commandOf('Build'), { TAG: 'v0.0.1' });
    assert.notEqual(status, 0);
    assert.match(err, /^the tag v0\.0\.1 does not name this version/m);
  });

  it('publishes one image for both architectures', async () => {
    for (const step of ['Build', 'Log in', 'Publish the image and the chart'])
      await succeed(commandOf(step));
    const list = await succeed(`"$BUILDER" manifest inspect ${host}/some-owner/sluice:${version}`);
    const manifests: { platform: { architecture: string } }[] = JSON.parse(list).manifests;
    const architectures = manifests.map(({ platform }) => platform.architecture);
    assert.deepEqual(architectures.sort(), ['amd64', 'arm64']);
  });

  it('publishes a chart that names this image', async () => {
    const manifests = await succeed(`helm template sluice oci://${host}/some-owner/charts/sluice`);
    assert.ok(manifests.includes(`${host}/some-owner/sluice:${version}`));
  });

  it('publishes no chart that was built for another registry', async () => {
    const { status, err } = await shell(`make publish PUBLISH_TO=${host}/other`);
    assert.notEqual(status, 0);
    assert.match(err, /does not name the image in this registry/);
  });

  it('fails if the registry is down', async () => {
    await registry?.stop();
    const { status, err } = await shell('make publish');
    assert.notEqual(status, 0);
    assert.match(err, /connection refused/);
  });
});

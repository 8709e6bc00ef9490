/** The tests and the demo leave the clouds, the cluster and the NATS of their user alone. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { isolatedEnvironment } from '../../../dev/controlplane/environment.ts';
import { repository } from '../../../dev/controlplane/go-module.ts';
import { run } from '../../../dev/controlplane/helm.ts';
import { openForeignUser } from '../../foreign-user.ts';

describe('the environment of the tests', () => {
  it('lets no SDK, command or child process reach what the user has configured', async () => {
    await using user = await openForeignUser();
    const mocha = join(repository, 'node_modules/mocha/bin/mocha.js');
    const args = [mocha, join(import.meta.dirname, 'environment.fixture.ts')];
    const { status, out, err } = await run(process.execPath, args, { env: user.env });
    assert.deepEqual(user.requests, []);
    assert.equal(status, 0, out + err);
    assert.match(out, /^3 passed, 0 failed$/m);
  });

  it('keeps proxies, mirrors and authorities for downloads', () => {
    const downloads = {
      HOME: '/the/users/home',
      HTTPS_PROXY: 'http://proxy.example:3128',
      GOPROXY: 'https://go.example',
      npm_config_registry: 'https://npm.example',
      NODE_EXTRA_CA_CERTS: '/etc/own.crt',
      KUBEBUILDER_ASSETS: '/opt/envtest',
    };
    const env = isolatedEnvironment({ ...downloads, no_proxy: '.example' });
    assert.partialDeepStrictEqual(env, downloads);
    assert.match(env['NO_PROXY'] ?? '', /^\.example,.*127\.0\.0\.1/);
  });

  it('can keep the settings and the clouds, as `make up` does without an emulator', () => {
    const kept = { SLUICE_LOG_LEVEL: 'debug', AWS_PROFILE: 'work', AWS_PORT: '4566' };
    const env = isolatedEnvironment({ ...kept, NATS_USER: 'sre' }, ['settings', 'clouds']);
    assert.partialDeepStrictEqual(env, kept);
    assert.deepEqual([env['NATS_USER'], env['AWS_CONFIG_FILE']], [undefined, undefined]);
  });
});

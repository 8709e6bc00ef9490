/** The server and the credentials in a kubeconfig file. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { kubeconfig } from '../../adapters/kubernetes/kubeconfig.ts';
import { pluginLogin } from '../../adapters/kubernetes/kubeconfig/plugin.ts';
import { proxyOf } from '../../adapters/kubernetes/kubeconfig/proxy.ts';

describe('a kubeconfig file', () => {
  let folder: string;
  let file: string;
  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'sluice-kubeconfig-'));
    file = join(folder, 'config');
  });
  after(() => rm(folder, { recursive: true }));

  /** JSON is YAML, too. */
  async function written(cluster: object, user: object): Promise<void> {
    const names = { cluster: 'c', user: 'u' };
    const config = {
      clusters: [{ name: 'c', cluster: { server: 'https://10.0.0.1:6443', ...cluster } }],
      users: [{ name: 'u', user }],
      contexts: [
        { name: 'here', context: names },
        { name: 'nowhere', context: { cluster: 'absent', user: 'u' } },
      ],
      'current-context': 'here',
    };
    await writeFile(file, JSON.stringify(config));
  }

  const base64 = (pem: string): string => Buffer.from(pem).toString('base64');

  it('names the server, its authority and a token', async () => {
    const authority = { 'certificate-authority-data': base64('CA'), 'tls-server-name': 'api' };
    await written(authority, { token: 'abc' });
    const options = await kubeconfig(file);
    assert.equal(options.server, 'https://10.0.0.1:6443');
    assert.equal(options.ca, 'CA');
    assert.equal(options.serverName, 'api');
    assert.equal(options.insecure, false);
    assert.equal(await options.authorization?.(false), 'Bearer abc');
  });

  it('gives a certificate and its key instead of a token', async () => {
    const certificate = {
      'client-certificate-data': base64('CERT'),
      'client-key-data': base64('KEY'),
    };
    await written({}, certificate);
    const options = await kubeconfig(file);
    assert.deepEqual([options.cert, options.key], ['CERT', 'KEY']);
    assert.equal(await options.authorization?.(false), undefined);
  });

  it('supports a user name and a password', async () => {
    await written({}, { username: 'eve', password: 'secret' });
    const authorization = await (await kubeconfig(file)).authorization?.(false);
    assert.equal(authorization, `Basic ${base64('eve:secret')}`);
  });

  it('takes the token of OpenID Connect', async () => {
    const encoded = (part: object) => Buffer.from(JSON.stringify(part)).toString('base64url');
    const token = `${encoded({ alg: 'RS256' })}.${encoded({ exp: 4_000_000_000 })}.c2lnbmVk`;
    await written({}, { 'auth-provider': { name: 'oidc', config: { 'id-token': token } } });
    assert.equal(await (await kubeconfig(file)).authorization?.(false), `Bearer ${token}`);
  });

  it("can disable the check of the server's certificate", async () => {
    await written({ 'insecure-skip-tls-verify': true }, { token: 'abc' });
    assert.equal((await kubeconfig(file)).insecure, true);
  });

  it('asks a plugin, and again only when its credential has expired', async () => {
    const calls = join(folder, 'calls');
    const plugin = (expirationTimestamp: string): object => {
      const status = { token: 'from-plugin', expirationTimestamp };
      const answer = JSON.stringify({ status });
      const script = `echo "$KUBERNETES_EXEC_INFO" >> ${calls}; echo '${answer}'`;
      return {
        exec: {
          apiVersion: 'client.authentication.k8s.io/v1',
          command: 'sh',
          args: ['-c', script],
        },
      };
    };
    await written({}, plugin('2099-01-01T00:00:00Z'));
    const lasting = await kubeconfig(file);
    for (const _ of [1, 2])
      assert.equal(await lasting.authorization?.(false), 'Bearer from-plugin');
    const lines = (): string[] => readFileSync(calls, 'utf8').trim().split('\n');
    assert.equal(lines().length, 1);
    assert.match(lines()[0] ?? '', /"kind":"ExecCredential"/);
    await lasting.authorization?.(true);
    assert.equal(lines().length, 2);
    await written({}, plugin('2001-01-01T00:00:00Z'));
    await (await kubeconfig(file)).authorization?.(false);
    assert.equal(lines().length, 4);
  });

  it('says which plugin is missing or failed', async () => {
    const broken = { command: 'absent-plugin', installHint: 'install it with npm' };
    await written({}, { exec: broken });
    await assert.rejects(kubeconfig(file), /^Error: absent-plugin: install it with npm$/);
    await written({}, { exec: { command: 'false' } });
    await assert.rejects(kubeconfig(file), /false failed with exit code 1/);
  });

  it('merges several files, of which the first counts', async () => {
    await written({}, { token: 'abc' });
    const other = join(folder, 'other');
    const user = { name: 'u', user: { token: 'other' } };
    const context = { name: 'there', context: { cluster: 'c', user: 'u', namespace: 'egress' } };
    await writeFile(other, JSON.stringify({ users: [user], contexts: [context] }));
    const both = [file, other].join(delimiter);
    const { namespace, authorization } = await kubeconfig(both, 'there');
    assert.equal(namespace, 'egress');
    assert.equal(await authorization?.(false), 'Bearer abc');
    await assert.rejects(kubeconfig(both, 'prod'), /no context prod; it has here, nowhere, there/);
  });

  it('finds certificates beside the file', async () => {
    await writeFile(join(folder, 'ca.pem'), 'CA');
    await written({ 'certificate-authority': 'ca.pem' }, {});
    assert.equal((await kubeconfig(file)).ca, 'CA');
  });

  it('finds a plugin and a token beside the file, and prefers a token to a plugin', async () => {
    const script = `#!/bin/sh\necho '{"status":{"token":"beside"}}'\n`;
    await writeFile(join(folder, 'login.sh'), script, { mode: 0o755 });
    await writeFile(join(folder, 'token'), 'in-file\n');
    const exec = { command: './login.sh' };
    for (const [user, token] of [
      [{ exec }, 'beside'],
      [{ exec, token: 'abc' }, 'abc'],
      [{ tokenFile: 'token', token: 'abc' }, 'in-file'],
    ] as const) {
      await written({}, user);
      assert.equal(await (await kubeconfig(file)).authorization?.(false), `Bearer ${token}`);
    }
  });

  it('does not wait for a program that the plugin leaves running', async () => {
    const untilTestsEnd = `while [ -d '${folder}' ]; do sleep 1; done`;
    const script = `${untilTestsEnd} >/dev/null & echo '{"status":{"token":"early"}}'`;
    const login = pluginLogin(
      { name: 'u', exec: { command: 'sh', args: ['-c', script] } },
      {},
      30_000,
    );
    assert.equal((await login(false)).headers['Authorization'], 'Bearer early');
  });

  it('has the proxy that kubectl would pick', () => {
    const HTTPS_PROXY = 'proxy:3128';
    for (const [server, NO_PROXY, isDirect] of [
      ['https://api.example.com:6443', '', false],
      ['https://api.example.com:6443', 'a.b, Example.com', true],
      ['https://api.example.com:6443', 'example.com:443,ample.com', false],
      ['https://example.com', '.example.com', false],
      ['https://api.example.com', '*.example.com:443', true],
      ['https://10.1.2.3', '10.0.0.0/8', true],
      ['https://[fd00::1]:6443', '10.0.0.0/8,[fd00::1]:6443', true],
      ['https://10.1.2.3', '*', true],
      ['https://127.0.0.1', '', true],
      ['http://api.example.com', '', true],
    ] as const) {
      const env = { HTTPS_PROXY, NO_PROXY };
      assert.equal(
        proxyOf(server, undefined, env),
        isDirect ? undefined : 'http://proxy:3128/',
        `${server} ${NO_PROXY}`,
      );
      assert.equal(proxyOf(server, 'socks5://own:1080', env), 'socks5://own:1080');
    }
  });

  it('is rejected where kubectl rejects it', async () => {
    const both = { 'certificate-authority-data': base64('CA'), 'insecure-skip-tls-verify': true };
    for (const [cluster, user, message] of [
      [{ 'proxy-url': 'ftp://proxy' }, {}, /the URL of the proxy must begin with/],
      [both, {}, /are both given/],
      [{}, { 'auth-provider': { name: 'gcp' } }, /auth-provider gcp of user u .* Use a plugin/],
      [{}, { 'auth-provider': { name: 'azure' } }, /auth-provider azure of user u .* Use a plugin/],
      [{}, { 'as-groups': ['viewers'] }, /without as/],
      [{}, { as: 'viewer', 'as-groups': 'viewers' }, /as-groups of user u must be/],
    ] as const) {
      await written(cluster, user);
      await assert.rejects(kubeconfig(file), message);
    }
    await assert.rejects(kubeconfig(file, 'nowhere'), /has no cluster/);
    await assert.rejects(kubeconfig(join(folder, 'absent')), /ENOENT/);
  });
});

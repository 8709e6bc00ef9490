/** The emulated AWS behind TLS and a proxy, and replies that are not from AWS. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { copyFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { type AddressInfo, connect, type Server } from 'node:net';
import { join } from 'node:path';
import { type Duplex, pipeline } from 'node:stream';
import { createServer as createTlsServer } from 'node:tls';
import { type AwsCloud, openAwsCloud } from '../../adapters/aws/cloud.ts';
import { openClock } from '../../adapters/clock.ts';
import type { Answer } from '../../core/cloud-port.ts';
import { type Aws, openAws } from '../../dev/emulators/aws/open.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { loopbackCertificate } from '../../dev/emulators/frrk8s/webhook.ts';

const { signal } = new AbortController();
const REGION = 'us-east-1';

const outcomeOf = (answer: Answer<unknown>): string =>
  'failure' in answer ? `${answer.failure.failureClass}: ${answer.failure.message}` : 'ok';

const relay = (near: Duplex, url: string): void =>
  void pipeline(near, connect(Number(new URL(url).port), '127.0.0.1'), near, () => {});

describe('the way to AWS', () => {
  const { env } = process;
  const servers: Server[] = [];
  let [folder, secure, proxy, tunnels] = ['', '', '', 0];
  let aws: Aws;
  let cloud: AwsCloud;
  const at = (name: string): string => join(folder, name);
  const set = (more: NodeJS.ProcessEnv): void => void Object.assign(process.env, more);
  const list = async (): Promise<string> => outcomeOf(await cloud.list(REGION, signal));
  const listen = async (server: Server): Promise<string> => {
    servers.push(server);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return `127.0.0.1:${(server.address() as AddressInfo).port}`;
  };

  before(async () => {
    folder = temporaryFolder();
    aws = await openAws();
    const { ca, ...pair } = loopbackCertificate();
    writeFileSync(at('aws.crt'), ca);
    writeFileSync(at('old.crt'), loopbackCertificate().ca);
    secure = `https://${await listen(createTlsServer(pair, (near) => relay(near, aws.url)))}`;
    const tunneller = createServer().on('connect', ({ headers }, near: Duplex) => {
      if (headers['proxy-authorization'] !== `Basic ${btoa('me:secret')}`)
        return void near.on('error', () => {}).end('HTTP/1.1 407 Login Required\r\n\r\n');
      tunnels++;
      near.write('HTTP/1.1 200 OK\r\n\r\n');
      relay(near, secure);
    });
    proxy = await listen(tunneller);
  });
  beforeEach(() => {
    tunnels = 0;
    process.env = { ...aws.env, HOME: folder, AWS_EC2_METADATA_DISABLED: 'true' };
    set({ AWS_ENDPOINT_URL: secure, AWS_CA_BUNDLE: at('aws.crt') });
    cloud = openAwsCloud({ clock: openClock(), random: () => 0, environment: true });
  });
  afterEach(() => {
    process.env = env;
    cloud.close();
  });
  after(async () => {
    for (const server of servers) server.close();
    removeFolder(folder);
    await aws.close();
  });

  it('leads through HTTPS_PROXY for EC2, STS and the exchange of the token', async () => {
    writeFileSync(at('token'), aws.cloud.token());
    set({ AWS_ROLE_ARN: aws.cloud.role(), AWS_WEB_IDENTITY_TOKEN_FILE: at('token') });
    // Only the proxy knows the real port.
    set({ HTTPS_PROXY: `me:secret@${proxy}`, AWS_ENDPOINT_URL: `https://${proxy}` });
    set({ AWS_ACCESS_KEY_ID: '' });
    assert.equal(outcomeOf(await cloud.identify(REGION, signal)), 'ok');
    assert.equal(await list(), 'ok');
    assert.equal(aws.cloud.calls('AssumeRoleWithWebIdentity').length, 1);
  });

  it('is direct for a host in NO_PROXY', async () => {
    set({ HTTPS_PROXY: `http://me:secret@${proxy}`, NO_PROXY: '.svc,127.0.0.1' });
    assert.deepEqual([await list(), tunnels], ['ok', 0]);
  });

  it('is direct for an emulator on this machine', async () => {
    set({ HTTP_PROXY: `http://${proxy}`, AWS_ENDPOINT_URL: aws.url });
    assert.equal(await list(), 'ok');
  });

  it('reports an invalid proxy and a refusing one, without the password', async () => {
    set({ https_proxy: `socks5://me:wrong@${proxy}` });
    assert.match(await list(), /^configuration: HTTPS_PROXY is not the URL of [\w ]+$/);
    set({ https_proxy: `http://me:wrong@${proxy}` });
    assert.match(await list(), /^network: (?!.*wrong).*407 Login/);
  });

  it('reads AWS_CA_BUNDLE again when it was missing or outdated', async () => {
    set({ AWS_CA_BUNDLE: at('bundle') });
    assert.match(await list(), /^configuration: AWS_CA_BUNDLE cannot be used: ENOENT/);
    copyFileSync(at('old.crt'), at('bundle'));
    assert.match(await list(), /^network: certificate signature failure/);
    copyFileSync(at('aws.crt'), at('bundle'));
    assert.equal(await list(), 'ok');
  });

  for (const [what, status, body] of [
    ['an empty reply', 200, ''],
    ['status 204', 204, ''],
    ['an HTML page', 200, '<html><body>Please log in</body></html>'],
    ['half a list', 200, '<DescribeRouteServerPeersResponse><routeServerPeerSet>'],
  ] as const)
    it(`takes ${what} neither for an empty list nor for a success`, async () => {
      const server = createServer((_, response) => void response.writeHead(status).end(body));
      set({ AWS_ENDPOINT_URL: `http://${await listen(server)}` });
      const change = { kind: 'check', interface: 'eni-1', sourceDestCheck: 'off' } as const;
      const expected = /^network: the reply is .*: check the endpoint and the proxy$/;
      assert.match(await list(), expected);
      assert.match(outcomeOf(await cloud.identify(REGION, signal)), expected);
      assert.match(outcomeOf(await cloud.apply(REGION, change, signal)), expected);
    });
});

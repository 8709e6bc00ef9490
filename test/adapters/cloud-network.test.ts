/** Logins and calls at Azure and Google Cloud: the real libraries, a proxy and CAs on loopback. */
import assert from 'node:assert/strict';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import { openAzureCloud } from '../../adapters/azure/cloud.ts';
import { openClock } from '../../adapters/clock.ts';
import type { OpenCloud } from '../../adapters/cloud/by-place.ts';
import { openGcpCloud } from '../../adapters/gcp/cloud.ts';
import { azureKey, gcpKey } from '../../core/events/clouds.ts';
import { NO_HOME } from '../../dev/controlplane/environment.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { PLACE as AZURE } from '../../dev/emulators/azure/azure.ts';
import { openAzure } from '../../dev/emulators/azure/open.ts';
import { loopbackCertificate } from '../../dev/emulators/frrk8s/webhook.ts';
import { PLACE as GOOGLE } from '../../dev/emulators/gcp/conventions.ts';
import { openGcp } from '../../dev/emulators/gcp/open.ts';
import { ok, serveHttps } from '../../dev/emulators/https.ts';
import { openProxy } from '../servers/clouds/proxy.ts';

type Strings = Readonly<Record<string, string>>;

interface Subject {
  readonly name: string;
  readonly key: string;
  serve(folder: string): Promise<{ readonly env: Strings; close(): Promise<void> }>;
  open(env: Strings): OpenCloud;
  /** The variables for a login server at another origin. */
  loginAt(origin: string, env: Strings): Strings;
}

const subjects: readonly Subject[] = [
  {
    name: 'Azure',
    key: azureKey(AZURE),
    serve: openAzure,
    open: (env) => openAzureCloud({ clock: openClock(), env }),
    loginAt: (origin) => ({ AZURE_AUTHORITY_HOST: origin }),
  },
  {
    name: 'Google Cloud',
    key: gcpKey(GOOGLE),
    serve: openGcp,
    open: (env) => openGcpCloud({ clock: openClock(), random: () => 0, env }),
    loginAt(origin, { GOOGLE_APPLICATION_CREDENTIALS: file = '' }) {
      const usual = JSON.parse(readFileSync(file, 'utf8'));
      writeFileSync(`${file}.other`, JSON.stringify({ ...usual, token_url: `${origin}/v1/token` }));
      return { GOOGLE_APPLICATION_CREDENTIALS: `${file}.other` };
    },
  },
];

for (const subject of subjects)
  describe(`the way to ${subject.name}`, () => {
    const usual = process.env;
    let folder: string;
    let served: Awaited<ReturnType<Subject['serve']>>;
    let proxy: Awaited<ReturnType<typeof openProxy>>;
    let cloud: OpenCloud;
    /** The ports that this process has connected to. */
    const ports: number[] = [];
    const note = (message: unknown): void => {
      const { socket } = message as { readonly socket: Socket };
      socket.once('connect', () => ports.push(socket.remotePort ?? 0));
    };
    const set = (more: Strings): void => void Object.assign(process.env, more);
    const authority = (): string => served.env['NODE_EXTRA_CA_CERTS'] ?? '';
    const logInAt = (origin: string): void => {
      cloud = subject.open({ ...served.env, ...subject.loginAt(origin, served.env) });
    };

    async function list(): Promise<string> {
      const answer = await cloud.list(subject.key, new AbortController().signal, 'a/b');
      if ('value' in answer) return 'ok';
      const { failureClass, action, code, message } = answer.failure;
      return `${failureClass} ${action} ${code}: ${message}`;
    }

    beforeEach(async () => {
      folder = temporaryFolder();
      [served, proxy] = await Promise.all([subject.serve(folder), openProxy()]);
      process.env = {
        AWS_CA_BUNDLE: authority(),
        AWS_EC2_METADATA_DISABLED: 'true',
        HOME: NO_HOME,
      };
      cloud = subject.open(served.env);
      ports.length = 0;
      subscribe('net.client.socket', note);
    });
    afterEach(async () => {
      unsubscribe('net.client.socket', note);
      process.env = usual;
      cloud.close();
      proxy.close();
      await served.close();
      removeFolder(folder);
    });

    it('leads login and calls through a proxy that has no scheme', async () => {
      const { host, port } = new URL(proxy.url);
      set({ HTTPS_PROXY: host });
      assert.equal(await list(), 'ok');
      // Each connection to the cloud is the far end of a tunnel.
      const toProxy = ports.filter((one) => one === Number(port)).length;
      assert.ok(proxy.tunnels.length >= 2);
      assert.deepEqual([toProxy, ports.length], [proxy.tunnels.length, 2 * toProxy]);
    });

    for (const NO_PROXY of ['*', '.svc,127.0.0.1'])
      it(`is direct with NO_PROXY=${NO_PROXY}`, async () => {
        set({ HTTPS_PROXY: proxy.url, NO_PROXY });
        assert.deepEqual([await list(), proxy.tunnels.length], ['ok', 0]);
      });

    it('reports an invalid proxy and a refusing one, without the password', async () => {
      const refusing = createServer().on('connect', (_, near: Duplex) =>
        near.on('error', () => {}).end('HTTP/1.1 407 Login Required\r\n\r\n'),
      );
      await once(refusing.listen(0, '127.0.0.1'), 'listening');
      const at = `me:wrong@127.0.0.1:${(refusing.address() as AddressInfo).port}`;
      try {
        set({ HTTPS_PROXY: `socks5://${at}` });
        assert.match(await list(), /^configuration login .*HTTPS_PROXY is not the URL of [\w ]+$/);
        set({ HTTPS_PROXY: at });
        assert.match(await list(), /^network login (?!.*wrong).*407 Login/);
      } finally {
        refusing.close();
      }
    });

    it('names an unknown CA, and takes a renewed one without a restart', async () => {
      const bundle = join(folder, 'bundle');
      set({ AWS_CA_BUNDLE: bundle });
      assert.match(await list(), /^configuration .*AWS_CA_BUNDLE cannot be used: ENOENT/);
      writeFileSync(bundle, loopbackCertificate().ca);
      assert.match(await list(), /^network login \w+: the login at 127\S+ failed: .*certificate/);
      copyFileSync(authority(), bundle);
      assert.equal(await list(), 'ok');
    });

    it('names a login server that fails, is none, or is down', async () => {
      let reply = ok({}, 503);
      const other = await serveHttps(join(folder, 'other.crt'), () => reply);
      set({ AWS_CA_BUNDLE: join(folder, 'other.crt') });
      logInAt(other.origin);
      try {
        assert.match(await list(), /^network login .*has the status 503$/);
        reply = ok('Please log in');
        assert.match(await list(), /^network login UnexpectedReply: .* and the proxy$/);
      } finally {
        await other.close();
      }
      assert.match(await list(), /^network login E(CONNREFUSED|CONNRESET|PIPE): the login at/);
    });

    it('sends no login without TLS', async () => {
      logInAt(proxy.url);
      assert.match(await list(), /^(configuration|identity) login .*https/i);
      assert.deepEqual(ports, []);
    });
  });

/** Each client treats a company's authorities alike, and each one with a proxy its exceptions. */
import assert from 'node:assert/strict';
import dns from 'node:dns';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer as createHttpsServer } from 'node:https';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import { mock } from 'node:test';
import { TLSSocket } from 'node:tls';
import { callerIdentity } from '../../adapters/aws/sts.ts';
import { Network } from '../../adapters/cloud/network.ts';
import { openCluster } from '../../adapters/kubernetes/cluster.ts';
import { proxyOf } from '../../adapters/kubernetes/kubeconfig/proxy.ts';
import { openLog } from '../../adapters/nats/connect.ts';
import { openTls } from '../../adapters/probes/connect.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { certificateChain } from '../../dev/emulators/frrk8s/webhook.ts';
import { openProxy } from '../servers/clouds/proxy.ts';
import { forever } from './nats-words.ts';

const HOST = 'api.cloud.example';
const chain = certificateChain(HOST);
const { cert, key } = chain;
const INFO = { version: '2.15.2', headers: true, max_payload: 1 << 20, tls_required: true };

describe("a company's network", () => {
  const { env } = process;
  const sockets: Socket[] = [];
  const servers: Server[] = [];
  let [folder, httpsPort, natsPort] = ['', 0, 0];
  let proxy: Awaited<ReturnType<typeof openProxy>>;

  async function listen(server: Server): Promise<number> {
    servers.push(server.on('connection', (socket) => sockets.push(socket.on('error', () => {}))));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return (server.address() as AddressInfo).port;
  }

  function greetAsNats(socket: Socket): void {
    socket.write(`INFO ${JSON.stringify(INFO)}\r\n`);
    const secured = new TLSSocket(socket, { isServer: true, cert, key }).on('error', () => {});
    secured.on('data', (chunk) => String(chunk).includes('PING') && secured.write('PONG\r\n'));
  }

  function trust(authority: string): string {
    const file = join(folder, 'ca.crt');
    writeFileSync(file, authority);
    process.env['AWS_CA_BUNDLE'] = file;
    return file;
  }

  before(async () => {
    folder = temporaryFolder();
    const reply = '<GetCallerIdentityResponse></GetCallerIdentityResponse>';
    httpsPort = await listen(createHttpsServer({ cert, key }, (_, answer) => answer.end(reply)));
    natsPort = await listen(createServer(greetAsNats));
  });
  beforeEach(async () => {
    process.env = { HOME: folder };
    proxy = await openProxy();
    // Every name leads to the loopback address, and no resolver is asked.
    const { lookup } = dns;
    mock.method(dns, 'lookup', (_: string, options: object, found: () => void) =>
      lookup('127.0.0.1', options, found),
    );
  });
  afterEach(() => {
    mock.restoreAll();
    process.env = env;
    proxy.close();
  });
  after(() => {
    for (const socket of sockets) socket.destroy();
    for (const server of servers) server.close();
    removeFolder(folder);
  });

  const url = () => `https://${HOST}:${httpsPort}`;

  /** Each connects with the authority, and throws if that fails. */
  const withProxy: Record<string, (authority: string) => Promise<void>> = {
    Kubernetes: async (ca) => {
      const through = proxyOf(url(), undefined, process.env);
      const cluster = openCluster({ server: url(), ca, proxy: through });
      const { status, message } = await cluster.get('/version', forever);
      await cluster.close();
      if (status !== 200) throw new Error(message);
    },
    AWS: (authority) => {
      trust(authority);
      const credentials = { accessKeyId: 'id', secretAccessKey: 'secret' };
      const limits = { requestTimeout: 10_000, connectionTimeout: 10_000 };
      return callerIdentity(
        { region: 'us-east-1', endpoint: url(), credentials, ...limits },
        forever,
      );
    },
    'Azure and Google Cloud': async (authority) => {
      trust(authority);
      const network = new Network();
      const request = { method: 'GET', url: url(), headers: {}, text: undefined };
      await network.send(request, forever).finally(() => network.close());
    },
  };

  const clients: typeof withProxy = {
    ...withProxy,
    NATS: async (authority) => {
      const stop = new AbortController();
      const onFailure = (reason: string) => stop.abort(new Error(reason));
      const options = {
        servers: [`tls://127.0.0.1:${natsPort}`],
        tls: { caFile: trust(authority) },
      };
      const log = await openLog({ ...options, name: 'test', onFailure, signal: stop.signal });
      await log.close();
    },
    'a probe': async (authority) => {
      const probed = createServer((socket) => {
        new TLSSocket(socket, { isServer: true, cert, key }).on('error', () => {});
      });
      const tls = { caFile: trust(authority), serverName: HOST };
      (await openTls('127.0.0.1', await listen(probed), tls, forever, () => {})).destroy();
    },
  };

  for (const [name, connect] of Object.entries(clients))
    it(`${name} trusts the root or the intermediate authority alone, and no other`, async () => {
      await connect(chain.root);
      await connect(chain.intermediate);
      await assert.rejects(connect(chain.sibling), /issuer certificate/);
    });

  const exceptions = {
    'cloud.example': true,
    '.svc, Cloud.Example': true,
    '.cloud.example': true,
    '*.cloud.example': true,
    [HOST]: true,
    '10.0.0.0/8,oud.example': false,
    'cloud.example:1': false,
    '': false,
  };
  for (const [name, connect] of Object.entries(withProxy))
    it(`${name} uses the proxy unless NO_PROXY has the host or a domain of it`, async () => {
      const all = { ...exceptions, [`cloud.example:${httpsPort}`]: true };
      for (const [NO_PROXY, isDirect] of Object.entries(all)) {
        Object.assign(process.env, { HTTPS_PROXY: proxy.url, NO_PROXY });
        const { length } = proxy.tunnels;
        await connect(chain.intermediate);
        assert.equal(proxy.tunnels.length === length, isDirect, `NO_PROXY=${NO_PROXY}`);
      }
    });
});

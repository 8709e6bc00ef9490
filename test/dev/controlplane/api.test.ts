/** The tests' client of the API server. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { RequestListener } from 'node:http';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { type Api, openApi } from '../../../dev/controlplane/api.ts';
import { loopbackCertificate } from '../../../dev/emulators/frrk8s/webhook.ts';

/** Runs `use` with a client of a server that answers with `listener`. */
async function withServer(listener: RequestListener, use: (api: Api, server: Server) => unknown) {
  const { ca, ...pair } = loopbackCertificate();
  const server = createServer({ ...pair, keepAliveTimeout: 0 }, listener);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const api = openApi({ server: `https://127.0.0.1:${port}`, token: '', ca: () => ca }, 50);
  try {
    await use(api, server);
  } finally {
    api.close();
    server.close();
  }
}

describe("the tests' client of the API server", () => {
  it('closes an idle connection before the server does, and waits for slower answers', async () => {
    const slowly: RequestListener = (_, response) =>
      setTimeout(() => response.end('{"kind": "Status"}'), 200);
    await withServer(slowly, async (api, server) => {
      const [[socket], body] = await Promise.all([once(server, 'secureConnection'), api.get('/')]);
      assert.deepEqual(body, { kind: 'Status' });
      await once(socket, 'close');
    });
  });

  it('asks again while the server prepares a kind, but not after a refusal', async () => {
    const statuses = [429, 200, 403, 200];
    const inTurn: RequestListener = (_, response) =>
      response.writeHead(statuses.shift() ?? 500).end('{"items": []}');
    await withServer(inTurn, async (api) => {
      assert.deepEqual(await api.get('/'), { items: [] });
      await assert.rejects(api.get('/'), /GET \/: 403/);
    });
  });
});

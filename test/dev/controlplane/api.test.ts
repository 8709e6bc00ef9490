/** The tests' client of the API server. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { openApi } from '../../../dev/controlplane/api.ts';
import { loopbackCertificate } from '../../../dev/emulators/frrk8s/webhook.ts';

describe("the tests' client of the API server", () => {
  it('closes an idle connection before the server does, and waits for slower answers', async () => {
    const { ca, ...pair } = loopbackCertificate();
    const server = createServer({ ...pair, keepAliveTimeout: 0 }, (_, response) => {
      setTimeout(() => response.end('{"kind": "Status"}'), 200);
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as AddressInfo;
    const api = openApi({ server: `https://127.0.0.1:${port}`, token: '', ca: () => ca }, 50);
    try {
      const [[socket], body] = await Promise.all([once(server, 'secureConnection'), api.get('/')]);
      assert.deepEqual(body, { kind: 'Status' });
      await once(socket, 'close');
    } finally {
      api.close();
      server.close();
    }
  });
});

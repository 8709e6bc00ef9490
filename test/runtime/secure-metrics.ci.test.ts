/** Whom the port for metrics admits, where `ca.crt` has an intermediate authority. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { get } from 'node:https';
import { join } from 'node:path';
import { trusting } from '../../adapters/authorities.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import type { Health } from '../../runtime/health.ts';
import { openSecureMetrics } from '../../runtime/secure-metrics.ts';
import { Authority, type Issued, OPENSSL } from '../chart/authority.ts';
import { lacks } from '../lacks.ts';

const NAME = 'sluice-metrics.sluice.svc';

describe('metrics over TLS, with an intermediate authority', () => {
  let folder = '';
  let server: Health | undefined;
  let root: Authority;
  let monitoring: Authority;
  let own: Issued;

  before(async function () {
    if (!existsSync(OPENSSL)) return lacks(this, 'install the Debian package openssl');
    folder = temporaryFolder();
    root = new Authority(folder, 'company');
    monitoring = new Authority(folder, 'monitoring', 365, root);
    own = monitoring.issue([`DNS:${NAME}`, 'IP:127.0.0.1']);
    await serve(own);
  });

  async function serve(files: Issued): Promise<void> {
    for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content);
    const options = { folder, host: '127.0.0.1', port: 0, checks: () => [] };
    const logger = { info: () => undefined, warn: assert.fail };
    server = await openSecureMetrics({ ...options, minVersion: 'TLSv1.2' }, logger);
  }

  after(async () => {
    await server?.close();
    if (folder !== '') removeFolder(folder);
  });

  /** With and without a name for the server, and with and without the client's authority. */
  function answersTo(authority: Authority): Promise<readonly boolean[]> {
    const files = authority.issue(['DNS:prometheus']);
    const target = { host: '127.0.0.1', port: server?.port, path: '/healthz', agent: false };
    const tries = [NAME, ''].flatMap((servername) =>
      [files['tls.crt'], files['tls.crt'] + files['ca.crt']].map(async (cert) => {
        const login = { cert, key: files['tls.key'], ...trusting(own['ca.crt']) };
        const [response] = await once(get({ ...target, ...login, servername }), 'response').catch(
          () => [],
        );
        return response?.resume().statusCode === 200;
      }),
    );
    return Promise.all(tries);
  }

  it('admit its clients', async () => {
    assert.deepEqual(await answersTo(monitoring), [true, true, true, true]);
  });

  it('refuse the clients of its root, of a sibling, and of a namesake', async () => {
    const siblings = ['shop', 'monitoring'].map((name) => new Authority(folder, name, 365, root));
    for (const other of [root, ...siblings])
      assert.deepEqual(await answersTo(other), [false, false, false, false]);
  });

  it('send the whole chain of ca.crt to a client that knows only the root', async () => {
    const issued = new Authority(folder, 'issuing', 365, monitoring).issue(['IP:127.0.0.1']);
    const client = root.issue(['DNS:prometheus']);
    const files = { ...issued, 'ca.crt': issued['ca.crt'] + own['ca.crt'] + client['ca.crt'] };
    await server?.close();
    await serve(files);
    const login = { cert: client['tls.crt'], key: client['tls.key'], ca: client['ca.crt'] };
    const target = { host: '127.0.0.1', port: server?.port, path: '/healthz', agent: false };
    const [response] = await once(get({ ...target, ...login }), 'response');
    assert.equal(response.resume().statusCode, 200);
  });
});

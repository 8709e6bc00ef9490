/** The server of the webhook of pools on loopback: bad requests, limits, certificates, its end. */
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import type { ClientRequest } from 'node:http';
import { Agent, type RequestOptions } from 'node:https';
import { connect } from 'node:net';
import { join } from 'node:path';
import { mock } from 'node:test';
import { MAX_BODY_BYTES, MAX_ENTRIES } from '../../../cli/pools-webhook/bodies.ts';
import { CertificateFolder, SETTLE_MS } from '../../../adapters/certificate-folder.ts';
import { MAX_CONNECTIONS, WebhookServer } from '../../../cli/pools-webhook/server.ts';
import { egressIPObject } from '../../../dev/cluster/objects.ts';
import { run } from '../../../dev/controlplane/helm.ts';
import { removeFolder, temporaryFolder } from '../../../dev/controlplane/leftovers.ts';
import { freePort } from '../../../dev/controlplane/port.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import {
  loopbackCertificate,
  type ServerCertificate,
} from '../../../dev/emulators/frrk8s/webhook.ts';
import { begin, post, replyTo, reviewOf } from './webhook-client.ts';

const HOUR_MS: number = 3_600_000;
const object: object = egressIPObject('web', ['10.0.9.1']);
const creation: string = reviewOf({ object });

/** The certificate is valid for a day. At each reading of the clock, it is `stepMs` later. */
function issuedIn(hours: number, stepMs: number = 0): ServerCertificate {
  let nowMs = Date.now() + hours * HOUR_MS;
  const clock = mock.method(Date, 'now', () => (nowMs += stepMs));
  const certificate = loopbackCertificate();
  clock.mock.restore();
  return certificate;
}

describe('the server of the webhook of pools', () => {
  const first = loopbackCertificate();
  const second = issuedIn(0.5);
  let path = '';
  let folder: CertificateFolder;
  let server: WebhookServer;
  let target: RequestOptions & { port: number; agent: Agent };

  function mount({ ca, cert, key }: ServerCertificate): void {
    for (const [name, text] of Object.entries({ 'ca.crt': ca, 'tls.crt': cert, 'tls.key': key }))
      writeFileSync(join(path, name), text);
  }

  /** Resolves when the server waits for the body. */
  async function announce(bytes: number): Promise<ClientRequest> {
    const sent = begin(target, { 'content-length': String(bytes), expect: '100-continue' });
    await once(sent, 'continue');
    return sent;
  }

  async function assertServes(body: string = creation): Promise<void> {
    assert.match((await post(target, body)).text, /"allowed":true/);
  }

  beforeEach(async () => {
    path = temporaryFolder();
    mount(first);
    folder = new CertificateFolder(path, { host: 'localhost' });
    server = new WebhookServer(folder.current);
    target = { port: await freePort(), agent: new Agent({ keepAlive: true, ca: first.ca }) };
    await server.listen(target.port, '127.0.0.1');
  });

  afterEach(async () => {
    target.agent.destroy();
    await server.close();
    removeFolder(path);
  });

  const bad: Readonly<Record<string, readonly [string, number, RegExp, RequestOptions?]>> = {
    'another method': ['', 405, /only POST/, { method: 'GET' }],
    'another type': [creation, 415, /application\/json/, { headers: {} }],
    'broken JSON': [creation.slice(0, -1), 400, /must be JSON/],
    'deep JSON': ['['.repeat(101) + ']'.repeat(101), 400, /100 levels/],
    'too many entries': ['['.repeat(MAX_ENTRIES + 1), 413, /at most 600000/],
    'too many bytes': [creation.padEnd(MAX_BODY_BYTES + 1), 413, /at most 4194304/],
    'no review': ['null', 400, /must be an AdmissionReview/],
    'no uid': [reviewOf({ object, uid: 7 }), 400, /request.uid/],
    'no object': [reviewOf({}), 200, /"allowed":false.*request.object/],
    'no old object': [reviewOf({ object, operation: 'UPDATE' }), 200, /false.*request.oldObject/],
    'a real write of a ConfigMap': [
      reviewOf({ object, kind: { kind: 'ConfigMap' } }),
      200,
      /false.*dry run/,
    ],
  };
  for (const [what, [body, status, message, options]] of Object.entries(bad))
    it(`explains a request with ${what}, and goes on`, async () => {
      const reply = await post({ ...target, ...options }, body);
      assert.equal(reply.status, status);
      assert.match(reply.text, message);
      await assertServes();
    });

  it('refuses a body of unknown length', async () => {
    const sent = begin(target, { 'transfer-encoding': 'chunked' }).end(creation);
    assert.equal((await replyTo(sent)).status, 411);
  });

  it('serves the largest body again and again, and counts no entry in a string', async () => {
    const body = reviewOf({ object, name: `"${','.repeat(MAX_ENTRIES)}` }).padEnd(MAX_BODY_BYTES);
    for (let round = 0; round < 3; round++) await assertServes(body);
  });

  it('serves small requests beside large ones that stall, and ends those', async () => {
    const silent = once(connect(target.port, '127.0.0.1').resume(), 'close');
    const stalled = [await announce(MAX_BODY_BYTES), await announce(MAX_BODY_BYTES)].map(replyTo);
    const large = creation.padEnd(100_000);
    assert.equal((await post(target, large)).status, 503);
    await assertServes();
    for (const { status } of await Promise.all(stalled)) assert.equal(status, 408);
    await silent;
    await eventually('their bytes are free', async () => {
      return (await post(target, large)).status === 200;
    });
  });

  it('closes the oldest connection for a new one', async () => {
    const open = (): number => Object.values(target.agent.freeSockets).flat().length;
    await assertServes();
    await eventually('the connection is idle', () => open() === 1);
    const others = Array.from({ length: MAX_CONNECTIONS }, () => connect(target.port, '127.0.0.1'));
    // Idleness alone would close it after two minutes.
    await eventually('the connection is closed', () => open() === 0);
    await assertServes();
    for (const socket of others) socket.destroy();
  });

  it('takes a new certificate after a wait, and ends the connections of the old one', async () => {
    const nowMs = Date.now();
    await assertServes();
    mount(second);
    const changes = [0, SETTLE_MS - 1, SETTLE_MS, SETTLE_MS].map((ms) => folder.reload(nowMs + ms));
    assert.deepEqual(changes, [false, false, true, false]);
    server.use(folder.current);
    assert.equal((await post(target, creation)).connection, 'close');
    await assert.rejects(post(target, creation), /certificate/);
    assert.equal((await post({ port: target.port, ca: second.ca }, creation)).status, 200);
  });

  const unusable: Readonly<Record<string, readonly [ServerCertificate, RegExp]>> = {
    'is empty': [{ ...second, cert: '' }, /tls.crt has no certificate/],
    'has half a chain': [{ ...second, cert: second.cert + second.ca.slice(0, 200) }, /tls.crt is/],
    'has half a key': [{ ...second, key: second.key.slice(0, 80) }, /tls.key is not usable/],
    'has the old key': [{ ...second, key: first.key }, /not the key/],
    'has another name': [loopbackCertificate('other'), /lacks the DNS name localhost/],
    'has expired': [issuedIn(-48), /expired at/],
    'is not yet valid': [issuedIn(48), /begins at/],
  };
  for (const [what, [files, message]] of Object.entries(unusable))
    it(`keeps its certificate if the new one ${what}`, () => {
      mount(files);
      for (const ms of [0, SETTLE_MS]) assert.throws(() => folder.reload(Date.now() + ms), message);
      assert.equal(folder.current.files.cert, first.cert);
    });

  it('is not ready with an expired certificate, and then takes a new one at once', () => {
    const { expiresMs } = folder.current;
    assert.equal(server.notReadyReason(expiresMs), '');
    assert.match(server.notReadyReason(expiresMs + 1), /expired/);
    mount(second);
    assert.ok(folder.reload(expiresMs + 1));
  });

  it('counts the end of its own authority, and of no other', () => {
    const files = issuedIn(-3, HOUR_MS);
    mount({ ...files, ca: issuedIn(-48).ca + files.ca });
    const { expiresMs } = new CertificateFolder(path, { host: 'localhost' }).current;
    assert.equal(expiresMs, new X509Certificate(files.cert).validToDate.getTime() - HOUR_MS);
  });

  it('sends clients away before its end, and finishes a request that has begun', async () => {
    assert.equal((await post(target, creation)).connection, 'keep-alive');
    server.drain();
    assert.match(server.notReadyReason(Date.now()), /stopping/);
    assert.equal((await post(target, creation)).connection, 'close');
    const sent = await announce(creation.length);
    const [, { text }] = await Promise.all([server.close(), replyTo(sent.end(creation))]);
    assert.match(text, /"allowed":true/);
  });

  it('says why it cannot start', async () => {
    const program = ['cli/pools-webhook/main.ts', '--address=127.0.0.1', `--certificates=${path}`];
    const cases: readonly (readonly [readonly string[], RegExp])[] = [
      [['--host=localhost', '--port=0'], /--port must be a whole number from 1 to 65535/],
      [['--host=other'], /lacks the DNS name other/],
    ];
    for (const [args, message] of cases) {
      const { status, out } = await run(process.execPath, [...program, ...args]);
      assert.equal(status, 64);
      assert.match(out, message);
    }
  });
});

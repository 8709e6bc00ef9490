/** A connection that must be encrypted is encrypted, or fails. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { TLSSocket } from 'node:tls';
import { openLog } from '../../../adapters/nats/connect.ts';
import { Failure } from '../../../cli/shared/failure.ts';
import { checkFiles } from '../../../cli/shared/login.ts';
import { finish, start } from '../../cli/process.ts';
import { loopbackCertificate } from '../../../dev/emulators/frrk8s/webhook.ts';

const login = { NATS_USER: 'sre', NATS_PASSWORD: 'hunter2' };

/** Starts the protocol of NATS, rejects every login, and records what it received. */
class Listener {
  readonly #server: Server;
  /** What it received in plain text, and inside of TLS. */
  readonly received = { plain: '', encrypted: '' };

  constructor(certificate?: { readonly cert: string; readonly key: string }) {
    const info = { version: '2.15.2', headers: true, max_payload: 1 << 20, proto: 1 };
    this.#server = createServer((socket) => {
      socket.on('error', () => {});
      const tls = certificate === undefined ? {} : { tls_required: true };
      socket.write(`INFO ${JSON.stringify({ ...info, ...tls })}\r\n`);
      if (certificate === undefined) return this.#receive(socket, 'plain');
      const secured = new TLSSocket(socket, { isServer: true, ...certificate });
      this.#receive(secured, 'encrypted');
    });
  }

  #receive(socket: Socket, how: 'plain' | 'encrypted'): void {
    socket.on('error', () => {});
    socket.on('data', (chunk) => {
      this.received[how] += String(chunk);
      if (String(chunk).includes('CONNECT')) socket.end("-ERR 'Authorization Violation'\r\n");
    });
  }

  /** The address for TLS. */
  async open(): Promise<string> {
    this.#server.listen(0, '127.0.0.1');
    await once(this.#server, 'listening');
    return `tls://localhost:${(this.#server.address() as AddressInfo).port}`;
  }

  close(): void {
    this.#server.close();
  }
}

describe('a tls:// address of NATS without a CA file', () => {
  const { ca, ...certificate } = loopbackCertificate();
  let listener: Listener;
  const open = (given?: typeof certificate): Promise<string> => {
    listener = new Listener(given);
    return listener.open();
  };
  afterEach(() => listener.close());

  it('sends nothing to a server without TLS, and reports it', async () => {
    const url = await open();
    const { code, err } = await finish(start(['status', '--server', url], login));
    assert.equal(code, 69);
    assert.match(err, /TLS is required, but the server does not offer it/);
    assert.deepEqual(listener.received, { plain: '', encrypted: '' });
  });

  it('stops a service at a server without TLS, and logs why', async () => {
    const url = await open();
    const env = { NATS_URL: url, SLUICE_HEALTH_PORT: '0', ...login };
    const service = spawn(process.execPath, ['services/assigner/main.ts'], { env });
    const { code, out } = await finish(service);
    assert.equal(code, 1);
    assert.match(out, /TLS is required, but the server does not offer it/);
    assert.deepEqual(listener.received, { plain: '', encrypted: '' });
  });

  it('rejects a certificate of an unknown authority, and reports it', async () => {
    const url = await open(certificate);
    const stop = new AbortController();
    const reasons: string[] = [];
    const onFailure = (reason: string): void => {
      reasons.push(reason);
      stop.abort();
    };
    const to = { servers: [url], name: 'test', user: 'sre', password: 'hunter2' };
    await assert.rejects(openLog({ ...to, onFailure, signal: stop.signal }));
    assert.match(reasons.join(), /certificate/);
    assert.deepEqual(listener.received, { plain: '', encrypted: '' });
  });

  it('trusts the authorities of the system and encrypts the login', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'sluice-tls-'));
    const file = join(folder, 'ca.pem');
    writeFileSync(file, ca);
    const url = await open(certificate);
    const env = { SSL_CERT_FILE: file, ...login };
    const { err } = await finish(start(['status', '--server', url], env));
    rmSync(folder, { recursive: true });
    assert.match(err, /refused the login/);
    assert.match(listener.received.encrypted, /"pass":"hunter2"/);
    assert.equal(listener.received.plain, '');
  });
});

describe('a missing file of the NATS login', () => {
  it('is named by the CLI', async () => {
    const { code, err } = await finish(
      start(['status', '--server', '127.0.0.1'], { NATS_CA: '/nope' }),
    );
    assert.deepEqual([code, err], [64, 'sluice: NATS_CA=/nope: no such file\n']);
  });

  for (const variable of ['NATS_CERT', 'NATS_KEY', 'NATS_CREDS'])
    it(`is rejected in ${variable}`, () => {
      const check = (): void => checkFiles({ [variable]: '/nope' });
      assert.throws(check, new Failure(64, `${variable}=/nope: no such file`));
    });
});

/** The program `sluice` without a server: help, wrong usage, and nobody there. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { finish, start } from './process.ts';

/** A port where nobody listens. */
async function closedPort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as { port: number };
  server.close();
  return port;
}

describe('sluice without a server', () => {
  it('reports a failed connection, and what to do', async () => {
    const url = `nats://127.0.0.1:${await closedPort()}`;
    const { code, err, out } = await finish(start(['status', '--server', url], {}));
    assert.deepEqual([code, out], [69, '']);
    assert.equal(
      err,
      `sluice: cannot reach NATS at ${url} (connection refused). Without --server and NATS_URL, ` +
        'sluice finds NATS in the cluster of your kubeconfig\n',
    );
  });

  it('repeats a failed connection only a few times', async () => {
    let attempts = 0;
    const server = createServer((socket) => {
      attempts++;
      socket.destroy();
    }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { port } = server.address() as { port: number };
    const { code } = await finish(start(['status', '--server', `127.0.0.1:${port}`], {}));
    server.close();
    assert.equal(code, 69);
    assert.ok(attempts >= 1 && attempts <= 6, `${attempts} attempts`);
  });

  it('gives up after two seconds on a silent server', async () => {
    const mute = createServer(() => {}).listen(0, '127.0.0.1');
    await once(mute, 'listening');
    const { port } = mute.address() as { port: number };
    const { code, err } = await finish(start(['tail', '--server', `127.0.0.1:${port}`], {}));
    mute.close();
    assert.equal(code, 69);
    assert.match(err, /\(no answer within 2 s\)/);
  });

  it('prints its help on stdout without a command', async () => {
    const { code, out } = await finish(start([], {}));
    assert.equal(code, 0);
    assert.match(out, /^Usage: sluice/);
    assert.match(out, /^Examples:$/m);
    assert.match(out, /^Read the event log:\n {2}tail /m);
    assert.doesNotMatch(out, /^Commands:$/m);
  });

  for (const command of ['tail', 'status', 'why', 'rehearse']) {
    it(`has examples in the help of ${command}`, async () => {
      const { code, out } = await finish(start([command, '--help'], {}));
      assert.equal(code, 0);
      assert.match(out, new RegExp(`^Examples:\\n {2}sluice ${command}`, 'm'));
    });
  }

  const misuses = [
    ['statsu'],
    ['why'],
    ['status', '-o', 'xml'],
    ['tail', 'pod/x'],
    ['tail', '--since', 'x'],
  ];
  for (const args of misuses) {
    it(`prints its usage when called with "${args.join(' ')}"`, async () => {
      const { code, err, out } = await finish(start(args, {}));
      assert.deepEqual([code, out], [64, '']);
      assert.match(err, /^sluice: /);
    });
  }
});

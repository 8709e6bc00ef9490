/** What the kubelet and Prometheus see of a service. */
import assert from 'node:assert/strict';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { openClock } from '../../adapters/clock.ts';
import type { Check } from '../../core/service.ts';
import { type Health, openHealth } from '../../runtime/health.ts';

describe('the health server', () => {
  let checks: Check[];
  let health: Health;
  let scraped: () => Promise<{ contentType: string; text: string }>;
  const ask = (path: string, init: RequestInit = {}): Promise<Response> =>
    fetch(`http://127.0.0.1:${health.port}${path}`, init);

  beforeEach(async () => {
    checks = [
      { name: 'nats', ok: true, state: 'connected' },
      { name: 'caught up', ok: true, state: 'yes' },
    ];
    scraped = async () => ({
      contentType: 'text/plain; version=0.0.4',
      text: 'sluice_turns_total 1\n',
    });
    const options = { port: 0, host: '127.0.0.1', checks: () => checks, metrics: () => scraped() };
    health = await openHealth(options);
  });

  afterEach(() => health.close());

  it('has the checks as JSON for a client that asks for it', async () => {
    checks = [{ name: 'nats', ok: false, state: 'two\n- lines' }];
    const response = await ask('/readyz', { headers: { accept: 'application/json' } });
    assert.equal(response.status, 503);
    assert.deepEqual(await response.json(), { checks });
  });

  it('is ready when all checks pass, and lists them', async () => {
    const response = await ask('/readyz?verbose');
    assert.equal(response.status, 200);
    assert.equal(await response.text(), 'ready\n+ nats: connected\n+ caught up: yes\n');
  });

  it('is not ready when one check fails, and names it', async () => {
    checks[1] = { name: 'caught up', ok: false, state: 'no, 12 behind' };
    const response = await ask('/readyz');
    assert.equal(response.status, 503);
    assert.equal(
      await response.text(),
      'not ready\n+ nats: connected\n- caught up: no, 12 behind\n',
    );
  });

  it('is alive although it is not ready', async () => {
    checks[0] = { name: 'nats', ok: false, state: 'disconnected' };
    assert.equal((await ask('/healthz')).status, 200);
    assert.equal((await ask('/readyz', { method: 'HEAD' })).status, 503);
  });

  it('serves the metrics with their content type', async () => {
    const response = await ask('/metrics');
    assert.equal(response.headers.get('content-type'), 'text/plain; version=0.0.4');
    assert.equal(await response.text(), 'sluice_turns_total 1\n');
  });

  it('survives an error while it collects the metrics', async () => {
    scraped = () => Promise.reject(new Error('no numbers today'));
    const response = await ask('/metrics');
    assert.equal(response.status, 500);
    assert.match(await response.text(), /no numbers today/);
    assert.equal((await ask('/healthz')).status, 200);
  });

  it('rejects other paths and methods', async () => {
    assert.equal((await ask('/')).status, 404);
    assert.equal((await ask('/readyz', { method: 'POST', body: 'x' })).status, 405);
  });

  describe('with a limit of 200 ms per request', () => {
    const page = 'x'.repeat(50_000_000);
    let client: Socket;
    const send = async (text: string): Promise<void> => {
      const metrics = async () => ({ contentType: 'text/plain', text: page });
      const options = { port: 0, host: '127.0.0.1', checks: () => [], metrics, limitMs: 200 };
      await health.close();
      health = await openHealth(options);
      client = connect(health.port, '127.0.0.1').on('error', () => {});
      client.write(text);
    };
    afterEach(() => client.destroy());

    const unfinished = {
      'says nothing': '',
      'sends half of its headers': 'GET /healthz HTTP/1.1\r\nhost: x\r\n',
      'sends half of its body': 'GET / HTTP/1.1\r\nhost: x\r\ncontent-length: 9\r\n\r\nhalf',
    };
    for (const [what, text] of Object.entries(unfinished))
      it(`cuts off a client that ${what}`, async () => {
        const options = { port: 0, host: '127.0.0.1', checks: () => [], limitMs: 3_600_000 };
        const usual = await openHealth(options);
        const earlier = connect(usual.port, '127.0.0.1').on('error', () => {});
        try {
          earlier.write(text);
          await send(text);
          const first = await Promise.race([
            once(earlier.resume(), 'close').then(() => 'a longer limit'),
            once(client.resume(), 'close').then(() => 'this limit'),
          ]);
          assert.equal(first, 'this limit');
        } finally {
          earlier.destroy();
          await usual.close();
        }
      });

    it('cuts off a client that stops reading the answer', async () => {
      const closed = Promise.withResolvers();
      const onAccepted = (message: unknown) =>
        (message as { socket: Socket }).socket.once('close', closed.resolve);
      subscribe('net.server.socket', onAccepted);
      await send('GET /metrics HTTP/1.1\r\nhost: x\r\n\r\n');
      await closed.promise;
      unsubscribe('net.server.socket', onAccepted);
      let bytes = 0;
      client.on('data', (chunk) => (bytes += chunk.length));
      await once(client, 'close');
      assert.ok(bytes < page.length, `${bytes} bytes`);
    });
  });

  it('fails to start if its port is in use', async () => {
    const again = openHealth({ port: health.port, host: '127.0.0.1', checks: () => [] });
    await assert.rejects(again, { code: 'EADDRINUSE' });
  });
});

describe('the clock', () => {
  const clock = openClock();

  it('sleeps for the given time', async () => {
    const startedMs = clock.nowMs();
    await clock.sleep(30, new AbortController().signal);
    const tookMs = clock.nowMs() - startedMs;
    assert.ok(tookMs >= 28, `${tookMs} ms`);
  });

  it('wakes up at once when it is aborted', async () => {
    const stop = new AbortController();
    const asleep = clock.sleep(3_000_000_000, stop.signal);
    setImmediate(() => stop.abort());
    await asleep;
    await clock.sleep(3_000_000_000, stop.signal);
  });

  it('leaves no listener on the signal', async () => {
    const { signal } = new AbortController();
    let listeners = 0;
    const add = signal.addEventListener.bind(signal);
    const remove = signal.removeEventListener.bind(signal);
    signal.addEventListener = (...all: Parameters<typeof add>) => ((listeners += 1), add(...all));
    signal.removeEventListener = (...all: Parameters<typeof remove>) => (
      (listeners -= 1), remove(...all)
    );
    await clock.sleep(1, signal);
    assert.equal(listeners, 0);
  });

  it('runs other callbacks when it yields to the event loop', async () => {
    let others = 0;
    setImmediate(() => (others += 1));
    await clock.yieldToEventLoop();
    assert.equal(others, 1);
  });
});

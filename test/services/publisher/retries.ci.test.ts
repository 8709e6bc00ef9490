/** Writes that keep failing are retried at least every 30 s and do not delay others. */
import assert from 'node:assert/strict';
import type { Item } from '../../../core/events/fact.ts';
import type { KubeAnswer, KubeRequest } from '../../../core/ports.ts';
import { wayOf } from '../../../core/ways.ts';
import { ClusterModel } from './cluster-model.ts';
import { answer, PublisherHarness } from './harness.ts';
import { decided, item, nodeSeen } from './egress-bench.ts';

const MANY = 1_000;

/** The publisher with EgressIPs on the nodes n1 and n2. */
class SlowServer extends PublisherHarness {
  readonly attempts: { readonly atMs: number; readonly path: string }[] = [];

  constructor(statusSubresource = false) {
    const model = new ClusterModel();
    model.statusSubresource = statusSubresource;
    super(model, { way: wayOf('ask'), quietMs: 500 });
    for (const name of ['n1', 'n2']) this.receive('watcher', nodeSeen(name));
    this.answerAll(() => undefined);
  }

  /** Requests get this answer after `slowMs`, or are served after 5 ms. */
  answerAll(refusalOf: (request: KubeRequest) => KubeAnswer | undefined, slowMs = 5): void {
    this.fault = refusalOf;
    this.latencyMs = (request) => {
      this.attempts.push({ atMs: this.nowMs, path: request.path });
      return refusalOf(request) === undefined ? 5 : slowMs;
    };
  }

  place(name: string, items: readonly Item[], cloud = false): void {
    const spec = items.map(({ egressIP }) => egressIP);
    this.model.ask(name, spec);
    const uid = this.model.egressIP(name)?.uid ?? '';
    this.receive('assigner', decided(name, uid, items, cloud));
  }

  /** 1,000 EgressIPs broken-0, broken-1, … on a node. */
  placeBroken(node: string, cloud = false): void {
    for (let index = 0; index < MANY; index++)
      this.place(`broken-${index}`, [item(`10.0.${index >> 8}.${index & 255}`, node)], cloud);
  }

  hasOn(name: string, node: string): boolean {
    return this.model.egressIP(name)?.items[0]?.node === node;
  }

  /** Moves the EgressIP `healthy` three times; each move must take less than 500 ms. */
  async moveHealthy(before: (node: string) => void = () => undefined): Promise<void> {
    this.place('healthy', [item('10.9.0.1', 'n1')]);
    await this.until(() => this.hasOn('healthy', 'n1'), 60_000);
    for (const node of ['n2', 'n1', 'n2']) {
      await this.pass(5_000);
      before(node);
      this.place('healthy', [item('10.9.0.1', node)]);
      const tookMs = await this.until(() => this.hasOn('healthy', node), 60_000);
      assert.ok(tookMs < 500, `moved after ${tookMs} ms`);
    }
  }
}

const DOWN = answer(500, {}, 'failed calling webhook "x.example.com": connection refused');
const DENIED = answer(403, {}, "ValidatingAdmissionPolicy 'freeze' denied request: until Monday");

describe('an EgressIP whose writes succeed', function () {
  for (const [how, afterMs] of [
    ['at once', 5],
    ['after 10 s', 10_000],
  ] as const)
    it(`moves within 500 ms while the writes of 1,000 others fail ${how}`, async () => {
      const server = new SlowServer();
      server.answerAll(({ path }) => (path.includes('/broken-') ? DOWN : undefined), afterMs);
      server.placeBroken('n1');
      const tried = (): number => new Set(server.attempts.map(({ path }) => path)).size;
      await server.until(() => tried() >= MANY, 3_600_000);
      // They share the node that is lost each time.
      await server.moveHealthy((node) => server.placeBroken(node));
    });

  it('moves within 500 ms while the marks of 1,000 others are refused after 10 s', async () => {
    const server = new SlowServer(true);
    // Webhooks for `egressips` are not called for `egressips/status`.
    const isRefused = ({ path }: KubeRequest): boolean =>
      path.includes('/broken-') && !path.includes('/status');
    server.answerAll((request) => (isRefused(request) ? DOWN : undefined), 10_000);
    server.placeBroken('n1');
    await server.until(() => server.hasOn(`broken-${MANY - 1}`, 'n1'), 3_600_000);
    await server.pass(60_000);
    await server.moveHealthy();
    server.answerAll(() => undefined);
    await server.pass(300_000);
    assert.equal(server.state.egressIPCounters.restored, 0, 'a late mark is not a restoration');
  });

  it('gets its CloudPrivateIPConfig within 500 ms while 1,000 others are refused', async () => {
    const server = new SlowServer();
    const isRefused = ({ body }: KubeRequest): boolean =>
      JSON.stringify(body ?? '').includes('"broken-');
    server.answerAll((request) => (isRefused(request) ? DOWN : undefined), 10_000);
    server.placeBroken('n1', true);
    await server.pass(1_200_000);
    server.place('healthy', [item('10.9.0.1', 'n1')], true);
    const tookMs = await server.until(
      () => server.model.cloudConfig('10.9.0.1') !== undefined,
      60_000,
    );
    assert.ok(tookMs < 500, `requested after ${tookMs} ms`);
  });
});

describe('a slow webhook on 1,000 EgressIPs that have never failed', function () {
  /** Admission does not apply to reads. */
  const isAdmitted = ({ method, path, body }: KubeRequest): boolean =>
    method !== 'GET' && /\/broken-|"broken-/.test(path + JSON.stringify(body));

  for (const [how, afterMs, refusal] of [
    ['fails after 10 s', 10_000, DOWN],
    ['accepts after 3 s', 3_000, undefined],
    ['accepts after 500 ms', 500, undefined],
  ] as const)
    it(`delays the move of one behind them by less than 2 s if it ${how}`, async () => {
      const server = new SlowServer();
      server.placeBroken('n1');
      server.place('healthy', [item('10.9.0.1', 'n1')]);
      await server.until(() => server.hasOn('healthy', 'n1'), 60_000);
      server.fault = (request) => (isAdmitted(request) ? refusal : undefined);
      server.latencyMs = (request) => (isAdmitted(request) ? afterMs : 5);
      server.placeBroken('n2');
      server.place('healthy', [item('10.9.0.1', 'n2')]);
      const tookMs = await server.until(() => server.hasOn('healthy', 'n2'), 120_000);
      assert.ok(tookMs < 2_000, `moved after ${tookMs} ms`);
    });

  it('does not delay a move once their writes are known to be slow, and they follow', async () => {
    const server = new SlowServer();
    const moveAll = (node: string): void => {
      server.placeBroken(node);
      server.place('healthy', [item('10.9.0.1', node)]);
    };
    const areOn = (node: string): boolean => server.hasOn(`broken-${MANY - 1}`, node);
    server.latencyMs = (request) => (isAdmitted(request) ? 3_000 : 5);
    moveAll('n1');
    await server.pass(30_000);
    assert.ok(areOn('n1'));
    moveAll('n2');
    const tookMs = await server.until(() => server.hasOn('healthy', 'n2'), 120_000);
    assert.ok(tookMs < 50, `moved after ${tookMs} ms`);
    await server.pass(30_000);
    assert.ok(areOn('n2'));
  });

  for (const cloud of [false, true])
    it(`delays the first ${cloud ? 'cloud request' : 'status'} by less than 2 s`, async () => {
      const server = new SlowServer();
      const kind = cloud ? '/cloudprivateipconfigs' : '/egressips';
      const isSlow = (request: KubeRequest): boolean =>
        request.path.includes(kind) && isAdmitted(request);
      server.answerAll((request) => (isSlow(request) ? DOWN : undefined), 10_000);
      server.placeBroken('n1', cloud);
      server.place('healthy', [item('10.9.0.1', 'n1')], cloud);
      const isWritten = (): boolean =>
        cloud ? server.model.cloudConfig('10.9.0.1') !== undefined : server.hasOn('healthy', 'n1');
      const tookMs = await server.until(isWritten, 120_000);
      assert.ok(tookMs < 2_000, `written after ${tookMs} ms`);
    });
});

describe('a write that is refused', () => {
  it('is retried soon, then at least every 30 s, until it succeeds', async () => {
    const server = new SlowServer();
    server.place('web', [item('10.0.0.1', 'n1')]);
    await server.until(() => server.hasOn('web', 'n1'), 1_000);
    await server.pass(60_000);
    server.answerAll(({ path }) => (path.includes('/egressips/web') ? DENIED : undefined));
    server.attempts.length = 0;
    server.place('web', [item('10.0.0.1', 'n2')]);
    await server.pass(600_000);
    const times = server.attempts
      .filter(({ path }) => path.includes('/egressips/web'))
      .map((a) => a.atMs);
    const pauses = times.slice(1).map((atMs, index) => atMs - (times[index] ?? 0));
    assert.ok((pauses[0] ?? Infinity) < 500, `again after ${pauses[0]} ms`);
    assert.ok(Math.max(...pauses) <= 30_010, `as late as ${Math.max(...pauses)} ms after the last`);
    assert.ok(times.length < 40, `${times.length} attempts in ten minutes`);
    server.answerAll(() => undefined);
    assert.ok((await server.until(() => server.hasOn('web', 'n2'), 60_000)) <= 30_010);
  });
});

describe('1,000 EgressIPs whose writes have failed, and that lose their node', function () {
  async function failing(): Promise<SlowServer> {
    const server = new SlowServer();
    server.answerAll(({ path }) => (path.includes('/egressips/broken-') ? DOWN : undefined));
    server.placeBroken('n1');
    await server.pass(90_000);
    return server;
  }

  it('are tried again within 30 s, and not all at once, while they keep failing', async () => {
    const server = await failing();
    const tried = (): number =>
      new Set(server.attempts.map(({ path }) => path).filter((one) => one.includes('/broken-')))
        .size;
    // Until each has just failed once more.
    server.attempts.length = 0;
    await server.until(() => tried() === MANY, 30_000);
    await server.pass(100);
    server.attempts.length = 0;
    server.placeBroken('n2');
    await server.pass(500);
    assert.ok(tried() > 0 && tried() < 100, `${tried()} were tried in 500 ms`);
    await server.pass(29_500);
    assert.equal(tried(), MANY);
  });

  it('are all tried at once if no write has failed for a second', async () => {
    const server = await failing();
    server.answerAll(() => undefined);
    await server.pass(1_500);
    server.placeBroken('n2');
    await server.pass(1_000);
    for (let index = 0; index < MANY; index++) assert.ok(server.hasOn(`broken-${index}`, 'n2'));
  });
});

describe('slow writes', function () {
  it('get no more slots while reads are slow, too', async () => {
    const server = new SlowServer();
    const moveAll = (node: string): void => {
      for (let n = 0; n < 200; n++) server.place(`web-${n}`, [item(`10.0.0.${n}`, node)]);
    };
    moveAll('n1');
    await server.pass(5_000);
    let most = 0;
    server.latencyMs = () => {
      most = Math.max(
        most,
        server.pending.filter(({ request }) => request.method !== 'GET').length,
      );
      return 1_500;
    };
    moveAll('n2');
    await server.until(() => server.hasOn('web-199', 'n2'), 60_000);
    assert.ok(server.hasOn('web-199', 'n2'));
    assert.equal(most, 16);
  });

  it('get no more slots after a 429', async () => {
    const server = new SlowServer();
    const moveAll = (node: string): void => {
      for (let n = 0; n < 60; n++) server.place(`web-${n}`, [item(`10.0.0.${n}`, node)]);
    };
    moveAll('n1');
    await server.pass(5_000);
    server.answerAll(() => answer(429, {}, 'too many requests'));
    server.place('web-0', [item('10.0.0.0', 'n2')]);
    await server.pass(100);
    server.answerAll(() => answer(429, {}, 'too many requests'), 10_000);
    server.attempts.length = 0;
    moveAll('n2');
    await server.pass(8_000);
    assert.equal(server.attempts.filter(({ path }) => /web-[1-9]/.test(path)).length, 16);
  });
});

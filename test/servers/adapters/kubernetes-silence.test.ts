/** Connections to the Kubernetes API that stay open and deliver nothing. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { openCluster } from '../../../adapters/kubernetes/cluster.ts';
import { pluginLogin } from '../../../adapters/kubernetes/kubeconfig/plugin.ts';
import { kubeconfig } from '../../../adapters/kubernetes/kubeconfig.ts';
import { timingOf } from '../../../adapters/kubernetes/options.ts';
import { NODES } from '../../../core/kinds.ts';
import type { KubeRequest } from '../../../core/ports.ts';
import { startControlPlane } from '../../../dev/controlplane/controlplane.ts';
import {
  brief,
  closeSettings,
  egressIPs,
  setting,
  watching,
} from '../../adapters/kubernetes-setting.ts';

const { signal } = new AbortController();
const patch: KubeRequest = {
  method: 'PATCH',
  path: `${egressIPs}/web`,
  contentType: 'application/merge-patch+json',
  body: {},
};

describe('a silent Kubernetes API', () => {
  afterEach(closeSettings);

  it('has less than 5 s for a write and 15 s for a watch, which it ends before that', () => {
    const { answerMs, silenceMs, watchSeconds } = timingOf({});
    assert.ok(answerMs < 5_000 && silenceMs < 15_000 && 2_000 * watchSeconds < silenceMs);
  });

  it('fails a write once, and gives later attempts time for a webhook', async () => {
    const { api, cluster } = await setting({ answerMs: 300 });
    assert.equal((await cluster.request(patch, signal)).message, 'no answer within 300 ms');
    await (await api.next()).dropped();
    assert.equal(api.unanswered, 0);
    for (const webhookMs of [0, 400]) {
      const answer = cluster.request(patch, signal);
      const exchange = await api.next();
      await sleep(webhookMs);
      exchange.json(200, {});
      assert.equal((await answer).status, 200);
      await exchange.dropped();
    }
  });

  it('is asked again for a read whose answer stops halfway', async () => {
    const { api, cluster } = await setting({ answerMs: 300 });
    const listed = cluster.list(egressIPs, signal);
    (await api.next()).open().write('{"items":[');
    (await api.next()).list('10', []);
    assert.deepEqual(await listed, []);
  });

  it('makes watches continue on a new connection, without a list or a report', async () => {
    const here = await watching({ answerMs: 300 });
    await here.cluster.request(patch, signal);
    await here.api.next();
    await here.watch.dropped();
    assert.equal((await here.api.next()).query.get('resourceVersion'), '10');
    assert.deepEqual(here.troubles, []);
  });

  it('ends a list whose pages never end', async () => {
    const { api, cluster } = await setting({ listMs: 0 });
    const listed = cluster.list(egressIPs, signal);
    (await api.next()).list('10', [], 'more');
    await assert.rejects(listed, /no last page within 0 ms/);
  });

  it('does not wait for ever for credentials', async () => {
    const { cluster } = await setting({
      deadlineMs: 50,
      authorization: () => new Promise(() => {}),
    });
    assert.equal((await cluster.get('/readyz', signal)).message, 'no answer within 50 ms');
    const plugin = pluginLogin({ name: 'u', exec: { command: 'sleep', args: ['60'] } }, {}, 50);
    await assert.rejects(plugin(false), /sleep returned no credential within 0.05 s/);
  });
});

interface Relay {
  readonly url: string;
  /** The open connections deliver nothing from now on; new ones work. */
  silence(): void;
  close(): void;
}

async function relayTo(url: string): Promise<Relay> {
  const sockets: Socket[] = [];
  const server = createServer((near) => {
    const far = connect(Number(new URL(url).port), '127.0.0.1');
    for (const socket of [near, far]) sockets.push(socket.on('error', () => {}));
    near.pipe(far).pipe(near);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    url: `https://127.0.0.1:${(server.address() as AddressInfo).port}`,
    silence: () => sockets.forEach((socket) => void socket.unpipe()),
    close: () => {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}

describe('a real API server whose open connections fall silent', () => {
  it('costs one write, whatever the size of the pool, and no list', async () => {
    const plane = await startControlPlane();
    const relay = await relayTo(plane.server);
    const timing = { answerMs: 4_000, watchSeconds: 1, silenceMs: 5_000 };
    const cluster = openCluster({
      ...(await kubeconfig(plane.kubeconfig)),
      ...timing,
      server: relay.url,
    });
    const create = (name: string): Promise<unknown> =>
      plane.api.apply({ apiVersion: 'v1', kind: 'Node', metadata: { name } });
    const write = async (name: string): Promise<number> =>
      (await cluster.request({ ...patch, path: `${NODES}/${name}` }, signal)).status;
    try {
      await Promise.all(['a', 'b', 'c'].map(create));
      // Fills the pool. A path that was slow once gets its own connection, so each is used once.
      for (let round = 0, statuses = [0]; statuses.includes(0); round++)
        statuses = await Promise.all(['x', 'y', 'z'].map((name) => write(`${name}${round}`)));
      // A connection returns to the pool one turn of the event loop after its answer.
      await nextTurn();
      relay.silence();
      assert.deepEqual([await write('a'), await write('b'), await write('a')], [0, 200, 200]);
      const watch = cluster.watch(NODES, signal)[Symbol.asyncIterator]();
      const next = async (): Promise<string> => brief((await watch.next()).value).join();
      assert.equal(await next(), 'Listed 3');
      await create('d');
      assert.match(await next(), /^Put d/);
      relay.silence();
      await create('e');
      assert.match(await next(), /^Put e/);
      assert.equal(await write('c'), 200);
    } finally {
      await cluster.close();
      relay.close();
      await plane.stop();
    }
  });
});

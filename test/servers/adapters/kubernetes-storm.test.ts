/** A watch misses nothing while a real kube-apiserver is killed and frozen. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { type OpenCluster, openCluster } from '../../../adapters/kubernetes/cluster.ts';
import type { KubeObject, KubeRequest, WatchEvent } from '../../../core/ports.ts';
import { type ControlPlane, startControlPlane } from '../../../dev/controlplane/controlplane.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { egressIPs } from '../../adapters/kubernetes-setting.ts';

const patient = new AbortController().signal;

/** What a reader knows: uid to version. */
class Store {
  readonly objects = new Map<string, string>();
  readonly seen = { Replaced: 0, Upserted: 0, Deleted: 0, NotServed: 0 };

  take(event: WatchEvent): void {
    this.seen[event.kind] += 1;
    if (event.kind === 'Replaced') this.objects.clear();
    if (event.kind === 'Replaced') for (const object of event.objects) this.put(object);
    if (event.kind === 'Upserted') this.put(event.object);
    if (event.kind === 'Deleted') this.objects.delete(event.uid);
  }

  put({ metadata }: KubeObject): void {
    this.objects.set(metadata.uid, `${metadata.name} ${metadata.resourceVersion}`);
  }
}

/** Changes its 35 EgressIPs one after the other, even if a write fails; 105 times at least. */
async function writer(cluster: OpenCluster, id: number, signal: AbortSignal): Promise<number> {
  let written = 0;
  for (let round = 0; !signal.aborted || written < 105; round += 1) {
    const name = `eip-${id}-${round % 35}`;
    const answer = await cluster.request(change(name, round), patient);
    if (answer.status >= 200 && answer.status < 300) written += 1;
    else if (answer.status === 0 || answer.status >= 429) await sleep(50);
    await sleep(4);
  }
  return written;
}

/** First each is created; later one in nine is deleted, and then is created again. */
function change(name: string, round: number): KubeRequest {
  const path = `${egressIPs}/${name}`;
  const json = 'application/json';
  if (round >= 35 && round % 9 === 0)
    return { method: 'DELETE', path, contentType: json, body: {} };
  if (round < 35 || round % 9 === 1 || round % 3 === 2) {
    const spec = { egressIPs: ['10.0.1.10'], namespaceSelector: {} };
    const body = { apiVersion: 'k8s.ovn.org/v1', kind: 'EgressIP', metadata: { name }, spec };
    return { method: 'POST', path: egressIPs, contentType: json, body };
  }
  const items = [{ egressIP: '10.0.1.10', node: `worker-${round}` }];
  return {
    method: 'PATCH',
    path,
    contentType: 'application/merge-patch+json',
    body: { status: { items } },
  };
}

/** Each fault lasts until the watch has reported it, and begins while the watch delivers. */
async function hurt({ apiserver }: ControlPlane, store: Store, troubles: string[]): Promise<void> {
  const waiting = { detail: () => `\n${troubles.join('\n')}` };
  const untilGrown = (what: string, count: () => number, by: number): Promise<unknown> => {
    const before = count();
    return eventually(what, waiting, () => count() >= before + by);
  };
  const untilDelivering = () => untilGrown('the watch delivers', () => store.seen.Upserted, 100);
  await untilDelivering();
  await apiserver.restart();
  await untilDelivering();
  apiserver.freeze();
  await untilGrown('the watch reports the frozen server', () => troubles.length, 1);
  apiserver.thaw();
  await untilDelivering();
  await apiserver.restart();
  await untilDelivering();
}

describe('a watch of a kube-apiserver that is killed twice and frozen once', function () {
  let plane: ControlPlane;
  let cluster: OpenCluster;
  const troubles: string[] = [];

  before(async () => {
    plane = await startControlPlane({ nats: false });
    cluster = openCluster({
      server: plane.server,
      ca: plane.ca,
      authorization: async () => `Bearer ${plane.token}`,
      deadlineMs: 3_000,
      silenceMs: 2_000,
      backoffCapMs: 1_000,
      pageSize: 30,
      onTrouble: (sentence) => void troubles.push(sentence),
    });
  });
  after(async () => {
    await cluster.close();
    await plane.stop();
  });

  it('ends with exactly the objects of the server', async () => {
    const store = new Store();
    const [reading, writing] = [new AbortController(), new AbortController()];
    const read = (async () => {
      for await (const events of cluster.watch(egressIPs, reading.signal)) {
        for (const event of events) store.take(event);
        if (store.seen.Upserted % 50 === 0) await sleep(30);
      }
    })();
    const writers = [1, 2, 3, 4].map((id) => writer(cluster, id, writing.signal));
    await hurt(plane, store, troubles).finally(() => writing.abort());
    const written = (await Promise.all(writers)).reduce((sum, count) => sum + count);
    const truth = new Store();
    const differences = (): string[] => [
      ...[...truth.objects].filter(([uid, is]) => store.objects.get(uid) !== is).map(String),
      ...[...store.objects].filter(([uid]) => !truth.objects.has(uid)).map(String),
    ];
    const detail = (): string => `\n${differences().join('\n')}\n${troubles.join('\n')}`;
    const alike = { detail };
    // A write that was given up may still arrive.
    await eventually('the reader knows what is there', alike, async () => {
      const objects = await cluster.list(egressIPs, patient);
      truth.objects.clear();
      for (const object of objects) truth.put(object);
      return differences().length === 0;
    });
    reading.abort();
    await read;
    assert.ok(truth.objects.size >= 100, `${truth.objects.size} EgressIPs`);
    assert.ok(written > 200, `${written} writes`);
    assert.ok(troubles.length >= 3, 'each of the faults was felt');
    assert.equal(
      store.seen.NotServed,
      0,
      'a server that starts does not look like one without EgressIP',
    );
  });
});

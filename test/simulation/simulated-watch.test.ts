/** Watches of the simulated cluster. */
import assert from 'node:assert/strict';
import { EGRESSIPS, NODES } from '../../core/kinds.ts';
import type { WatchEvent } from '../../core/ports.ts';
import { never, openCluster, path, spec, take, valueAt, web } from './simulated-setting.ts';

describe('the simulated cluster', () => {
  it('lists objects, then reports changes, but no patch without an effect', async () => {
    const { cluster, ask } = openCluster();
    await ask('POST', EGRESSIPS, web);
    const watch = cluster.watch(EGRESSIPS, never);
    const [listed] = await take(watch);
    assert.equal(listed?.kind, 'Replaced');
    const version = cluster.get(EGRESSIPS, 'web')?.metadata.resourceVersion;
    await ask('PATCH', path, { spec });
    assert.equal(cluster.get(EGRESSIPS, 'web')?.metadata.resourceVersion, version);
    const next = take(watch);
    await ask('PATCH', path, { status: { items: [] } });
    const [put] = await next;
    assert.ok(put?.kind === 'Upserted' && put.object.metadata.resourceVersion !== version);
    await ask('DELETE', path);
    const uid = put.object.metadata.uid;
    assert.deepEqual(await take(watch), [
      { kind: 'Deleted', collection: EGRESSIPS, name: 'web', uid },
    ]);
  });

  it('reports changes together, and after a new list only the result', async () => {
    const { cluster } = openCluster();
    const watch = cluster.watch(NODES, never);
    await take(watch);
    const kinds = (events: readonly WatchEvent[]) => events.map(({ kind }) => kind);
    cluster.set(NODES, 'a', { metadata: { labels: { x: '1' } } });
    cluster.set(NODES, 'a', { metadata: { labels: { x: '2' } } });
    assert.deepEqual(kinds(await take(watch)), ['Upserted', 'Upserted']);
    cluster.hold(NODES);
    cluster.set(NODES, 'b', {});
    cluster.set(NODES, 'c', {});
    const next = take(watch);
    cluster.release(NODES, true);
    assert.deepEqual(kinds(await next), ['Replaced']);
  });

  it('keeps an object until its last finalizer is removed', async () => {
    const { cluster, ask } = openCluster();
    await ask('POST', EGRESSIPS, { ...web, metadata: { name: 'web', finalizers: ['mine'] } });
    await ask('DELETE', path);
    assert.ok(valueAt(cluster.get(EGRESSIPS, 'web'), 'metadata', 'deletionTimestamp'));
    await ask('PATCH', path, { metadata: { finalizers: [] } });
    assert.equal(cluster.get(EGRESSIPS, 'web'), undefined);
  });

  it('ignores the requests of a killed service', async () => {
    const { cluster } = openCluster();
    const stop = new AbortController();
    const request = { method: 'POST', path: EGRESSIPS, contentType: '', body: web } as const;
    const asked = cluster.request(request, stop.signal);
    stop.abort();
    assert.equal((await asked).status, 0);
    assert.equal(cluster.get(EGRESSIPS, 'web'), undefined);
    assert.deepEqual(cluster.requests, []);
  });
});

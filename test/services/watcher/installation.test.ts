/** The fact of the watcher about Sluice's own pods. */
import assert from 'node:assert/strict';
import type { InstallationPod } from '../../../core/events/fact.ts';
import type { KubeObject, WatchEvent } from '../../../core/ports.ts';
import { watchOptional } from '../../../services/watcher/adapter.ts';
import { podsOfRelease } from '../../../services/watcher/objects/installation.ts';
import { round } from '../../../simulation/activity.ts';
import { SimulatedClock } from '../../../simulation/clock.ts';
import {
  egressIPObject,
  EGRESSIPS,
  gone,
  listed,
  NODES,
  noProbes,
  notServed,
  put,
  Watched,
} from './bench.ts';

const PODS = podsOfRelease('network/sluice');
const settings = { ...noProbes, platform: 'None', pods: PODS };

function pod(name: string, nodeName: string, status = 'True', more: object = {}): KubeObject {
  const labels = { 'app.kubernetes.io/component': name.split('-')[0] };
  const metadata = { name, uid: name, resourceVersion: '1', labels, ...more };
  return { metadata, spec: { nodeName }, status: { conditions: [{ type: 'Ready', status }] } };
}

const hosted = (name: string, node: string): KubeObject => ({
  ...egressIPObject(name, name, '10.0.0.1'),
  status: { items: [{ egressIP: '10.0.0.1', node }] },
});

const lists = [listed(NODES, []), listed(EGRESSIPS, [hosted('web', 'a'), hosted('db', 'a')])];
const two = listed(PODS, [pod('watcher-1', 'a'), pod('nats-0', 'b'), pod('ui-1', 'a')]);
const started = (): Watched => new Watched(settings).observe(two).observe(...lists);

function podsOf({ log }: Watched): readonly InstallationPod[] | undefined {
  const fact = log.get('installation/cluster');
  return fact?.kind === 'InstallationObserved' ? fact.pods : undefined;
}

const writes = ({ written }: Watched): number =>
  written.filter(([topic]) => topic === 'installation/cluster').length;

describe("the watcher and Sluice's own pods", () => {
  it('reports the components and NATS in one sorted fact, and not again after a restart', () => {
    const one = started();
    assert.deepEqual(podsOf(one), [
      { name: 'nats-0', component: 'nats', node: 'b', ready: true, hostsAddresses: false },
      { name: 'watcher-1', component: 'watcher', node: 'a', ready: true, hostsAddresses: true },
    ]);
    one
      .restart()
      .observe(...lists)
      .observe(two)
      .observe(put(PODS, pod('nats-0', 'b')));
    assert.equal(writes(one), 1);
  });

  it('follows the first address of a node and the last one', () => {
    const one = started();
    const hosting = (): unknown => podsOf(one)?.map(({ hostsAddresses }) => hostsAddresses);
    assert.equal(writes(one.observe(put(EGRESSIPS, hosted('web', 'c')))), 1);
    one.observe(put(EGRESSIPS, hosted('db', 'b')));
    assert.deepEqual(hosting(), [true, false]);
    one.observe(gone(EGRESSIPS, 'db', 'db'));
    assert.deepEqual(hosting(), [false, false]);
  });

  it('counts a terminating pod as not ready, and forgets a deleted one', () => {
    const terminating = pod('nats-0', 'b', 'True', { deletionTimestamp: '2026-01-05T10:00:00Z' });
    const one = started().observe(put(PODS, terminating), gone(PODS, 'watcher-1', 'watcher-1'));
    assert.deepEqual(
      podsOf(one)?.map(({ ready }) => ready),
      [false],
    );
  });

  it('reports 100 pods at most, the ready ones among them', () => {
    const evicted = Array.from({ length: 300 }, (_, n) => put(PODS, pod(`bgp-${n}`, 'a', 'False')));
    const pods = podsOf(started().observe(...evicted)) ?? [];
    assert.deepEqual([pods.length, pods.filter(({ ready }) => ready).length], [100, 2]);
  });

  it('is ready without the list of pods', () => {
    const one = new Watched(settings).observe(...lists);
    assert.deepEqual([one.notReadyReason, one.log.has('sync/cluster'), writes(one)], ['', true, 0]);
  });

  it('withdraws pods that it no longer watches, or cannot list', () => {
    assert.deepEqual(
      podsOf(
        started()
          .restart(noProbes)
          .observe(...lists),
      ),
      [],
    );
    assert.deepEqual(
      podsOf(
        started()
          .restart()
          .observe(...lists, notServed(PODS)),
      ),
      [],
    );
  });

  it('counts the pods as unknown after 30 s without a list, until one comes', async () => {
    const clock = new SimulatedClock();
    const allowed = Promise.withResolvers<void>();
    async function* watch(): AsyncGenerator<readonly WatchEvent[]> {
      await allowed.promise;
      yield [two];
    }
    const events = watchOptional({ watch }, PODS, clock, new AbortController().signal);
    const first = events.next();
    await round();
    clock.moveTo(clock.nowMs() + 30_000);
    await round();
    allowed.resolve();
    assert.deepEqual((await first).value, [notServed(PODS)]);
    assert.deepEqual((await events.next()).value, [two]);
  });
});

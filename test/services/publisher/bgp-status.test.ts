/** The publisher writes status, finalizers and Events for what bgp and aws-sync decide. */
import assert from 'node:assert/strict';
import type { Json } from './cluster-model.ts';
import { type PublisherHarness, routingHarness } from './harness.ts';
import {
  awsDecided,
  condition,
  config,
  configDecided,
  kubeEvent,
  routing,
  routingDecided,
  standing,
} from './bgp-decisions.ts';

const patched = condition('NetworkOperatorPatched', 'True', 'Patched');
const waiting = condition('FRRNamespaceReady', 'False', 'WaitingForFRR', 'no pod is Ready');
const ready = condition('FRRNamespaceReady', 'True', 'Ready');
const found = condition('AWSEndpointsDiscovered', 'True', 'Discovered');
const MINUTE = 60_000;

const cluster = ({ model }: PublisherHarness): Json => model.get('cudnbgpconfigs', 'cluster');

async function opened(aws = false): Promise<{ bench: PublisherHarness; uid: string }> {
  const bench = routingHarness();
  const uid = config(bench, aws);
  await bench.rest();
  return { bench, uid };
}

describe('the status of a CUDNBgpConfig', () => {
  it('is not written for another uid', async () => {
    const { bench } = await opened();
    await bench.append('bgp', configDecided('another', 'Ready', [ready]));
    assert.deepEqual(bench.writes(), []);
  });

  it('has the decided conditions, and is written after the finalizer', async () => {
    const { bench, uid } = await opened();
    await bench.append('bgp', configDecided(uid, 'Configuring', [patched, waiting]));
    const path = 'cudnbgpconfigs/cluster';
    assert.deepEqual(bench.writes(), [`PATCH ${path}`, `PATCH ${path}/status`]);
    assert.deepEqual(cluster(bench).metadata.finalizers, ['networking.openshift.io/cudnbgpconfig']);
    const times = { observedGeneration: 1, lastTransitionTime: '2026-01-05T12:00:00Z' };
    const notReady = condition('Ready', 'False', 'Configuring', `${waiting.type}: WaitingForFRR`);
    const conditions = [patched, waiting, notReady].map((one) => ({ ...one, ...times }));
    const expected = { phase: 'Configuring', observedGeneration: 1, conditions };
    assert.deepEqual(cluster(bench).status, expected);
    assert.match(bench.outcomes().at(-1)?.summary ?? '', /^wrote finalizer and status/);
  });

  it('keeps the transition time of a condition whose message changes', async () => {
    const { bench, uid } = await opened();
    await bench.append('bgp', configDecided(uid, 'Configuring', [waiting]));
    await bench.pass(5 * MINUTE);
    const other = { ...waiting, message: 'the pod on node a is not Ready' };
    await bench.append('bgp', configDecided(uid, 'Configuring', [other]));
    assert.equal(standing(bench, waiting.type).message, other.message);
    assert.equal(standing(bench, waiting.type).lastTransitionTime, '2026-01-05T12:00:00Z');
    await bench.append('bgp', configDecided(uid, 'Ready', [ready]));
    assert.equal(standing(bench, waiting.type).lastTransitionTime, '2026-01-05T12:05:00Z');
  });

  it('is not written again when the same is decided', async () => {
    const { bench, uid } = await opened();
    await bench.append('bgp', configDecided(uid, 'Ready', [ready]));
    bench.writes();
    await bench.pass(MINUTE);
    await bench.append('bgp', configDecided(uid, 'Ready', [ready]));
    await bench.append('bgp', configDecided(uid, 'Ready', [ready], { wasReady: true }));
    assert.deepEqual(bench.writes(), []);
  });

  it('is restored with its transition times when somebody changes it', async () => {
    const { bench, uid } = await opened();
    await bench.append('bgp', configDecided(uid, 'Ready', [ready]));
    const before = structuredClone(cluster(bench).status);
    await bench.pass(MINUTE);
    bench.writes();
    const change = (object: Json): unknown => (object.status = { phase: 'Pending' });
    bench.model.edit('cudnbgpconfigs', 'cluster', change);
    await bench.rest();
    assert.deepEqual(bench.writes(), ['PATCH cudnbgpconfigs/cluster/status']);
    assert.deepEqual(cluster(bench).status, before);
  });

  it('has the condition Ready, with the generation that it is about', async () => {
    const { bench, uid } = await opened();
    await bench.append('bgp', configDecided(uid, 'Configuring', [waiting]));
    assert.equal(standing(bench, 'Ready').status, 'False');
    await bench.append('bgp', configDecided(uid, 'Ready', [ready]));
    const { status, reason, observedGeneration } = standing(bench, 'Ready');
    assert.deepEqual([status, reason, observedGeneration], ['True', 'Ready', 1]);
  });

  it('has the generation that bgp has decided on', async () => {
    const { bench, uid } = await opened();
    await bench.append('bgp', configDecided(uid, 'Ready', [ready]));
    bench.model.edit('cudnbgpconfigs', 'cluster', ({ spec }) => (spec.bgp.localASN = 65_002));
    await bench.rest();
    const { metadata, status } = cluster(bench);
    assert.deepEqual([metadata.generation, status.observedGeneration], [2, 1]);
    await bench.append('bgp', configDecided(uid, 'Ready', [ready], { generation: 2 }));
    assert.equal(cluster(bench).status.observedGeneration, 2);
  });
});

describe('a CUDNBgpConfig in AWS', () => {
  it('has the conditions of bgp and aws-sync, and the worse phase', async () => {
    const { bench, uid } = await opened(true);
    const failed = condition('AWSEndpointsDiscovered', 'False', 'AWSDiscoveryFailed', 'denied');
    const status = '{"routeServers":[{"remoteASN":64512,"routeServerID":"rs-1"}]}';
    bench.receive('bgp', configDecided(uid, 'Ready', [ready]));
    await bench.append('aws-sync', awsDecided(uid, 'Degraded', [failed], { status }));
    const { phase, conditions, aws } = cluster(bench).status;
    assert.deepEqual([phase, conditions.length], ['Degraded', 3]);
    assert.deepEqual(aws, JSON.parse(status));
    await bench.append('aws-sync', awsDecided(uid, 'Ready', [found]));
    const later = cluster(bench).status;
    assert.deepEqual([later.phase, later.aws], ['Ready', undefined]);
  });

  it('keeps its finalizer until aws-sync has released it', async () => {
    const { bench, uid } = await opened(true);
    await bench.append('bgp', configDecided(uid, 'Ready', [ready]));
    bench.model.remove('cudnbgpconfigs', 'cluster');
    await bench.append('bgp', configDecided(uid, 'Ready', [ready], { finalizer: false }));
    assert.equal(cluster(bench).metadata.finalizers.length, 1);
    await bench.append('aws-sync', awsDecided(uid, 'Configuring', [found]));
    assert.equal(cluster(bench).metadata.finalizers.length, 1);
    await bench.append('aws-sync', awsDecided(uid, 'Ready', [found], { released: true }));
    assert.equal(cluster(bench), undefined);
  });

  it('gets the Events of bgp and aws-sync once, and nothing again after a restart', async () => {
    const { bench, uid } = await opened(true);
    const kubeEvents = [kubeEvent('Ready', 'four conditions are True')];
    bench.receive('bgp', configDecided(uid, 'Ready', [ready], { kubeEvents }));
    const given = { kubeEvents: [kubeEvent('Configuring', 'creating peers')], status: '{"a":1}' };
    await bench.append('aws-sync', awsDecided(uid, 'Configuring', [found], given));
    const recorded = bench.model.events.map(({ body: { reason, note, regarding } }: Json) =>
      [reason, note, regarding.kind, regarding.name].join(' | '),
    );
    assert.deepEqual(recorded, [
      'Ready | four conditions are True | CUDNBgpConfig | cluster',
      'Configuring | creating peers | CUDNBgpConfig | cluster',
    ]);
    bench.writes();
    bench.outcomes();
    await bench.restart();
    await bench.restart({ order: (log) => log.toReversed() });
    assert.deepEqual([bench.writes(), bench.outcomes()], [[], []]);
    assert.equal(bench.model.events.length, 2);
  });
});

describe('the status of a BGPRouting with a networkRef', () => {
  it('names the network and the RouteAdvertisements', async () => {
    const bench = routingHarness();
    const { uid } = bench.model.put('bgproutings', {
      apiVersion: 'networking.openshift.io/v1beta1',
      kind: 'BGPRouting',
      metadata: { name: 'prod' },
      spec: { networkRef: { name: 'vms' } },
    }).metadata;
    const networkRef = { name: 'vms', uid: 'uid-vms', role: 'Primary', topology: 'Layer2' };
    const given = { api: 'v1beta1', networkRef, routeAdvertisementsRef: 'bgp-vms' } as const;
    await bench.append('bgp', routingDecided(uid, 'Ready', [ready], given));
    const { status } = bench.model.get('bgproutings', 'prod');
    assert.deepEqual(status.networkRef, networkRef);
    assert.deepEqual(status.routeAdvertisementsRef, { name: 'bgp-vms' });
  });
});

describe('the finalizer of a CUDNBgpRouting', () => {
  const prod = ({ model }: PublisherHarness): Json => model.get('cudnbgproutings', 'prod');
  const created = condition('CUDNCreated', 'True', 'Created');
  const setFinalizers = ({ model }: PublisherHarness, finalizers: readonly string[]): void =>
    model.edit('cudnbgproutings', 'prod', ({ metadata }) => (metadata.finalizers = finalizers));

  it('is added to and removed from those of others', async () => {
    const bench = routingHarness();
    const uid = routing(bench);
    const own = 'networking.openshift.io/cudnbgprouting';
    setFinalizers(bench, ['example.com/one', 'example.com/two']);
    await bench.append('bgp', routingDecided(uid, 'Ready', [created]));
    assert.deepEqual(prod(bench).metadata.finalizers.slice(-1), [own]);
    setFinalizers(bench, prod(bench).metadata.finalizers.toReversed());
    bench.model.remove('cudnbgproutings', 'prod');
    await bench.rest();
    assert.equal(prod(bench).metadata.finalizers.length, 3, 'not removed before it is decided');
    const released = { finalizer: false };
    await bench.append('bgp', routingDecided(uid, 'Configuring', [created], released));
    assert.deepEqual(prod(bench).metadata.finalizers, ['example.com/two', 'example.com/one']);
  });

  it('is not added to an object that is being deleted', async () => {
    const bench = routingHarness();
    const uid = routing(bench);
    setFinalizers(bench, ['x.y/z']);
    bench.model.remove('cudnbgproutings', 'prod');
    await bench.append('bgp', routingDecided(uid, 'Pending', [created]));
    assert.deepEqual(bench.writes(), ['PATCH cudnbgproutings/prod/status']);
  });

  it('is the last write to a deleted object, which is then forgotten', async () => {
    const bench = routingHarness();
    const uid = routing(bench);
    await bench.append('bgp', routingDecided(uid, 'Ready', [created]));
    bench.model.remove('cudnbgproutings', 'prod');
    await bench.rest();
    bench.writes();
    const released = { finalizer: false };
    await bench.append('bgp', routingDecided(uid, 'Configuring', [created], released));
    const object = { resource: 'cudnbgprouting', name: 'prod', uid } as const;
    await bench.append('bgp', { kind: 'ResourceForgotten', ...object });
    assert.deepEqual(bench.writes(), ['PATCH cudnbgproutings/prod']);
    assert.deepEqual([...bench.state.bgpStatuses.all()], []);
  });
});

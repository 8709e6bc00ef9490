/** AWS: all objects of Sluice are deleted, and no others (`docs/reference/clouds.md`). */
import assert from 'node:assert/strict';
import { ORPHAN_AWS } from '../../../core/annotations.ts';
import type { Event } from '../../../core/events/event.ts';
import { topology } from '../../../dev/emulators/aws/region.ts';
import { CONFIG_FINALIZER } from '../bgp/givens.ts';
import {
  calls,
  condition,
  existingPeer,
  living,
  message,
  node,
  scene,
  seen,
  standing,
} from './cluster.ts';

const MINUTE = 60_000;
const frr = (labels: Readonly<Record<string, string>>): Event => ({
  kind: 'ObjectObserved',
  observed: {
    object: 'FRRConfiguration',
    name: 'cudn-bgp-us-east-1a',
    uid: 'f',
    generation: 1,
    labels,
    annotations: {},
    finalizers: [],
    deleting: false,
    spec: '',
    conditions: [],
  },
});
const ours = frr({ 'app.kubernetes.io/managed-by': 'cudn-bgp-routing-operator' });
const frrGone: Event = {
  kind: 'ObjectDeleted',
  object: 'FRRConfiguration',
  name: 'cudn-bgp-us-east-1a',
  uid: 'f',
};
const routing: Event = {
  kind: 'BgpRoutingObserved',
  routing: {
    name: 'prod',
    uid: 'r',
    createdMs: 1,
    generation: 1,
    deleting: true,
    finalizers: [],
    network: 'prod',
    subnets: [],
    status: { phase: '', observedGeneration: 0, conditions: [], aws: '' },
  },
};

describe('aws-sync, for a CUDNBgpConfig without its finalizer', () => {
  it('changes nothing that a deletion would leave behind, and says why', async () => {
    const s = scene({ config: { finalizers: ['example.com/other'] } });
    await s.bench.run(MINUTE);
    assert.deepEqual([living(s), calls(s, 'ModifyNetworkInterfaceAttribute')], [[], 0]);
    assert.equal(standing(s.bench), 'False Reconciling');
    assert.match(message(s.bench), /waiting for the publisher to add its finalizer/);
    s.bench.observe(seen({ ...s.config, finalizers: [CONFIG_FINALIZER] }));
    await s.bench.run(MINUTE);
    assert.deepEqual([living(s).length, calls(s, 'ModifyNetworkInterfaceAttribute')], [6, 3]);
    assert.equal(standing(s.bench), 'True Reconciled');
  });

  it('writes no event if a sync removes the finalizer at rest', async () => {
    const s = scene();
    await s.bench.run(5 * MINUTE);
    const before = s.bench.events.length;
    s.bench.observe(seen({ ...s.config, finalizers: [] }));
    await s.bench.run(MINUTE);
    assert.deepEqual(s.bench.events.slice(before), []);
  });

  it('does not wait in shadow mode, where the publisher adds none', async () => {
    const s = scene({ config: { finalizers: [] }, settings: { isShadow: true } });
    await s.bench.run(MINUTE);
    assert.equal(living(s).length, 6);
  });
});

describe('aws-sync, for a CUDNBgpConfig that a restore of etcd removes', () => {
  it('keeps its peers for the next config, and deletes them with that one', async () => {
    const s = scene();
    await s.bench.run(5 * MINUTE);
    const peers = living(s);
    s.bench.observe({ kind: 'BgpConfigDeleted', name: 'cluster', uid: 'uid-config' });
    await s.bench.run(30 * MINUTE);
    const next = { ...s.config, uid: 'uid-next' };
    s.bench.observe(seen(next));
    await s.bench.run(5 * MINUTE);
    assert.deepEqual([living(s), calls(s, 'CreateRouteServerPeer')], [peers, 6]);
    s.bench.observe(seen({ ...next, deleting: true }));
    await s.bench.run(5 * MINUTE);
    assert.deepEqual(living(s), []);
  });
});

describe('aws-sync, for a deleted CUDNBgpConfig', () => {
  it('deletes its peers after routings and FRRConfigurations, then is released', async () => {
    const s = scene();
    const released = (): boolean => s.bench.last('AwsDecided')?.released === true;
    s.bench.observe(ours, routing);
    await s.bench.run(MINUTE);
    s.edit({ deleting: true });
    await s.bench.run(3 * MINUTE);
    assert.equal(calls(s, 'DeleteRouteServerPeer'), 0, 'a routing is still there');
    s.bench.observe({ kind: 'BgpRoutingDeleted', name: 'prod', uid: 'r' });
    await s.bench.run(3 * MINUTE);
    assert.equal(calls(s, 'DeleteRouteServerPeer'), 0, 'an FRRConfiguration is still there');
    assert.match(message(s.bench, 'CleanupBlocked'), /FRRConfigurations to be deleted/);
    s.bench.observe(frrGone);
    await s.bench.run(5_000);
    assert.equal(calls(s, 'DeleteRouteServerPeer'), 6);
    assert.equal(released(), false, 'what is deleting is not deleted');
    await s.bench.run(30_000);
    assert.equal(released(), true);
    assert.deepEqual([living(s), s.bench.last('AwsDecided')?.status], [[], '']);
    s.bench.observe({ kind: 'BgpConfigDeleted', name: 'cluster', uid: 'uid-config' });
    await s.bench.run(5 * MINUTE);
    const before = s.bench.aws.calls().length;
    await s.bench.run(10 * MINUTE);
    assert.equal(s.bench.aws.calls().length, before, 'no node needs AWS');
    s.bench.aws.check();
  });

  it('keeps the peers for a routing, also after the loss of the log', async () => {
    const s = scene();
    s.bench.observe(routing);
    await s.bench.run(MINUTE);
    s.edit({ deleting: true });
    s.bench.forget(...s.bench.facts);
    await s.bench.run(10 * MINUTE);
    assert.equal(calls(s, 'DeleteRouteServerPeer'), 0);
    assert.equal(living(s).length, 6);
  });

  it('creates no peer for a routing that is created during the deletion', async () => {
    const s = scene();
    await s.bench.run(MINUTE);
    const going = {
      type: 'FRRConfigurationApplied',
      status: 'False',
      reason: 'Deleting',
      message: '',
      observedGeneration: 2,
      sinceMs: 0,
    };
    const status = { phase: 'Configuring', observedGeneration: 2, aws: '', conditions: [going] };
    s.edit({ deleting: true, status });
    s.bench.observe(routing);
    await s.bench.run(MINUTE);
    assert.deepEqual([living(s), s.bench.last('AwsDecided')?.released], [[], true]);
    assert.equal(calls(s, 'CreateRouteServerPeer'), 6);
  });

  it('creates no peer after its release, even if the facts about the config are late', async () => {
    const s = scene();
    await s.bench.run(MINUTE);
    s.edit({ deleting: true });
    await s.bench.run(MINUTE);
    assert.equal(s.bench.last('AwsDecided')?.released, true);
    s.bench.observe(routing);
    await s.bench.run(5 * MINUTE);
    assert.deepEqual([living(s), s.bench.last('AwsDecided')?.released], [[], true]);
  });

  it('waits five minutes at most for an FRRConfiguration', async () => {
    const s = scene();
    s.bench.observe(ours);
    await s.bench.run(MINUTE);
    s.edit({ deleting: true });
    await s.bench.run(4 * MINUTE);
    assert.equal(calls(s, 'DeleteRouteServerPeer'), 0);
    await s.bench.run(3 * MINUTE);
    assert.equal(s.bench.last('AwsDecided')?.released, true);
  });

  it('names the remaining peers and the way out while its credentials are invalid', async () => {
    const s = scene();
    await s.bench.run(MINUTE);
    const good = s.bench.key;
    s.bench.key = { ...good, id: 'AKIAUNKNOWN00000000' };
    s.bench.restart();
    s.edit({ deleting: true });
    await s.bench.run(10 * MINUTE);
    assert.equal(s.bench.last('AwsDecided')?.released, false);
    assert.equal(standing(s.bench, 'CleanupBlocked'), 'True AWSCredentialsInvalid');
    const { message = '' } = condition(s.bench, 'CleanupBlocked') ?? {};
    for (const { id } of s.bench.region.livePeers()) assert.ok(message.includes(id), id);
    assert.ok(message.includes(`${ORPHAN_AWS}: "true"`));
    s.bench.key = good;
    await s.bench.run(2 * MINUTE);
    assert.equal(s.bench.last('AwsDecided')?.released, true);
    assert.deepEqual(living(s), []);
  });

  it('leaves everything in AWS if the annotation says so', async () => {
    const s = scene();
    await s.bench.run(MINUTE);
    s.bench.key = { ...s.bench.key, id: 'AKIAUNKNOWN00000000' };
    s.edit({ deleting: true, annotations: { [ORPHAN_AWS]: 'true' } });
    await s.bench.run(MINUTE);
    assert.equal(s.bench.last('AwsDecided')?.released, true);
    assert.equal(living(s).length, 6);
  });

  it('deletes the other peers if one cannot be deleted', async () => {
    const s = scene();
    await s.bench.run(MINUTE);
    const [stuck] = s.bench.region.livePeers();
    s.bench.aws.fault({
      action: 'DeleteRouteServerPeer',
      kind: 'error',
      times: Infinity,
      when: { RouteServerPeerId: stuck?.id ?? '' },
      code: 'DependencyViolation',
    });
    s.edit({ deleting: true });
    await s.bench.run(2 * MINUTE);
    assert.equal(living(s).length, 1);
    assert.equal(standing(s.bench, 'CleanupBlocked'), 'True AWSReconcileFailed');
    s.bench.aws.clearFaults();
    await s.bench.run(2 * MINUTE);
    assert.equal(s.bench.last('AwsDecided')?.released, true);
  });

  it('deletes pending and adopted peers, too', async () => {
    const s = scene({ awsOptions: { pendingMs: 60_000 } });
    existingPeer(s);
    await s.bench.run(20_000);
    s.edit({ deleting: true });
    await s.bench.run(20_000);
    assert.equal(s.bench.last('AwsDecided')?.released, false);
    await s.bench.run(2 * MINUTE);
    assert.equal(s.bench.last('AwsDecided')?.released, true);
    assert.deepEqual(living(s), []);
    assert.equal(standing(s.bench, 'CleanupBlocked'), 'False Cleaned');
  });

  it('keeps the peers of another cluster', async () => {
    const s = scene();
    const tags = { 'managed-by': 'cudn-bgp-routing-operator/other' };
    s.bench.region.peer(s.made.endpoints[0]?.id ?? '', '10.0.1.77', { tags });
    await s.bench.run(MINUTE);
    s.edit({ deleting: true });
    await s.bench.run(2 * MINUTE);
    assert.equal(living(s).length, 1);
    assert.equal(s.bench.last('AwsDecided')?.released, true);
    s.bench.aws.check();
  });

  it('restores the source/destination checks on request', async () => {
    const s = scene({ aws: { restoreSourceDestCheck: true } });
    await s.bench.run(MINUTE);
    s.edit({ deleting: true });
    await s.bench.run(3 * MINUTE);
    assert.equal(s.bench.last('AwsDecided')?.released, true);
    assert.ok(s.bench.region.interfaces.every(({ sourceDestCheck }) => sourceDestCheck === true));
  });
});

describe('aws-sync', () => {
  it('deletes its peers at a Route Server that is removed from the spec', async () => {
    const s = scene();
    const second = topology(s.bench.region, { nodes: 0 });
    s.edit({ aws: { ...s.config.aws!, routeServerIDs: [s.made.server.id, second.server.id] } });
    s.bench.observe(node('w', s.bench.region.instance({ subnet: second.subnets[0]?.id ?? '' })));
    await s.bench.run(MINUTE);
    assert.equal(s.bench.region.livePeers().length, 8);
    s.edit({ aws: { ...s.config.aws!, routeServerIDs: [second.server.id] } });
    await s.bench.run(2 * MINUTE);
    const left = new Set(s.bench.region.livePeers().map(({ endpointId }) => endpointId));
    assert.deepEqual(left, new Set(second.endpoints.slice(0, 2).map(({ id }) => id)));
  });

  it('cleans up the old region after it has discovered the new one', async () => {
    const s = scene();
    await s.bench.run(MINUTE);
    const west = s.bench.aws.region('us-west-2');
    s.edit({ aws: { ...s.config.aws!, region: 'us-west-2', routeServerIDs: ['rs-0later'] } });
    await s.bench.run(5 * MINUTE);
    assert.equal(living(s).length, 6);
    assert.equal(s.bench.last('NeighborsObserved')?.groups.length, 3);
    s.bench.restart();
    const other = topology(west, { nodes: 0 });
    s.edit({ aws: { ...s.config.aws!, region: 'us-west-2', routeServerIDs: [other.server.id] } });
    s.bench.observe(node('w', west.instance({ subnet: other.subnets[0]?.id ?? '' })));
    await s.bench.run(3 * MINUTE);
    assert.deepEqual(living(s), []);
    assert.equal(west.livePeers().length, 2);
    s.bench.aws.check();
  });

  it('deletes all its peers when spec.aws is removed', async () => {
    const s = scene();
    await s.bench.run(MINUTE);
    s.edit({ aws: undefined });
    await s.bench.run(2 * MINUTE);
    assert.deepEqual(living(s), []);
    const { conditions, status, released } = s.bench.last('AwsDecided') ?? {};
    assert.deepEqual([conditions, status, released], [[], '', true]);
    const before = s.bench.aws.calls().length;
    await s.bench.run(10 * MINUTE);
    assert.equal(s.bench.aws.calls().length, before);
  });
});

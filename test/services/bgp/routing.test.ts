/** CUDNBgpRouting: claims, gate, namespaces, networks, and how one ends. */
import assert from 'node:assert/strict';
import { BGP_MANAGER, MANAGED_BY } from '../../../core/annotations.ts';
import { BgpBench } from './bench.ts';
import { givenConfig, givenNamespace, givenRouting, NOW_MS, zone, zones3 } from './givens.ts';
import { advertised } from './ovnk.ts';

const CUDN = 'ClusterUserDefinedNetwork';
const RA = 'cudn-bgp-route-advertisements';

/** A config that is Ready, and a namespace for network prod. */
async function field(): Promise<BgpBench> {
  const made = BgpBench.withNodes('a');
  made.config(givenConfig({ zones: zones3.slice(0, 1) }));
  await made.namespace('app1', 'prod').rest();
  assert.equal(made.configState().phase, 'Ready');
  return made;
}

const older = (name: string, network = 'prod', ms = 0) =>
  givenRouting(name, { network, createdMs: NOW_MS + ms });

describe('a CUDNBgpRouting', () => {
  it('creates its network and RouteAdvertisements, and becomes Ready (rule B8)', async () => {
    const f = await field();
    await f.routing(givenRouting()).rest();
    assert.equal(f.routingState().phase, 'Ready');
    assert.deepEqual(
      f.routingState().conditions.map((one) => `${one.type} ${one.status} ${one.reason}`),
      [
        'CUDNCreated True Created',
        'RouteAdvertisementsCreated True Created',
        'NamespacesPresent True Present',
      ],
    );
    assert.deepEqual(f.object(CUDN, 'cluster-udn-prod')?.labels, {
      advertise: 'true',
      [MANAGED_BY]: BGP_MANAGER,
      'sluice.dev/advertised': 'true',
    });
    assert.deepEqual(f.spec(CUDN, 'cluster-udn-prod'), {
      namespaceSelector: { matchLabels: { 'cluster-udn': 'prod' } },
      network: {
        topology: 'Layer2',
        layer2: { role: 'Primary', ipam: { lifecycle: 'Persistent' }, subnets: ['10.100.0.0/16'] },
      },
    });
    const ownOnly = { matchLabels: { 'sluice.dev/advertised': 'true' } };
    assert.deepEqual(f.spec('RouteAdvertisements', RA), {
      nodeSelector: {},
      frrConfigurationSelector: ownOnly,
      networkSelectors: [
        {
          networkSelectionType: 'ClusterUserDefinedNetworks',
          clusterUserDefinedNetworkSelector: { networkSelector: ownOnly },
        },
      ],
      advertisements: ['PodNetwork'],
    });
    assert.deepEqual(advertised(f), ['cluster-udn-prod']);
  });

  it('needs a namespace with both labels that is not terminating (rule B8)', async () => {
    const f = await field();
    f.routing(older('stage', 'stage'));
    f.namespace('going', 'stage', { deleting: true });
    await f
      .observe({
        kind: 'NamespaceObserved',
        namespace: { ...givenNamespace('late', 'stage'), primary: false },
      })
      .rest();
    assert.equal(f.routingState('stage').phase, 'Degraded');
    assert.equal(f.condition('CUDNCreated', 'stage'), 'False NamespaceNotReady');
    assert.match(
      f.message('CUDNCreated', 'stage'),
      /primary-user-defined-network.*cluster-udn=stage/,
    );
    assert.deepEqual(f.names(CUDN), []);
    await f.namespace('app2', 'stage').rest();
    assert.equal(f.routingState('stage').phase, 'Ready');
  });

  it('keeps and repairs its network when its namespaces are deleted (rule B12)', async () => {
    const f = await field();
    await f.routing(givenRouting()).rest();
    await f.observe({ kind: 'NamespaceDeleted', name: 'app1', uid: 'uid-app1' }).rest();
    assert.equal(f.condition('NamespacesPresent', 'prod'), 'False NamespaceNotReady');
    assert.equal(f.routingState().phase, 'Ready');
    await f.remove(CUDN, 'cluster-udn-prod').rest();
    assert.deepEqual(f.names(CUDN), ['cluster-udn-prod']);
  });

  it('is Pending until the config was Ready, then keeps its network (rule B12)', async () => {
    const f = new BgpBench();
    f.serve();
    f.addNode('worker-a', 'a', false);
    f.namespace('app1', 'prod');
    await f.routing(givenRouting()).rest();
    assert.equal(f.routingState().phase, 'Pending');
    assert.match(f.message('CUDNCreated', 'prod'), /CUDNBgpConfig "cluster" does not exist/);
    await f.config(givenConfig({ zones: zones3.slice(0, 1) })).rest();
    assert.equal(f.condition('CUDNCreated', 'prod'), 'Unknown WaitingForConfig');
    await f.pod('worker-a', true).rest();
    assert.equal(f.routingState().phase, 'Ready');
    const [{ conditions }, cudn] = [f.routingState(), f.object(CUDN, 'cluster-udn-prod')];
    await f.pod('worker-a', false).rest();
    assert.equal(f.routingState().phase, 'Degraded', 'no session at all is a problem at once');
    assert.equal(f.configState().phase, 'Degraded');
    assert.equal(f.condition('SessionsEstablished', 'prod'), 'False NoSession');
    assert.deepEqual(f.routingState().conditions.slice(0, 3), conditions, 'all others stay');
    assert.equal(f.object(CUDN, 'cluster-udn-prod'), cudn);
    f.namespace('app2', 'second');
    await f.routing(givenRouting('second', { subnets: ['10.101.0.0/16'] })).rest();
    assert.equal(f.condition('CUDNCreated', 'second'), 'True Created', 'new ones are served');
  });

  it('waits a minute for OVN-Kubernetes to report on the network (rule B11)', async () => {
    const f = await field();
    f.ovnStopped = true;
    await f.routing(givenRouting()).rest();
    assert.equal(f.routingState().phase, 'Configuring');
    assert.equal(f.condition('CUDNCreated', 'prod'), 'False WaitingForNetwork');
    await f.pass(60_000);
    assert.equal(f.routingState().phase, 'Degraded', 'silence is not acceptance');
    assert.match(f.message('CUDNCreated', 'prod'), /has not created cluster-udn-prod: probably/);
  });

  it('reports what OVN-Kubernetes rejects for longer than ten seconds', async () => {
    const f = await field();
    await f.routing(givenRouting()).rest();
    const failed = { status: 'False', reason: 'Frozen', observedGeneration: 0, sinceMs: 1 };
    const message = 'namespace app1: label is missing';
    f.put(CUDN, 'cluster-udn-prod', {
      conditions: [{ ...failed, type: 'NetworkCreated', message }],
    });
    f.put('RouteAdvertisements', RA, {
      conditions: [{ ...failed, type: 'Accepted', message: 'no VRF' }],
    });
    await f.pass(1_000);
    f.decide();
    assert.equal(f.routingState().phase, 'Ready', 'a short failure is not reported');
    await f.pass(10_000);
    assert.equal(f.routingState().phase, 'Degraded');
    assert.equal(f.condition('CUDNCreated', 'prod'), 'False CUDNFailed');
    assert.match(f.message('CUDNCreated', 'prod'), /label is missing/);
    assert.equal(f.condition('RouteAdvertisementsCreated', 'prod'), 'False RAFailed');
  });

  it('is not Ready when no neighbor has an address of its family (rule B16)', async () => {
    const f = await field();
    // Without any network of the neighbors' family, OVN-Kubernetes refuses all networks.
    await f.namespace('app4', 'four').routing(givenRouting('four')).rest();
    await f.routing(givenRouting('prod', { subnets: ['fd01::/64'] })).rest();
    assert.equal(f.routingState().phase, 'Degraded');
    assert.equal(f.condition('RouteAdvertisementsCreated', 'prod'), 'False RAFailed');
    const missing = /fd01::\/64 is not advertised: no neighbor has an IPv6 address/;
    assert.match(f.message('RouteAdvertisementsCreated', 'prod'), missing);
    const dual = givenRouting('both', { subnets: ['10.101.0.0/16', 'fd02::/64'] });
    await f.namespace('app2', 'both').routing(dual).rest();
    assert.equal(f.routingState('both').phase, 'Ready');
    assert.match(
      f.message('RouteAdvertisementsCreated', 'both'),
      /accepted; fd02::\/64 is not adv/,
    );
    await f
      .config(givenConfig({ zones: [zone('a', '10.0.1.47', 'fd00::47')], generation: 2 }))
      .rest();
    assert.equal(f.routingState().phase, 'Ready');
    assert.doesNotMatch(f.message('RouteAdvertisementsCreated', 'both'), /not advertised/);
  });

  it('keeps its network when the subnets are edited, and says what to do (rule B8)', async () => {
    const f = await field();
    await f.routing(givenRouting()).rest();
    const routing = f.routings.get('prod');
    assert.ok(routing);
    const before = f.object(CUDN, 'cluster-udn-prod');
    await f.routing({ ...routing, subnets: ['10.200.0.0/16'], generation: 2 }).rest();
    assert.equal(f.object(CUDN, 'cluster-udn-prod'), before);
    assert.equal(f.condition('CUDNCreated', 'prod'), 'False CUDNFailed');
    assert.match(
      f.message('CUDNCreated', 'prod'),
      /10\.100\.0\.0\/16, not 10\.200.*new CUDNBgpRouting/,
    );
    assert.equal(f.routingState().phase, 'Degraded');
  });

  it('neither uses nor deletes a network of another owner (rule B2)', async () => {
    const f = await field();
    const spec = JSON.stringify({ network: { topology: 'Layer3' } });
    f.put(CUDN, 'cluster-udn-prod', { labels: { advertise: 'true' }, spec });
    await f.routing(givenRouting()).rest();
    assert.equal(f.condition('CUDNCreated', 'prod'), 'False CUDNFailed');
    await f.deleteRouting('prod').rest();
    assert.equal(f.routings.size, 0);
    assert.equal(f.object(CUDN, 'cluster-udn-prod')?.spec, spec);
  });
});

describe('a newer CUDNBgpRouting', () => {
  it('gets the network when the network of the older one is deleted', async () => {
    const f = await field();
    f.routing(older('first'));
    await f.routing(older('second', 'prod', 1_000)).rest();
    const { uid } = f.object(CUDN, 'cluster-udn-prod') ?? {};
    const held = ['k8s.ovn.org/user-defined-network-protection'];
    f.put(CUDN, 'cluster-udn-prod', { finalizers: held });
    await f.deleteRouting('first').rest();
    assert.equal(f.object(CUDN, 'cluster-udn-prod')?.deleting, true);
    assert.equal(f.condition('CUDNCreated', 'second'), 'False DuplicateNetwork');
    assert.match(
      f.message('CUDNCreated', 'first'),
      /pods may still use it .*user-defined-network-protection/,
    );
    await f.remove(CUDN, 'cluster-udn-prod').rest();
    assert.equal(f.routingState('second').phase, 'Ready');
    assert.ok(!f.routings.has('first'));
    assert.notEqual(f.object(CUDN, 'cluster-udn-prod')?.uid, uid);
    assert.ok(f.object('RouteAdvertisements', RA));
  });

  it('is refused while its subnets overlap those of a running one', async () => {
    const f = await field();
    f.namespace('app2', 'wide');
    await f.routing(older('prod')).rest();
    f.routing(givenRouting('wide', { subnets: ['10.96.0.0/11', 'fd00:8::/64'], createdMs: 0 }));
    await f.rest();
    assert.equal(f.routingState('prod').phase, 'Ready', 'a running one keeps its subnets');
    assert.equal(f.condition('CUDNCreated', 'wide'), 'False CUDNFailed');
    assert.match(f.message('CUDNCreated', 'wide'), /overlap those of CUDNBgpRouting "prod"/);
    await f.deleteRouting('prod').rest();
    assert.equal(f.routingState('wide').phase, 'Ready');
  });
});

describe('a deleted CUDNBgpRouting', () => {
  it('is withdrawn first, then loses its network, then its finalizer (rule B13)', async () => {
    const f = await field();
    f.namespace('app2', 'second');
    f.routing(givenRouting());
    await f.routing(givenRouting('second', { subnets: ['10.101.0.0/16'] })).rest();
    f.deleteRouting('prod');
    f.decide();
    await f.react();
    assert.deepEqual(advertised(f), ['cluster-udn-second']);
    assert.ok(f.object(CUDN, 'cluster-udn-prod'), 'it is still there');
    assert.ok(f.routings.has('prod'));
    await f.rest();
    assert.deepEqual(f.names(CUDN), ['cluster-udn-second']);
    assert.ok(!f.routings.has('prod'));
    assert.ok(f.object('RouteAdvertisements', RA), 'it is gone');
    assert.equal(f.routingState('second').phase, 'Ready');
  });

  it('and created again waits until the old network is gone (rule B13)', async () => {
    const f = await field();
    await f.routing(givenRouting()).rest();
    f.put(CUDN, 'cluster-udn-prod', { finalizers: ['pods'] });
    await f.deleteRouting('prod').rest();
    f.dropRouting('prod');
    await f.routing(givenRouting('prod', { uid: 'uid-new' })).rest();
    assert.equal(f.condition('CUDNCreated', 'prod'), 'False Terminating');
    await f.remove(CUDN, 'cluster-udn-prod').rest();
    assert.equal(f.routingState().phase, 'Ready');
  });

  it('leaves no network behind even without its finalizer', async () => {
    const f = await field();
    await f.routing(givenRouting()).rest();
    await f.dropRouting('prod').rest();
    assert.deepEqual([f.names(CUDN), f.names('RouteAdvertisements')], [[], []]);
  });

  it('leaves no network behind when its network was renamed (rule B7)', async () => {
    const f = await field();
    await f.routing(givenRouting()).rest();
    const routing = f.routings.get('prod');
    assert.ok(routing);
    f.namespace('app2', 'stage');
    await f.routing({ ...routing, network: 'stage', generation: 2 }).rest();
    assert.deepEqual(f.names(CUDN), ['cluster-udn-stage']);
  });
});

describe('objects of BGP routing', () => {
  it('are created again when they are deleted by hand', async () => {
    const f = await field();
    await f.routing(givenRouting()).rest();
    const before = f.log.length;
    f.remove('RouteAdvertisements', RA);
    f.remove('FRRConfiguration', 'cudn-bgp-us-east-1a');
    await f.remove(CUDN, 'cluster-udn-prod').rest();
    assert.deepEqual(advertised(f), ['cluster-udn-prod']);
    const phases = f.log
      .slice(before)
      .map(({ event }) => ('phase' in event ? event.phase : 'Ready'));
    assert.deepEqual(new Set(phases), new Set(['Ready']), 'the phase stays Ready');
  });
});

/** A BGPRouting with `networkRef` advertises a network of others, and never writes it. */
import assert from 'node:assert/strict';
import { ADVERTISE, BGP_MANAGER, MANAGED_BY, NETWORK_REF } from '../../../core/annotations.ts';
import { BgpBench } from './bench.ts';
import { givenConfig, givenRouting, NOW_MS, zones3 } from './givens.ts';
import { advertised } from './ovnk.ts';
import { advertisementsSpec, CUDN, layer3, putNetwork, reference, withBeta } from './networks.ts';

const ID = 'v1beta1/blue';
const RESOLVED = 'NetworkResolved';
const ACCEPTED = 'RouteAdvertisementsAccepted';

const ready = async (): Promise<BgpBench> => withBeta(await BgpBench.ready('ab'));

async function referring(): Promise<BgpBench> {
  const cluster = await ready();
  putNetwork(cluster, 'tenant');
  await cluster.routing(reference('blue', 'tenant')).rest();
  assert.deepEqual(advertised(cluster), ['tenant']);
  return cluster;
}

const networkDecisions = ({ log }: BgpBench): readonly string[] =>
  log.flatMap(({ event }) =>
    event.kind === 'ObjectDecided' && event.object === CUDN
      ? [`${event.name} ${event.desired}`]
      : [],
  );

describe('a referenced network', () => {
  it('is advertised by an object of its own, and outlives the routing', async () => {
    const cluster = await referring();
    const before = cluster.object(CUDN, 'tenant');
    const { phase, conditions, networkRef, routeAdvertisementsRef } = cluster.routingState(ID);
    assert.deepEqual(
      [phase, ...conditions.map(({ type, status, reason }) => `${type} ${status} ${reason}`)],
      ['Ready', `${RESOLVED} True Resolved`, `${ACCEPTED} True Accepted`],
    );
    assert.deepEqual(networkRef, {
      name: 'tenant',
      uid: 'uid-tenant',
      role: 'Primary',
      topology: 'Layer3',
    });
    assert.deepEqual(cluster.names('RouteAdvertisements'), [routeAdvertisementsRef]);
    assert.equal(await cluster.restart().rest(), 0);
    await cluster.deleteRouting('v1beta1/blue').rest();
    assert.deepEqual([...cluster.routings.keys(), ...cluster.names('RouteAdvertisements')], []);
    assert.equal(cluster.object(CUDN, 'tenant'), before);
    assert.deepEqual(networkDecisions(cluster), []);
  });

  const spoilers: Readonly<Record<string, (cluster: BgpBench) => unknown>> = {
    NetworkNotFound: (cluster) => cluster.remove(CUDN, 'tenant'),
    NetworkDeleting: (cluster) => cluster.put(CUDN, 'tenant', { deleting: true }),
    UnsupportedNetwork: (cluster) =>
      putNetwork(cluster, 'tenant', layer3('10.150.0.0/16', 'Secondary')),
    OptInRequired: (cluster) => cluster.put(CUDN, 'tenant', { labels: { [NETWORK_REF]: 'older' } }),
    ConflictingAdvertisement: (cluster) =>
      cluster.put(CUDN, 'tenant', { labels: { [NETWORK_REF]: 'uid-tenant', [ADVERTISE]: 'true' } }),
    ConflictingSelector: (cluster) =>
      putNetwork(cluster, 'copy', layer3('10.151.0.0/16'), { [NETWORK_REF]: 'uid-tenant' }),
  };
  for (const [reason, spoil] of Object.entries(spoilers))
    it(`is withdrawn with ${reason}`, async () => {
      const cluster = await referring();
      spoil(cluster);
      await cluster.rest();
      assert.equal(cluster.condition(RESOLVED, ID), `False ${reason}`);
      assert.equal(cluster.routingState(ID).phase, 'Degraded');
      assert.deepEqual(cluster.names('RouteAdvertisements'), []);
      assert.deepEqual(cluster.routings.get(ID)?.finalizers, []);
    });

  it('waits for the config, and is not Ready while OVN-Kubernetes is silent', async () => {
    const cluster = withBeta(BgpBench.withNodes('a'));
    cluster.ovnStopped = true;
    putNetwork(cluster, 'tenant');
    await cluster.routing(reference('blue', 'tenant')).rest();
    assert.equal(cluster.condition(ACCEPTED, ID), 'Unknown WaitingForPeering');
    assert.equal(cluster.routingState(ID).phase, 'Pending');
    await cluster.config(givenConfig({ zones: zones3.slice(0, 1) })).rest();
    assert.equal(cluster.condition(ACCEPTED, ID), 'Unknown WaitingForOVN');
    await cluster.pass(120_000);
    assert.equal(cluster.condition(ACCEPTED, ID), 'False RAFailed');
    cluster.ovnStopped = false;
    cluster.observe({ kind: 'NamespaceDeleted', name: 'app-tenant', uid: 'uid-app-tenant' });
    await cluster.rest();
    assert.equal(cluster.condition(ACCEPTED, ID), 'False ConfigurationPending');
  });

  it('passes to a second routing without being withdrawn', async () => {
    const cluster = await referring();
    await cluster.routing(reference('azure', 'tenant', { createdMs: NOW_MS + 1 })).rest();
    assert.equal(cluster.condition(RESOLVED, 'v1beta1/azure'), 'False DuplicateNetwork');
    const [name = ''] = cluster.names('RouteAdvertisements');
    const before = cluster.object('RouteAdvertisements', name);
    await cluster.deleteRouting('v1beta1/blue').rest();
    assert.deepEqual([...cluster.routings.keys()], ['v1beta1/azure']);
    assert.equal(cluster.routingState('v1beta1/azure').phase, 'Ready');
    assert.equal(cluster.object('RouteAdvertisements', name), before);
  });

  it('is not in its own way, and keeps its subnet from new networks', async () => {
    const cluster = await ready();
    putNetwork(cluster, 'tenant');
    cluster.put('RouteAdvertisements', 'theirs', {
      spec: advertisementsSpec({ [NETWORK_REF]: 'uid-tenant' }, { matchLabels: { other: 'true' } }),
    });
    await cluster.routing(reference('blue', 'tenant')).rest();
    assert.equal(cluster.routingState(ID).phase, 'Ready');
    cluster.remove('RouteAdvertisements', 'theirs').namespace('app1', 'prod');
    await cluster.routing(givenRouting('prod', { subnets: ['10.150.1.0/24'] })).rest();
    assert.match(cluster.message('CUDNCreated', 'prod'), /the advertised network tenant/);
    assert.equal(cluster.condition('SubnetsExclusive', ID), '');
  });

  for (const [subnet, problem] of [
    ['8.8.8.0/24', /not within spec.allowedSubnets/],
    ['10.0.1.0/24', /a BGP neighbor/],
    ['10.100.1.0/24', /those of network prod/],
    ['10.150.1.0/24', /those of tenant/],
  ] as const)
    it(`is not advertised with ${subnet}`, async () => {
      const cluster = await referring();
      await cluster.namespace('app1', 'prod').routing(givenRouting()).rest();
      putNetwork(cluster, 'greedy', layer3(subnet));
      await cluster.routing(reference('a', 'greedy')).rest();
      assert.match(cluster.message(RESOLVED, 'v1beta1/a'), problem);
      assert.deepEqual(advertised(cluster).toSorted(), ['cluster-udn-prod', 'tenant']);
    });

  it('stays advertised through a staged edit, which the webhook never denies', async () => {
    const cluster = await referring();
    await cluster
      .config(givenConfig({ zones: zones3.slice(0, 2), generation: 2, localASN: 65_099 }))
      .rest();
    await cluster.pass(420_000);
    assert.deepEqual([cluster.denied, advertised(cluster)], [[], ['tenant']]);
    assert.equal(cluster.condition('FRRConfigurationApplied'), 'True Applied');
  });

  it('is kept if Sluice once made it, also after the log is lost', async () => {
    const cluster = await ready();
    await cluster.namespace('app1', 'prod').routing(givenRouting()).rest();
    const name = 'cluster-udn-prod';
    const labels = {
      [MANAGED_BY]: BGP_MANAGER,
      [NETWORK_REF]: cluster.object(CUDN, name)?.uid ?? '',
    };
    const before = cluster.put(CUDN, name, { labels });
    await cluster.routing(reference('blue', name)).deleteRouting('prod').rest();
    assert.deepEqual([[...cluster.routings.keys()], advertised(cluster)], [[ID], [name]]);
    await cluster.restart(cluster.log.filter(({ stream }) => stream === 'watcher')).rest();
    await cluster.deleteRouting('v1beta1/blue').rest();
    assert.deepEqual(cluster.names('RouteAdvertisements'), []);
    assert.equal(cluster.object(CUDN, name), before);
  });
});

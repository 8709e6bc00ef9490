/** How a CUDNBgpConfig is deleted, and what it does with AWS. */
import assert from 'node:assert/strict';
import type { Phase } from '../../../core/events/bgp.ts';
import { BgpBench } from './bench.ts';
import { awsEndpoints, CONFIG_FINALIZER, givenAws, givenConfig, givenRouting } from './givens.ts';
import { awsDecided } from '../publisher/bgp-decisions.ts';

async function running(): Promise<BgpBench> {
  const cluster = await BgpBench.ready('abc');
  for (const [index, network] of ['prod', 'second', 'third'].entries()) {
    cluster.namespace(`app-${network}`, network);
    if (index < 2)
      cluster.routing(givenRouting(network, { subnets: [`10.${100 + index}.0.0/16`] }));
  }
  await cluster.rest();
  return cluster;
}

describe('a CUDNBgpConfig that is deleted', () => {
  it('waits for CUDNBgpRoutings and names them (rule B13)', async () => {
    const cluster = await running();
    await cluster.deleteConfig().rest();
    assert.equal(cluster.configState().finalizer, true);
    assert.equal(cluster.condition('DeletionBlocked'), 'True RoutingCRsExist');
    assert.match(cluster.message('DeletionBlocked'), /: prod, second$/);
    assert.equal(cluster.configState().phase, 'Configuring', 'kubectl get does not say Ready');
    assert.equal(cluster.names('FRRConfiguration').length, 3);
  });

  it('still repairs its objects, and serves no new routing', async () => {
    const cluster = await running();
    await cluster.deleteConfig().rest();
    cluster.remove('FRRConfiguration', 'cudn-bgp-us-east-1b');
    await cluster.routing(givenRouting('third', { subnets: ['10.102.0.0/16'] })).rest();
    assert.equal(cluster.names('FRRConfiguration').length, 3);
    assert.equal(cluster.routingState('third').phase, 'Pending');
    assert.match(cluster.message('CUDNCreated', 'third'), /is being deleted/);
  });

  it('deletes its FRRConfigurations after the last routing, then its finalizer', async () => {
    const cluster = await running();
    await cluster.deleteConfig().rest();
    await cluster.deleteRouting('prod').deleteRouting('second').rest();
    assert.equal(cluster.configs.size, 0);
    assert.deepEqual(cluster.names('FRRConfiguration'), []);
    assert.deepEqual([...cluster.sessions], []);
    assert.ok(cluster.object('Network', 'cluster')?.spec.includes('FRR'), 'the patch stays');
    assert.equal(cluster.state.objectsDecided.get('Network/cluster')?.desired, 'unmanaged');
    assert.equal(cluster.decide(), 0);
  });

  it('waits until its FRRConfigurations are gone', async () => {
    const cluster = await BgpBench.ready('a');
    cluster.put('FRRConfiguration', 'cudn-bgp-us-east-1a', { finalizers: ['somebody'] });
    await cluster.deleteConfig().rest();
    assert.equal(cluster.condition('DeletionBlocked'), 'True FRRConfigurationsExist');
    assert.equal(cluster.configState().phase, 'Configuring');
    await cluster.routing(givenRouting('late')).rest();
    assert.equal(
      cluster.condition('DeletionBlocked'),
      'True FRRConfigurationsExist',
      'no way back',
    );
    await cluster.remove('FRRConfiguration', 'cudn-bgp-us-east-1a').rest();
    assert.equal(cluster.configs.size, 0);
    assert.equal(cluster.routingState('late').phase, 'Pending');
  });

  it('deletes an FRRConfiguration that is reported after the config is gone', async () => {
    const name = 'cudn-bgp-us-east-1a';
    const created = (await BgpBench.ready('a')).object('FRRConfiguration', name);
    assert.ok(created);
    const cluster = BgpBench.withNodes('a');
    cluster.config(givenConfig({ finalizers: [CONFIG_FINALIZER] })).decide();
    assert.equal(cluster.desired.get(`FRRConfiguration/${name}`)?.desired, 'present');
    cluster.dropConfig('cluster').decide();
    cluster.put('FRRConfiguration', name, created);
    await cluster.rest();
    assert.deepEqual(cluster.names('FRRConfiguration'), []);
  });

  it('is released at once if frr-k8s is no longer served (rule B13)', async () => {
    const cluster = await BgpBench.ready('a');
    cluster.observe({ kind: 'KindObserved', plural: 'frrconfigurations', served: false });
    await cluster.deleteConfig().rest();
    assert.equal(cluster.configs.size, 0);
  });

  it('leaves no FRRConfiguration behind even without its finalizer', async () => {
    const cluster = await running();
    cluster.configs.clear();
    await cluster.observe({ kind: 'BgpConfigDeleted', name: 'cluster', uid: 'uid-config' }).rest();
    assert.equal(cluster.names('FRRConfiguration').length, 3, 'routings still need them');
    assert.equal(cluster.routingState('prod').phase, 'Ready');
    await cluster.deleteRouting('prod').deleteRouting('second').rest();
    assert.deepEqual(cluster.names('FRRConfiguration'), []);
  });

  it('leaves nothing behind for a routing that never ran', async () => {
    const cluster = await BgpBench.ready('abc');
    assert.equal(cluster.names('FRRConfiguration').length, 3);
    await cluster.routing(givenRouting('late')).rest();
    assert.equal(cluster.routingState('late').phase, 'Degraded', 'its namespace is missing');
    cluster.configs.clear();
    await cluster.observe({ kind: 'BgpConfigDeleted', name: 'cluster', uid: 'uid-config' }).rest();
    assert.deepEqual(cluster.names('FRRConfiguration'), []);
  });
});

describe('a CUDNBgpConfig with AWS', () => {
  const aws = givenAws;
  const result = (phase: Phase, released = false) =>
    awsDecided('uid-config', phase, [], { released });
  const groups = [awsEndpoints('a', '10.0.1.47'), awsEndpoints('b', '10.0.2.91')];

  it('creates FRRConfigurations from discovered endpoints, and waits for aws-sync', async () => {
    const cluster = BgpBench.withNodes('ab');
    await cluster.config(givenConfig({ zones: [], aws })).rest();
    assert.equal(cluster.condition('FRRConfigurationApplied'), 'Unknown WaitingForNeighbors');
    assert.equal(cluster.condition('SessionsEstablished'), 'Unknown WaitingForNeighbors');
    await cluster.observeAws({ kind: 'NeighborsObserved', uid: 'uid-config', groups }).rest();
    assert.deepEqual(cluster.names('FRRConfiguration'), [
      'cudn-bgp-us-east-1a',
      'cudn-bgp-us-east-1b',
    ]);
    assert.equal(cluster.configState().phase, 'Configuring', 'aws-sync has not decided yet');
    await cluster.observeAws(result('Ready')).rest();
    assert.equal(cluster.configState().phase, 'Ready');
    await cluster.observeAws(result('Degraded')).rest();
    assert.equal(cluster.configState().phase, 'Degraded');
  });

  it('ignores endpoints of an earlier object, and an empty discovery', async () => {
    const cluster = BgpBench.withNodes('ab');
    cluster.config(givenConfig({ zones: [], aws }));
    await cluster.observeAws({ kind: 'NeighborsObserved', uid: 'another', groups }).rest();
    assert.deepEqual(cluster.names('FRRConfiguration'), []);
    await cluster.observeAws({ kind: 'NeighborsObserved', uid: 'uid-config', groups }).rest();
    await cluster.observeAws({ kind: 'NeighborsObserved', uid: 'uid-config', groups: [] }).rest();
    assert.equal(cluster.names('FRRConfiguration').length, 2, 'nothing is pruned');
  });

  it('selects nodes by name where a zone has several subnets', () => {
    const cluster = BgpBench.withNodes('a');
    cluster.config(givenConfig({ zones: [], aws }));
    const sub = {
      ...awsEndpoints('a', '10.0.1.47'),
      key: 'us-east-1a/subnet-1',
      nodes: ['worker-a'],
    };
    cluster.observeAws({ kind: 'NeighborsObserved', uid: 'uid-config', groups: [sub] });
    cluster.decide();
    const decided = [...cluster.state.objectsDecided.values()].find(
      ({ object }) => object === 'FRRConfiguration',
    );
    assert.match(decided?.name ?? '', /^cudn-bgp-us-east-1a-subnet-1/);
    assert.match(
      decided?.spec ?? '',
      /"kubernetes.io\/hostname","operator":"In","values":\["worker-a"\]/,
    );
  });

  it('deletes FRRConfigurations first, then waits until AWS is released', async () => {
    const cluster = BgpBench.withNodes('ab');
    cluster.config(givenConfig({ zones: [], aws }));
    cluster.observeAws({ kind: 'NeighborsObserved', uid: 'uid-config', groups });
    await cluster.observeAws(result('Ready')).rest();
    await cluster.deleteConfig().rest();
    assert.deepEqual(cluster.names('FRRConfiguration'), []);
    assert.equal(cluster.condition('DeletionBlocked'), 'True AWSResourcesExist');
    await cluster.observeAws(result('Configuring', true)).rest();
    assert.equal(cluster.configs.size, 0);
  });
});

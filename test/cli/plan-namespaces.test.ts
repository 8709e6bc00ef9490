/** A planned namespace counts for BGP routing as it will once the watcher has seen it. */
import assert from 'node:assert/strict';
import { CLUSTER_UDN, type Labels, PRIMARY_UDN } from '../../core/annotations.ts';
import { BgpBench } from '../services/bgp/bench.ts';
import { zones3 } from '../services/bgp/givens.ts';
import { routed } from '../services/bgp/routed.ts';
import { configObject, planned } from './planned.ts';

const namespace = (name: string, labels: object) => ({
  apiVersion: 'v1',
  kind: 'Namespace',
  metadata: { name, labels },
});

const routing = {
  apiVersion: 'networking.openshift.io/v1alpha1',
  kind: 'CUDNBgpRouting',
  metadata: { name: 'blue' },
  spec: { network: { name: 'blue', subnets: ['10.101.0.0/16'] } },
};

const inBlue = { [PRIMARY_UDN]: '', [CLUSTER_UDN]: 'blue' };

const withLabels = (cluster: BgpBench, name: string, labels: Labels) =>
  cluster.observe({
    kind: 'NamespaceLabelsObserved',
    namespace: { name, uid: `uid-${name}`, labels },
  });

async function causesOf({ log, nowMs }: BgpBench, ...objects: readonly object[]) {
  const { problems } = await planned(log, nowMs, objects);
  // The nodes of the bench lack the annotations for egress IPs.
  const ofRouting = problems.filter(({ object }) => !object.startsWith('node/'));
  return ofRouting.map(({ cause }) => cause).join();
}

describe('a plan for a routing and its namespace', () => {
  it('finds the new namespace', async () => {
    assert.equal(await causesOf(await routed('ab'), namespace('new', inBlue), routing), '');
  });

  it('finds none if a label is missing', async () => {
    for (const labels of [{ [PRIMARY_UDN]: '' }, { [CLUSTER_UDN]: 'blue' }])
      assert.match(await causesOf(await routed('ab'), namespace('new', labels), routing), /blue/);
  });

  it('judges both as they will be once a first config in the same file is Ready', async () => {
    const cluster = BgpBench.withNodes('abc');
    const config = configObject({ availabilityZones: zones3 });
    const blue = namespace('new', inBlue);
    assert.equal(await causesOf(cluster, config, blue, routing), '');
    assert.match(await causesOf(cluster, config, routing), /no namespace has the labels/);
    const withoutRouters = configObject({ availabilityZones: zones3 }, { bgp_router: 'typo' });
    assert.match(await causesOf(cluster, withoutRouters, blue, routing), /blue is Pending/);
  });

  it('takes an existing namespace only if it was created for a primary network', async () => {
    const cluster = await routed('ab');
    withLabels(cluster, 'plain', {});
    withLabels(cluster, 'prepared', { [PRIMARY_UDN]: '' });
    assert.match(await causesOf(cluster, namespace('plain', inBlue), routing), /blue/);
    assert.equal(await causesOf(cluster, namespace('prepared', inBlue), routing), '');
  });

  it('sees that a network loses its last namespace', async () => {
    const labels = { [PRIMARY_UDN]: '', [CLUSTER_UDN]: 'prod' };
    const cluster = withLabels(await routed('ab'), 'app', labels);
    assert.equal(await causesOf(cluster, namespace('app', labels)), '');
    for (const network of ['blue', null]) {
      const edited = namespace('app', { ...labels, [CLUSTER_UDN]: network });
      assert.match(await causesOf(cluster, edited), /cudnbgprouting\/prod/);
    }
  });
});

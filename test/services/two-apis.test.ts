/** Objects of v1alpha1 and v1beta1 at the same time (ADR 61). */
import assert from 'node:assert/strict';
import type { BgpConfig } from '../../core/events/bgp.ts';
import { BgpBench } from './bgp/bench.ts';
import { givenConfig, givenRouting, NOW_MS } from './bgp/givens.ts';

const beta = { api: 'v1beta1', uid: 'uid-beta', createdMs: NOW_MS + 1_000 } as const;
const BETA = 'v1beta1/cluster';

async function running(): Promise<BgpBench> {
  const cluster = await BgpBench.ready('abc');
  await cluster.namespace('app', 'prod').routing(givenRouting()).rest();
  return cluster;
}

/** Everything that the cluster has seen of managed objects and sessions. */
const changes = ({ log }: BgpBench): number =>
  log.filter(({ event }) => /^(Object|Session)(Observed|Deleted)$/.test(event.kind)).length;

const deleting = (cluster: BgpBench, id: string): BgpConfig => ({
  ...cluster.configs.get(id)!,
  deleting: true,
});

const reasonOf = (cluster: BgpBench, id: string): string | undefined =>
  cluster.configs.get(id)?.status.conditions.find(({ type }) => type === 'Available')?.reason;

describe('bgp with both APIs', () => {
  it('hands config and network over to their twins, and back, without a change', async () => {
    const cluster = await running();
    const before = changes(cluster);
    await cluster
      .config(givenConfig(beta))
      .routing(givenRouting('twin', { ...beta, network: 'prod' }))
      .rest();
    assert.equal(reasonOf(cluster, BETA), 'Ready');
    assert.equal(cluster.routings.get('v1beta1/twin')?.status.phase, 'Ready');
    await cluster.deleteConfig().deleteRouting('prod').rest();
    await cluster.restart().pass(700_000);
    assert.deepEqual(
      [...cluster.configs.keys(), ...cluster.routings.keys()],
      [BETA, 'v1beta1/twin'],
    );
    const again = { uid: 'uid-again', createdMs: cluster.nowMs };
    await cluster.config(givenConfig(again)).routing(givenRouting('prod', again)).rest();
    await cluster.config(deleting(cluster, BETA)).deleteRouting('v1beta1/twin').rest();
    assert.deepEqual([...cluster.configs.keys(), ...cluster.routings.keys()], ['cluster', 'prod']);
    assert.equal(changes(cluster), before);
  });

  it('follows the older config, and the other once that is deleted', async () => {
    const cluster = await running();
    const before = changes(cluster);
    await cluster.config(givenConfig({ ...beta, connectTime: '5s' })).rest();
    assert.deepEqual([reasonOf(cluster, BETA), changes(cluster)], ['Conflict', before]);
    await cluster.deleteConfig().rest();
    await cluster.pass(600_000);
    assert.equal(reasonOf(cluster, BETA), 'Ready');
    const [name = ''] = cluster.names('FRRConfiguration');
    assert.match(cluster.object('FRRConfiguration', name)?.spec ?? '', /"connectTime":"5s"/);
  });

  it('cleans up if both configs are deleted at once', async () => {
    const cluster = await BgpBench.ready('abc');
    await cluster.config(givenConfig(beta)).rest();
    await cluster.deleteConfig().config(deleting(cluster, BETA)).rest();
    assert.deepEqual([cluster.configs.size, cluster.names('FRRConfiguration')], [0, []]);
  });

  it('tells routings of the same name apart', async () => {
    const cluster = await running();
    await cluster
      .namespace('other', 'other')
      .routing(givenRouting('prod', { ...beta, network: 'other' }))
      .rest();
    assert.equal(cluster.routingState().phase, 'Ready');
    assert.match(cluster.message('CUDNCreated', 'v1beta1/prod'), /overlap/);
  });

  it('removes the finalizer of the other API from a copied manifest', async () => {
    const cluster = BgpBench.withNodes('abc');
    const finalizers = ['networking.openshift.io/cudnbgpconfig'];
    await cluster.config(givenConfig({ ...beta, finalizers })).rest();
    await cluster.config(deleting(cluster, BETA)).rest();
    assert.equal(cluster.configs.size, 0);
  });
});

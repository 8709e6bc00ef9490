/** Which CUDNBgpRouting gets a network that several of them request. */
import assert from 'node:assert/strict';
import type { BgpRouting } from '../../../core/events/bgp.ts';
import { BgpBench } from './bench.ts';
import { givenConfig, givenRouting, NOW_MS, ROUTING_FINALIZER, zones3 } from './givens.ts';

const first = givenRouting('a', { network: 'prod' });
const second = givenRouting('b', { network: 'prod', subnets: ['10.200.0.0/16'] });

/** The config waits for FRR: no network is created yet. */
async function waiting(): Promise<BgpBench> {
  const cluster = new BgpBench();
  cluster.serve();
  cluster.addNode('worker-a', 'a', false);
  cluster.config(givenConfig({ zones: zones3.slice(0, 1) }));
  await cluster.namespace('app', 'prod').rest();
  return cluster;
}

/** The config is Ready. */
const ready = async (): Promise<BgpBench> => (await BgpBench.ready('a')).namespace('app', 'prod');

async function add(cluster: BgpBench, ...routings: readonly BgpRouting[]): Promise<BgpBench> {
  for (const routing of routings) await cluster.routing(routing).rest();
  return cluster;
}

describe('a network that two CUDNBgpRoutings of the same age request', () => {
  it('goes to the first by name, whichever was observed first', async () => {
    for (const order of [
      [first, second],
      [second, first],
    ]) {
      const cluster = await add(await waiting(), ...order);
      assert.equal(cluster.condition('CUDNCreated', 'b'), 'False DuplicateNetwork');
      assert.equal(cluster.condition('CUDNCreated', 'a'), 'Unknown WaitingForConfig');
      await cluster.pod('worker-a', true).rest();
      assert.equal(cluster.routingState('a').phase, 'Ready');
      assert.deepEqual(cluster.routings.get('b')?.finalizers, []);
    }
  });

  it('stays with the routing that runs it, even after the log is lost', async () => {
    const cluster = await add(await waiting(), second);
    await cluster.pod('worker-a', true).rest();
    await add(cluster, first);
    assert.equal(cluster.routingState('b').phase, 'Ready');
    assert.deepEqual(cluster.routings.get('b')?.finalizers, [ROUTING_FINALIZER]);
    await cluster.restart(cluster.log.filter(({ stream }) => stream !== 'bgp')).rest();
    assert.equal(cluster.routingState('b').phase, 'Ready');
    assert.equal(cluster.condition('CUDNCreated', 'a'), 'False DuplicateNetwork');
  });
});

describe('an invalid CUDNBgpRouting', () => {
  const wrong = { ...first, subnets: ['10.0.0.1'], createdMs: NOW_MS - 1 };

  it('reports its own fault and leaves its network to a newer routing', async () => {
    const cluster = await add(await ready(), wrong, second);
    assert.equal(cluster.condition('CUDNCreated', 'a'), 'False CUDNFailed');
    assert.equal(cluster.routingState('b').phase, 'Ready');
    await cluster.routing({ ...wrong, subnets: ['10.1.0.0/16'], generation: 2 }).rest();
    assert.equal(cluster.condition('CUDNCreated', 'a'), 'False DuplicateNetwork', 'b has it');
  });

  it('reports its own fault even if the network belongs to another routing', async () => {
    const cluster = await add(await waiting(), second, { ...wrong, createdMs: NOW_MS + 1 });
    assert.equal(cluster.condition('CUDNCreated', 'a'), 'False CUDNFailed');
  });

  it('keeps a network that it already runs', async () => {
    const cluster = await add(await ready(), first, second, {
      ...first,
      subnets: ['none'],
      generation: 2,
    });
    assert.equal(cluster.condition('CUDNCreated', 'a'), 'False CUDNFailed');
    assert.equal(cluster.condition('CUDNCreated', 'b'), 'False DuplicateNetwork');
    assert.deepEqual(cluster.names('ClusterUserDefinedNetwork'), ['cluster-udn-prod']);
  });

  it('keeps the subnets of its running network reserved', async () => {
    for (const subnets of [['none'], ['10.1.0.0/16']]) {
      const cluster = (await ready()).namespace('other', 'stage');
      const running = givenRouting('a', { network: 'prod', subnets: ['10.2.0.0/16'] });
      const other = givenRouting('c', { network: 'stage', subnets: ['10.2.128.0/20'] });
      await add(cluster, running, { ...running, subnets, generation: 2 }, other);
      assert.equal(cluster.condition('CUDNCreated', 'c'), 'False CUDNFailed');
      assert.deepEqual(cluster.names('ClusterUserDefinedNetwork'), ['cluster-udn-prod']);
    }
  });
});

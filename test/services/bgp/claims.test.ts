/** Which CUDNBgpRouting gets a network that several of them request. */
import assert from 'node:assert/strict';
import type { BgpRouting } from '../../../core/events/bgp.ts';
import { BgpSimulation } from './field.ts';
import { givenConfig, givenRouting, NOW_MS, ROUTING_FINALIZER, zones3 } from './givens.ts';

const first = givenRouting('a', { network: 'prod' });
const second = givenRouting('b', { network: 'prod', subnets: ['10.200.0.0/16'] });

/** The config waits for FRR: no network is created yet. */
function waiting(): BgpSimulation {
  const cluster = new BgpSimulation();
  cluster.serve();
  cluster.addNode('worker-a', 'a', false);
  cluster.config(givenConfig({ zones: zones3.slice(0, 1) }));
  cluster.namespace('app', 'prod').rest();
  return cluster;
}

/** The config is Ready. */
const ready = (): BgpSimulation => BgpSimulation.ready('a').namespace('app', 'prod');

function add(cluster: BgpSimulation, ...routings: readonly BgpRouting[]): BgpSimulation {
  for (const routing of routings) cluster.routing(routing).rest();
  return cluster;
}

describe('a network that two CUDNBgpRoutings of the same age request', () => {
  it('goes to the first by name, whichever was observed first', () => {
    for (const order of [
      [first, second],
      [second, first],
    ]) {
      const cluster = add(waiting(), ...order);
      assert.equal(cluster.condition('CUDNCreated', 'b'), 'False DuplicateNetwork');
      assert.equal(cluster.condition('CUDNCreated', 'a'), 'Unknown WaitingForConfig');
      cluster.pod('worker-a', true).rest();
      assert.equal(cluster.routingState('a').phase, 'Ready');
      assert.deepEqual(cluster.routings.get('b')?.finalizers, []);
    }
  });

  it('stays with the routing that runs it, even after the log is lost', () => {
    const cluster = add(waiting(), second);
    cluster.pod('worker-a', true).rest();
    add(cluster, first);
    assert.equal(cluster.routingState('b').phase, 'Ready');
    assert.deepEqual(cluster.routings.get('b')?.finalizers, [ROUTING_FINALIZER]);
    cluster.log = cluster.log.filter(({ stream }) => stream !== 'bgp');
    cluster.restart().rest();
    assert.equal(cluster.routingState('b').phase, 'Ready');
    assert.equal(cluster.condition('CUDNCreated', 'a'), 'False DuplicateNetwork');
  });
});

describe('an invalid CUDNBgpRouting', () => {
  const wrong = { ...first, subnets: ['10.0.0.1'], createdMs: NOW_MS - 1 };

  it('reports its own fault and leaves its network to a newer routing', () => {
    const cluster = add(ready(), wrong, second);
    assert.equal(cluster.condition('CUDNCreated', 'a'), 'False CUDNFailed');
    assert.equal(cluster.routingState('b').phase, 'Ready');
    cluster.routing({ ...wrong, subnets: ['10.1.0.0/16'], generation: 2 }).rest();
    assert.equal(cluster.condition('CUDNCreated', 'a'), 'False DuplicateNetwork', 'b has it');
  });

  it('reports its own fault even if the network belongs to another routing', () => {
    const cluster = add(waiting(), second, { ...wrong, createdMs: NOW_MS + 1 });
    assert.equal(cluster.condition('CUDNCreated', 'a'), 'False CUDNFailed');
  });

  it('keeps a network that it already runs', () => {
    const cluster = add(ready(), first, second, { ...first, subnets: ['none'], generation: 2 });
    assert.equal(cluster.condition('CUDNCreated', 'a'), 'False CUDNFailed');
    assert.equal(cluster.condition('CUDNCreated', 'b'), 'False DuplicateNetwork');
    assert.deepEqual(cluster.names('ClusterUserDefinedNetwork'), ['cluster-udn-prod']);
  });

  it('keeps the subnets of its running network reserved', () => {
    for (const subnets of [['none'], ['10.1.0.0/16']]) {
      const cluster = ready().namespace('other', 'stage');
      const running = givenRouting('a', { network: 'prod', subnets: ['10.2.0.0/16'] });
      const other = givenRouting('c', { network: 'stage', subnets: ['10.2.128.0/20'] });
      add(cluster, running, { ...running, subnets, generation: 2 }, other);
      assert.equal(cluster.condition('CUDNCreated', 'c'), 'False CUDNFailed');
      assert.deepEqual(cluster.names('ClusterUserDefinedNetwork'), ['cluster-udn-prod']);
    }
  });
});

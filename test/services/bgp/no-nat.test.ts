/** From OVN-Kubernetes 1.5 on, pods keep their address only where a copy says so (ADR 86). */
import assert from 'node:assert/strict';
import {
  ADVERTISED,
  BGP_MANAGER,
  HOSTNAME,
  MANAGED_BY,
  NO_NAT,
} from '../../../core/annotations.ts';
import { canonicalJson } from '../../../core/json.ts';
import { BgpBench } from './bench.ts';
import { givenRouting } from './givens.ts';
import { advertisementsSpec, layer3, putNetwork, reference } from './networks.ts';
import { natIn, routesIn } from './ovnk.ts';
import { changeNode, configIn, edit, MINUTE, nextHops } from './routed.ts';

const PROD = 'cluster-udn-prod';
const KEPT = 'PodAddressesKept';

/** Three routers, and the node `plain`. */
async function site({ release = '1.5', subnets = ['10.100.0.0/16'] } = {}) {
  const cluster = await BgpBench.ready('abc');
  cluster.release = release as BgpBench['release'];
  cluster.addNode('plain', 'z').namespace('app', 'prod');
  await cluster.routing(givenRouting('prod', { subnets })).rest();
  await cluster.pass(5 * MINUTE);
  return cluster;
}

/** Runs step by step, and returns each node that had NAT after any step. */
async function natDuring(cluster: BgpBench, steps = 120) {
  const seen = new Set<string>();
  for (let step = 0; step < steps; step++) {
    cluster.decide();
    await cluster.react();
    for (const node of natIn(cluster, PROD)) seen.add(node);
    assert.notEqual(cluster.routingState().phase, 'Degraded');
    cluster.nowMs += 3_000;
  }
  assert.deepEqual([natIn(cluster, PROD), cluster.denied], [[], []]);
  return [...seen].toSorted();
}

const noNatObjects = (cluster: BgpBench) => [
  ...cluster.names('NoNatSource'),
  ...cluster.names('RouteAdvertisements').filter((name) => name.includes('no-nat')),
];

function putMetalLB(cluster: BgpBench, node: string, asn = 64_700) {
  const routers = [{ asn, neighbors: [{ address: '10.9.9.1', asn: 64_701 }] }];
  const spec = { nodeSelector: { matchLabels: { [HOSTNAME]: node } }, bgp: { routers } };
  cluster.put('FRRConfiguration', `metallb-${node}`, { spec: canonicalJson(spec) });
}

/** The stand-in goes on with the copies, but no longer writes the status. */
function freezeStatus(cluster: BgpBench) {
  const shared = cluster.object('RouteAdvertisements', 'cudn-bgp-no-nat') ?? assert.fail();
  const conditions = shared.conditions.map((one) => ({ ...one, reason: 'Frozen' }));
  return cluster.put(shared.object, shared.name, { conditions });
}

const layer2 = (subnet: string, more = {}) => ({
  topology: 'Layer2',
  layer2: { role: 'Primary', subnets: [subnet] },
  ...more,
});

describe('a pod of a routed Layer2 network keeps its address', () => {
  it('on a node that is no router, which gets no route', async () => {
    const cluster = await site();
    assert.deepEqual([natIn(cluster, PROD), nextHops(cluster)], [[], 'abc']);
    assert.equal(routesIn(cluster)['plain'], undefined);
    assert.deepEqual(
      [cluster.routingState().phase, cluster.condition(KEPT, 'prod')],
      ['Ready', ''],
    );
  });

  it('with dual stack beside IPv4 neighbors', async () => {
    const cluster = await site({ subnets: ['10.100.0.0/16', 'fd00:100::/64'] });
    assert.deepEqual(natIn(cluster, PROD), []);
  });

  it('through a drain', async () => {
    const cluster = await site();
    changeNode(cluster, 'worker-a', { drainReason: 'annotation' });
    assert.deepEqual([await natDuring(cluster, 20), nextHops(cluster)], [[], 'bc']);
  });

  it('through a new hold time', async () => {
    const cluster = await site();
    cluster.config({ ...configIn(cluster), holdTime: '12s', generation: 2 });
    assert.deepEqual(await natDuring(cluster), []);
    assert.match(cluster.object('FRRConfiguration', 'cudn-bgp-us-east-1c')?.spec ?? '', /12s/);
  });

  it('through a new local ASN, except for a moment on the router that changes it', async () => {
    const cluster = await site();
    cluster.config({ ...configIn(cluster), localASN: 65_002, generation: 2 });
    assert.ok(!(await natDuring(cluster)).includes('plain'));
    assert.deepEqual([cluster.configState().phase, nextHops(cluster)], ['Ready', 'abc']);
  });

  it('when a node with the former ASN becomes a router', async () => {
    const cluster = await site();
    await edit(cluster, { localASN: 65_002 });
    await cluster.pass(30 * MINUTE);
    await cluster.addNode('plain', 'a').rest();
    assert.deepEqual([natIn(cluster, PROD), nextHops(cluster)], [[], 'abcplain']);
    assert.deepEqual(cluster.denied, []);
  });

  it('on a node that joins while Sluice is down', async () => {
    const cluster = await site();
    cluster.publisherStopped = true;
    await cluster.addNode('late', 'z').react();
    assert.deepEqual(natIn(cluster, PROD), []);
  });

  it('beside MetalLB with another ASN, which new nodes get too', async () => {
    const cluster = await BgpBench.ready('ab');
    putMetalLB(cluster.addNode('plain', 'z'), 'plain');
    await cluster.namespace('app', 'prod').routing(givenRouting()).rest();
    await cluster.addNode('late', 'z').addNode('worker-a2', 'a').rest();
    assert.deepEqual([natIn(cluster, PROD), nextHops(cluster), cluster.denied], [[], 'aa2b', []]);
    const late = cluster.unwatchedCopies.find(({ metadata }) => metadata.name.endsWith('/late'));
    assert.equal(late?.spec?.bgp?.routers?.[0]?.asn, 64_700);
  });

  it('on the other nodes, if the objects of one node conflict with each other', async () => {
    const cluster = await BgpBench.ready('ab');
    putMetalLB(cluster.addNode('plain', 'z').addNode('broken', 'z'), 'broken');
    const { spec = '' } = cluster.object('FRRConfiguration', 'metallb-broken') ?? {};
    cluster.put('FRRConfiguration', 'second', { spec: spec.replace('64700', '64999') });
    await cluster.namespace('app', 'prod').routing(givenRouting()).rest();
    assert.deepEqual([natIn(cluster, PROD), cluster.denied], [['broken'], []]);
    assert.match(cluster.message(KEPT, 'prod'), /^pods on broken have NAT/);
  });

  it('on the other nodes, if the only object of one node is invalid', async () => {
    const cluster = await BgpBench.ready('ab');
    putMetalLB(cluster.addNode('plain', 'z').addNode('broken', 'z'), 'broken');
    const { spec = '' } = cluster.object('FRRConfiguration', 'metallb-broken') ?? {};
    const withoutKeepalive = spec.replace('"asn":64701', '"asn":64701,"holdTime":"9s"');
    cluster.put('FRRConfiguration', 'metallb-broken', { spec: withoutKeepalive });
    await cluster.namespace('app', 'prod').routing(givenRouting()).rest();
    assert.deepEqual([natIn(cluster, PROD), cluster.denied], [['broken'], []]);
  });

  it('in a referenced network, also beside one with EVPN or Layer3', async () => {
    const cluster = await site();
    putNetwork(cluster, 'blue', layer2('10.150.0.0/16'));
    putNetwork(cluster, 'red', layer3('10.151.0.0/16'));
    putNetwork(cluster, 'evpn', layer2('10.152.0.0/16', { transport: 'EVPN' }));
    for (const name of ['blue', 'red', 'evpn']) cluster.routing(reference(name, name));
    await cluster.rest();
    assert.deepEqual([natIn(cluster, 'blue'), natIn(cluster, 'red')], [[], ['plain']]);
    const { spec = '' } = cluster.object('RouteAdvertisements', 'cudn-bgp-no-nat-refs') ?? {};
    assert.doesNotMatch(spec, /uid-evpn/);
  });

  it('in more referenced networks than one copy can have, none of which ever moves', async () => {
    const cluster = await site();
    const names = Array.from({ length: 51 }, (_, index) => `net${index + 10}`);
    for (const [index, name] of names.entries()) {
      putNetwork(cluster, name, layer2(`10.150.${index}.0/24`));
      cluster.routing(reference(name, name));
    }
    await cluster.rest();
    assert.deepEqual([natIn(cluster, 'net10'), natIn(cluster, 'net60')], [[], []]);
    const sizes = cluster.unwatchedCopies.map(({ spec }) => spec?.bgp?.routers?.length ?? 0);
    assert.equal(Math.max(...sizes), 50);
    const second = cluster.object('RouteAdvertisements', 'cudn-bgp-no-nat-refs-2');
    await cluster.deleteRouting('v1beta1/net10').rest();
    assert.equal(cluster.object('RouteAdvertisements', 'cudn-bgp-no-nat-refs-2'), second);
  });

  it('through an upgrade from 1.4, if the config has asked for the copies before', async () => {
    const cluster = await site({ release: '1.4' });
    await cluster.config({ ...configIn(cluster), annotations: { [NO_NAT]: 'true' } }).rest();
    cluster.release = '1.5';
    assert.deepEqual(await natDuring(cluster, 5), []);
    cluster.config({ ...configIn(cluster), annotations: {} });
    assert.deepEqual(await natDuring(cluster, 5), []);
  });

  it('after the loss of the decisions, without a write', async () => {
    const cluster = await site();
    await edit(cluster, { localASN: 65_002 });
    await cluster.pass(30 * MINUTE);
    const before = [...cluster.objects.values()];
    await cluster.restart(cluster.log.filter(({ stream }) => stream !== 'bgp')).rest();
    assert.deepEqual([...cluster.objects.values()], before);
  });
});

describe('the objects that keep NAT off', () => {
  it('exist only from 1.5 on, and only while a network is routed', async () => {
    const cluster = await site({ release: '1.4' });
    assert.deepEqual(noNatObjects(cluster), []);
    for (const [release, expected] of [
      ['1.5', ['cudn-bgp-no-nat-65001', 'cudn-bgp-no-nat']],
      ['1.4', []],
      ['1.5', ['cudn-bgp-no-nat-65001', 'cudn-bgp-no-nat']],
    ] as const) {
      cluster.release = release;
      await cluster.rest();
      assert.deepEqual([noNatObjects(cluster), natIn(cluster, PROD)], [expected, []]);
    }
    await cluster.deleteRouting('prod').rest();
    assert.deepEqual([noNatObjects(cluster), cluster.unwatchedCopies], [[], []]);
  });

  it('cost no event for a node that joins, and none at rest', async () => {
    const cluster = await site();
    const { length } = cluster.addNode('late', 'z').log;
    await cluster.restart().rest();
    await cluster.pass(60 * MINUTE);
    assert.deepEqual(cluster.log.slice(length), []);
  });
});

describe('a router with a refused ASN steps in for its dead partners', () => {
  async function assertStepsIn(disturb: (cluster: BgpBench) => unknown) {
    const cluster = await site();
    cluster.addNode('second', 'z').refusedAsns.add(65_002);
    await edit(cluster, { localASN: 65_002 });
    await cluster.pass(10 * MINUTE);
    assert.equal(nextHops(cluster), 'bc');
    await disturb(cluster);
    for (const name of ['worker-b', 'worker-c'])
      changeNode(cluster, name, { ready: false }).pod(name, false);
    await cluster.rest();
    await cluster.pass(MINUTE);
    assert.match(nextHops(cluster), /a/);
    return cluster;
  }

  it('while OVN-Kubernetes does not report on the copies for no NAT', async () => {
    const cluster = await assertStepsIn(freezeStatus);
    assert.deepEqual(natIn(cluster, PROD), []);
  });

  it('while the objects of a node in its source conflict', async () => {
    const cluster = await assertStepsIn((running) => {
      putMetalLB(running, 'plain', 65_001);
      const { spec = '' } = running.object('FRRConfiguration', 'metallb-plain') ?? {};
      running.put('FRRConfiguration', 'second', { spec: spec.replace('64701', '64999') });
      return running.rest();
    });
    assert.deepEqual(natIn(cluster, PROD), ['plain']);
  });
});

describe('a Layer3 network keeps NAT on a node without a route', () => {
  it('if a user has given it the label of the shared RouteAdvertisements', async () => {
    const cluster = await site();
    putNetwork(cluster, 'red', layer3('10.151.0.0/16'), { [ADVERTISED]: 'true' });
    await cluster.rest();
    assert.deepEqual([natIn(cluster, 'red'), natIn(cluster, PROD)], [['plain'], []]);
  });

  it('if its RouteAdvertisements selects by the label managed-by', async () => {
    const cluster = await site();
    putNetwork(cluster, 'red', layer3('10.151.0.0/16'), { own: 'true' });
    const spec = advertisementsSpec(
      { own: 'true' },
      { matchLabels: { [MANAGED_BY]: BGP_MANAGER } },
    );
    cluster.put('RouteAdvertisements', 'own', { spec });
    await cluster.rest();
    assert.deepEqual(natIn(cluster, 'red'), ['plain']);
  });
});

describe('a routing', () => {
  it('is Ready only when OVN-Kubernetes has reported on a pass with its network', async () => {
    const cluster = await site();
    const shared = freezeStatus(cluster);
    const routing = givenRouting('test', { subnets: ['10.101.0.0/16'] });
    await cluster.namespace('test', 'test').routing(routing).rest();
    const phases = () => ['prod', 'test'].map((name) => cluster.routingState(name).phase);
    await cluster.pass(4 * MINUTE);
    assert.deepEqual(phases(), ['Ready', 'Configuring']);
    await cluster.pass(2 * MINUTE);
    assert.deepEqual(phases(), ['Ready', 'Degraded']);
    assert.match(cluster.message(KEPT, 'test'), /^pods on plain have NAT.*has not finished/);
    cluster.put(shared.object, shared.name, { conditions: [] });
    await cluster.rest();
    assert.deepEqual(phases(), ['Ready', 'Ready']);
  });

  it('names only the nodes for which OVN-Kubernetes reports a fault', async () => {
    const cluster = await site();
    await cluster.addNode('one', 'z').addNode('two', 'z').label('two', HOSTNAME, 'one').rest();
    await cluster.pass(MINUTE);
    assert.deepEqual(
      [natIn(cluster, PROD), cluster.routingState().phase],
      [['one', 'two'], 'Degraded'],
    );
    assert.match(cluster.message(KEPT, 'prod'), /^pods on one, two have NAT.*matches 2 nodes/);
  });

  it('stays Ready beside a node that opts out, and names it', async () => {
    const cluster = await site();
    await cluster.label('plain', NO_NAT, 'false').rest();
    await cluster.pass(10 * MINUTE);
    assert.deepEqual([natIn(cluster, PROD), cluster.routingState().phase], [['plain'], 'Ready']);
    assert.match(cluster.message(KEPT, 'prod'), /^pods on plain have NAT.*no-nat=false/);
  });

  it('of Layer3 names the nodes that are no routers, unless others cover them', async () => {
    const cluster = await site();
    const { labels } = putNetwork(cluster, 'red');
    await cluster.routing(reference('red', 'red')).rest();
    assert.deepEqual(
      [natIn(cluster, 'red'), cluster.routingState('v1beta1/red').phase],
      [['plain'], 'Ready'],
    );
    assert.match(cluster.message(KEPT, 'v1beta1/red'), /^pods on plain have NAT/);
    cluster.put('RouteAdvertisements', 'mine', { spec: advertisementsSpec(labels, {}) });
    await cluster.rest();
    assert.deepEqual([natIn(cluster, 'red'), cluster.message(KEPT, 'v1beta1/red')], [[], '']);
  });

  it('of Layer3 is Degraded if an address family has no neighbor', async () => {
    const cluster = await site();
    const subnets = [{ cidr: '10.150.0.0/16' }, { cidr: 'fd00:150::/48' }];
    putNetwork(cluster, 'red', { topology: 'Layer3', layer3: { role: 'Primary', subnets } });
    await cluster.routing(reference('red', 'red')).rest();
    await cluster.pass(MINUTE);
    assert.deepEqual(natIn(cluster, 'red'), ['plain', 'worker-a', 'worker-b', 'worker-c']);
    assert.equal(cluster.routingState('v1beta1/red').phase, 'Degraded');
    const message = cluster.message(KEPT, 'v1beta1/red');
    assert.match(message, /pods on worker-a, worker-b, worker-c have NAT.*each address family/);
  });
});

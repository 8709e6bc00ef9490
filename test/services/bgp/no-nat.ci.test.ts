/** From OVN-Kubernetes 1.5 on, pods keep their address only where a copy says so (ADR 86). */
import assert from 'node:assert/strict';
import {
  ADVERTISED,
  BGP_MANAGER,
  COPY_NODE,
  HOSTNAME,
  MANAGED_BY,
  NO_NAT,
} from '../../../core/annotations.ts';
import type { StoredEvent } from '../../../core/events/event.ts';
import { expiredOf } from '../../../core/events/expiry.ts';
import { subjectOf, topicOf } from '../../../core/events/subject.ts';
import { canonicalJson } from '../../../core/json.ts';
import { BgpBench } from './bench.ts';
import { awsEndpoints, givenAws, givenConfig, givenRouting } from './givens.ts';
import { advertisementsSpec, layer3, putNetwork, reference } from './networks.ts';
import { natIn, routesIn } from './ovnk.ts';
import { changeNode, configIn, edit, MINUTE, nextHops } from './routed.ts';

const PROD = 'cluster-udn-prod';
const TEST = { subnets: ['10.101.0.0/16'] };
const COPY_OF_PLAIN = 'ovnk-generated-cudn-bgp-no-nat-own.plain';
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
async function natDuring(cluster: BgpBench, steps = 150) {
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

const noNatObjects = ({ objects }: BgpBench) =>
  [...objects.values()]
    .map(({ name }) => name)
    .filter((name) => name.includes('no-nat') && !name.includes('worker'))
    .toSorted((a, b) => b.length - a.length);

function putMetalLB(cluster: BgpBench, node: string, asn = 64_700) {
  const routers = [{ asn, neighbors: [{ address: '10.9.9.1', asn: 64_701 }] }];
  const spec = { nodeSelector: { matchLabels: { [HOSTNAME]: node } }, bgp: { routers } };
  cluster.put('FRRConfiguration', `metallb-${node}`, { spec: canonicalJson(spec) });
}

/** The webhook then refuses the copy of that node. */
function putRouterInNamedVrf(cluster: BgpBench, node: string) {
  const routers = [{ asn: 64_700, vrf: 'default' }];
  const spec = { nodeSelector: { matchLabels: { [HOSTNAME]: node } }, bgp: { routers } };
  cluster.put('FRRConfiguration', 'by-hand', { spec: canonicalJson(spec) });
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

  it('through a new local ASN', async () => {
    const cluster = await site();
    cluster.config({ ...configIn(cluster), localASN: 65_002, generation: 2 });
    assert.deepEqual(await natDuring(cluster), []);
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

  it('beside MetalLB with an ASN for each rack', async () => {
    const cluster = await site();
    await cluster.addNode('late', 'z').rest();
    putMetalLB(cluster, 'plain', 64_700);
    putMetalLB(cluster, 'late', 64_702);
    await cluster.namespace('test', 'test').routing(givenRouting('test', TEST)).rest();
    assert.deepEqual([natIn(cluster, 'cluster-udn-test'), cluster.denied], [[], []]);
  });

  it('on the other nodes, if the objects of one node conflict with each other', async () => {
    const cluster = await BgpBench.ready('ab');
    putMetalLB(cluster.addNode('plain', 'z').addNode('broken', 'z'), 'broken');
    const { spec = '' } = cluster.object('FRRConfiguration', 'metallb-broken') ?? {};
    cluster.put('FRRConfiguration', 'second', { spec: spec.replace('64700', '64999') });
    await cluster.namespace('app', 'prod').routing(givenRouting()).rest();
    assert.deepEqual(natIn(cluster, PROD), ['broken']);
    assert.match(cluster.message(KEPT, 'prod'), /^pods on broken have NAT/);
  });

  it('on the other nodes, if the only object of one node is invalid', async () => {
    const cluster = await BgpBench.ready('ab');
    putMetalLB(cluster.addNode('plain', 'z').addNode('broken', 'z'), 'broken');
    const { spec = '' } = cluster.object('FRRConfiguration', 'metallb-broken') ?? {};
    const withoutKeepalive = spec.replace('"asn":64701', '"asn":64701,"holdTime":"9s"');
    cluster.put('FRRConfiguration', 'metallb-broken', { spec: withoutKeepalive });
    await cluster.namespace('app', 'prod').routing(givenRouting()).rest();
    assert.deepEqual(natIn(cluster, PROD), ['broken']);
  });

  it('in a referenced network, also beside one with EVPN or Layer3', async () => {
    const cluster = await site();
    putNetwork(cluster, 'blue', layer2('10.150.0.0/16'));
    putNetwork(cluster, 'red', layer3('10.151.0.0/16'));
    putNetwork(cluster, 'evpn', layer2('10.152.0.0/16', { transport: 'EVPN' }));
    for (const name of ['blue', 'red', 'evpn']) cluster.routing(reference(name, name));
    await cluster.rest();
    assert.deepEqual([natIn(cluster, 'blue'), natIn(cluster, 'red')], [[], ['plain']]);
    const { spec = '' } = cluster.object('RouteAdvertisements', 'cudn-bgp-no-nat-referred') ?? {};
    assert.doesNotMatch(spec, /uid-evpn/);
  });

  it('in more referenced networks than a copy of OVN-Kubernetes can have', async () => {
    const cluster = await site();
    const names = Array.from({ length: 51 }, (_, index) => `net${index + 10}`);
    for (const [index, name] of names.entries()) {
      putNetwork(cluster, name, layer2(`10.150.${index}.0/24`));
      cluster.routing(reference(name, name));
    }
    await cluster.rest();
    assert.deepEqual([natIn(cluster, 'net10'), natIn(cluster, 'net60')], [[], []]);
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
      ['1.5', [COPY_OF_PLAIN, 'cudn-bgp-no-nat-own']],
      ['1.4', []],
      ['1.5', [COPY_OF_PLAIN, 'cudn-bgp-no-nat-own']],
    ] as const) {
      cluster.release = release;
      await cluster.rest();
      assert.deepEqual([noNatObjects(cluster), natIn(cluster, PROD)], [expected, []]);
    }
    await cluster.deleteRouting('prod').rest();
    assert.deepEqual(noNatObjects(cluster), []);
  });

  it('come back after another client has deleted or changed one', async () => {
    const cluster = await site();
    await cluster.remove('NoNatCopy', COPY_OF_PLAIN).rest();
    assert.deepEqual(natIn(cluster, PROD), []);
    const { spec = '' } = cluster.object('NoNatCopy', COPY_OF_PLAIN) ?? {};
    cluster.put('NoNatCopy', COPY_OF_PLAIN, { spec: spec.replace('10.100.', '10.9.') });
    await cluster.rest();
    assert.deepEqual(natIn(cluster, PROD), []);
  });

  it('have the label by which a node with a long name finds them', async () => {
    const cluster = await site();
    await cluster.addNode('a'.repeat(64), 'z').rest();
    const labels = [...cluster.objects.values()].map((one) => one.labels[COPY_NODE]);
    assert.ok(labels.includes('node_77QFJ7T24DFW3RS4HL43MHKSBH2DTBI5WQ6QXJMZOM356FKGNDVQ'));
  });

  it('leave neither an object, a decision nor a subject behind a deleted node', async () => {
    const cluster = await site();
    await cluster.removeNode('plain').rest();
    await cluster.addNode('next', 'z').rest();
    assert.equal(cluster.object('NoNatCopy', COPY_OF_PLAIN), undefined);
    assert.ok(!cluster.state.objectsDecided.has(`NoNatCopy/${COPY_OF_PLAIN}`));
    const subject = ({ stream, event }: StoredEvent) => subjectOf('', stream, event);
    const latest = cluster.log.filter(
      (one) => cluster.log.findLast((other) => subject(other) === subject(one)) === one,
    );
    const expired = expiredOf(latest, Infinity).map(({ event }) => topicOf(event));
    const copies = expired.filter(({ kind }) => kind === 'nonatcopy').map(({ name }) => name);
    assert.deepEqual(copies, [COPY_OF_PLAIN, COPY_OF_PLAIN]);
  });

  it('cost no event at rest', async () => {
    const cluster = await site();
    const { length } = cluster.log;
    await cluster.restart().rest();
    await cluster.pass(60 * MINUTE);
    assert.deepEqual(cluster.log.slice(length), []);
  });
});

describe('on a cloud, a node that does not forward', () => {
  const groups = ['a', 'b'].map((letter, at) => awsEndpoints(letter, `10.0.${at}.5`));
  const forwarding = { forwardingNodeSelector: { matchLabels: { vms: 'true' } } };
  const config = givenConfig({ zones: [], aws: { ...givenAws, ...forwarding } });

  async function cloudSite() {
    const cluster = BgpBench.withNodes('ab');
    for (const name of ['plain', 'host', 'master'])
      cluster.addNode(name, 'a').label(name, 'bgp_router');
    cluster.label('host', 'vms', 'true').label('master', 'node-role.kubernetes.io/master', '');
    cluster.config(config).observeAws({ kind: 'NeighborsObserved', uid: config.uid, groups });
    const { name, uid, generation } = config;
    const decided = { name, uid, generation, phase: 'Ready', released: false } as const;
    const empty = { conditions: [], status: '', kubeEvents: [] };
    cluster.observeAws({ kind: 'AwsDecided', ...decided, ...empty });
    await cluster.namespace('app', 'prod').routing(givenRouting()).rest();
    await cluster.pass(5 * MINUTE);
    return cluster;
  }

  it('keeps NAT, and the Ready routing names it unless it is only control plane', async () => {
    const cluster = await cloudSite();
    assert.deepEqual(natIn(cluster, PROD), ['master', 'plain']);
    assert.equal(cluster.routingState().phase, 'Ready');
    assert.match(cluster.message(KEPT, 'prod'), /^pods on plain have NAT.*forwarding/);
  });

  it('loses it when it is selected, also beside a mistyped hold time', async () => {
    const cluster = await cloudSite();
    // With this mistake, aws-sync turns on no forwarding.
    await cluster.config({ ...config, problem: 'no', problemScope: 'peers', generation: 2 }).rest();
    await cluster.label('plain', 'vms', 'true').rest();
    assert.deepEqual(natIn(cluster, PROD), ['master', 'plain']);
    const typo = { holdTime: '1s', problem: 'too short', problemScope: 'sessions' } as const;
    await cluster.config({ ...config, ...typo, generation: 3 }).rest();
    assert.deepEqual(natIn(cluster, PROD), ['master']);
    await cluster.addNode('late', 'a').label('late', 'bgp_router').rest();
    assert.match(cluster.message('PodAddressesKept', 'prod'), /late .* turn on forwarding there/);
  });

  it('stays as it is, like the others, while the config is invalid or gone', async () => {
    const cluster = await cloudSite();
    const { aws: _, ...withoutCloud } = config;
    await cluster.config({ ...withoutCloud, generation: 2 }).rest();
    assert.deepEqual(natIn(cluster, PROD), ['master', 'plain']);
    await cluster.dropConfig('cluster').rest();
    assert.deepEqual(natIn(cluster, PROD), ['master', 'plain']);
  });
});

describe('the objects of 0.16.0', () => {
  const OLD = 'cudn-bgp-no-nat';

  /** The new objects are not written yet. */
  async function upgraded() {
    const cluster = await site({ release: '1.4' });
    const labels = { [MANAGED_BY]: BGP_MANAGER, [NO_NAT]: 'true' };
    const spec = advertisementsSpec({ [ADVERTISED]: 'true' }, { matchLabels: labels });
    cluster.put('RouteAdvertisements', OLD, { labels, spec });
    cluster.release = '1.5';
    cluster.publisherStopped = true;
    await cluster.react();
    return cluster;
  }
  /** `In` selects the node that is no router, and `NotIn` all others. */
  function putSource(cluster: BgpBench, asn: number, operator: string) {
    const matchExpressions = [{ key: HOSTNAME, operator, values: ['plain'] }];
    const spec = canonicalJson({ nodeSelector: { matchExpressions }, bgp: { routers: [{ asn }] } });
    cluster.put('NoNatSource', `${OLD}-${asn}`, { labels: { [MANAGED_BY]: BGP_MANAGER }, spec });
  }
  const isDeleted = ({ desired }: BgpBench) =>
    desired.get(`RouteAdvertisements/${OLD}`)?.desired === 'absent';

  it('are deleted some seconds after the new ones are in force', async () => {
    const cluster = await upgraded();
    await cluster.rest();
    await cluster.pass(10 * MINUTE);
    assert.equal(isDeleted(cluster), false);
    cluster.publisherStopped = false;
    await cluster.rest();
    assert.deepEqual([isDeleted(cluster), natIn(cluster, PROD)], [false, []]);
    await cluster.pass(MINUTE);
    assert.equal(cluster.object('RouteAdvertisements', OLD), undefined);
  });

  it('stay beside a refused copy, until one of them would cost traffic', async () => {
    const cluster = await upgraded();
    const { labels } = putNetwork(cluster, 'blue', layer2('10.150.0.0/16'));
    const [REFS, SOURCE] = [`${OLD}-refs`, `${OLD}-65001`];
    const managed = { [MANAGED_BY]: BGP_MANAGER };
    const spec = advertisementsSpec(labels, { matchLabels: { [NO_NAT]: 'true' } });
    cluster.put('RouteAdvertisements', REFS, { labels: managed, spec });
    putSource(cluster, 65_001, 'NotIn');
    putSource(cluster, 64_700, 'In');
    putRouterInNamedVrf(cluster, 'plain');
    cluster.publisherStopped = false;
    const deletedAfter = async (change: BgpBench) => {
      await change.rest();
      await cluster.pass(10 * MINUTE);
      const deleted = [...cluster.desired.values()].filter(({ desired }) => desired === 'absent');
      return deleted
        .map(({ name }) => name)
        .filter((name) => /^cudn-bgp-no-nat(-refs|-\d+)?$/.test(name));
    };
    assert.deepEqual(await deletedAfter(cluster.routing(reference('blue', 'blue'))), []);
    assert.deepEqual(await deletedAfter(cluster.deleteRouting('v1beta1/blue')), [REFS]);
    cluster.config({ ...configIn(cluster), localASN: 65_002, generation: 2 });
    assert.deepEqual(await deletedAfter(cluster), [REFS, SOURCE]);
  });

  it('stay while the config is gone, and their nodes get copies', async () => {
    const cluster = await upgraded();
    putSource(cluster, 64_700, 'In');
    await cluster.dropConfig('cluster').rest();
    cluster.publisherStopped = false;
    await cluster.rest();
    await cluster.pass(10 * MINUTE);
    assert.deepEqual([isDeleted(cluster), natIn(cluster, PROD).includes('plain')], [false, false]);
  });

  it('stay while OVN-Kubernetes has not accepted the new ones', async () => {
    const cluster = await upgraded();
    Object.assign(cluster, { publisherStopped: false, ovnStopped: true });
    await cluster.rest();
    await cluster.pass(10 * MINUTE);
    assert.equal(isDeleted(cluster), false);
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
  it('names a node whose copy is not written, after a short wait', async () => {
    const cluster = await site();
    cluster.publisherStopped = true;
    await cluster.addNode('late', 'z').rest();
    assert.equal(cluster.routingState().phase, 'Ready');
    await cluster.pass(MINUTE);
    assert.match(cluster.message(KEPT, 'prod'), /^pods on late have NAT.*not written yet/);
  });

  it('names a node that joins while the copies of a new network are written', async () => {
    const cluster = await site();
    cluster.namespace('test', 'test').routing(givenRouting('test', TEST)).decide();
    await cluster.react();
    cluster.publisherStopped = true;
    await cluster.addNode('late', 'z').rest();
    await cluster.pass(MINUTE);
    assert.deepEqual(natIn(cluster, PROD), ['late']);
    assert.match(cluster.message(KEPT, 'prod'), /^pods on late have NAT/);
  });

  it('stays Ready beside a Node without a machine', async () => {
    const cluster = await site();
    cluster.bareNodes.add('ghost');
    await cluster.addNode('ghost', 'z', false).label('ghost', 'bgp_router').rest();
    await cluster.pass(10 * MINUTE);
    assert.deepEqual([cluster.routingState().phase, cluster.message(KEPT, 'prod')], ['Ready', '']);
  });

  it('of Layer3 stays Ready while the copy of a node is refused', async () => {
    const cluster = await site();
    putNetwork(cluster, 'red');
    await cluster.routing(reference('red', 'red')).rest();
    putRouterInNamedVrf(cluster, 'odd');
    await cluster.addNode('odd', 'z').rest();
    await cluster.pass(MINUTE);
    const phases = ['prod', 'v1beta1/red'].map((id) => cluster.routings.get(id)?.status.phase);
    assert.deepEqual([natIn(cluster, PROD), phases], [['odd'], ['Degraded', 'Ready']]);
  });

  it('stays Ready beside a node that opts out, and names it', async () => {
    const cluster = await site();
    await cluster.label('plain', NO_NAT, 'false').rest();
    await cluster.pass(10 * MINUTE);
    assert.deepEqual([natIn(cluster, PROD), cluster.routingState().phase], [['plain'], 'Ready']);
    assert.match(cluster.message(KEPT, 'prod'), /^pods on plain have NAT.*no-nat=false/);
  });

  it('of Layer3 names the nodes that are no routers, also beside an empty selector', async () => {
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
    assert.deepEqual(natIn(cluster, 'red'), ['plain']);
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

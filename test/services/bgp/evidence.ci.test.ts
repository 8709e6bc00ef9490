/** Ready and deleted rest on the prefixes that OVN-Kubernetes has generated (rules B16, B17). */
import assert from 'node:assert/strict';
import { HOSTNAME, ONLY_FAMILY, RESYNC } from '../../../core/annotations.ts';
import type { StoredEvent } from '../../../core/events/event.ts';
import { NEWEST } from '../../../dev/emulators/built-in/releases.ts';
import { MissedLabels } from '../../../dev/emulators/ovnk/missed-labels.ts';
import { CUDN, putNetwork, reference } from './networks.ts';
import { BgpBench } from './bench.ts';
import { givenConfig, givenRouting, zone, zones3 } from './givens.ts';
import { routesIn } from './ovnk.ts';

const TYPE = 'RouteAdvertisementsCreated';
const [PROD, TEST, V6] = ['10.100.0.0/16', '10.101.0.0/16', 'fd00:100::/64'];

const add = (cluster: BgpBench, name: string, ...subnets: string[]): Promise<number> =>
  cluster.namespace(name, name).routing(givenRouting(name, { subnets })).rest();

async function advertising(letters = 'ab', release = NEWEST): Promise<BgpBench> {
  const cluster = await BgpBench.ready(letters);
  cluster.release = release;
  await add(cluster, 'prod', PROD);
  assert.equal(cluster.routingState().phase, 'Ready');
  return cluster;
}

const passesIn = ({ log }: BgpBench): number =>
  new Set(
    log.flatMap(({ event }) =>
      event.kind === 'ObjectObserved' ? (event.observed.labels[RESYNC] ?? []) : [],
    ),
  ).size;

async function assertAtRest(cluster: BgpBench): Promise<void> {
  const before = cluster.log.length;
  await cluster.restart().rest();
  await cluster.pass(3_600_000);
  assert.deepEqual(cluster.log.slice(before), []);
}

describe('a routing of which OVN-Kubernetes generates nothing', () => {
  it('names the features if nothing was ever reported, and asks for three passes', async () => {
    const cluster = await BgpBench.ready('ab');
    cluster.ovnStopped = true;
    await add(cluster, 'prod', PROD);
    await cluster.pass(59_000);
    assert.equal(cluster.routingState().phase, 'Configuring');
    await cluster.pass(1_000);
    assert.equal(cluster.routingState().phase, 'Degraded');
    assert.match(cluster.message('CUDNCreated', 'prod'), /network segmentation is switched off/);
    assert.match(cluster.message(TYPE, 'prod'), /worker-a.*worker-b.*advertisements is switched/);
    await assertAtRest(cluster);
    assert.equal(passesIn(cluster), 3);
    cluster.ovnStopped = false;
    await cluster.rest();
    assert.equal(cluster.routingState().phase, 'Ready');
    await assertAtRest(cluster);
  });

  it('names the cluster manager, and leaves the advertised ones Ready', async () => {
    const cluster = await advertising();
    cluster.ovnStopped = true;
    await add(cluster, 'test', TEST);
    await cluster.pass(60_000);
    assert.equal(cluster.condition(TYPE, 'test'), 'False RAFailed');
    assert.match(cluster.message(TYPE, 'test'), /: probably the cluster manager .* is down/);
    assert.equal(cluster.routingState('prod').phase, 'Ready');
  });

  it('needs only one router node if networks are allocated dynamically', async () => {
    const cluster = await advertising();
    cluster.ovnStopped = true;
    const [copy, other] = [...cluster.objects.values()].filter(({ advertised }) => advertised);
    const { name, conditions } = cluster.object(CUDN, 'cluster-udn-prod') ?? assert.fail();
    const selected = { ...(conditions[0] ?? assert.fail()), type: 'NodesSelected' };
    cluster.put(CUDN, name, { conditions: [...conditions, selected] });
    await cluster.remove('FRRConfiguration', copy?.name ?? '').rest();
    await cluster.pass(60_000);
    assert.equal(cluster.routingState().phase, 'Ready');
    await cluster.remove('FRRConfiguration', other?.name ?? '').rest();
    await cluster.pass(60_000);
    assert.equal(cluster.routingState().phase, 'Degraded');
    assert.match(cluster.message(TYPE, 'prod'), /with dynamic allocation a router needs a pod/);
  });

  it('names dynamic allocation for a network that has never had a pod', async () => {
    const cluster = await advertising();
    cluster.ovnStopped = true;
    for (const { name, advertised } of Array.from(cluster.objects.values()))
      if (advertised) cluster.remove('FRRConfiguration', name);
    await cluster.rest();
    await cluster.pass(60_000);
    assert.match(cluster.message(TYPE, 'prod'), /with dynamic allocation a router needs a pod/);
  });

  it('names a router node that its generated FRRConfiguration does not select', async () => {
    const cluster = await advertising('ab', '1.4');
    await cluster.label('worker-a', HOSTNAME, 'short').rest();
    await cluster.pass(60_000);
    assert.equal(cluster.routingState().phase, 'Degraded');
    assert.match(cluster.message(TYPE, 'prod'), /from worker-a: .*hostname.* on worker-a/);
    await assertAtRest(cluster);
    await cluster.label('worker-a', HOSTNAME, 'worker-a').rest();
    assert.equal(cluster.routingState().phase, 'Ready');
  });

  it('takes another hostname label for no fault from 1.5 on', async () => {
    const cluster = await advertising();
    await cluster.label('worker-a', HOSTNAME, 'short').rest();
    await cluster.pass(120_000);
    assert.deepEqual(routesIn(cluster), { short: [PROD], 'worker-b': [PROD] });
    assert.equal(cluster.routingState().phase, 'Ready');
  });

  it('quotes the condition Degraded, also beside a node without annotations', async () => {
    const cluster = await advertising('abc');
    cluster.bareNodes.add('new');
    await cluster.addNode('new', 'a').label('worker-a', HOSTNAME, 'worker-b').rest();
    await cluster.pass(60_000);
    assert.deepEqual(routesIn(cluster), { new: [PROD], 'worker-c': [PROD] });
    assert.equal(cluster.routingState().phase, 'Degraded');
    assert.match(cluster.message(TYPE, 'prod'), /reports: node "worker-a": .*matches 2 nodes/);
  });

  it('names a router node without annotations, which also holds up a deletion', async () => {
    const cluster = await advertising('ab', '1.4');
    cluster.bareNodes.add('new');
    await add(cluster.addNode('new', 'a'), 'test', TEST);
    await cluster.deleteRouting('prod').rest();
    await cluster.pass(60_000);
    assert.deepEqual(routesIn(cluster), { 'worker-a': [PROD], 'worker-b': [PROD] });
    for (const [type, name] of [
      [TYPE, 'test'],
      ['CUDNCreated', 'prod'],
    ] as const) {
      assert.equal(cluster.routingState(name).phase, 'Degraded');
      assert.match(cluster.message(type, name), /node-primary-ifaddr is missing on new;/);
    }
    assert.ok(cluster.object(CUDN, 'cluster-udn-prod'), 'it is withdrawn before it is deleted');
    await cluster.removeNode('new').rest();
    assert.deepEqual(routesIn(cluster), { 'worker-a': [TEST], 'worker-b': [TEST] });
    assert.deepEqual([...cluster.routings.keys()], ['test']);
    assert.equal(cluster.configState().phase, 'Ready');
  });

  it('is not Ready while one router node lacks the prefix', async () => {
    const cluster = await advertising();
    cluster.ovnStopped = true;
    await cluster.addNode('new', 'a').rest();
    await cluster.pass(10_000);
    assert.equal(cluster.routingState().phase, 'Configuring');
    assert.equal(cluster.message(TYPE, 'prod'), 'the network is not advertised from new yet');
  });
});

describe('a withdrawal that OVN-Kubernetes misses', () => {
  async function missing(): Promise<BgpBench> {
    const cluster = await advertising('a', '1.4');
    cluster.missedLabels = new MissedLabels();
    await add(cluster, 'test', TEST);
    return cluster;
  }

  it('is repeated, and the routing stays until it has worked', async () => {
    const cluster = await missing();
    await cluster.deleteRouting('prod').rest();
    assert.deepEqual(routesIn(cluster), { 'worker-a': [PROD, TEST] });
    assert.equal(cluster.condition('CUDNCreated', 'prod'), 'False Withdrawing');
    await cluster.pass(5_000);
    assert.deepEqual(routesIn(cluster), { 'worker-a': [TEST] });
    assert.deepEqual([...cluster.routings.keys()], ['test']);
    await assertAtRest(cluster);
    assert.equal(passesIn(cluster), 1);
  });

  it('degrades the config if the routing is gone by force', async () => {
    const cluster = await missing();
    cluster.ovnStopped = true;
    await cluster.dropRouting('prod').rest();
    await cluster.pass(60_000);
    assert.equal(cluster.configState().phase, 'Degraded');
    assert.match(cluster.message('RoutesWithdrawn'), /has not withdrawn 10\.100\.0\.0\/16: /);
    cluster.ovnStopped = false;
    await cluster.rest();
    assert.deepEqual(
      [cluster.configState().phase, cluster.message('RoutesWithdrawn')],
      ['Ready', ''],
    );
  });

  it('holds the last routing, and one with networkRef, until the copies are gone', async () => {
    const cluster = await advertising('a');
    putNetwork(cluster, 'tenant');
    await cluster.routing(reference('blue', 'tenant')).rest();
    cluster.ovnStopped = true;
    await cluster.deleteRouting('prod').deleteRouting('v1beta1/blue').rest();
    await cluster.pass(60_000);
    assert.deepEqual(cluster.names('RouteAdvertisements'), []);
    for (const id of ['prod', 'v1beta1/blue'])
      assert.equal(cluster.routingState(id).phase, 'Degraded');
    cluster.ovnStopped = false;
    await cluster.rest();
    assert.deepEqual([routesIn(cluster), cluster.routings.size], [{}, 0]);
  });
});

describe('the facts of an earlier release, which have no prefixes', () => {
  const asBefore = (stored: StoredEvent): StoredEvent => {
    if (stored.event.kind !== 'ObjectObserved') return stored;
    const { advertised: _, ...observed } = stored.event.observed;
    return { ...stored, event: { ...stored.event, observed } };
  };

  it('leave a Ready routing as it is, and make no new one Ready', async () => {
    const cluster = await advertising();
    cluster.ovnStopped = true;
    assert.equal(await cluster.restart(cluster.log.map(asBefore)).rest(), 0);
    await add(cluster, 'test', TEST);
    await cluster.pass(120_000);
    assert.equal(cluster.routingState('prod').phase, 'Ready');
    assert.match(cluster.message(TYPE, 'test'), /complete the upgrade/);
  });
});

describe('a zone with neighbors of another address family', () => {
  const withZone = (cluster: BgpBench, ...addresses: string[]): Promise<number> => {
    const known = cluster.configs.get('cluster') ?? givenConfig();
    const zones = [...zones3.slice(0, 1), zone('b', ...addresses)];
    return cluster.config({ ...known, generation: known.generation + 1, zones }).rest();
  };

  async function mixed(): Promise<BgpBench> {
    const cluster = (await advertising('a')).addNode('worker-b', 'b');
    await withZone(cluster, 'fd00:2::1');
    return cluster;
  }

  it('is left out with a warning, while networks come and go', async () => {
    const cluster = await mixed();
    await add(cluster, 'test', TEST);
    await cluster.deleteRouting('prod').rest();
    await cluster.pass(120_000);
    assert.deepEqual(routesIn(cluster), { 'worker-a': [TEST] });
    assert.deepEqual(
      [cluster.configState().phase, cluster.routingState('test').phase],
      ['Ready', 'Ready'],
    );
    assert.match(
      cluster.message('AllZonesAdvertise'),
      /in zone us-east-1b: .* no network has an IPv6/,
    );
    await assertAtRest(cluster);
  });

  it('is selected while a network has its family, by each RouteAdvertisements alone', async () => {
    const cluster = await mixed();
    putNetwork(cluster, 'tenant');
    await add(cluster.routing(reference('blue', 'tenant')), 'six', V6);
    assert.deepEqual(routesIn(cluster), { 'worker-a': [PROD, '10.150.0.0/24'], 'worker-b': [V6] });
    for (const id of ['prod', 'six', 'v1beta1/blue'])
      assert.equal(cluster.routingState(id).phase, 'Ready', id);
    assert.equal(cluster.condition('AllZonesAdvertise'), '');
    await cluster.deleteRouting('six').rest();
    assert.deepEqual(Object.keys(routesIn(cluster)), ['worker-a']);
    assert.equal(cluster.routings.has('six'), false);
  });

  it('is selected when it gets a neighbor of the family', async () => {
    const cluster = await mixed();
    await withZone(cluster, 'fd00:2::1', '10.0.2.91');
    assert.deepEqual(routesIn(cluster), { 'worker-a': [PROD], 'worker-b': [PROD] });
    const { labels = {} } = cluster.object('FRRConfiguration', 'cudn-bgp-us-east-1b') ?? {};
    assert.equal(labels[ONLY_FAMILY], undefined);
  });

  it('does not keep the last network of its family advertised', async () => {
    const cluster = await advertising('a');
    await add(cluster, 'six', V6);
    await cluster.deleteRouting('prod').rest();
    await cluster.pass(120_000);
    assert.deepEqual([routesIn(cluster), [...cluster.routings.keys()]], [{}, ['six']]);
    assert.equal(cluster.routingState('six').phase, 'Degraded');
    assert.equal(
      cluster.message(TYPE, 'six'),
      `${V6} is not advertised: no neighbor has an IPv6 address`,
    );
  });
});

describe('a referenced Layer3 network', () => {
  it('is Ready, and names the nodes whose subnets no router advertises', async () => {
    const cluster = (await BgpBench.ready('a')).addNode('plain', 'a').label('plain', 'bgp_router');
    putNetwork(cluster, 'tenant');
    await cluster.routing(reference('blue', 'tenant')).rest();
    assert.equal(cluster.routingState('v1beta1/blue').phase, 'Ready');
    assert.match(
      cluster.message('AllNodesAdvertised', 'v1beta1/blue'),
      /^the subnets of plain are/,
    );
    await cluster.label('plain', 'bgp_router', 'true').rest();
    assert.equal(cluster.condition('AllNodesAdvertised', 'v1beta1/blue'), '');
  });
});

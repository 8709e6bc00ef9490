/** Moving in from bgp-cloud-connector: its objects are adopted in place (ADR 61). */
import assert from 'node:assert/strict';
import { ClusterDiff } from '../../../analysis/diff.ts';
import { problemsOf } from '../../../analysis/problems.ts';
import { Snapshot } from '../../../analysis/snapshot.ts';
import { bgpReportOf, summaryOf } from '../../../cli/status/bgp.ts';
import { ADVERTISE, ADVERTISED, NETWORK_REF } from '../../../core/annotations.ts';
import { SUCCESSORS } from '../../../core/connector.ts';
import type { Event } from '../../../core/events/event.ts';
import { canonicalJson } from '../../../core/json.ts';
import { INFRASTRUCTURES } from '../../../core/kinds.ts';
import { calls, message, scene, seen, standing } from '../aws-sync/cluster.ts';
import { NO_NAT_SHARED } from '../../../core/routing/no-nat.ts';
import { BgpBench } from './bench.ts';
import { givenConfig, givenRouting, neighbor } from './givens.ts';
import { advertised, routesIn } from './ovnk.ts';
import { changeNode, MINUTE, nextHops } from './routed.ts';
import { listed, noProbes, notServed, put, Watched } from '../watcher/bench.ts';
import { azure, cloudAddresses, cloudConfig, google, inCloud } from './cloud-givens.ts';
import { advertisementsSpec, layer3, putNetwork, reference, theirs, withBeta } from './networks.ts';

const DEPLOYMENT = 'openshift-bgp-cloud-connector/controller-manager';
const NETWORKS = ['by-hand', 'cluster-udn-prod', 'tenant'];
const api = 'v1beta1';

const platform = (successor?: string): Event => ({
  kind: 'PlatformObserved',
  platform: 'AWS',
  infrastructureName: 'test-cluster',
  ...(successor !== undefined && { successor }),
});

/** With BFD, and with the neighbors in another order than aws-sync reports them. */
function frrSpec(region: string): string {
  const addresses = cloudAddresses.toReversed();
  const neighbors = addresses.map((address) => ({
    address,
    asn: 64_512,
    disableMP: true,
    bfdProfile: 'default',
    toReceive: { allowed: { mode: 'all' } },
    ...(region === azure && { ebgpMultiHop: true }),
  }));
  const profile = {
    name: 'default',
    receiveInterval: 300,
    transmitInterval: 300,
    detectMultiplier: 3,
  };
  const lines = addresses.map((address) => `       neighbor ${address} disable-connected-check\n`);
  return canonicalJson({
    nodeSelector: { matchLabels: { bgp_router: 'true' } },
    bgp: { routers: [{ asn: 65_001, neighbors }], bfdProfiles: [profile] },
    ...(region === google && {
      raw: { priority: 20, rawConfig: `      router bgp 65001\n${lines.join('')}` },
    }),
  });
}

async function left(region: string, name = 'bgp-cc-1'): Promise<BgpBench> {
  const cluster = BgpBench.withNodes('ab', ['bgpcloudconfigurations', 'bgproutings']);
  cluster.put('FRRConfiguration', name, { labels: theirs, spec: frrSpec(region) });
  // A public subnet, which Sluice would not allow for a new network.
  const layer2 = { role: 'Primary', ipam: { lifecycle: 'Persistent' }, subnets: ['198.18.0.0/24'] };
  const shared = { [ADVERTISE]: 'true' };
  putNetwork(cluster, 'cluster-udn-prod', { topology: 'Layer2', layer2 }, { ...theirs, ...shared });
  putNetwork(cluster, 'by-hand', layer3('10.160.0.0/16'), shared);
  putNetwork(cluster, 'tenant');
  cluster.put('RouteAdvertisements', 'bgp-cc-route-advertisements', {
    labels: theirs,
    spec: advertisementsSpec(shared, {}),
  });
  cluster.put('RouteAdvertisements', `bgp-cc-ref-${'5e'.repeat(16)}`, {
    labels: theirs,
    spec: advertisementsSpec({ [NETWORK_REF]: 'uid-tenant' }, { matchLabels: theirs }),
  });
  await cluster.react();
  return cluster;
}

const withRoutings = (cluster: BgpBench): BgpBench =>
  withBeta(
    cluster
      .routing(givenRouting('prod', { api, subnets: ['198.18.0.0/24'] }))
      .routing(reference('blue', 'tenant')),
  );

const uids = ({ objects }: BgpBench): readonly string[] =>
  [...objects.values()]
    .filter(({ name }) => !name.includes(NO_NAT_SHARED))
    .map(({ name, uid }) => `${name} ${uid}`);

async function restAdvertising(cluster: BgpBench): Promise<void> {
  for (let round = 0; round < 10; round++) {
    cluster.decide();
    await cluster.react();
    assert.deepEqual(advertised(cluster).toSorted(), NETWORKS);
  }
}

describe('the objects of bgp-cloud-connector', () => {
  for (const [cloud, region] of Object.entries({ Azure: azure, 'Google Cloud': google }))
    it(`keep names, sessions and copies on ${cloud}, while facts come late`, async () => {
      const cluster = await left(region);
      const before = uids(cluster);
      const config = { api, livenessDetection: 'bfd' } as const;
      await restAdvertising(cluster);
      await restAdvertising(withRoutings(cluster.config(cloudConfig(region, config))));
      await restAdvertising(inCloud(cluster, region, config));
      assert.deepEqual([uids(cluster), cluster.denied], [before, []]);
      const { spec, labels } = cluster.object('FRRConfiguration', 'bgp-cc-1') ?? {};
      assert.deepEqual([spec, labels], [frrSpec(region), { ...theirs, [ADVERTISED]: 'true' }]);
      for (const id of ['v1beta1/prod', 'v1beta1/blue'])
        assert.equal(cluster.routingState(id).phase, 'Ready');
      assert.equal(await cluster.restart().rest(), 0);
    });

  for (const name of ['bgp-cc-1', 'cudn-bgp-1'])
    it(`such as ${name} follow an edit, and are deleted with the config`, async () => {
      const cluster = await left('', name);
      const zones = [
        { nodeSelector: {}, neighbors: cloudAddresses.toReversed().map((one) => neighbor(one)) },
      ];
      const config = givenConfig({ api, zones, livenessDetection: 'bfd' });
      await restAdvertising(withRoutings(cluster.config(config)));
      assert.equal(cluster.object('FRRConfiguration', name)?.spec, frrSpec(''));
      await cluster.config({ ...config, generation: 2, localASN: 65_002 }).rest();
      await cluster.pass(600_000);
      assert.match(cluster.object('FRRConfiguration', name)?.spec ?? '', /65002/);
      assert.deepEqual([cluster.denied, advertised(cluster).toSorted()], [[], NETWORKS]);
      await cluster
        .deleteRouting('v1beta1/prod')
        .deleteRouting('v1beta1/blue')
        .deleteConfig('v1beta1/cluster')
        .rest();
      const names = [...cluster.objects.values()].map((one) => one.name);
      assert.deepEqual(names.toSorted(), ['by-hand', 'cluster', 'tenant']);
    });

  it('are only compared while it runs, and diff and status name its Deployment', async () => {
    const cluster = await left(azure);
    withRoutings(
      inCloud(cluster.observe(platform(DEPLOYMENT)), azure, { api, livenessDetection: 'bfd' }),
    );
    const everything = (): unknown[] =>
      [cluster.objects, cluster.configs, cluster.routings].flatMap((all) => [...all.values()]);
    const before = everything();
    await cluster.rest();
    await cluster.pass(120_000);
    assert.deepEqual(everything(), before);
    const rows = new ClusterDiff(cluster.log).all.map(
      ({ kind, name, what }) => `${kind}/${name} ${what}`,
    );
    assert.deepEqual(
      rows.filter((row) => /^(frr|deployment)/.test(row)),
      [`frrconfiguration/bgp-cc-1 label ${ADVERTISED}`, `deployment/${DEPLOYMENT} BGP routing`],
    );
    const report = bgpReportOf(new Snapshot({ excluded: undefined }, cluster.log));
    assert.ok(report && summaryOf(report, 0).includes(`Deployment ${DEPLOYMENT} runs`));
    await restAdvertising(cluster.observe(platform()));
    assert.equal(cluster.configs.get('v1beta1/cluster')?.status.phase, 'Ready');
    assert.deepEqual(new ClusterDiff(cluster.log).all, []);
  });
});

describe('the shared RouteAdvertisements, if Sluice has started before the connector,', () => {
  const THEIRS = 'bgp-cc-route-advertisements';

  /** Sluice sees the first routing before the connector has made its object. */
  async function withBoth(isWritten: boolean): Promise<BgpBench> {
    const cluster = await BgpBench.ready('abc');
    if (!isWritten) cluster.observe(platform(DEPLOYMENT));
    await cluster.namespace('app', 'prod').routing(givenRouting('prod', { api })).rest();
    await cluster.observe(platform(DEPLOYMENT)).rest();
    const spec = advertisementsSpec({ [ADVERTISE]: 'true' }, {});
    cluster.put('RouteAdvertisements', THEIRS, { labels: theirs, spec });
    return cluster;
  }

  const reasonsIn = ({ log, nowMs }: BgpBench) =>
    problemsOf(new Snapshot({ excluded: undefined }, log), nowMs)
      .filter(({ kind }) => kind.topic === 'BGP')
      .map(({ kind }) => kind.reason);

  async function assertDrains(cluster: BgpBench): Promise<void> {
    await changeNode(cluster, 'worker-a', { drainReason: 'annotation' }).rest();
    await cluster.pass(MINUTE);
    assert.equal(nextHops(cluster), 'bc');
    assert.equal(cluster.routingState('v1beta1/prod').phase, 'Ready');
    assert.equal(await cluster.restart().rest(), 0);
  }

  async function switched(cluster: BgpBench): Promise<void> {
    await cluster.rest();
    await cluster.observe(platform()).rest();
    await cluster.pass(5 * MINUTE);
  }

  it("is the connector's if ours was only decided, and follows a drain", async () => {
    const cluster = await withBoth(false);
    await switched(cluster);
    assert.deepEqual(cluster.names('RouteAdvertisements'), [THEIRS, NO_NAT_SHARED]);
    assert.equal(nextHops(cluster), 'abc');
    assert.deepEqual(reasonsIn(cluster), []);
    await assertDrains(cluster);
  });

  it('loses no route if both exist, and is a warning until a person deletes one', async () => {
    const cluster = await withBoth(true);
    putNetwork(cluster, 'by-hand', layer3('10.160.0.0/16'), { [ADVERTISE]: 'true' });
    await switched(cluster);
    assert.deepEqual(cluster.names('RouteAdvertisements'), [
      THEIRS,
      NO_NAT_SHARED,
      'cudn-bgp-route-advertisements',
    ]);
    assert.match(String(routesIn(cluster)['worker-a']), /10\.160\./);
    assert.deepEqual(reasonsIn(cluster), ['SecondAdvertisements']);
    await cluster.remove('RouteAdvertisements', THEIRS).rest();
    assert.deepEqual([nextHops(cluster), reasonsIn(cluster)], ['abc', []]);
    await assertDrains(cluster);
  });
});

describe('aws-sync, after bgp-cloud-connector,', () => {
  const WRITES = [
    'CreateRouteServerPeer',
    'DeleteRouteServerPeer',
    'CreateTags',
    'ModifyNetworkInterfaceAttribute',
  ];
  const writes = (s: ReturnType<typeof scene>): number[] => WRITES.map((one) => calls(s, one));

  it('counts its tag as ours for this cluster only, and writes none', async () => {
    const s = scene({ size: { zones: 1, nodes: 1 } });
    const [first, second] = s.made.endpoints.map(({ id }, at) => {
      const tags = { 'managed-by': `bgp-cloud-connector/${at === 0 ? 'test-cluster' : 'other'}` };
      return s.bench.region.peer(id, s.made.nodes[0]?.address ?? '', { tags });
    });
    await s.bench.run(180_000);
    assert.deepEqual(writes(s).slice(0, 3), [0, 0, 0]);
    assert.match(message(s.bench), /belongs to bgp-cloud-connector\/other/);
    assert.doesNotMatch(message(s.bench), new RegExp(first?.id ?? ''));
    s.bench.observe(seen({ ...s.config, deleting: true }));
    await s.bench.run(180_000);
    assert.deepEqual(
      s.bench.region.livePeers().map(({ id }) => id),
      [second?.id],
    );
  });

  it('only records its changes while that runs', async () => {
    const s = scene({ size: { zones: 1, nodes: 1 } });
    s.bench.observe(platform(DEPLOYMENT));
    await s.bench.run(180_000);
    assert.deepEqual(writes(s), [0, 0, 0, 0]);
    const stored = [seen(s.config), s.bench.last('AwsDecided') as Event].map((event, at) => ({
      ...{ event, causes: [], summary: '', sequence: 1, atMs: 0 },
      stream: at === 0 ? ('watcher' as const) : ('aws-sync' as const),
    }));
    const changes = new ClusterDiff(stored).all.filter(({ what }) => what === 'change');
    assert.deepEqual(changes.map(({ kind, sluice }) => `${kind} ${sluice}`).toSorted(), [
      'interface forward',
      'peer create',
      'peer create',
    ]);
    s.bench.observe(platform());
    await s.bench.run(180_000);
    assert.deepEqual([writes(s), standing(s.bench)], [[2, 0, 0, 1], 'True Reconciled']);
    assert.equal(s.bench.last('AwsDecided')?.held, undefined);
  });

  it('changes nothing in shadow mode, except for a CUDNBgpConfig', async () => {
    for (const [config, expected] of [
      [{ api }, [0, 0, 0, 0]],
      [{}, [2, 0, 0, 1]],
    ] as const) {
      const s = scene({ size: { zones: 1, nodes: 1 }, settings: { isShadow: true }, config });
      for (const plural of ['bgpcloudconfigurations', 'bgproutings'])
        s.bench.observe({ kind: 'KindObserved', plural, served: true });
      await s.bench.run(180_000);
      assert.deepEqual(writes(s), expected);
      assert.equal(s.bench.last('AwsDecided')?.held !== undefined, 'api' in config);
    }
  });
});

describe('the watcher reports bgp-cloud-connector', () => {
  const deployment = (
    replicas: number,
    readyReplicas: number,
    namespace = 'openshift-bgp-cloud-connector',
  ) => ({
    metadata: {
      name: 'controller-manager',
      namespace,
      uid: 'u',
      resourceVersion: '1',
    },
    spec: { replicas },
    status: { readyReplicas },
  });

  const successorIn = (watcher: Watched) => {
    const fact = watcher.log.get('platform/cluster');
    return fact?.kind === 'PlatformObserved' && fact.successor;
  };

  for (const [namespace, isOpenShift, connectorNamespace, counts] of [
    ['shop', true, undefined, false],
    ['bgp-cloud-connector', true, undefined, false],
    ['bgp-cloud-connector', true, 'bgp-cloud-connector', true],
    ['openshift-operators', true, undefined, true],
    ['openshift-shop', false, undefined, false],
  ] as const)
    it(`${counts ? 'in' : 'not in'} ${namespace}${connectorNamespace ? ', if told' : ''}`, () => {
      const told = connectorNamespace && { connectorNamespace };
      const watcher = new Watched({ ...noProbes, platform: 'None', ...told });
      const metadata = { name: 'cluster', uid: 'i', resourceVersion: '1' };
      const cluster = { metadata, status: { infrastructureName: 'test' } };
      watcher.observe(listed(INFRASTRUCTURES, isOpenShift ? [cluster] : []));
      watcher.observe(listed(SUCCESSORS, [deployment(1, 1, namespace)]));
      assert.equal(successorIn(watcher), counts ? `${namespace}/controller-manager` : undefined);
    });

  it('while it wants a pod, also on a new log, until it is scaled down, whatever restarts', () => {
    const watcher = new Watched({ ...noProbes, platform: 'None' });
    const steps = [
      [listed(SUCCESSORS, [deployment(1, 0)]), DEPLOYMENT],
      [put(SUCCESSORS, deployment(1, 1)), DEPLOYMENT],
      ['restart', DEPLOYMENT],
      [notServed(SUCCESSORS), DEPLOYMENT],
      [listed(SUCCESSORS, [deployment(1, 0)]), DEPLOYMENT],
      [put(SUCCESSORS, deployment(0, 1)), DEPLOYMENT],
      [put(SUCCESSORS, deployment(0, 0)), undefined],
    ] as const;
    for (const [event, expected] of steps) {
      if (event === 'restart') watcher.restart();
      else watcher.observe(event);
      assert.equal(successorIn(watcher), expected);
    }
  });
});

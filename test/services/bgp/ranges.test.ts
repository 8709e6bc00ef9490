/** Which subnets a CUDNBgpRouting can have. */
import assert from 'node:assert/strict';
import { BgpBench } from './bench.ts';
import { givenConfig, givenRouting, NOW_MS, zone, zones3 } from './givens.ts';
import { advertised } from './ovnk.ts';

const clusterNetworks = JSON.stringify({
  clusterNetwork: [{ cidr: '10.128.0.0/14', hostPrefix: 23 }],
  serviceNetwork: ['172.30.0.0/16'],
});

/** A config that is Ready, and namespaces for the networks prod and other. */
async function field(allowedSubnets: readonly string[] = []): Promise<BgpBench> {
  const made = BgpBench.withNodes('a');
  made.put('Network', 'cluster', { spec: clusterNetworks });
  const [node] = made.nodes.values();
  assert.ok(node);
  made.observe({
    kind: 'NodeObserved',
    node: { ...node, internalIPs: ['10.0.1.10', '2001:db8::10'] },
  });
  made.config(givenConfig({ zones: zones3.slice(0, 1), allowedSubnets }));
  made.namespace('app', 'prod');
  await made.namespace('app2', 'other').rest();
  return made;
}

const everything = ['0.0.0.0/0', '::/0'];

const refused: readonly (readonly [string, readonly string[], RegExp])[] = [
  ['8.8.8.0/24', [], /not within spec\.allowedSubnets .*10\.0\.0\.0\/8/],
  ['0.0.0.0/0', [], /not within spec\.allowedSubnets/],
  ['2001:db8::/64', [], /overlaps 2001:db8::10, the address of node worker-a/],
  ['2001:db8:2::/47', [], /not within spec\.allowedSubnets .*global IPv6 of \/48 or smaller/],
  ['64:ff9b::/96', [], /not within spec\.allowedSubnets/],
  ['2001:db8:1::/64', ['10.0.0.0/8'], /not within spec\.allowedSubnets/],
  ['192.168.0.0/24', ['10.0.0.0/8'], /not within spec\.allowedSubnets .*\(10\.0\.0\.0\/8\)/],
  ['10.0.1.47/32', [], /overlaps 10\.0\.1\.47, the address of a BGP neighbor/],
  ['10.0.1.0/28', [], /overlaps 10\.0\.1\.10, the address of node worker-a/],
  ['10.128.4.0/24', [], /overlaps 10\.128\.0\.0\/14 \(pods of the cluster\)/],
  ['172.30.0.0/24', [], /overlaps 172\.30\.0\.0\/16 \(services of the cluster\)/],
  ['100.64.0.0/24', [], /inside OVN-Kubernetes/],
  ['127.0.0.0/24', everything, /loopback/],
  ['169.254.169.0/24', everything, /link-local/],
  ['224.1.0.0/16', everything, /multicast/],
  ['fe80::/64', everything, /link-local/],
  ['0.0.0.0/0', everything, /overlaps/],
];

describe('without a Network.operator', () => {
  const networks = {
    kind: 'ClusterNetworksObserved',
    frrNamespace: 'frr-k8s-system',
    services: ['10.96.0.0/16'],
    reserved: ['10.245.0.0/16'],
  } as const;

  function upstream(subnet: string, unserved: readonly string[] = []): BgpBench {
    const made = BgpBench.withNodes('a', ['networks', ...unserved]);
    const [node] = made.nodes.values();
    assert.ok(node);
    const annotations = { 'k8s.ovn.org/node-subnets': '{"default":["10.244.1.0/24"]}' };
    made.observe({ kind: 'NodeObserved', node: { ...node, annotations } });
    made.config(givenConfig({ zones: zones3.slice(0, 1) })).namespace('app', 'prod');
    return made.routing(givenRouting('prod', { subnets: [subnet] }));
  }

  it('a network is advertised once the networks of the cluster are known', async () => {
    const f = upstream('10.100.0.0/16');
    await f.rest();
    assert.deepEqual(advertised(f), []);
    await f.observe(networks).rest();
    assert.equal(f.condition('NetworkOperatorPatched'), 'True Patched');
    assert.equal(f.desired.has('Network/cluster'), false);
    assert.notDeepEqual(advertised(f), []);
  });

  it('the config waits for RouteAdvertisements to be served', async () => {
    const f = upstream('10.100.0.0/16', ['routeadvertisements']);
    await f.observe(networks).rest();
    assert.equal(f.condition('NetworkOperatorPatched'), 'False PatchFailed');
    assert.match(f.message('NetworkOperatorPatched'), /does not serve routeadvertisements/);
  });

  for (const [subnet, other] of [
    ['10.96.4.0/24', '10.96.0.0/16 (services of the cluster)'],
    ['10.245.4.0/24', '10.245.0.0/16 (in SLUICE_CLUSTER_CIDRS)'],
    ['10.244.0.0/16', '10.244.1.0/24 (pods of node worker-a)'],
    ['10.244.1.128/25', '10.244.1.0/24 (pods of node worker-a)'],
  ] as const)
    it(`${subnet} is refused`, async () => {
      const f = upstream(subnet);
      await f.observe(networks).rest();
      assert.equal(f.message('CUDNCreated', 'prod'), `${subnet} overlaps ${other}`);
      assert.deepEqual(advertised(f), []);
    });
});

describe('the subnet', () => {
  for (const [subnet, allowed, why] of refused)
    it(`${subnet} is refused with ${allowed.join(' and ') || 'the default'} allowed`, async () => {
      const f = await field(allowed);
      await f.routing(givenRouting('prod', { subnets: [subnet] })).rest();
      assert.equal(f.condition('CUDNCreated', 'prod'), 'False CUDNFailed');
      assert.match(f.message('CUDNCreated', 'prod'), why);
      assert.deepEqual(advertised(f), []);
    });

  for (const [subnet, allowed] of [
    ['10.100.0.0/16', []],
    ['192.168.7.0/24', []],
    ['fd00:1::/64', []],
    ['2001:db8:1::/48', []],
    ['2001:db8:1::/64', []],
    ['8.8.8.0/24', ['8.0.0.0/8']],
    ['2001:db8:1::/64', everything],
  ] as const)
    it(`${subnet} is accepted with ${allowed.join(' and ') || 'the default'} allowed`, async () => {
      const f = await field(allowed);
      // OVN-Kubernetes advertises nothing without a neighbor of the subnet's family.
      const zones = [zone('a', '10.0.1.47', '2001:db8::47')];
      f.config(givenConfig({ zones, allowedSubnets: allowed, generation: 2 }));
      await f.routing(givenRouting('prod', { subnets: [subnet] })).rest();
      assert.equal(f.condition('CUDNCreated', 'prod'), 'True Created');
      assert.deepEqual(advertised(f), ['cluster-udn-prod']);
    });

  it('of an advertised network is not bound by the default, but a new one is', async () => {
    const f = await field(['8.0.0.0/8']);
    await f.routing(givenRouting('prod', { subnets: ['8.8.8.0/24'] })).rest();
    await f.config(givenConfig({ zones: zones3.slice(0, 1), generation: 2 })).rest();
    assert.equal(f.routingState().phase, 'Ready');
    f.routing(givenRouting('other', { subnets: ['8.8.9.0/24'] }));
    await f.routing(givenRouting('prod', { subnets: ['8.8.0.0/16'], generation: 2 })).rest();
    for (const name of ['prod', 'other'])
      assert.match(f.message('CUDNCreated', name), /not within spec\.allowedSubnets/);
    assert.deepEqual(advertised(f), ['cluster-udn-prod']);
  });

  it('of a running network is kept and reported when it is no longer allowed', async () => {
    const f = await field(['8.0.0.0/8']);
    await f.routing(givenRouting('prod', { subnets: ['8.8.8.0/24'] })).rest();
    const allowedSubnets = ['10.0.0.0/8'];
    await f
      .config(givenConfig({ zones: zones3.slice(0, 1), generation: 2, allowedSubnets }))
      .rest();
    assert.deepEqual(advertised(f), ['cluster-udn-prod']);
    assert.equal(f.condition('CUDNCreated', 'prod'), 'False CUDNFailed');
    assert.equal(f.routingState().phase, 'Degraded');
  });

  it('of a valid routing is not blocked by older routings that cannot run', async () => {
    const f = await field(everything);
    const old = { createdMs: NOW_MS - 1 };
    f.routing(givenRouting('greedy', { ...old, subnets: ['0.0.0.0/0'] }));
    f.routing(givenRouting('lone', { ...old, subnets: ['10.0.0.0/8'] }));
    f.routing(givenRouting('twin', { ...old, network: 'prod', subnets: ['127.0.0.0/8'] }));
    await f.routing(givenRouting()).rest();
    assert.equal(f.routingState().phase, 'Ready');
  });
});

/** A routing overlaps no network that the cluster shows (rule B9). */
import assert from 'node:assert/strict';
import type { ManagedKind } from '../../../core/events/bgp.ts';
import { managedOf } from '../../../core/routing/managed-object.ts';
import { BgpBench } from './bench.ts';
import { givenNode, givenRouting } from './givens.ts';
import { advertised } from './ovnk.ts';

type Show = (f: BgpBench) => void;

function put(f: BgpBench, kind: ManagedKind, name: string, given: object): void {
  const metadata = { name, uid: name, resourceVersion: '1' };
  const { spec } = managedOf(kind, { metadata, spec: given });
  f.put(kind, name, { spec, labels: kind === 'Network' ? {} : { export: 'bgp' } });
}

const onNode =
  (key: string, value: unknown): Show =>
  (f) => {
    const annotations = { [key]: JSON.stringify(value) };
    f.observe({ kind: 'NodeObserved', node: { ...givenNode('other', 'x'), annotations } });
  };

const setting =
  (ovn: object): Show =>
  (f) => {
    const ovnKubernetesConfig = { ...ovn, routeAdvertisements: 'Enabled' };
    put(f, 'Network', 'cluster', {
      additionalRoutingCapabilities: { providers: ['FRR'] },
      defaultNetwork: { ovnKubernetesConfig },
    });
  };

const legacy =
  (network: object, more: object = {}): Show =>
  (f) => {
    const networkSelector = { matchExpressions: [{ key: 'export', operator: 'Exists' }] };
    put(f, 'ClusterUserDefinedNetwork', 'legacy', {
      namespaceSelector: { matchLabels: { network: 'legacy' } },
      network,
    });
    put(f, 'RouteAdvertisements', 'legacy', {
      advertisements: ['PodNetwork'],
      nodeSelector: {},
      frrConfigurationSelector: { matchLabels: { legacy: 'true' } },
      networkSelectors: [
        {
          networkSelectionType: 'ClusterUserDefinedNetworks',
          clusterUserDefinedNetworkSelector: { networkSelector },
        },
      ],
      ...more,
    });
  };

const V4 = '10.90.0.0/16';
const V6 = '2001:db8:7::/64';
const layer2 = { topology: 'Layer2', layer2: { role: 'Primary', subnets: [V4] } };
const layer3 = { topology: 'Layer3', layer3: { role: 'Primary', subnets: [{ cidr: V4 }] } };
const NODE = 'a network of node other';
const INTERNAL = 'used inside OVN-Kubernetes';
const LEGACY = 'the advertised network legacy';

const taken: readonly (readonly [title: string, network: string, what: string, show: Show])[] = [
  [
    'primary network',
    V4,
    NODE,
    onNode('k8s.ovn.org/node-primary-ifaddr', { ipv4: '10.90.9.9/16' }),
  ],
  ['secondary network', V6, NODE, onNode('k8s.ovn.org/host-cidrs', ['2001:db8:7::9/64'])],
  [
    'cloud subnet',
    V4,
    NODE,
    onNode('cloud.network.openshift.io/egress-ipconfig', [{ ifaddr: { ipv4: V4 }, capacity: {} }]),
  ],
  ['older join setting', V4, INTERNAL, setting({ v4InternalSubnet: V4 })],
  ['older IPv6 join setting', V6, INTERNAL, setting({ v6InternalSubnet: V6 })],
  ['join setting', V6, INTERNAL, setting({ ipv6: { internalJoinSubnet: V6 } })],
  ['transit setting', V4, INTERNAL, setting({ ipv4: { internalTransitSwitchSubnet: V4 } })],
  [
    'masquerade setting',
    V4,
    INTERNAL,
    setting({ gatewayConfig: { ipv4: { internalMasqueradeSubnet: V4 } } }),
  ],
  [
    'hybrid overlay',
    V4,
    INTERNAL,
    setting({ hybridOverlayConfig: { hybridClusterNetwork: [{ cidr: V4 }] } }),
  ],
  [
    "node's transit port",
    V4,
    INTERNAL,
    onNode('k8s.ovn.org/node-transit-switch-port-ifaddr', { ipv4: '10.90.0.4/16' }),
  ],
  [
    "node's join port",
    V4,
    INTERNAL,
    onNode('k8s.ovn.org/node-gateway-router-lrp-ifaddrs', { default: { ipv4: '10.90.0.4/16' } }),
  ],
  ['advertised Layer2 network', V4, LEGACY, legacy(layer2)],
  ['advertised Layer3 network', V4, LEGACY, legacy(layer3)],
];

async function routed(subnet: string, show: Show = () => {}): Promise<BgpBench> {
  const f = await BgpBench.ready('a');
  show(f);
  const subnets = subnet.includes(':') ? ['10.100.0.0/16', subnet] : [subnet];
  await f.namespace('app', 'prod').routing(givenRouting('prod', { subnets })).rest();
  return f;
}

describe('a subnet', () => {
  for (const [title, network, what, show] of taken) {
    const subnet = network === V4 ? '10.90.128.0/24' : V6;
    const overlap = `${subnet} overlaps ${network} (${what})`;
    it(`in the ${title} is refused`, async () => {
      const f = await routed(subnet, show);
      assert.equal(f.condition('CUDNCreated', 'prod'), 'False CUDNFailed');
      assert.equal(f.message('CUDNCreated', 'prod'), overlap);
      assert.equal(f.object('ClusterUserDefinedNetwork', 'cluster-udn-prod'), undefined);
    });

    it(`in the ${title} stays Ready with a warning if its network exists`, async () => {
      const f = await routed(subnet);
      show(f);
      f.decide();
      const { phase, kubeEvents } = f.routingState();
      const note = `${overlap}; the network exists, so it is kept`;
      assert.equal(phase, 'Ready');
      assert.deepEqual(kubeEvents, [{ reason: 'SubnetOverlap', type: 'Warning', note }]);
      assert.equal(f.restart().decide(), 0);
      assert.ok(advertised(f).includes('cluster-udn-prod'));
    });
  }

  const moved = setting({
    v4InternalSubnet: V4,
    ipv4: { internalTransitSwitchSubnet: '10.91.0.0/16' },
  });
  for (const [subnet, why, show, phase] of [
    ['100.88.0.0/16', 'the transit subnet was moved', moved, 'Ready'],
    ['100.64.0.0/16', 'the join subnet was moved', moved, 'Ready'],
    ['100.65.0.0/16', 'user defined networks still join there', moved, 'Degraded'],
    ['fd97::/64', 'only the IPv4 transit subnet was moved', moved, 'Degraded'],
    [V4, 'the other network has its own VRF', legacy(layer2, { targetVRF: 'auto' }), 'Ready'],
    [V4, 'the other network is not advertised', legacy(layer2, { networkSelectors: [] }), 'Ready'],
  ] as const)
    it(`${subnet} is ${phase} if ${why}`, async () => {
      assert.equal((await routed(subnet, show)).routingState().phase, phase);
    });
});

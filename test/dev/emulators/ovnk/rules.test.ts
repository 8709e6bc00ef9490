/** The rules of OVN-Kubernetes that other tests rely on. */
import assert from 'node:assert/strict';
import { frrConfiguration, type Neighbor } from '../../../../dev/emulators/frrk8s/objects.ts';
import { allocate } from '../../../../dev/emulators/ovnk/node-subnets.ts';
import {
  type Namespace,
  type Network,
  PRIMARY_LABEL,
  type RouteAdvertisements,
  routerAnnotations,
} from '../../../../dev/emulators/ovnk/objects.ts';
import {
  advertise as tryToAdvertise,
  type Advertised,
  type AdvertisedWorld,
  serve,
} from '../../../../dev/emulators/ovnk/rules.ts';

const meta = (name: string, labels: Readonly<Record<string, string>> = {}) => ({
  ...{ name, labels, uid: `uid-${name}`, resourceVersion: '1' },
  creationTimestamp: '2026-01-05T10:00:00Z',
});

const network = (name: string, subnet = '10.100.0.0/16'): Network => ({
  metadata: meta(name, { advertise: 'true' }),
  spec: {
    namespaceSelector: { matchLabels: { team: 'a' } },
    network: { topology: 'Layer2', layer2: { role: 'Primary', subnets: [subnet] } },
  },
});
const app = (labels: Readonly<Record<string, string>>): Namespace => ({
  metadata: meta('app', { team: 'a', ...labels }),
});

function advertise(ra: RouteAdvertisements, world: AdvertisedWorld): Advertised {
  const advertised = tryToAdvertise(ra, world);
  assert.ok(advertised);
  return advertised;
}

const primary = { [PRIMARY_LABEL]: '' };

describe('OVN-Kubernetes with a ClusterUserDefinedNetwork', () => {
  it('refuses a namespace that was created without the label of a primary network', () => {
    const { condition, namespaces } = serve(network('prod'), [], [app({})]);
    assert.deepEqual([condition.status, namespaces], ['False', []]);
    assert.match(condition.message, /^namespace app: the label .* is missing$/);
  });

  it('gives a namespace one primary network, the older one', () => {
    const [first, second] = [network('a'), network('b')];
    const serveOne = (one: Network) => serve(one, [first, second], [app(primary)]).condition;
    assert.equal(serveOne(first).status, 'True');
    assert.match(serveOne(second).message, /primary network already exists: a$/);
  });

  it('accepts an IPv6 subnet only on a cluster with IPv6', () => {
    const six = network('six', '2001:db8::/64');
    assert.equal(serve(six, [six], [app(primary)]).condition.status, 'False');
    assert.equal(serve(six, [six], [app(primary)], [4, 6]).condition.status, 'True');
  });

  it('keeps the subnets of nodes in a Layer3 network, and gives out the free ones', () => {
    const layer3 = { role: 'Primary', subnets: [{ cidr: '10.100.0.0/23' }] };
    const spec = { namespaceSelector: {}, network: { topology: 'Layer3', layer3 } };
    const old = { default: '10.128.0.0/24', cluster_udn_prod: ['10.100.0.0/24'] };
    const text = JSON.stringify({ ...old, cluster_udn_deleted: ['10.101.0.0/24'] });
    const annotated = { ...meta('c'), annotations: { 'k8s.ovn.org/node-subnets': text } };
    const nodes = [meta('a'), meta('b'), annotated].map((metadata) => ({ metadata }));
    assert.deepEqual(Object.fromEntries(allocate(nodes, [{ metadata: meta('prod'), spec }])), {
      a: { cluster_udn_prod: ['10.100.1.0/24'] },
      b: {},
      c: old,
    });
  });
});

describe('OVN-Kubernetes with a RouteAdvertisements', () => {
  const selector = { networkSelector: { matchLabels: { advertise: 'true' } } };
  const ra: RouteAdvertisements = {
    metadata: meta('shared'),
    spec: {
      ...{ nodeSelector: {}, frrConfigurationSelector: {}, advertisements: ['PodNetwork'] },
      networkSelectors: [{ networkSelectionType: '', clusterUserDefinedNetworkSelector: selector }],
    },
  };
  const neighbor: Neighbor = { address: '10.0.1.47', asn: 64512, disableMP: true };
  const configs = (more: Partial<Neighbor> = {}) => {
    const router = { asn: 65001, neighbors: [{ ...neighbor, ...more }] };
    return [frrConfiguration('zone-a', { bgp: { routers: [router] } })];
  };
  const worker = meta('worker-1', { 'kubernetes.io/hostname': 'worker-1' });
  const nodes = [{ metadata: { ...worker, annotations: routerAnnotations('10.0.1.5') } }];

  it('generates an FRRConfiguration for each source and node, without foreign prefixes', () => {
    const networks = [network('prod'), network('six', '2001:db8::/64')];
    const { condition, generated } = advertise(ra, { networks, nodes, configs: configs() });
    assert.equal(condition.status, 'True');
    assert.deepEqual([...(generated?.keys() ?? [])], ['shared/zone-a/worker-1']);
    const [router] = [...(generated?.values() ?? [])][0]?.bgp?.routers ?? [];
    const allowed = { mode: 'filtered', prefixes: ['10.100.0.0/16'] };
    assert.deepEqual(router?.neighbors, [{ ...neighbor, toAdvertise: { allowed } }]);
  });

  describe('of egress IPs', () => {
    const spec = { ...ra.spec, advertisements: ['EgressIP'] };
    const networkSelectors = [{ networkSelectionType: 'DefaultNetwork' }];
    const ofDefault = { ...ra, spec: { ...spec, networkSelectors } };
    const clusterWith = (egressIP: string): AdvertisedWorld => ({
      networks: [],
      namespaces: [app(primary)],
      nodes: [...nodes, { metadata: meta('worker-2') }],
      configs: configs(),
      egressIPs: [
        { metadata: meta('web'), spec: {}, status: { items: [{ egressIP, node: 'worker-1' }] } },
      ],
    });

    it('makes a copy only for a node that has an address', () => {
      const copies = [...(advertise(ofDefault, clusterWith('10.0.1.9')).generated ?? [])];
      assert.deepEqual(
        copies.map(([key, copy]) => [key, copy.bgp?.routers?.[0]?.prefixes]),
        [['shared/zone-a/worker-1', ['10.0.1.9/32']]],
      );
    });

    it('ignores the addresses of another network, and refuses to select a Layer2 network', () => {
      const cluster = { ...clusterWith('10.0.1.9'), networks: [network('prod')] };
      assert.equal(advertise(ofDefault, cluster).generated?.size, 0);
      assert.equal(advertise({ ...ra, spec }, cluster).condition.reason, 'ConfigurationError');
    });

    it('up to 1.4 refuses everything if a node has only an address without a neighbor', () => {
      const cluster = clusterWith('2001:db8::9');
      const old = advertise(ofDefault, { ...cluster, release: '1.4' });
      assert.equal(old.condition.reason, 'ConfigurationError');
      const { condition, faults } = advertise(ofDefault, cluster);
      assert.deepEqual([condition.reason, faults?.length], ['Accepted', 1]);
    });
  });

  it('obeys NotIn for nodes, and DoesNotExist for sources', () => {
    const key = 'kubernetes.io/hostname';
    const bgp = { routers: [{ asn: 65001, neighbors: [neighbor] }] };
    const nodeSelector = { matchExpressions: [{ key, operator: 'NotIn', values: ['b'] }] };
    const annotations = routerAnnotations('10.0.1.5');
    const frrConfigurationSelector = {
      matchExpressions: [{ key: 'drained', operator: 'DoesNotExist' }],
    };
    const cluster = {
      networks: [network('prod')],
      nodes: ['a', 'b'].map((name) => ({
        metadata: { ...meta(name, { [key]: name }), annotations },
      })),
      configs: [
        frrConfiguration('zone', { bgp, nodeSelector }),
        frrConfiguration('other', { bgp }, { labels: { drained: '' } }),
      ],
    };
    const { generated } = advertise(
      { ...ra, spec: { ...ra.spec, frrConfigurationSelector } },
      cluster,
    );
    assert.deepEqual([...(generated?.keys() ?? [])], ['shared/zone/a']);
  });

  it('withdraws everything while it waits for a network', () => {
    const { condition, generated } = advertise(ra, { networks: [], nodes, configs: configs() });
    assert.deepEqual([condition.reason, generated?.size], ['ConfigurationPending', 0]);
  });

  it('up to 1.4 keeps what it has generated when a source is invalid', () => {
    const invalid = configs({ dualStackAddressFamily: true });
    const cluster = {
      networks: [network('prod')],
      nodes,
      configs: invalid,
      release: '1.4',
    } as const;
    assert.equal(advertise(ra, { ...cluster, release: '1.5' }).generated?.size, 0);
    const { condition, generated } = advertise(ra, cluster);
    assert.deepEqual([condition.reason, generated], ['ConfigurationError', undefined]);
  });
});

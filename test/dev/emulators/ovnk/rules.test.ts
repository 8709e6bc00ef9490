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
  const nodes = [{ metadata: { ...meta('worker-1'), annotations: routerAnnotations('10.0.1.5') } }];

  it('generates an FRRConfiguration for each source and node, without foreign prefixes', () => {
    const networks = [network('prod'), network('six', '2001:db8::/64')];
    const { condition, generated } = advertise(ra, { networks, nodes, configs: configs() });
    assert.equal(condition.status, 'True');
    assert.deepEqual([...(generated?.keys() ?? [])], ['shared/zone-a/worker-1']);
    const [router] = [...(generated?.values() ?? [])][0]?.bgp?.routers ?? [];
    const allowed = { mode: 'filtered', prefixes: ['10.100.0.0/16'] };
    assert.deepEqual(router?.neighbors, [{ ...neighbor, toAdvertise: { allowed } }]);
  });

  it('withdraws everything while it waits for a network', () => {
    const { condition, generated } = advertise(ra, { networks: [], nodes, configs: configs() });
    assert.deepEqual([condition.reason, generated?.size], ['ConfigurationPending', 0]);
  });

  it('keeps what it has generated when a source is invalid', () => {
    const cluster = { networks: [network('prod')], nodes, configs: configs({ disableMP: false }) };
    const { condition, generated } = advertise(ra, cluster);
    assert.deepEqual([condition.reason, generated], ['ConfigurationError', undefined]);
  });
});

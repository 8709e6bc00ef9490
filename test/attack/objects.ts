/** Hostile objects of every kind that Sluice reads: each text field, sizes at and beyond limits. */
import { CLOUD_OWNER, nodeAnnotations, PREFER, REBALANCE } from '../../core/annotations.ts';
import { config, routing } from '../../dev/cluster/bgp-objects.ts';
import { egressIPObject, nodeObject } from '../../dev/cluster/objects.ts';
import type { ApiObject } from '../../dev/controlplane/api.ts';

/** Hostile values for text fields. */
const texts: Readonly<Record<string, string>> = {
  empty: '',
  'a blank': ' ',
  'a line end': 'a\nb: c',
  'an escape sequence': '\u001b[31m\u001b]0;owned\u0007',
  'a bidirectional override': '\u202Eevil\u2066',
  'a NUL': 'a\u0000b',
  'half a surrogate': 'a\uD800',
  'a path': '../../../etc/passwd',
  'a prototype': '__proto__',
  'JSON of another shape': '[[{"a":null}],1e999]',
  'deep JSON': '['.repeat(5_000),
  '11,000 letters': 'a'.repeat(11_000),
  '11,000 letters of two bytes': 'é'.repeat(11_000),
  '200 kB': 'x'.repeat(200_000),
};

const number = (index: number): string =>
  `10.${100 + (index >> 16)}.${(index >> 8) & 255}.${index & 255}`;
const addresses = (count: number): string[] => Array.from({ length: count }, (_, i) => number(i));
const many = (count: number): string[] => Array.from({ length: count }, (_, i) => `value-${i}`);
type Selector = Parameters<typeof egressIPObject>[2];
const selects = (values: readonly string[]): Selector => ({
  matchExpressions: [{ key: 'pool', operator: 'In', values }],
});

function annotated(object: ApiObject, annotations: Readonly<Record<string, string>>): ApiObject {
  const metadata = {
    ...object.metadata,
    annotations: { ...object.metadata.annotations, ...annotations },
  };
  return { ...object, metadata };
}

/** The objects that a tenant who may create EgressIPs can make. */
function* egressIPs(): Generator<ApiObject> {
  const web = (given: readonly string[], selector?: Selector): ApiObject =>
    egressIPObject('x', given, selector);
  for (const text of Object.values(texts)) {
    yield web([text]);
    yield web([number(1)], { pool: text });
    yield web([number(1)], selects([text]));
    yield web([number(1)], { matchExpressions: [{ key: text, operator: text, values: [] }] });
    for (const key of [PREFER, REBALANCE, 'example.com/note'])
      yield annotated(web([number(1)]), { [key]: text });
  }
  for (const count of [0, 1, 100, 500, 2_000]) {
    yield web(addresses(count));
    yield web([number(1)], selects(many(count)));
    yield web(addresses(Math.min(count, 100)), selects(many(count)));
  }
  yield web(Array.from({ length: 500 }, () => number(1)));
}

/** What a stolen kubelet can write about its own node. */
function* nodes(): Generator<ApiObject> {
  const node = (annotations: Readonly<Record<string, string>>): ApiObject =>
    nodeObject('x', 200, { annotations, labels: { pool: 'x' } });
  for (const text of Object.values(texts))
    for (const key of nodeAnnotations) yield node({ [key]: text });
  const cidrs = (count: number): string =>
    JSON.stringify(addresses(count).map((one) => `${one}/24`));
  for (const count of [100, 1_000, 10_000]) yield node({ 'k8s.ovn.org/host-cidrs': cidrs(count) });
  for (const all of ['0.0.0.0/0', '::/0', '128.0.0.0/1'])
    yield node({ 'k8s.ovn.org/host-cidrs': JSON.stringify([all]) });
}

/** The objects of a tenant with a CUDNBgpRouting, and of administrators. */
function* networks(): Generator<ApiObject> {
  for (const text of Object.values(texts)) {
    yield routing('x', text, '10.101.0.0/16');
    yield routing('x', 'x', text);
    yield config(['a'], { livenessDetection: text });
    const neighbors = [{ address: '10.0.1.47', remoteASN: 64_512 }];
    const availabilityZones = [{ nodeSelector: { zone: text, [text]: 'a' }, neighbors }];
    yield config(['a'], { availabilityZones });
    yield annotated(routing('x', 'x', '10.101.0.0/16'), { note: text });
    const metadata = { name: 'x', labels: { 'cluster-udn': text } };
    yield { apiVersion: 'v1', kind: 'Namespace', metadata };
  }
  for (const subnet of ['0.0.0.0/0', '127.0.0.0/8', '224.0.0.0/4', '169.254.0.0/16', '::/0'])
    yield routing('x', 'x', subnet);
}

/** Objects that others own and Sluice reads. */
function* others(): Generator<ApiObject> {
  for (const text of Object.values(texts)) {
    yield {
      apiVersion: 'cloud.network.openshift.io/v1',
      kind: 'CloudPrivateIPConfig',
      metadata: { name: number(1), annotations: { [CLOUD_OWNER]: text } },
      spec: { node: text },
    };
    for (const kind of ['BGPSessionState', 'FRRConfiguration'])
      yield {
        apiVersion: 'frrk8s.metallb.io/v1beta1',
        kind,
        metadata: { name: 'x', namespace: 'openshift-frr-k8s', annotations: { note: text } },
        spec: kind === 'FRRConfiguration' ? { raw: { rawConfig: text } } : {},
        status: { node: text, peer: text, vrf: text, bgpStatus: text },
      };
    yield {
      apiVersion: 'k8s.ovn.org/v1',
      kind: 'ClusterUserDefinedNetwork',
      metadata: { name: 'x', annotations: { note: text } },
      spec: {
        namespaceSelector: { matchLabels: { a: text } },
        network: {
          topology: 'Layer2',
          layer2: { role: 'Primary', ipam: { lifecycle: 'Persistent' }, subnets: [number(1)] },
        },
      },
    };
  }
}

/** By who can create them. */
export const families: Readonly<Record<string, () => Iterable<ApiObject>>> = {
  'EgressIPs of a tenant': egressIPs,
  'nodes with a stolen kubelet': nodes,
  'networks and their config': networks,
  'objects of other controllers': others,
};

/** Objects of each kind that `plan` reads, with and without a field that decides something. */
import { config, routing } from '../../../dev/cluster/bgp-objects.ts';
import { claimObject, rangeObject } from '../../../dev/cluster/claim-objects.ts';
import { assignable, nodeObject } from '../../../dev/cluster/objects.ts';
import { configWith, type Manifest } from '../advice/site.ts';

/** A selected label, a key of a selector, or an annotation of Sluice. */
export type Drop = 'label' | 'key' | 'annotation';

/** `optional` returns its fields until they are dropped. A mapping without fields is left out. */
const optionalIn = (dropped: readonly Drop[]) => (drop: Drop, fields: object) =>
  dropped.includes(drop) ? undefined : fields;

const withMetadata = (object: Manifest, more: object): Manifest => ({
  ...object,
  metadata: { ...object.metadata, ...more },
});

/** The objects of one tenant use only its own nodes and addresses. */
export function egressObjects(tenant: number, dropped: readonly Drop[]): Manifest[] {
  const optional = optionalIn(dropped);
  const own = `t${tenant}`;
  const node = (name: string, number: number, labels: object, annotations?: object) => ({
    ...nodeObject(`${own}-${name}`, tenant * 10 + number, {
      labels: { ...labels },
      annotations: { ...annotations },
    }),
    status: { conditions: [{ type: 'Ready', status: 'True' }] },
  });
  const namespace = (name: string, labels?: object) => ({
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: { name: `${own}-${name}`, labels },
  });
  const egressIP = (name: string, number: number, spec: object, annotations?: object) => ({
    apiVersion: 'k8s.ovn.org/v1',
    kind: 'EgressIP',
    metadata: { name: `${own}-${name}`, annotations },
    spec: {
      egressIPs: [`10.0.${tenant}.${number}`],
      namespaceSelector: { matchLabels: { unused: own } },
      ...spec,
    },
  });
  const on = (matchLabels: object) => ({ egressNodeSelector: { matchLabels } });
  const narrowed = (labels: object) => ({
    matchLabels: { ...labels, ...optional('key', { tier: 'gold' }) },
  });
  const noted = { annotations: optional('annotation', { 'sluice.dev/retry': '1' }) };
  const range = (name: string, number: number, namespaceSelector: object) =>
    rangeObject(`${own}-${name}`, [`10.0.${tenant}.${number}`], {
      namespaceSelector,
      ...on({ main: own }),
    });
  const claim = (namespace: string, range: string, more: object = {}) =>
    claimObject(`${own}-${namespace}`, range, { range: `${own}-${range}`, ...more });
  return [
    namespace('shop', optional('label', { shop: own })),
    namespace('mail', { mail: own }),
    namespace('lab', { lab: own }),
    namespace('web', { web: own }),
    node('main', 1, { main: own }),
    node('edge', 2, { ...optional('label', { edge: own }) }),
    // This node matches only from the second file on, so the address starts on the next one.
    node(
      'spare',
      3,
      { spare: dropped.length > 0 ? own : 'later' },
      optional('annotation', { 'sluice.dev/drain': 'true' }),
    ),
    node('drained', 5, { spare: own }, { 'sluice.dev/drain': 'true' }),
    node('usual', 4, { main: 'none', ...(tenant === 1 && { [assignable]: '' }) }),
    egressIP('shop', 1, {
      namespaceSelector: { matchLabels: { shop: own } },
      ...on({ main: own }),
    }),
    egressIP('hand', 2, {
      namespaceSelector: { matchLabels: { hand: own } },
      ...on({ main: own }),
    }),
    egressIP('mail', 3, { namespaceSelector: narrowed({ mail: own }), ...on({ main: own }) }),
    egressIP('edge', 4, on({ edge: own })),
    egressIP('spare', 5, on({ spare: own })),
    egressIP('gold', 6, { egressNodeSelector: narrowed({ main: own }) }),
    egressIP(
      'annotated',
      7,
      {},
      optional('annotation', { 'sluice.dev/egress-node-selector': `main=${own}` }),
    ),
    // A patch leaves the default selector beside the new one, and the server replaces it.
    egressIP('default', 8, dropped.includes('key') ? on({ main: own }) : {}),
    withMetadata(range('gold', 20, narrowed({ lab: own })), noted),
    range('open', 21, { matchLabels: { web: own } }),
    claim('lab', 'gold'),
    withMetadata(claim('web', 'open', { podSelector: narrowed({ app: 'web' }) }), noted),
  ];
}

function bgpObjects(dropped: readonly Drop[], given: Manifest, network: Manifest): Manifest[] {
  const optional = optionalIn(dropped);
  const routerNodeSelector = {
    bgp_router: 'true',
    ...optional('key', { 'kubernetes.io/hostname': 'a1' }),
  };
  const annotations = optional('annotation', { 'sluice.dev/accept-prefixes': 'none' });
  return [
    withMetadata({ ...given, spec: { ...given.spec, routerNodeSelector } }, { annotations }),
    withMetadata(network, { annotations: optional('annotation', { 'sluice.dev/retry': '1' }) }),
  ];
}

export const alphaObjects = (dropped: readonly Drop[]) =>
  bgpObjects(dropped, config(), routing('blue', 'blue', '10.100.0.0/16'));

export const betaObjects = (dropped: readonly Drop[]) =>
  bgpObjects(dropped, configWith(), {
    ...routing('blue', 'blue', '10.100.0.0/16'),
    apiVersion: 'networking.openshift.io/v1beta1',
    kind: 'BGPRouting',
  });

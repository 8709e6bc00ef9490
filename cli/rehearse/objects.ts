/** Makes Kubernetes objects from the short forms of nodes and EgressIPs. */
import { z } from 'zod';
import { familyOf, parseCidr } from '../../core/address.ts';
import {
  EGRESS_IPCONFIG,
  HOST_CIDRS,
  NODE_SUBNETS,
  PRIMARY_IFADDR,
} from '../../core/annotations.ts';
import type { JsonObject } from '../../core/json.ts';
import type { Answers } from '../../simulation/prober.ts';
import * as form from './forms.ts';
import { labelSelector } from './manifests.ts';
import type { Place } from './place.ts';

/** The conditions of a node, from the status of Ready; `missing` = none at all. */
export const conditions: z.ZodType<readonly JsonObject[]> = z
  .literal([true, false, 'Unknown', 'missing'], form.mustBe('true, false, Unknown or missing'))
  .transform((ready) => {
    if (ready === 'missing') return [];
    return [{ type: 'Ready', status: ready === 'Unknown' ? ready : ready ? 'True' : 'False' }];
  });

export const answers: z.ZodType<Answers> = z.literal(
  [true, false, 'host'],
  form.mustBe('true, false or host'),
);

const cidrs = form.listOf(
  form.parsed(
    (text) => (parseCidr(text) === undefined ? undefined : text),
    'an address with prefix length, such as 10.0.1.11/24',
  ),
);

/** `capacity: 10` in all, `{ipv4: 14, ipv6: 15}` by family, `{}` = without limit. */
const capacity = z.preprocess(
  (value) => (typeof value === 'number' ? { ip: value } : value),
  form
    .mapping({ ip: form.count, ipv4: form.count, ipv6: form.count }, 'a number or a mapping')
    .partial(),
);

const texts = form.recordOf(
  z.union([z.string(), z.number(), z.boolean(), z.null()], form.mustBe('a text')),
);

const shortNode = form
  .mapping({
    address: cidrs.refine(
      (all) => new Set(all.map(familyOf)).size === all.length,
      'a node has one address of each family; list further ones under "also"',
    ),
    also: cidrs,
    capacity,
    labels: texts,
    annotations: texts,
    ready: conditions,
    reachable: answers,
  })
  .partial();

/**
 * `{address: 10.0.1.11/24, also: [192.168.7.3/24], labels: {tier: production}, ready: true}`;
 * `number` gives the node its own pod network.
 */
export function nodeFrom(name: string, place: Place, number: number): JsonObject {
  const node = place.read(shortNode);
  const { address: own = [], also = [] } = node;
  const families = own.map(familyOf);
  const subnets = families.map((family) =>
    family === 4
      ? `10.${128 + (number >> 8)}.${number % 256}.0/24`
      : `fd98:0:0:${number.toString(16)}::/64`,
  );
  const primary = own.map((text, index) => [`ipv${families[index] ?? 4}`, text]);
  const annotations = {
    [PRIMARY_IFADDR]: JSON.stringify(Object.fromEntries(primary)),
    [NODE_SUBNETS]: JSON.stringify({ default: subnets }),
    [HOST_CIDRS]: JSON.stringify([...own, ...also]),
  };
  const metadata = {
    name,
    ...(node.labels && { labels: textsOf(place.get('labels'), '') }),
    annotations: {
      ...(own.length > 0 && annotations),
      ...(node.capacity && cloudAnnotation(own, node.capacity)),
      ...(node.annotations && textsOf(place.get('annotations'), '')),
    },
  };
  const status = node.ready && { status: { conditions: node.ready } };
  return { apiVersion: 'v1', kind: 'Node', metadata, ...status };
}

function cloudAnnotation(own: readonly string[], limits: object): Record<string, string> {
  const families = own.map((text) => [text.includes(':') ? 'ipv6' : 'ipv4', networkIn(text)]);
  const config = { interface: 'eni-0', ifaddr: Object.fromEntries(families), capacity: limits };
  return { [EGRESS_IPCONFIG]: JSON.stringify([config]) };
}

const networkIn = (text: string): string => parseCidr(text)?.network ?? text;

/** A mapping of texts, each as it is written. A key without a value gets `nothing`. */
export function textsOf(place: Place, nothing: '' | null): Readonly<Record<string, string | null>> {
  const entries = Object.entries(place.read(texts)).map(([key, value]): [string, string | null] => {
    if (value === null) return [key, nothing];
    return [key, typeof value === 'string' ? value : place.get(key).spelling];
  });
  return Object.fromEntries(entries);
}

const shortEgressIP = form.mapping({
  // Invalid addresses are allowed, to see what happens.
  addresses: form.listOf(form.text),
  on: form.selector.optional(),
  nodeSelector: labelSelector.optional(),
  namespaces: texts.optional(),
  annotations: texts.optional(),
  status: form.recordOf(form.text).optional(),
});

/** `{addresses: [10.0.1.10], on: tier=production}`; without `on`, the default selector applies. */
export function egressIPFrom(name: string, place: Place): JsonObject {
  const { addresses, on, nodeSelector, namespaces, annotations, status } =
    place.read(shortEgressIP);
  if (on && nodeSelector) place.get('on').failKey('use either "on" or "nodeSelector"');
  const egressNodeSelector = on ? { ...on } : nodeSelector;
  const matchLabels = namespaces
    ? textsOf(place.get('namespaces'), '')
    : { 'kubernetes.io/metadata.name': name };
  const items = Object.entries(status ?? {}).map(([egressIP, node]) => ({ egressIP, node }));
  return {
    apiVersion: 'k8s.ovn.org/v1',
    kind: 'EgressIP',
    metadata: { name, annotations: annotations ? textsOf(place.get('annotations'), '') : {} },
    spec: {
      egressIPs: addresses,
      namespaceSelector: { matchLabels },
      ...(egressNodeSelector && { egressNodeSelector }),
    },
    ...(status && { status: { items } }),
  };
}

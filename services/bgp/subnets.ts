/**
 * The subnets that a network may have: private ranges, or those that the CUDNBgpConfig allows,
 * without addresses that the cluster or its neighbors use (`docs/guide/bgp.md`).
 */
import { parseAddress } from '../../core/address.ts';
import { type BgpRouting, failureReasons } from '../../core/events/bgp.ts';
import { listOf, parseJson, property, textOf } from '../../core/json.ts';
import { list } from '../../core/sentences.ts';
import { type ConditionResult, failed } from './conditions/condition.ts';
import { routingSpecProblem } from './conditions/spec.ts';
import { groupsOf } from './desired/zones.ts';
import { firstNot, type Range, rangeOf, rangesOf } from './overlap.ts';
import type { Limits, ReservedRange, State } from './state.ts';

/** RFC 1918, the shared space of RFC 6598, and unique local addresses of IPv6. */
const privateRanges = [
  '10.0.0.0/8',
  '172.16.0.0/12',
  '192.168.0.0/16',
  '100.64.0.0/10',
  'fc00::/7',
];

/** Not allowed, whatever the CUDNBgpConfig says. */
const neverAllowed: readonly (readonly [range: string, what: string])[] = [
  ['0.0.0.0/8', 'reserved'],
  ['127.0.0.0/8', 'loopback'],
  ['169.254.0.0/16', 'link-local'],
  ['224.0.0.0/4', 'multicast'],
  ['240.0.0.0/4', 'reserved'],
  ['::/127', 'loopback'],
  ['fe80::/10', 'link-local'],
  ['ff00::/8', 'multicast'],
  ...['100.64.0.0/15', '100.88.0.0/16', 'fd97::/64', 'fd98::/64', 'fd99::/64'].map(
    (range) => [range, 'used inside OVN-Kubernetes'] as const,
  ),
];

const reservedRangeOf = (text: string, what: string): readonly ReservedRange[] => {
  const range = rangeOf(text);
  return range === undefined ? [] : [{ ...range, text: `${text} (${what})` }];
};

const reservedAddressOf = (text: string, what: string): readonly ReservedRange[] => {
  const address = parseAddress(text);
  if (address === undefined) return [];
  const { family, value } = address;
  return [{ family, low: value, high: value, text: `${address.text}, the address of ${what}` }];
};

const always = neverAllowed.flatMap(([range, what]) => reservedRangeOf(range, what));

export function limitsOf(state: State, advertised: Limits['exempt']): Limits {
  const config = state.configs.get('cluster');
  const given = config?.allowedSubnets ?? [];
  const texts = given.length > 0 ? given : privateRanges;
  const neighbors = (config && groupsOf(state, config)) ?? [];
  const network = parseJson(state.object('Network', 'cluster')?.spec ?? '');
  const pods = listOf(property(network, 'clusterNetwork'));
  const addresses = [
    ...neighbors
      .flatMap((group) => group.neighbors)
      .flatMap(({ address }) => reservedAddressOf(address, 'a BGP neighbor')),
    ...[...state.addresses].flatMap(([node, all]) =>
      all.flatMap((text) => reservedAddressOf(text, `node ${node}`)),
    ),
  ];
  const { services = [], reserved = [] } = state.clusterNetworks ?? {};
  const podSubnets = [...(state.isUpstream ? state.podSubnets : [])].flatMap(([node, all]) =>
    all.flatMap((text) => reservedRangeOf(text, `pods of node ${node}`)),
  );
  return {
    allowed: texts.flatMap((text) => rangeOf(text) ?? []),
    exempt: given.length > 0 ? new Map() : advertised,
    text: list(texts, 10),
    networks: [
      ...always,
      ...pods.flatMap((one) =>
        reservedRangeOf(textOf(property(one, 'cidr')), 'pods of the cluster'),
      ),
      ...listOf(property(network, 'serviceNetwork')).flatMap((text) =>
        reservedRangeOf(textOf(text), 'services of the cluster'),
      ),
      ...services.flatMap((text) => reservedRangeOf(text, 'services of the cluster')),
      ...reserved.flatMap((text) => reservedRangeOf(text, 'in SLUICE_CLUSTER_CIDRS')),
    ],
    addresses: { 4: ofFamily(addresses, 4), 6: ofFamily(addresses, 6) },
    podSubnets: { 4: ofFamily(podSubnets, 4), 6: ofFamily(podSubnets, 6) },
  };
}

const ofFamily = (
  all: readonly ReservedRange[],
  family: Range['family'],
): readonly ReservedRange[] =>
  all
    .filter((one) => one.family === family)
    .toSorted((a, b) => (a.low < b.low ? -1 : a.low > b.low ? 1 : 0));

/** The lowest that overlaps the range; they do not overlap each other. */
function firstIn(
  sorted: readonly ReservedRange[],
  { low, high }: Range,
): ReservedRange | undefined {
  const found = sorted[firstNot(sorted, (one) => one.high < low)];
  return found !== undefined && found.low <= high ? found : undefined;
}

/** What is wrong with the routing itself, without regard to others. */
export const specProblemOf = (limits: Limits, routing: BgpRouting): ConditionResult | undefined =>
  routingSpecProblem(routing) ?? notAllowed(limits, routing);

/** Why the subnets are not allowed; undefined = they are. */
function notAllowed(limits: Limits, routing: BgpRouting): ConditionResult | undefined {
  const text = rangesOf(routing)
    .map(
      (range, at) => range && problemOf(limits, range, routing.subnets[at] ?? '', routing.network),
    )
    .find((one) => one !== undefined);
  return text === undefined
    ? undefined
    : failed('CUDNCreated', failureReasons.ClusterUserDefinedNetwork, text);
}

function problemOf(
  { allowed, exempt, text, networks, addresses, podSubnets }: Limits,
  range: Range,
  subnet: string,
  network: string,
): string | undefined {
  const { family, low, high } = range;
  const isInside = allowed.some(
    (one) => one.family === family && one.low <= low && high <= one.high,
  );
  if (!isInside && !exempt.get(network)?.includes(subnet))
    return `${subnet} is not within spec.allowedSubnets of the CUDNBgpConfig (${text})`;
  const other =
    firstIn(addresses[family], range) ??
    networks.find((one) => one.family === family && one.low <= high && low <= one.high) ??
    firstIn(podSubnets[family], range);
  return other && `${subnet} overlaps ${other.text}`;
}

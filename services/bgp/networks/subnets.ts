/**
 * The subnets that a network may have: private and global IPv6 ones, or those that the
 * CUDNBgpConfig allows, without what the cluster or its neighbors use (`docs/reference/bgp.md`).
 */
import { parseAddress } from '../../../core/address.ts';
import { type BgpRouting, failureReasons } from '../../../core/events/bgp.ts';
import { listOf, parseJson, property, textOf } from '../../../core/json.ts';
import { list } from '../../../core/sentences.ts';
import { type ConditionResult, failed } from '../state/condition.ts';
import { routingSpecProblem } from '../state/spec.ts';
import { groupsOf } from '../groups/zones.ts';
import { firstNot, type Range, rangeOf, rangesOf } from '../state/overlap.ts';
import type { Limits, ReservedRange, State } from '../state/state.ts';
import { takenSubnetsOf } from './taken-subnets.ts';

/** RFC 1918, the shared space of RFC 6598, and unique local addresses of IPv6. */
const privateRanges = [
  '10.0.0.0/8',
  '172.16.0.0/12',
  '192.168.0.0/16',
  '100.64.0.0/10',
  'fc00::/7',
];

/** In 2000::/3, and no larger than the /48 of a site. */
const isGlobalSite = ({ family, low, high }: Range): boolean =>
  family === 6 && low >> 125n === 1n && high - low < 1n << 80n;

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

export function limitsOf(
  state: State,
  advertised: Limits['exempt'],
  running: Limits['running'],
): Limits {
  const config = state.config;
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
    allowsGlobal: given.length === 0,
    taken: takenOf(state, new Set()),
    running,
    allowed: texts.flatMap((text) => rangeOf(text) ?? []),
    exempt: given.length > 0 ? new Map() : advertised,
    text: given.length > 0 ? list(given, 10) : `${list(texts, 10)}, global IPv6 of /48 or smaller`,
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

function takenOf(state: State, except: ReadonlySet<string>): Limits['taken'] {
  const taken = takenSubnetsOf(state, except).flatMap(([text, what]) =>
    reservedRangeOf(text, what),
  );
  return { 4: outermost(taken, 4), 6: outermost(taken, 6) };
}

/** The limits for referenced networks, which must not be in their own way. */
export const withoutNetworks = (
  state: State,
  limits: Limits,
  names: ReadonlySet<string>,
): Limits => ({
  ...limits,
  taken: takenOf(state, names),
});

const ofFamily = (
  all: readonly ReservedRange[],
  family: Range['family'],
): readonly ReservedRange[] =>
  all
    .filter((one) => one.family === family)
    .toSorted((a, b) => (a.low < b.low ? -1 : a.low > b.low ? 1 : 0));

/** Sorted. Two subnets overlap only if one contains the other. */
function outermost(
  all: readonly ReservedRange[],
  family: Range['family'],
): readonly ReservedRange[] {
  const largestFirst = all.toSorted((a, b) => Number(b.high - a.high));
  const found: ReservedRange[] = [];
  for (const one of ofFamily(largestFirst, family))
    if (one.low > (found.at(-1)?.high ?? -1n)) found.push(one);
  return found;
}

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
export const subnetsProblemOf = (limits: Limits, routing: BgpRouting): string | undefined =>
  rangesOf(routing)
    .map(
      (range, at) => range && problemOf(limits, range, routing.subnets[at] ?? '', routing.network),
    )
    .find((one) => one !== undefined);

function notAllowed(limits: Limits, routing: BgpRouting): ConditionResult | undefined {
  const text = subnetsProblemOf(limits, routing);
  return text === undefined
    ? undefined
    : failed('CUDNCreated', failureReasons.ClusterUserDefinedNetwork, text);
}

function problemOf(
  { allowed, exempt, text, networks, addresses, podSubnets, allowsGlobal, taken, running }: Limits,
  range: Range,
  subnet: string,
  network: string,
): string | undefined {
  const { family, low, high } = range;
  const isInside = allowed.some(
    (one) => one.family === family && one.low <= low && high <= one.high,
  );
  if (!isInside && !(allowsGlobal && isGlobalSite(range)) && !exempt.get(network)?.includes(subnet))
    return `${subnet} is not within spec.allowedSubnets of the CUDNBgpConfig (${text})`;
  const other =
    firstIn(addresses[family], range) ??
    networks.find((one) => one.family === family && one.low <= high && low <= one.high) ??
    firstIn(podSubnets[family], range) ??
    (running.get(network)?.includes(subnet) ? undefined : firstIn(taken[family], range));
  return other && `${subnet} overlaps ${other.text}`;
}

/** A network that exists keeps a taken subnet, because its pods depend on it. */
export function overlapWarnings(
  { taken }: Limits,
  routing: BgpRouting,
): readonly ConditionResult[] {
  const texts = rangesOf(routing).flatMap((range, at) => {
    const other = range && firstIn(taken[range.family], range);
    return other === undefined ? [] : [`${routing.subnets[at]} overlaps ${other.text}`];
  });
  if (texts.length === 0) return [];
  const message = `${list(texts)}; the network exists, so it is kept`;
  return [{ ...failed('SubnetsExclusive', 'SubnetOverlap', message), phase: 'Ready' }];
}

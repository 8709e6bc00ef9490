/**
 * OVN-Kubernetes rejects a whole RouteAdvertisements if one selected zone has nothing to advertise.
 * So a zone with neighbors of one address family is selected only with a network of it (rule B16).
 */
import { familyOf } from '../../../core/address.ts';
import { ONLY_FAMILY } from '../../../core/annotations.ts';
import type { ManagedObject } from '../../../core/events/bgp.ts';
import { parseFrrSpec } from '../../../core/routing/frr-spec.ts';
import { shapeOf } from '../../../core/routing/networks.ts';
import { list } from '../../../core/sentences.ts';
import { type ConditionResult, failed } from '../state/condition.ts';
import type { Routes, Snapshot, State } from '../state/state.ts';
import type { DesiredObject } from '../state/object.ts';
import type { Group } from '../groups/zones.ts';

const nameOf = (addressOrSubnet: string): string => `IPv${familyOf(addressOrSubnet)}`;

/** `IPv6`; undefined = they have both families, or there are none. */
function onlyFamilyOf(addresses: readonly string[]): string | undefined {
  const [first, second] = new Set(addresses.map(nameOf));
  return second === undefined ? first : undefined;
}

const lacks = (subnets: readonly string[], family: string): boolean =>
  subnets.length > 0 && !subnets.some((subnet) => nameOf(subnet) === family);

/** Most clusters never need the label, so it is set only when some network lacks the family. */
export function withFamilyLabel(
  state: State,
  { subnets }: Snapshot,
  desired: DesiredObject,
): DesiredObject {
  if (desired.object !== 'FRRConfiguration' || desired.desired !== 'present') return desired;
  const family = onlyFamilyOf(parseFrrSpec(desired.spec).neighbors.map(({ address }) => address));
  const hasLabel = state.object(desired.object, desired.name)?.labels[ONLY_FAMILY] !== undefined;
  if (family === undefined)
    return hasLabel
      ? { ...desired, removedLabels: [...desired.removedLabels, ONLY_FAMILY] }
      : desired;
  if (!hasLabel && !subnets.some((own) => lacks(own, family))) return desired;
  return { ...desired, labels: { ...desired.labels, [ONLY_FAMILY]: family } };
}

/** The values of that label which a RouteAdvertisements of these networks must not select. */
export function excludedFamilies(
  routes: Routes,
  advertisements: string,
  networks: () => readonly ManagedObject[],
): readonly string[] {
  const labelled = new Set(routes.sources.flatMap(({ labels }) => labels[ONLY_FAMILY] ?? []));
  if (labelled.size === 0) return [];
  const subnets = networks()
    .filter((network) => isServed(routes, advertisements, network))
    .flatMap((network) => shapeOf(network).cidrs.map((cidr) => cidr.network));
  return [...labelled].filter((family) => lacks(subnets, family)).toSorted();
}

/** OVN-Kubernetes advertises only a network that exists in some namespace. */
function isServed(routes: Routes, advertisements: string, network: ManagedObject): boolean {
  const created = network.conditions.find(({ type }) => type === 'NetworkCreated');
  if (created === undefined) return true;
  // The message ends with the list of namespaces. A failure may concern only one of them.
  if (created.status === 'True') return !created.message.endsWith('[]');
  return routes.isAdvertised(advertisements, network);
}

/** Shown only while it lasts. It leaves the phase as it is. */
export function idleZoneWarnings(
  { subnets }: Snapshot,
  groups: readonly Group[],
): readonly ConditionResult[] {
  const all = subnets.flat();
  const familyIn = ({ neighbors }: Group): string =>
    onlyFamilyOf(neighbors.map(({ address }) => address)) ?? '';
  const idle = groups.filter((group) => familyIn(group) !== '' && lacks(all, familyIn(group)));
  if (idle[0] === undefined) return [];
  const family = familyIn(idle[0]);
  const message =
    `nothing is advertised in zone ${list(idle.map(({ title }) => title))}: ` +
    `all its neighbors have ${family} addresses, and no network has an ${family} subnet`;
  return [{ ...failed('AllZonesAdvertise', 'NoNetworkOfFamily', message), phase: 'Ready' }];
}

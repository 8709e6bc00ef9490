/** The pod networks that a RouteAdvertisements selects, also one that was written by hand. */
import { type Cidr, contains, parseAddress, parseCidr } from '../../../core/address.ts';
import { type Labels, PRIMARY_UDN } from '../../../core/annotations.ts';
import type { ManagedObject } from '../../../core/events/bgp.ts';
import { listOf, parseJson, property } from '../../../core/json.ts';
import { shapeOf } from '../../../core/routing/networks.ts';
import type { Snapshot } from '../../snapshot.ts';
import { networkSelectionOf, selectorAt } from '../egress-advertisements.ts';

export interface Network {
  /** The ClusterUserDefinedNetwork; undefined = the default network. */
  readonly object: ManagedObject | undefined;
  readonly cidrs: readonly Cidr[];
  readonly isLayer3: boolean;
  readonly advertisements: readonly ManagedObject[];
}

export function advertisedNetworks({ bgp: state }: Snapshot): readonly Network[] {
  const selections = state.objectsOf('RouteAdvertisements').flatMap((object) => {
    const spec = parseJson(object.spec);
    if (!listOf(property(spec, 'advertisements')).includes('PodNetwork')) return [];
    return { object, ...networkSelectionOf(state, spec) };
  });
  const pairs = selections.flatMap(({ object, networks, hasDefault }) =>
    [...networks, ...(hasDefault ? [undefined] : [])].map((network) => ({ network, object })),
  );
  const nodeSubnets = (): readonly Cidr[] =>
    [...state.podSubnets.values()].flat().flatMap((text) => parseCidr(text) ?? []);
  return [...Map.groupBy(pairs, ({ network }) => network)].map(([network, group]) => ({
    object: network,
    ...(network === undefined ? { cidrs: nodeSubnets(), isLayer3: true } : shapeOf(network)),
    advertisements: group.map(({ object }) => object),
  }));
}

/** Whether it is a user-defined network that takes the place of the default one. */
export function isPrimary({ object, isLayer3 }: Network): boolean {
  const spec = parseJson(object?.spec ?? '{}');
  return property(spec, 'network', isLayer3 ? 'layer3' : 'layer2', 'role') === 'Primary';
}

/**
 * `attached` is the primary network in the annotation of a pod, which outlasts a change of labels.
 */
export function advertisedNetworkOf(
  snapshot: Snapshot,
  namespaceLabels: Labels,
  attached: string = '',
): Network | undefined {
  const isDefault = attached === '' ? !(PRIMARY_UDN in namespaceLabels) : attached === 'default';
  return advertisedNetworks(snapshot).find((network) => {
    const { object } = network;
    if (object === undefined || isDefault) return object === undefined && isDefault;
    return (
      isPrimary(network) &&
      (attached === ''
        ? selectorAt(parseJson(object.spec), 'namespaceSelector').matches(namespaceLabels)
        : attached.endsWith(`/${object.name}`))
    );
  });
}

/** Whether an address, or the start of a prefix, is in the range. */
export function isIn(range: Cidr | undefined, text: string): boolean {
  const address = parseAddress(text) ?? parseCidr(text)?.address;
  return range !== undefined && address !== undefined && contains(range, address);
}

/** Networks in different VRFs can have the same address. */
export const advertisedNetworksWith = (snapshot: Snapshot, address: string): readonly Network[] =>
  advertisedNetworks(snapshot).filter(({ cidrs }) => cidrs.some((cidr) => isIn(cidr, address)));

/** The networks with this address that no RouteAdvertisements selects, as far as that is known. */
export function unadvertisedNetworksWith(snapshot: Snapshot, address: string): readonly string[] {
  if (!snapshot.knows('routeadvertisements')) return [];
  const advertised = advertisedNetworks(snapshot).map(({ object }) => object);
  return snapshot.bgp
    .objectsOf('ClusterUserDefinedNetwork')
    .filter((network) => !advertised.includes(network))
    .filter((network) => shapeOf(network).cidrs.some((cidr) => isIn(cidr, address)))
    .map(({ name }) => name);
}

/** The subnets and the topology of a ClusterUserDefinedNetwork. */
import { type Cidr, contains, parseCidr } from '../address.ts';
import type { ManagedObject } from '../events/bgp.ts';
import { listOf, parseJson, property, textOf } from '../json.ts';

export function networkSubnetsOf({ spec }: ManagedObject): readonly string[] {
  const network = property(parseJson(spec), 'network');
  return [
    ...listOf(property(network, 'layer2', 'subnets')),
    ...listOf(property(network, 'layer3', 'subnets')).map((one) => property(one, 'cidr')),
  ].map(textOf);
}

export function liesIn(ranges: readonly Cidr[], prefix: string): boolean {
  const cidr = parseCidr(prefix);
  return ranges.some((range) => cidr && range.bits <= cidr.bits && contains(range, cidr.address));
}

interface Shape {
  readonly cidrs: readonly Cidr[];
  /** Each node then advertises only its own part. */
  readonly isLayer3: boolean;
}

/** Observed objects never change, so each is parsed once. */
const shapes = new WeakMap<ManagedObject, Shape>();

export function shapeOf(network: ManagedObject): Shape {
  const shape = shapes.get(network) ?? {
    cidrs: networkSubnetsOf(network).flatMap((text) => parseCidr(text) ?? []),
    isLayer3: property(parseJson(network.spec), 'network', 'layer3') !== undefined,
  };
  shapes.set(network, shape);
  return shape;
}

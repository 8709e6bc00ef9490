/**
 * OVN-Kubernetes copies each FRRConfiguration for every node, and adds the prefixes to advertise.
 * While a copy exists, frr-k8s refuses another setting of its sessions in the source (rule B6).
 */
import { ROUTE_ADVERTISEMENTS } from './annotations.ts';
import { MultiMap } from './collections/multimap.ts';
import type { ManagedObject } from './events/bgp.ts';
import { omittedCount } from './limits.ts';
import { GENERATED } from './routing/managed-object.ts';

/** No name of a zone's FRRConfiguration has a dot. */
const DRAINED_PREFIX = 'cudn-bgp-drained.';

/** The FRRConfiguration that has the drained routers of this one. */
export const drainedNameOf = (source: string): string => `${DRAINED_PREFIX}${source}`;
export const isDrainedName = (name: string): boolean => name.startsWith(DRAINED_PREFIX);

export interface Copy {
  /** The name of the RouteAdvertisements. */
  readonly advertisements: string;
  /** The FRRConfiguration of the zone, also for a drained router. */
  readonly source: string;
  readonly node: string;
  /** When it was first observed. */
  readonly createdMs: number;
  /** Undefined = unknown: an earlier release observed it, or there are too many. */
  readonly prefixes: ReadonlySet<string> | undefined;
  /** The VRFs into which it imports the routes that the node learns. */
  readonly vrfs: readonly string[];
}

export const isCopy = ({ object, name }: Pick<ManagedObject, 'object' | 'name'>): boolean =>
  object === 'FRRConfiguration' && name.startsWith(GENERATED);

const textOf = ({ advertisements, source, node, prefixes, vrfs }: Copy): string =>
  JSON.stringify([advertisements, source, node, prefixes && [...prefixes], vrfs]);

export class Copies {
  readonly #copies = new Map<string, Copy>();
  readonly #bySource = new MultiMap<Copy>();

  /** Returns whether the copy is new or has changed. */
  upsert({ name, annotations, advertised }: ManagedObject, atMs: number): boolean {
    // None of the three contains a slash.
    const key = annotations[ROUTE_ADVERTISEMENTS] ?? '';
    const [advertisements = '', origin = '', node = ''] = key.split('/');
    const source = isDrainedName(origin) ? origin.slice(DRAINED_PREFIX.length) : origin;
    const isKnown = advertised && omittedCount(advertised.prefixes.at(-1) ?? '') === undefined;
    const prefixes = isKnown ? new Set(advertised.prefixes) : undefined;
    const before = this.#copies.get(name);
    const vrfs = advertised?.vrfs?.names ?? [];
    const copy = {
      advertisements,
      source,
      node,
      prefixes,
      vrfs,
      createdMs: before?.createdMs ?? atMs,
    };
    if (before !== undefined && textOf(before) === textOf(copy)) return false;
    this.delete(name);
    this.#copies.set(name, copy);
    this.#bySource.add(source, copy);
    return true;
  }

  delete(name: string): boolean {
    const copy = this.#copies.get(name);
    if (copy === undefined) return false;
    this.#copies.delete(name);
    this.#bySource.delete(copy.source, copy);
    return true;
  }

  has(source: string): boolean {
    return this.#bySource.has(source);
  }

  /** Returns the nodes that have a copy of this FRRConfiguration. */
  nodesOf(source: string): ReadonlySet<string> {
    const copies = this.#copies.values().filter((copy) => copy.source === source);
    return new Set(copies.map(({ node }) => node));
  }

  all(): Iterable<Copy> {
    return this.#copies.values();
  }
}

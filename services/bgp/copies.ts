/**
 * OVN-Kubernetes copies each FRRConfiguration for every node, and adds the prefixes to advertise.
 * While a copy exists, frr-k8s refuses another setting of its sessions in the source (rule B6).
 */
import { ROUTE_ADVERTISEMENTS } from '../../core/annotations.ts';
import { MultiMap } from '../../core/collections/multimap.ts';
import type { ManagedObject } from '../../core/events/bgp.ts';
import { GENERATED } from '../../core/kube-object.ts';
import { omittedCount } from '../../core/limits.ts';

export interface Copy {
  /** The name of the RouteAdvertisements. */
  readonly advertisements: string;
  readonly source: string;
  readonly node: string;
  /** Undefined = unknown: an earlier release observed it, or there are too many. */
  readonly prefixes: ReadonlySet<string> | undefined;
}

export const isCopy = ({ object, name }: Pick<ManagedObject, 'object' | 'name'>): boolean =>
  object === 'FRRConfiguration' && name.startsWith(GENERATED);

const textOf = ({ advertisements, source, node, prefixes }: Copy): string =>
  JSON.stringify([advertisements, source, node, prefixes && [...prefixes]]);

export class Copies {
  readonly #copies = new Map<string, Copy>();
  readonly #bySource = new MultiMap<Copy>();

  /** Returns whether the copy is new or has changed. */
  upsert({ name, annotations, advertised }: ManagedObject): boolean {
    // None of the three contains a slash.
    const key = annotations[ROUTE_ADVERTISEMENTS] ?? '';
    const [advertisements = '', source = '', node = ''] = key.split('/');
    const isKnown = advertised && omittedCount(advertised.prefixes.at(-1) ?? '') === undefined;
    const prefixes = isKnown ? new Set(advertised.prefixes) : undefined;
    const copy = { advertisements, source, node, prefixes };
    const before = this.#copies.get(name);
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

  all(): Iterable<Copy> {
    return this.#copies.values();
  }
}

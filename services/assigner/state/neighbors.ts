/** The addresses of the BGP neighbors. No decision depends on them, only a warning. */
import { canonicalAddress } from '../../../core/address.ts';
import { isCopy } from '../../../core/copies.ts';
import { idOf } from '../../../core/events/apis.ts';
import type { StoredEvent } from '../../../core/events/event.ts';
import { parseFrrSpec } from '../../../core/routing/frr-spec.ts';

export class Neighbors {
  /** By the config or the FRRConfiguration that names them. */
  readonly #bySource = new Map<string, readonly { readonly address: string }[]>();

  apply({ event }: StoredEvent): void {
    if (event.kind === 'BgpConfigObserved') {
      const neighbors = event.config.zones.flatMap((zone) => zone.neighbors);
      this.#bySource.set(`config/${idOf(event.config)}`, neighbors);
    }
    if (event.kind === 'BgpConfigDeleted') this.#bySource.delete(`config/${idOf(event)}`);
    if (event.kind === 'ObjectObserved') {
      const { object, name, spec } = event.observed;
      if (object === 'FRRConfiguration' && !isCopy(event.observed))
        this.#bySource.set(`${object}/${name}`, parseFrrSpec(spec).neighbors);
    }
    if (event.kind === 'ObjectDeleted') this.#bySource.delete(`${event.object}/${event.name}`);
  }

  /** Each call collects them anew. */
  addresses(): ReadonlySet<string> {
    const all = [...this.#bySource.values()].flat();
    return new Set(all.map(({ address }) => canonicalAddress(address)));
  }
}

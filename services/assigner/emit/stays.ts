/** Since when each address has been where it is, carried from one decision to the next. */
import type { Stay } from '../../../core/events/decision.ts';
import type { Decided } from '../state/entities.ts';

interface Whereabouts {
  /** '' = none. */
  readonly node: string;
  readonly previous: string;
}

/** An address that the spec lists twice is both placed and refused: the placement counts. */
function whereaboutsIn(decision: Decided | undefined): ReadonlyMap<string, Whereabouts> {
  const all = new Map<string, Whereabouts>();
  for (const { address, previous } of decision?.refusals ?? [])
    all.set(address, { node: '', previous });
  for (const placement of decision?.placements ?? []) all.set(placement.address, placement);
  return all;
}

/** An address that has not moved since a decision of an earlier release gets none. */
export function staysOf(last: Decided | undefined, next: Decided, atMs: number): readonly Stay[] {
  const before = whereaboutsIn(last);
  const stays = new Map(last?.stays?.map((stay) => [stay.address, stay]));
  return [...whereaboutsIn(next)].flatMap(([address, now]): readonly Stay[] => {
    const [was, stay] = [before.get(address), stays.get(address)];
    const make = (sinceMs: number, previous: string, earlier = ''): readonly Stay[] => [
      {
        address,
        sinceMs,
        ...(previous !== now.previous && { previous }),
        ...(earlier !== '' && { earlier }),
      },
    ];
    const stated = now.node === '' ? '' : now.previous;
    if (was === undefined) return make(atMs, stated);
    const previous = stay?.previous ?? was.previous;
    if (was.node === now.node) return stay ? make(stay.sinceMs, previous, stay.earlier) : [];
    if (now.node === '') return make(atMs, was.node, previous);
    const others = [was.node, previous, stay?.earlier ?? '', stated];
    return make(atMs, others.find((node) => node !== '' && node !== now.node) ?? '');
  });
}

/**
 * Sluice and bgp-cloud-connector may each have made a shared RouteAdvertisements. One of them goes,
 * without the loss of a route (ADR 61).
 */
import { ADVERTISED } from '../../../core/annotations.ts';
import type { Copy } from '../../../core/copies.ts';
import { decidedOn, ownershipOf } from '../../../core/routing/ownership.ts';
import {
  absent,
  type DesiredObject,
  EVERY,
  ownLabels,
  present,
  routingOwner,
  sharedName,
  sharedNames,
} from '../state/object.ts';
import type { Snapshot, State } from '../state/state.ts';
import { currentSpec, specSelecting, TYPE } from './route-advertisements.ts';

const object = 'RouteAdvertisements';

/** `shared` is the decision on the object that stays. */
export function surplusAdvertisements(
  state: State,
  { routes, advertised }: Snapshot,
  shared: DesiredObject | undefined,
): readonly DesiredObject[] {
  const kept = sharedName(state);
  const name = sharedNames(state).find((one) => one !== kept);
  if (name === undefined) return [];
  const { ours } = ownershipOf(state, object, name);
  if (ours === undefined && decidedOn(state, object, name)?.desired !== 'present') return [];
  const about = { object, name, uid: ours?.uid ?? '', ...routingOwner(EVERY, TYPE) } as const;
  if (ours === undefined || shared?.desired !== 'present' || hasRoutesOf(state, kept, name))
    return [absent({ ...about, because: `${kept} takes its place` })];
  // Meanwhile its spec must follow each drain.
  const spec = specSelecting(routes, name, { [ADVERTISED]: 'true' });
  return [
    present(
      { ...about, because: `${kept} lacks some of its routes` },
      { labels: ownLabels, spec: currentSpec(state, ours, spec, advertised) },
    ),
  ];
}

const placeOf = ({ source, node }: Copy): string => `${source}/${node}`;

/** Whether the copies of `kept` have each prefix that those of `surplus` have. */
function hasRoutesOf(state: State, kept: string, surplus: string): boolean {
  const copies = Map.groupBy(state.copies.all(), ({ advertisements }) => advertisements);
  const others = new Map(copies.get(kept)?.map((copy) => [placeOf(copy), copy.prefixes]));
  return (copies.get(surplus) ?? []).every((copy) => {
    const prefixes = others.get(placeOf(copy));
    return prefixes !== undefined && copy.prefixes?.isSubsetOf(prefixes) === true;
  });
}

/** How many networks the shared RouteAdvertisements may select. */
import type { BgpRouting } from '../../../core/events/bgp.ts';
import { ownershipOf } from '../../../core/routing/ownership.ts';
import { sharedName } from '../state/object.ts';
import type { State } from '../state/state.ts';
import { bySeniority, cudnOf, hasNetwork } from './network-owners.ts';
import { sharedLabelOf } from './route-advertisements.ts';

const object = 'ClusterUserDefinedNetwork';

/** A copy has a router for each network and one more. frr-k8s refuses a copy with more than 50. */
export const MAX_SHARED_NETWORKS: number = 49;

export const NO_ROOM: string =
  `frr-k8s takes at most ${MAX_SHARED_NETWORKS} networks in one RouteAdvertisements; ` +
  'delete another routing, or create this network yourself ' +
  'and name it in spec.networkRef of a BGPRouting';

/** Of the routings that could run, returns the newest ones that must wait for their network. */
export function routingsWithoutRoom(
  state: State,
  routings: readonly BgpRouting[],
): readonly BgpRouting[] {
  const label = sharedLabelOf(sharedName(state));
  const selected = state.objectsOf(object).filter(({ labels }) => labels[label] === 'true');
  const running = routings.filter((routing) => !routing.deleting && hasNetwork(state, routing));
  const taken = new Set([...selected.map(({ name }) => name), ...running.map(cudnOf)]);
  return routings
    .filter((routing) => !hasNetwork(state, routing))
    .filter((routing) => ownershipOf(state, object, cudnOf(routing)).foreign === undefined)
    .toSorted(bySeniority)
    .slice(Math.max(0, MAX_SHARED_NETWORKS - taken.size));
}

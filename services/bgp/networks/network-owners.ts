/** Which CUDNBgpRouting owns each network: the older one, if several ask for it (rule B7). */
import { areTwins, idOf, isOurFinalizer } from '../../../core/events/apis.ts';
import type { BgpRouting } from '../../../core/events/bgp.ts';
import { decidedOn, ownershipOf } from '../../../core/routing/ownership.ts';
import { CUDN_PREFIX, ownReferenceObjects } from '../state/object.ts';
import type { Limits, State } from '../state/state.ts';
import { specProblemOf } from './subnets.ts';

const object = 'ClusterUserDefinedNetwork';

export const bySeniority = (a: BgpRouting, b: BgpRouting): number =>
  a.createdMs - b.createdMs || (idOf(a) < idOf(b) ? -1 : 1);

/** Network → the routing that owns it. */
export function networkOwnersOf(state: State, limits: Limits): ReadonlyMap<string, BgpRouting> {
  const owners = new Map<string, BgpRouting>();
  const all = [...state.routings.values()].filter((routing) => canOwn(state, limits, routing));
  for (const routing of all.toSorted((a, b) => byPrecedence(state, a, b))) {
    const owner = owners.get(routing.network);
    // One that is being deleted hands its network over to its twin.
    const inherits = owner?.deleting === true && !routing.deleting && areTwins(owner, routing);
    if (owner === undefined || inherits) owners.set(routing.network, routing);
  }
  return owners;
}

/** A running network stays with its owner; then the older routing wins, then the name. */
const byPrecedence = (state: State, a: BgpRouting, b: BgpRouting): number =>
  Number(isRunning(state, b)) - Number(isRunning(state, a)) || bySeniority(a, b);

/** It owns the network, and the object exists or is decided on. */
const isRunning = (state: State, routing: BgpRouting): boolean =>
  wasOwner(state, routing) && hasNetwork(state, routing);

/** If the log was lost, the finalizer shows it: only an owner has it. */
function wasOwner(state: State, routing: BgpRouting): boolean {
  const { uid, network, finalizers } = routing;
  const decided = state.routingsDecided.get(idOf(routing));
  if (decided?.uid !== uid) return finalizers.some(isOurFinalizer);
  return decided.ownsNetwork && decided.network === network;
}

/** Its network exists or is decided on; for a reference, some such network is advertised. */
export function hasNetwork(state: State, routing: BgpRouting): boolean {
  if (routing.networkRef !== undefined) return ownReferenceObjects(state).length > 0;
  const name = cudnOf(routing);
  const isDecided = decidedOn(state, object, name)?.desired === 'present';
  return isDecided || ownershipOf(state, object, name).ours !== undefined;
}

/**
 * An invalid routing owns a network only if it is running already. One that is being deleted keeps
 * its network until that is deleted.
 */
function canOwn(state: State, limits: Limits, routing: BgpRouting): boolean {
  if (routing.networkRef !== undefined) return false;
  if (!routing.deleting)
    return specProblemOf(limits, routing) === undefined || isRunning(state, routing);
  return wasOwner(state, routing) && ownershipOf(state, object, cudnOf(routing)).ours !== undefined;
}

export const cudnOf = ({ network }: Pick<BgpRouting, 'network'>): string =>
  `${CUDN_PREFIX}${network}`;

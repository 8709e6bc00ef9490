/** With dynamic allocation, a router advertises a network only while it has a pod of it. */
import type { ManagedObject } from '../../../core/events/bgp.ts';
import { isAccepted, selectedNetworks, shapeOf } from '../../../core/routing/networks.ts';
import { isOurs } from '../../../core/routing/ownership.ts';
import { leadsTo, type Path, pathsOf, stayingPaths } from '../../../core/routing/paths.ts';
import { list } from '../../../core/sentences.ts';
import { showsDynamic } from '../../../services/bgp/networks/routes.ts';
import type { State } from '../../../services/bgp/state/state.ts';

const MAX_NAMED: number = 5;

/** A drain does not evict the pods of a DaemonSet, and no migration takes them away. */
export const POD_REMEDY: string =
  'with dynamic allocation, run a DaemonSet of the network on the routers';

export interface PodlessRouters {
  readonly network: string;
  readonly subnets: readonly string[];
  readonly nodes: readonly string[];
  readonly cause: string;
}

/** For each Layer2 network of Sluice, the routers that have a session for it, but not its route. */
export function podlessRouters(
  state: State,
  networks: readonly ManagedObject[] = state.objectsOf('ClusterUserDefinedNetwork'),
): readonly PodlessRouters[] {
  const dynamic = networks.filter(showsDynamic);
  if (dynamic.length === 0) return [];
  const own = state
    .objectsOf('RouteAdvertisements')
    .filter((one) => isOurs(state, one) && isAccepted(one));
  const paths = stayingPaths(pathsOf(state));
  return selectedNetworks(dynamic, own).flatMap((object) => {
    const { cidrs, isLayer3 } = shapeOf(object);
    // A Layer3 route leads only to the pods of its own router.
    if (isLayer3) return [];
    const fitting = paths.filter(({ family }) =>
      cidrs.some((one) => one.address.family === family),
    );
    const serving = fitting.filter((path) => cidrs.some((cidr) => leadsTo(path, cidr)));
    const nodes = [...nodesIn(fitting).difference(nodesIn(serving))].toSorted();
    if (nodes.length === 0) return [];
    const { name: network } = object;
    const names = list(nodes, MAX_NAMED);
    const cause = `network ${network} has no pod on ${names}, and so no route from there`;
    return { network, subnets: cidrs.map((one) => one.network), nodes, cause };
  });
}

const nodesIn = (paths: readonly Path[]): ReadonlySet<string> =>
  new Set(paths.map(({ node }) => node));

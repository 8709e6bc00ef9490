/** Which drained routers leave the path of the Layer2 networks, and how far that has come. */
import { hasOwnTables } from '../../../core/rollout.ts';
import { shapeOf } from '../../../core/routing/networks.ts';
import { hostOf, matches, selectorOf } from '../../../core/routing/node-choice.ts';
import {
  decidedOn,
  excludedHosts,
  ownCopies,
  ownFrrConfigurations,
} from '../../../core/routing/ownership.ts';
import { hadNeighbor, hostsInTurn, turnsOn } from '../../../core/routing/turn-labels.ts';
import {
  covers,
  coversAt,
  hasSession,
  type Path,
  pathsOf,
  readyNodes,
  reportedPaths,
} from '../../../core/routing/paths.ts';
import type { DesiredObject } from '../state/object.ts';
import type { State } from '../state/state.ts';
import { networkSelectorsOf } from '../networks/taken-subnets.ts';

/**
 * The drained nodes whose routes are withdrawn. A router leaves only beside a confirmed path, and
 * comes back when no other is reported. `desired` are the decisions of this cycle.
 */
export function leavingRouters(
  state: State,
  desired: readonly DesiredObject[],
): ReadonlySet<string> {
  if (state.drained.size === 0) return new Set();
  const inTurn = hostsInTurn(state);
  const isInTurn = ({ source, node, peer }: Path): boolean => {
    const next = desired.find(({ name }) => name === source);
    const decided = next ?? decidedOn(state, 'FRRConfiguration', source);
    if (decided?.desired === 'present' && !hasSession(state, decided.spec, node, peer)) return true;
    return decided?.desired === 'absent' || inTurn.has(hostOf(state, node));
  };
  const isReliable = (path: Path): boolean =>
    !isInTurn(path) && !isExcluded(state, path) && state.hasReached(path.carriesMs);
  return spareRouters(state, isReliable);
}

/** The drained nodes that the networks can do without, if only reliable paths replace a router. */
function spareRouters(state: State, isReliable: (path: Path) => boolean): ReadonlySet<string> {
  const working = pathsOf(state).filter(({ isWithdrawn }) => !isWithdrawn);
  const reported = Map.groupBy(reportedPaths(state), ({ node }) => node);
  const hasLeft = (node: string): boolean =>
    reported.get(node)?.some((path) => isExcluded(state, path)) === true;
  const served = servedNeighbors(state);
  const spare = new Set<string>();
  // Those that have left go first, so that the router which stays is one that has routes.
  const drained = [...state.drained].toSorted();
  for (const node of [...drained.filter(hasLeft), ...drained.filter((name) => !hasLeft(name))]) {
    const others = working.filter((path) => path.node !== node && !spare.has(path.node));
    const staying = hasLeft(node) ? others : others.filter(isReliable);
    // A node without a reported session may have one, because reports are late.
    const own = reported.get(node) ?? [];
    const isNeeded = own.some(({ peer }) => served.has(peer) && !coversAt(peer, staying, own));
    if (staying.length > 0 && covers(staying, own) && !isNeeded) spare.add(node);
  }
  return spare;
}

/** These neighbors have a router that is not drained, if only one that is in its turn. */
function servedNeighbors(state: State): ReadonlySet<string> {
  if (!hasOwnTables(state.config)) return new Set();
  const inService = readyNodes(state).difference(state.drained);
  const hosts = new Set(inService.values().map((node) => hostOf(state, node)));
  const turns = ownFrrConfigurations(state).flatMap((object) => [...turnsOn(state, object)]);
  const isAwaited = (peer: string): boolean =>
    turns.some(([host, turn]) => hosts.has(host) && hadNeighbor(turn, peer));
  const paths = pathsOf(state).filter(({ node, peer }) => inService.has(node) || isAwaited(peer));
  return new Set(paths.map(({ peer }) => peer));
}

const isExcluded = (state: State, { source, node }: Path): boolean =>
  excludedHosts(state, source).has(hostOf(state, node));

export interface RouterDrain {
  /** `Withdrawn`: no copy has its Layer2 networks; FRR follows within `ROUTES_DELAY_MS`. */
  readonly state: 'Routing' | 'LastRouter' | 'Withdrawing' | 'Withdrawn';
  /** The networks in which it keeps the route to its own pods. */
  readonly layer3Networks: readonly string[];
}

/** Undefined = the node is no router. */
export function routerDrainOf(state: State, node: string): RouterDrain | undefined {
  const labels = state.nodes.get(node);
  const sources = ownFrrConfigurations(state).filter(
    ({ spec }) => labels !== undefined && matches(selectorOf(spec), node, labels),
  );
  if (sources.length === 0) return undefined;
  const copies = ownCopies(state).filter((copy) => copy.node === node);
  const kept = copies.map(({ advertisements }) => layer3NetworksOf(state, advertisements));
  const layer3Networks = [...new Set(kept.flat())].toSorted();
  if (!state.drained.has(node)) return { state: 'Routing', layer3Networks };
  if (!spareRouters(state, () => true).has(node)) return { state: 'LastRouter', layer3Networks };
  const isLeftOut = sources.every(({ name }) =>
    excludedHosts(state, name).has(hostOf(state, node)),
  );
  const isDone = isLeftOut && kept.every((networks) => networks.length > 0);
  return { state: isDone ? 'Withdrawn' : 'Withdrawing', layer3Networks };
}

/** The names of the Layer3 networks that a RouteAdvertisements selects. */
export function layer3NetworksOf(state: State, advertisements: string): readonly string[] {
  const observed = state.object('RouteAdvertisements', advertisements);
  const selectors = observed === undefined ? [] : networkSelectorsOf(observed);
  return state
    .objectsOf('ClusterUserDefinedNetwork')
    .filter((network) => shapeOf(network).isLayer3)
    .filter(({ labels }) => selectors.some((selector) => selector.matches(labels)))
    .map(({ name }) => name);
}

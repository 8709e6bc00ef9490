/** Which drained routers leave the path of the Layer2 networks, and how far that has come. */
import { familyOf } from '../../../core/address.ts';
import type { Copy } from '../../../core/copies.ts';
import { hasOwnTables } from '../../../core/rollout.ts';
import { parseFrrSpec } from '../../../core/routing/frr-spec.ts';
import { shapeOf } from '../../../core/routing/networks.ts';
import { hostOf, matches, nodesOf, selectorOf } from '../../../core/routing/node-choice.ts';
import {
  decidedOn,
  excludedHosts,
  ownCopies,
  ownFrrConfigurations,
} from '../../../core/routing/ownership.ts';
import { hostsInTurn, turnsOn } from '../../../core/routing/turn-labels.ts';
import {
  covers,
  coversAt,
  hasSession,
  type Path,
  pathsOf,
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
  const verdicts = judgeDrains(state, isReliable);
  return new Set(verdicts.keys().filter((node) => verdicts.get(node)?.isSpare));
}

/** A router that is not drained, and a neighbor that it is meant to have. */
export interface PlannedSession {
  readonly node: string;
  readonly peer: string;
}

interface Verdict {
  /** Each network and each neighbor can do without the router. */
  readonly isSpare: boolean;
  /** These sessions do not carry its routes yet, and could replace it. */
  readonly awaited: readonly PlannedSession[];
}

/** Judges each drained node, for bgp and for `sluice drain`. Only reliable paths replace one. */
function judgeDrains(
  state: State,
  isReliable: (path: Path) => boolean,
): ReadonlyMap<string, Verdict> {
  const paths = pathsOf(state);
  const working = paths.filter(({ isWithdrawn }) => !isWithdrawn);
  const reported = Map.groupBy(reportedPaths(state), ({ node }) => node);
  const hasLeft = (node: string): boolean =>
    reported.get(node)?.some((path) => isExcluded(state, path)) === true;
  const planned = plannedSessions(state);
  const peers = peersOf(planned);
  // A neighbor keeps a route unless it is down for all routers, or all its routers are drained.
  const served = hasOwnTables(state.config) ? peersOf(paths).intersection(peers) : new Set();
  const verdicts = new Map<string, Verdict>();
  // Those that have left go first, so that the router which stays is one that has routes.
  const drained = [...state.drained].toSorted();
  for (const node of [...drained.filter(hasLeft), ...drained.filter((name) => !hasLeft(name))]) {
    const others = working.filter(
      (path) => path.node !== node && !verdicts.get(path.node)?.isSpare,
    );
    const staying = hasLeft(node) ? others : others.filter(isReliable);
    // A node without a reported session may have one, because reports are late.
    const own = reported.get(node) ?? [];
    const uncovered = own.filter((path) => !covers(staying, [path]));
    const isNeededAt = (peer: string): boolean =>
      served.has(peer) && own.some((path) => path.peer === peer) && !coversAt(peer, staying, own);
    const isNeededIn = (family: number): boolean =>
      staying.length === 0 || uncovered.some((path) => path.family === family);
    const needing = new Set(
      peers.values().filter((peer) => isNeededAt(peer) || isNeededIn(familyOf(peer))),
    );
    const awaited = planned.filter(({ peer }) => needing.has(peer));
    const isSpare = staying.length > 0 && uncovered.length === 0 && awaited.length === 0;
    verdicts.set(node, { isSpare, awaited });
  }
  return verdicts;
}

const peersOf = (sessions: readonly PlannedSession[]): ReadonlySet<string> =>
  new Set(sessions.map(({ peer }) => peer));

/** This includes the sessions of a router that is down, or has left its object for its turn. */
function plannedSessions(state: State): readonly PlannedSession[] {
  const undrained = [...state.nodes.keys()].filter((node) => !state.drained.has(node));
  return ownFrrConfigurations(state).flatMap((object) => {
    const members = new Set(nodesOf(state, selectorOf(object.spec)));
    const turns = turnsOn(state, object);
    const { neighbors } = parseFrrSpec(object.spec);
    return undrained
      .filter((node) => members.has(node) || (turns.size > 0 && turns.has(hostOf(state, node))))
      .flatMap((node) => neighbors.map(({ peer }) => ({ node, peer })));
  });
}

const isExcluded = (state: State, { source, node }: Path): boolean =>
  excludedHosts(state, source).has(hostOf(state, node));

export interface RouterDrain {
  /** `Withdrawn`: no copy has its Layer2 networks; FRR follows within `ROUTES_DELAY_MS`. */
  readonly state: 'Routing' | 'LastRouter' | 'Withdrawing' | 'Withdrawn';
  /** The networks in which it keeps the route to its own pods. */
  readonly layer3Networks: readonly string[];
  /** As the last router, it waits for these sessions of Ready nodes. */
  readonly awaited: readonly PlannedSession[];
}

/** Returns those of the nodes that are routers. One judgment of the drains serves them all. */
export function routerDrainsOf(
  state: State,
  nodes: readonly string[],
): ReadonlyMap<string, RouterDrain> {
  const hasDrains = nodes.some((node) => state.drained.has(node));
  const verdicts = hasDrains ? judgeDrains(state, () => true) : undefined;
  const drains = new Map<string, RouterDrain>();
  const copiesByNode = Map.groupBy(ownCopies(state), ({ node }) => node);
  for (const node of nodes) {
    const drain = routerDrainOf(state, node, copiesByNode.get(node) ?? [], verdicts?.get(node));
    if (drain !== undefined) drains.set(node, drain);
  }
  return drains;
}

/** Undefined = the node is no router. Only a drained node has a verdict. */
function routerDrainOf(
  state: State,
  node: string,
  copies: readonly Copy[],
  verdict: Verdict | undefined,
): RouterDrain | undefined {
  const labels = state.nodes.get(node);
  const sources = ownFrrConfigurations(state).filter(
    ({ spec }) => labels !== undefined && matches(selectorOf(spec), node, labels),
  );
  if (sources.length === 0) return undefined;
  const kept = copies.map(({ advertisements }) => layer3NetworksOf(state, advertisements));
  const layer3Networks = [...new Set(kept.flat())].toSorted();
  if (verdict === undefined) return { state: 'Routing', layer3Networks, awaited: [] };
  const awaited = verdict.awaited.filter((one) => !state.notReady.has(one.node));
  if (!verdict.isSpare) return { state: 'LastRouter', layer3Networks, awaited };
  const isLeftOut = sources.every(({ name }) =>
    excludedHosts(state, name).has(hostOf(state, node)),
  );
  const isDone = isLeftOut && kept.every((networks) => networks.length > 0);
  return { state: isDone ? 'Withdrawn' : 'Withdrawing', layer3Networks, awaited };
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

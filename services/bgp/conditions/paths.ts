/** A routing is Ready only while each of its prefixes has a path (ADR 71). */
import { familyOf } from '../../../core/address.ts';
import { configKindOf } from '../../../core/events/apis.ts';
import type { Condition, ManagedObject } from '../../../core/events/bgp.ts';
import { linuxNodes } from '../../../core/node-roles.ts';
import { parseFrrSpec } from '../../../core/routing/frr-spec.ts';
import { shapeOf } from '../../../core/routing/networks.ts';
import { hostOf, nodesOf } from '../../../core/routing/node-choice.ts';
import { leadsTo, type Path, readyNodes } from '../../../core/routing/paths.ts';
import { hostsInTurn } from '../../../core/routing/turn-labels.ts';
import { list } from '../../../core/sentences.ts';
import type { Coverage, Snapshot, State } from '../state/state.ts';
import { isArriving } from './arrivals.ts';
import { type ConditionResult, failed, succeeded } from '../state/condition.ts';

const MAX_NAMED = 5;

const warning = (type: string, reason: string, message: string): ConditionResult => ({
  ...failed(type, reason, message),
  phase: 'Ready',
});

/** The prefixes of the network that have no path, in words. */
function pathless(
  state: State,
  snapshot: Snapshot,
  network: ManagedObject,
  coverage: Coverage,
): readonly string[] {
  const { paths, routes, arrivals } = snapshot;
  const { cidrs, isLayer3 } = shapeOf(network);
  const neighbors = routes.sources.flatMap(({ spec }) => parseFrrSpec(spec).neighbors);
  const byFamily = Map.groupBy(cidrs, ({ address }) => address.family);
  return [...byFamily].flatMap(([family, subnets]) => {
    // `withFamilies` reports a family for which the config has no neighbor.
    if (!neighbors.some(({ peer }) => familyOf(peer) === family)) return [];
    const isCarried = (path: Path): boolean => subnets.some((one) => leadsTo(path, one));
    if (!isLayer3 && paths.some(isCarried)) return [];
    // The condition of the RouteAdvertisements reports a copy that is late or cannot be read.
    const missing = new Set(coverage.missing);
    const awaited = paths.filter(({ node }) => missing.has(node) || coverage.hasUnknown);
    const found = [...paths.filter(isCarried), ...awaited.filter((path) => path.family === family)];
    if (found.length === 0) return subnets.map((subnet) => subnet.network);
    if (!isLayer3) return [];
    const ready = readyNodes(state);
    const expected = new Set(coverage.expected);
    const reached = new Set(found.map(({ node }) => node));
    const routers = routes.routers
      .filter(({ node, families }) => families.has(family) && expected.has(node))
      .map(({ node }) => node);
    return [...routers, ...stuckRouters(state, expected)]
      .filter((node) => ready.has(node) && !isArriving(arrivals, node) && !reached.has(node))
      .map((node) => `the IPv${family} subnet of ${node}`);
  });
}

/** A router whose FRR loads nothing can stay between two objects, without any session. */
function stuckRouters(state: State, inObjects: ReadonlySet<string>): readonly string[] {
  const outside = [...state.frrFailures.keys()].filter((node) => !inObjects.has(node));
  if (outside.length === 0 || state.config === undefined) return [];
  const selected = nodesOf(state, { matchLabels: state.config.routerNodeSelector, hosts: [] });
  const inTurn = hostsInTurn(state);
  const up = state.sessions.values().filter(({ bgpStatus }) => bgpStatus === 'Established');
  const connected = new Set(up.map(({ node }) => node));
  return outside.filter(
    (node) => selected.includes(node) && inTurn.has(hostOf(state, node)) && !connected.has(node),
  );
}

/** These conditions are shown only while they last; otherwise the config reports the sessions. */
export function pathConditions(
  state: State,
  snapshot: Snapshot,
  network: ManagedObject | undefined,
  coverage: Coverage | undefined,
): readonly ConditionResult[] {
  if (network === undefined || coverage === undefined) return [];
  const warnings = layer3Warnings(state, snapshot, network, coverage);
  const lacking = pathless(state, snapshot, network, coverage);
  const hasSessions = snapshot.paths.length > 0;
  // While no router is meant to advertise, the condition of the RouteAdvertisements says so.
  if (lacking.length === 0 || (hasSessions && coverage.expected.length === 0)) return warnings;
  const what = hasSessions ? list(lacking, MAX_NAMED) : 'the network';
  const why = hasSessions
    ? 'no established BGP session carries it'
    : 'no BGP session is established';
  const config = configKindOf(snapshot.config ?? {});
  const message = `${what} cannot be reached from outside: ${why}, see ${config}`;
  return [failed('SessionsEstablished', 'NoSession', message), ...warnings];
}

/** In a Layer3 network, only a working router advertises the subnet of its own pods. */
function layer3Warnings(
  state: State,
  { paths, arrivals }: Snapshot,
  network: ManagedObject,
  { expected }: Coverage,
): readonly ConditionResult[] {
  if (!shapeOf(network).isLayer3) return [];
  const routers = new Set(expected);
  const others = linuxNodes(state.nodes)
    .filter((node) => !routers.has(node))
    .toSorted();
  const ready = readyNodes(state);
  const down = expected
    .filter((node) => !ready.has(node) || isArriving(arrivals, node))
    .filter((node) => !paths.some((path) => path.node === node));
  const noRouters =
    `the subnets of ${list(others, MAX_NAMED)} are not advertised, so their pods lose ` +
    'their outgoing traffic, too: in a Layer3 network each router node advertises only its own';
  const notUp = `the subnets of ${list(down, MAX_NAMED)} have no route until these routers are up`;
  return [
    ...(others.length > 0 ? [warning('AllNodesAdvertised', 'NotRouterNodes', noRouters)] : []),
    ...(down.length > 0 ? [warning('AllRoutersUp', 'RoutersDown', notUp)] : []),
  ];
}

/**
 * OVN-Kubernetes makes no copy for a router that boots, and may update no other meanwhile. A
 * network that other routers carry stays advertised.
 */
export function besideBootingRouters(
  state: State,
  snapshot: Snapshot,
  network: ManagedObject | undefined,
  coverage: Coverage | undefined,
  { type, reason }: Pick<Condition, 'type' | 'reason'>,
): ConditionResult | undefined {
  if (network === undefined || coverage === undefined) return undefined;
  const booting = coverage.missing.filter((node) => snapshot.arrivals.booting.has(node));
  if (booting.length === 0) return undefined;
  if (pathless(state, snapshot, network, { ...coverage, missing: [] }).length > 0) return undefined;
  return succeeded(
    type,
    reason,
    `the network is advertised; still starting: ${list(booting, MAX_NAMED)}`,
  );
}

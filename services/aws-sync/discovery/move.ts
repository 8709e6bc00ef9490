/**
 * AWS installs the routes of a Route Server only in the route tables that it propagates to. So a
 * session with a new server does not prove that the old one can be spared (ADR 28).
 */
import type { ServerMove } from '../../../core/events/aws.ts';
import type { BgpConfig } from '../../../core/events/bgp.ts';
import { parseFrrSpec } from '../../../core/routing/frr-spec.ts';
import { ownFrrConfigurations } from '../../../core/routing/ownership.ts';
import { list } from '../../../core/sentences.ts';
import { ownerOf } from '../plan/change-history.ts';
import { failureText } from '../plan/retries.ts';
import type { State } from '../state.ts';
import type { Region } from './region.ts';

const MAX_NAMED = 10;

/** An endpoint that has a peer of ours. */
interface Neighbor {
  readonly server: string;
  readonly address: string;
}

const distinct = (texts: readonly string[]): readonly string[] => [...new Set(texts)].toSorted();

const serversOf = (neighbors: readonly Neighbor[]): readonly string[] =>
  distinct(neighbors.map(({ server }) => server));

const configuredServers = ({ aws }: BgpConfig, { servers }: Region): readonly string[] =>
  aws?.routeServerIDs.filter((id) => servers.has(id)) ?? [];

function peeredNeighbors(state: State, region: Region, except: readonly string[]): Neighbor[] {
  return [...region.endpoints.values()]
    .filter(({ server }) => !except.includes(server))
    .filter(({ id }) => region.peers.atEndpoint(id).some((one) => ownerOf(state, one) === 'ours'));
}

/** FRR may still have these neighbors, although the config no longer names their servers. */
function oldNeighbors(state: State, { aws }: BgpConfig, region: Region): readonly Neighbor[] {
  if (region.traits.cloud !== 'aws' || aws?.region !== region.name) return [];
  const peered = peeredNeighbors(state, region, aws.routeServerIDs);
  if (peered.length === 0 || !state.routing.kinds.has('frrconfigurations')) return peered;
  const used = ownFrrConfigurations(state.routing).flatMap(
    ({ spec }) => parseFrrSpec(spec).neighbors,
  );
  return peered.filter(({ address }) => used.some(({ peer }) => peer === address));
}

/** Returns the servers whose propagations a discovery reads. At rest there are none. */
export function serversToCompare(
  state: State,
  config: BgpConfig,
  region: Region,
): readonly string[] {
  const old = serversOf(oldNeighbors(state, config, region));
  return old.length === 0 ? [] : [...old, ...configuredServers(config, region)];
}

export const awaitsPropagations = (state: State, config: BgpConfig, region: Region): boolean =>
  serversToCompare(state, config, region).some((id) => !region.propagations.has(id));

/** Undefined = FRR has no neighbor of an earlier Route Server. */
export function moveOf(state: State, config: BgpConfig, region: Region): ServerMove | undefined {
  const old = oldNeighbors(state, config, region);
  if (old.length === 0) return undefined;
  const configured = configuredServers(config, region);
  const origin = originOf(state, region, serversOf(old));
  const isUndo = origin.length > 0 && origin.every((id) => configured.includes(id));
  return {
    origin,
    oldNeighbors: distinct(old.map(({ address }) => address)),
    heldBecause: isUndo ? '' : whyHeld(region, serversOf(old), configured),
  };
}

/** Only the log tells a move from its undo, because both have sessions with both servers. */
function originOf(state: State, region: Region, old: readonly string[]): readonly string[] {
  const { move, groups = [] } = state.lastReported('NeighborsObserved', 'neighbors/cluster') ?? {};
  if (move !== undefined) return move.origin;
  const reported = groups.flatMap(({ neighbors }) => neighbors.map(({ address }) => address));
  const peered = peeredNeighbors(state, region, []);
  const before = serversOf(peered.filter(({ address }) => reported.includes(address)));
  return old.every((id) => before.includes(id)) ? before : [];
}

function whyHeld(
  { propagations }: Region,
  old: readonly string[],
  next: readonly string[],
): string {
  const [failure] = [...old, ...next].flatMap((id) => propagations.get(id)?.failure ?? []);
  if (failure !== undefined)
    return `the route tables of the Route Servers cannot be compared: ${failureText(failure)}`;
  const tablesOf = (servers: readonly string[]): ReadonlySet<string> =>
    new Set(servers.flatMap((id) => propagations.get(id)?.routeTables ?? []));
  const missing = [...tablesOf(old).difference(tablesOf(next))].toSorted();
  if (missing.length === 0) return '';
  return `Route Server ${list(next, MAX_NAMED)} does not propagate to ${list(missing, MAX_NAMED)}`;
}

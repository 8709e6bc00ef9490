/** The facts about AWS, each emitted when it has changed. */
import type { CloudEndpoint, CloudPeer } from '../../../core/cloud-port.ts';
import type {
  AwsFact,
  NeighborGroup,
  ObservedEndpoint,
  ObservedPeer,
  ObservedRouteServer,
} from '../../../core/events/aws.ts';
import type { BgpConfig } from '../../../core/events/bgp.ts';
import { count } from '../../../core/sentences.ts';
import { awaitsPropagations, moveOf } from '../discovery/move.ts';
import type { Region } from '../discovery/region.ts';
import { isConfigured, type Mode, missingServers } from '../discovery/scope.ts';
import type { OutputDraft } from '../output.ts';
import { ownerOf } from '../plan/change-history.ts';
import { nodeOf } from '../plan/delete-peers.ts';
import { placesOf } from '../plan/desired-peers.ts';
import { type Attributes, attributesOf, type Plan } from '../plan/draft.ts';
import { placeOf, type State, VANISHED } from '../state.ts';
import { interfaceSummary, peersSummary, routeServersSummary } from './sentences.ts';

const byKey = <T>(items: readonly T[], key: (item: T) => string): T[] =>
  items.toSorted((a, b) => (key(a) < key(b) ? -1 : 1));

export function reportRegion(
  state: State,
  mode: Mode,
  region: Region,
  plan: Plan,
  output: OutputDraft,
): void {
  reportRouteServers(state, mode, region, output);
  reportPeers(state, mode, region, plan, output);
  reportInterfaces(state, region, output);
}

/** The configured Route Servers, and others with peers of ours. */
function reportRouteServers(state: State, mode: Mode, region: Region, output: OutputDraft): void {
  const holding = new Set(
    [...region.peers.values()]
      .filter((peer) => ownerOf(state, peer) === 'ours')
      .map(({ server }) => server),
  );
  const relevant = [...region.servers.values()].filter(
    ({ id }) => isConfigured(mode, region.name, id) || holding.has(id),
  );
  const servers = byKey(relevant, ({ id }) => id).map((server): ObservedRouteServer => {
    const { id, state, asn, persistRoutes } = server;
    return { id, state, asn, persistRoutes, endpoints: endpointsOf(region, id) };
  });
  const event: AwsFact = { kind: 'RouteServersObserved', region: region.name, servers };
  const isEmpty = servers.length === 0 && !state.reported.has(`routeservers/${region.name}`);
  if (!isEmpty) output.emitIfChanged(event, routeServersSummary(servers, region.traits.server));
}

function endpointsOf(region: Region, server: string): ObservedEndpoint[] {
  const listed = [...region.endpoints.values()].filter(({ state }) => state !== 'deleted');
  const vanished = [...region.usableEndpoints.values()]
    .filter(({ endpoint }) => !region.endpoints.has(endpoint.id))
    .map(({ endpoint }): CloudEndpoint => ({ ...endpoint, state: VANISHED }));
  const own = [...listed, ...vanished].filter((endpoint) => endpoint.server === server);
  return byKey(own, ({ id }) => id).map(
    ({ id, state, subnet, address, secondAddress, because }) => {
      const zone = region.subnets.get(subnet)?.zone ?? region.usableEndpoints.get(id)?.zone ?? '';
      return { id, state, subnet, zone, address, ...(secondAddress && { secondAddress }), because };
    },
  );
}

/** Also reports each endpoint once that has lost its last peer. */
function reportPeers(
  state: State,
  mode: Mode,
  region: Region,
  plan: Plan,
  output: OutputDraft,
): void {
  const nodes = new Map(
    plan.groups.flatMap((group) =>
      placesOf(group, region).flatMap(({ id: endpoint }) =>
        group.routers.map(
          ({ address, node }) => [placeOf({ endpoint, address }), node.name] as const,
        ),
      ),
    ),
  );
  const endpoints = new Map<string, string>();
  for (const peer of region.peers.values())
    if (isConfigured(mode, region.name, peer.server) || ownerOf(state, peer) === 'ours')
      endpoints.set(peer.endpoint, peer.server);
  for (const event of state.reported.values())
    if (event.kind === 'PeersObserved' && event.region === region.name && event.peers.length > 0)
      endpoints.set(event.endpoint, event.server);
  for (const endpoint of [...endpoints.keys()].toSorted()) {
    const listed = byKey(
      region.peers.atEndpoint(endpoint),
      ({ address, id }) => `${address} ${id}`,
    );
    const peers = listed.map((peer) => observedPeer(state, peer, nodes.get(placeOf(peer))));
    const server = endpoints.get(endpoint) ?? '';
    const event: AwsFact = { kind: 'PeersObserved', region: region.name, server, endpoint, peers };
    output.emitIfChanged(event, peersSummary(peers));
  }
}

function observedPeer(world: State, peer: CloudPeer, node: string | undefined): ObservedPeer {
  const { id, address, asn, liveness, state, bgp, bfd, owner, because } = peer;
  const ours = ownerOf(world, peer) === 'ours';
  const of = node ?? (ours ? nodeOf(world, peer) : '');
  return { id, address, asn, liveness, state, bgp, bfd, owner, ours, node: of, because };
}

function reportInterfaces(world: State, region: Region, output: OutputDraft): void {
  for (const [name, id] of world.instances) {
    const instance = region.instances.get(id);
    const node = instance && world.nodes.get(name);
    if (node === undefined || instance === undefined) continue;
    const { state, interface: eni, subnet, address, sourceDestCheck } = instance;
    const event: AwsFact = {
      kind: 'InterfaceObserved',
      node: name,
      uid: node.uid,
      region: region.name,
      instance: instance.id,
      state,
      interface: eni,
      subnet,
      address,
      sourceDestCheck,
    };
    output.emitIfChanged(event, interfaceSummary(event));
  }
}

/** For each deleted node, and each instance that is no longer read. */
export function forgetInterfaces(
  state: State,
  regions: readonly Region[],
  output: OutputDraft,
): void {
  for (const event of [...state.reported.values()]) {
    if (event.kind !== 'InterfaceObserved') continue;
    const { node, uid, instance } = event;
    const isKnown = state.nodes.get(node)?.uid === uid;
    const isRead = regions.length === 0 || regions.some((one) => one.instances.has(instance));
    if (isKnown && isRead && regions.length > 0) continue;
    const isUncertain = regions.some(
      (one) => !one.isUpToDate || one.instancesFailure !== undefined,
    );
    if (isKnown && isUncertain) continue;
    output.emitIfChanged({ kind: 'InterfaceForgotten', node, uid }, 'no longer tracked');
  }
}

/** Without a CUDNBgpConfig all facts are void. */
export function forgetAll(state: State, output: OutputDraft): void {
  for (const event of [...state.reported.values()]) {
    if (event.kind === 'PeersObserved' && event.peers.length > 0)
      output.emitIfChanged({ ...event, peers: [] }, 'no longer tracked');
    else if (event.kind === 'RouteServersObserved' && event.servers.length > 0)
      output.emitIfChanged({ ...event, servers: [] }, 'no longer tracked');
    else if (event.kind === 'NeighborsObserved' && event.groups.length > 0)
      output.emitIfChanged({ kind: event.kind, uid: event.uid, groups: [] }, 'no neighbors left');
  }
  forgetInterfaces(state, [], output);
}

/**
 * The neighbors that bgp configures in FRR. Nothing is reported until a configured Route Server is
 * found: with a wrong region bgp must not conclude that there are no neighbors (rule A1).
 */
export function reportNeighbors(
  state: State,
  mode: Mode,
  region: Region,
  plan: Plan,
  output: OutputDraft,
): void {
  if (mode.kind !== 'keep' || mode.scope.region !== region.name) return;
  const { config, scope } = mode;
  if (config.problemScope === 'peers') return;
  if (missingServers(scope, region).length === scope.routeServerIDs.length) return;
  // bgp must never see the neighbors of a new server without the verdict on the move.
  if (awaitsPropagations(state, config, region)) return;
  const move = moveOf(state, config, region);
  const whole = neighborGroupsOf(config, region, plan);
  const groups = whole.flatMap((group) => bySettings(state, group, plan));
  const nodes = [...plan.stages].flatMap(([node, { replacement }]) =>
    replacement === undefined ? [] : { node, ...replacement },
  );
  // A turn must not begin on what was read before the edit.
  const generation = region.snapshotGeneration;
  const replacements = { generation, nodes: byKey(nodes, ({ node }) => node) };
  const event: AwsFact = {
    kind: 'NeighborsObserved',
    uid: config.uid,
    groups,
    ...(nodes.length > 0 && { replacements }),
    ...(move && { move }),
  };
  const due = nodes.length === 0 ? '' : `; new peers are due for ${count(nodes.length, 'node')}`;
  const held = move?.heldBecause ? `; the move is held: ${move.heldBecause}` : '';
  const neighbors = whole.reduce((sum, group) => sum + group.neighbors.length, 0);
  output.emitIfChanged(
    event,
    `${count(neighbors, 'neighbor')} in ${count(groups.length, 'group')}${due}${held}`,
  );
}

/**
 * While the nodes of a group change their settings one by one, there is a group for each setting.
 * A bgp of 0.6.0 or earlier applies these settings at once, also during an upgrade.
 */
function bySettings(state: State, group: NeighborGroup, { stages }: Plan): NeighborGroup[] {
  const suffixOf = ({ asn, liveness }: Attributes): string =>
    `-as${asn}${liveness === 'bfd' ? '-bfd' : ''}`;
  const own = stages.values().filter((stage) => stage.group === group.key);
  const parts = Map.groupBy(own, ({ effective }) => suffixOf(effective));
  if (parts.size === 0) return [group];
  const suffixIn = ({ localASN: asn, livenessDetection: liveness }: NeighborGroup): string =>
    suffixOf({ asn, liveness });
  const reported = state.lastReported('NeighborsObserved', 'neighbors/cluster');
  const last = reported?.groups.find(({ key }) => key === group.key);
  const main = last ? suffixIn(last) : parts.keys().find((one) => one !== suffixIn(group));
  const groups = [...parts].map(([suffix, members]): NeighborGroup => {
    const { asn = 0, liveness = '' } = members[0]?.effective ?? {};
    const part = { ...group, localASN: asn, livenessDetection: liveness };
    if (parts.size === 1) return part;
    const nodes = members.map(({ host }) => host).toSorted();
    return { ...part, key: suffix === main ? group.key : `${group.key}${suffix}`, nodes };
  });
  return byKey(groups, ({ key }) => key);
}

/** With the settings that all nodes have in the end. */
export function neighborGroupsOf(config: BgpConfig, region: Region, plan: Plan): NeighborGroup[] {
  return plan.groups.map((group): NeighborGroup => {
    const { key, zone, hosts, endpoints, asns } = group;
    const { asn, liveness } = attributesOf(config, region.traits);
    return {
      key,
      zone,
      nodes: hosts,
      neighbors: endpoints.flatMap(({ address: first, secondAddress }, index) =>
        [first, ...(secondAddress ? [secondAddress] : [])].map((address) => ({
          address,
          remoteASN: asns[index] ?? 0,
          ...(region.traits.neighbor === 'multi-hop' && { ebgpMultiHop: true as const }),
        })),
      ),
      localASN: asn,
      livenessDetection: liveness,
    };
  });
}

/** The one check that each deletion of a peer passes, in every cloud (ADR 28). */
import type { CloudPeer } from '../../../core/cloud-port.ts';
import { ownFrrConfigurations } from '../../../core/routing/ownership.ts';
import { hasSession } from '../../../core/routing/paths.ts';
import { DEFAULT_VRF, saysEstablished, SessionLookup } from '../../../core/routing/sessions.ts';
import type { Region } from '../discovery/region.ts';
import { isGone } from '../discovery/routers.ts';
import type { State } from '../state.ts';

export type Purpose =
  /** The config no longer asks for the peer. */
  | 'unwanted'
  /** A peer with other settings follows. bgp has given the node these settings. */
  | 'replaced'
  /** It has failed and has no session, or another peer serves the same address. */
  | 'useless'
  /** The config is deleted, and its sessions have had their time to end. */
  | 'final';

/** Why the peer must stay for now; '' = it may be deleted. */
export function whyKept(state: State, region: Region, peer: CloudPeer, purpose: Purpose): string {
  if (purpose === 'replaced') return whyIrreplaceable(state, region, peer);
  if (purpose !== 'unwanted') return '';
  if (!state.routing.kinds.has('frrconfigurations')) return 'the sessions are not known yet';
  // The place of a node in its spoke is needed for each of its sessions.
  const dependents =
    peer.endpoint === region.membership?.id
      ? [...region.peers.values()].filter(({ address }) => address === peer.address)
      : [peer];
  const [node] = dependents.flatMap((one) => userOf(state, region, one) ?? []);
  return node === undefined ? '' : `${node} still has a session with it in its FRRConfiguration`;
}

function whyIrreplaceable(state: State, region: Region, { endpoint }: CloudPeer): string {
  const { length } = region.peers.atEndpoint(endpoint);
  const quota = state.peersPerEndpoint(region);
  if (length <= quota) return '';
  return `the endpoint is full (${length} peers, with a quota of ${quota}), so none could follow`;
}

/**
 * The living node that has a session with the peer in one of our FRRConfigurations. bgp takes a
 * session out only when other paths carry its prefixes, so it alone decides when a path ends.
 */
export function userOf(state: State, region: Region, peer: CloudPeer): string | undefined {
  const { routing } = state;
  const neighbors = region.neighborsAt(peer.endpoint);
  const specs = ownFrrConfigurations(routing).map(({ spec }) => spec);
  return state.nodes
    .values()
    .filter((node) => node.internalIPs.includes(peer.address) && !isGone(state, region, node))
    .map(({ name }) => name)
    .find((node) =>
      specs.some((spec) => neighbors.some((address) => hasSession(routing, spec, node, address))),
    );
}

/** Whether the cloud or frr-k8s has last reported a session of the node with this peer. */
export function hasSessionWith(
  state: State,
  region: Region,
  node: string,
  peer: CloudPeer,
): boolean {
  if (peer.bgp === 'up') return true;
  const sessions = new SessionLookup(state.routing);
  const neighbors = region.neighborsAt(peer.endpoint);
  return neighbors.some((address) =>
    saysEstablished(sessions.get(node, DEFAULT_VRF, address).report),
  );
}

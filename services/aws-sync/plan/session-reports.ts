/** Whether a peer has a session, according to the cloud and to FRR. */
import type { CloudPeer } from '../../../core/cloud-port.ts';
import type { Session } from '../../../core/events/bgp.ts';
import type { Node } from '../../../core/events/fact.ts';
import type { Region } from '../discovery/region.ts';
import { placeOf, type State } from '../state.ts';

export class SessionReports {
  readonly #state: State;
  readonly #region: Region;
  /** The established sessions, by node. */
  readonly #established: ReadonlyMap<string, readonly Session[]>;

  constructor(state: State, region: Region) {
    this.#state = state;
    this.#region = region;
    this.#established = Map.groupBy(
      state.routing.sessions
        .values()
        .filter((one) => one.vrf === '' && one.bgpStatus === 'Established'),
      ({ node }) => node,
    );
  }

  /** One of them says so. */
  isUp(node: Node, peer: CloudPeer): boolean {
    return peer.bgp === 'up' || this.#sessionsOf(node, peer).length > 0;
  }

  /** Where neither reports sessions, each peer that can have one counts. */
  mayBeUp(node: Node, peer: CloudPeer): boolean {
    if (this.#state.routing.sessions.size > 0 || peer.bgp !== '') return this.isUp(node, peer);
    return peer.state === 'available' || this.#region.traits.repairsInPlace;
  }

  /** A deletion could end a session: FRR goes on where only the kubelet is down. */
  mayCarry(node: Node, peer: CloudPeer): boolean {
    return this.mayBeUp({ ...node, ready: true }, peer);
  }

  /** It is up with its liveness detection, and the report is not about an earlier peer. */
  hasComeUp(node: Node, peer: CloudPeer): boolean {
    const { routing, sessionsMs, peerChanges, peerIntentsMs } = this.#state;
    const wantsBfd = peer.liveness === 'bfd';
    if (routing.sessions.size === 0) return peer.bgp === 'up' && (!wantsBfd || peer.bfd === 'up');
    const last = peerChanges.get(placeOf(peer));
    // A session may come up before the cloud has confirmed its peer.
    const madeMs =
      last?.change.change === 'create' ? (peerIntentsMs.get(placeOf(peer)) ?? last.atMs) : 0;
    const { hasBfd } = this.#region.traits;
    return this.#sessionsOf(node, peer).some(
      ({ name, bfdStatus }) =>
        ((sessionsMs.get(name) ?? 0) >= madeMs || peer.bgp === 'up') &&
        (!hasBfd || (wantsBfd ? bfdStatus === 'Up' : !['Up', 'Down'].includes(bfdStatus))),
    );
  }

  /** The last report of a node that has died stays. */
  #sessionsOf({ name, ready }: Node, peer: CloudPeer): readonly Session[] {
    const neighbors = this.#region.neighborsAt(peer.endpoint);
    const own = ready ? (this.#established.get(name) ?? []) : [];
    return own.filter((one) => neighbors.includes(one.peer));
  }
}

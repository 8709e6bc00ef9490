/** What follows from earlier changes: whose a peer is, and when the next change may start. */
import type { CloudPeer } from '../../../core/cloud-port.ts';
import { isOwnedBy } from '../../../core/events/clouds.ts';
import type { Region } from '../discovery/region.ts';
import { placeOf, type State } from '../state.ts';
import { retryAtMs } from './retries.ts';

export type Owner = 'ours' | 'untagged' | 'other';

/** By its tag. A peer without one is ours if we created it. */
export function ownerOf(state: State, peer: CloudPeer): Owner {
  if (isOwnedBy(peer.owner, state.owner)) return 'ours';
  if (peer.owner !== '') return 'other';
  return isMade(state, peer) ? 'ours' : 'untagged';
}

/** Whether we created this peer. If the reply to the creation was lost, it may have no tag yet. */
export function isMade(state: State, peer: CloudPeer): boolean {
  const entry = state.peerChanges.get(placeOf(peer));
  if (entry === undefined) return false;
  const { change, result } = entry;
  if (change.id !== '') return change.isOurs && change.id === peer.id;
  if (change.change !== 'create' || (result !== 'open' && result !== 'unknown')) return false;
  return change.asn === peer.asn && change.liveness === peer.liveness;
}

/** A peer that was made just before the log was lost may not be in the last list yet. */
export function mayHaveUnknownPeers(state: State, region: Region): boolean {
  const { knownFromMs = -Infinity, settings } = state;
  return region.peers.listedMs < knownFromMs + settings.times.lagMs;
}

/**
 * When the next change at this place may start, in milliseconds since 1970. Infinity = only after a
 * complete list that is recent enough to show the result of the last change.
 */
export function readyMs(state: State, region: Region, place: string): number {
  const entry = state.peerChanges.get(place);
  const { pendingMs, lagMs } = state.settings.times;
  if (entry === undefined) return mayHaveUnknownPeers(state, region) ? Infinity : 0;
  switch (entry.result) {
    case 'done':
      return 0;
    case 'gone':
      return Math.max(entry.atMs + pendingMs, retryAtMs(state, entry));
    case 'open':
    case 'unknown': {
      const seenMs = entry.atMs + (entry.change.change === 'create' ? lagMs : 1);
      return region.peers.listedMs >= seenMs ? retryAtMs(state, entry) : Infinity;
    }
    case 'refused':
      return retryAtMs(state, entry);
  }
}

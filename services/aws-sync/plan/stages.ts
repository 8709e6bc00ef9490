/**
 * Replaces peers after a change of ASN or liveness detection, zone by zone and endpoint by
 * endpoint, so that each zone keeps a session (`docs/guide/aws.md`).
 */
import type { CloudPeer } from '../../../core/cloud-port.ts';
import type { BgpConfig } from '../../../core/events/bgp.ts';
import type { Region } from '../discovery/region.ts';
import type { State } from '../state.ts';
import { ownerOf } from './change-history.ts';
import type { DesiredPeer, Group } from './desired-peers.ts';
import { type Attributes, attributesOf, differs, type Stage } from './draft.ts';
import { reportedFailure } from './retries.ts';

/** The stage of each group. At most one group is being changed at a time. */
export function stagesOf(
  state: State,
  config: BgpConfig,
  region: Region,
  groups: readonly Group[],
  desired: readonly DesiredPeer[],
): ReadonlyMap<string, Stage> {
  const target = attributesOf(config, region.traits);
  const endpointPeers = new Map(
    groups.map((group) => [group.key, endpointPeersOf(state, region, target, group, desired)]),
  );
  const keys = [...endpointPeers.keys()];
  const active =
    keys.find((key) => isInProgress(state, endpointPeers.get(key) ?? [], key)) ??
    keys.find((key) => (endpointPeers.get(key) ?? []).some(({ outdated }) => outdated.length > 0));
  return new Map(
    keys.map((key) => {
      const own = endpointPeers.get(key) ?? [];
      const effective = effectiveOf(state, own, key, target);
      if (key !== active) return [key, { effective, replaceable: none, nextMs: Infinity }];
      return [key, { effective, ...replaceableNow(state, own, key, effective) }];
    }),
  );
}

const none: ReadonlySet<string> = new Set();

/** Some of its peers are replaced and some are not, or the new ones are not up yet. */
function isInProgress(state: State, endpointPeers: readonly EndpointPeers[], key: string): boolean {
  const isMixed =
    endpointPeers.some(({ outdated }) => outdated.length > 0) && endpointPeers.some(hasBegun);
  if (isMixed) return true;
  const sinceMs = state.effectiveMs.get(key);
  const isRecent = sinceMs !== undefined && state.nowMs - sinceMs < state.settings.times.sessionMs;
  return (
    isRecent && endpointPeers.some((endpoint) => endpoint.desired.length > 0 && !isDone(endpoint))
  );
}

function effectiveOf(
  state: State,
  endpointPeers: readonly EndpointPeers[],
  key: string,
  target: Attributes,
): Attributes {
  const old = endpointPeers.flatMap((endpoint) => endpoint.outdated);
  if (old.length === 0 || endpointPeers.some(isDone)) return target;
  const [first] = old;
  const reported = reportedAttributes(state, key);
  if (reported !== undefined && old.some((peer) => !differs(peer, reported))) return reported;
  return first === undefined ? target : { asn: first.asn, liveness: first.liveness };
}

/** The settings that were last reported for the nodes of the group. */
function reportedAttributes(state: State, key: string): Attributes | undefined {
  const reported = state.lastReported('NeighborsObserved', 'neighbors/cluster');
  const group = reported?.groups.find((one) => one.key === key);
  return group && { asn: group.localASN, liveness: group.livenessDetection };
}

/** Since when these settings are reported; now, if they are not yet. */
function sinceMsOf(state: State, key: string, { asn, liveness }: Attributes): number {
  const reported = reportedAttributes(state, key);
  const isReported = reported?.asn === asn && reported.liveness === liveness;
  return (isReported ? state.effectiveMs.get(key) : undefined) ?? state.nowMs;
}

/** Peers are replaced at one endpoint first; the others follow when its sessions are up. */
function replaceableNow(
  state: State,
  endpointPeers: readonly EndpointPeers[],
  key: string,
  effective: Attributes,
): Omit<Stage, 'effective'> {
  const left = endpointPeers.filter(({ outdated }) => outdated.length > 0);
  const next = left.toSorted((a, b) => a.outdated.length - b.outdated.length)[0];
  if (next === undefined) return { replaceable: none, nextMs: Infinity };
  const replaceable = new Set([next.endpoint]);
  const done = endpointPeers.filter(isDone);
  if (done.length === 0) {
    const begun = endpointPeers.find(
      (endpoint) => endpoint !== next && endpoint.outdated.length === 0 && hasBegun(endpoint),
    );
    return { replaceable: begun === undefined ? replaceable : none, nextMs: Infinity };
  }
  const untilMs = sinceMsOf(state, key, effective) + state.settings.times.sessionMs;
  const works = done.some((endpoint) => isUp(state, endpoint));
  return works || untilMs <= state.nowMs
    ? { replaceable, nextMs: Infinity }
    : { replaceable: none, nextMs: untilMs };
}

/** Our peers at one endpoint of a group, with old and with current settings. */
interface EndpointPeers {
  readonly endpoint: string;
  readonly address: string;
  readonly desired: readonly DesiredPeer[];
  readonly outdated: readonly CloudPeer[];
  readonly current: readonly CloudPeer[];
}

function endpointPeersOf(
  state: State,
  region: Region,
  target: Attributes,
  { key, endpoints }: Group,
  desired: readonly DesiredPeer[],
): readonly EndpointPeers[] {
  const own = desired.filter(({ group }) => group === key);
  return endpoints.map(({ id, address }) => {
    const desired = own.filter(
      ({ endpoint, place }) => endpoint.id === id && canHavePeer(state, region, place),
    );
    const addresses = new Set(desired.map((desired) => desired.address));
    const peers = region.peers
      .atEndpoint(id)
      .filter((peer) => addresses.has(peer.address) && ownerOf(state, peer) === 'ours');
    const living = peers.filter(({ state }) => state !== 'deleting');
    const outdated = living.filter((peer) => differs(peer, target));
    const current = living.filter((peer) => !differs(peer, target));
    return { endpoint: id, address, desired, outdated, current };
  });
}

/** A place that someone else uses, or where AWS refuses a peer, does not block the change. */
function canHavePeer(state: State, region: Region, place: string): boolean {
  const here = region.peers.atPlace(place);
  if (here.length > 0) return here.some((peer) => ownerOf(state, peer) === 'ours');
  return reportedFailure(state.peerChanges.get(place)) === '';
}

/** All peers are replaced and available; a failed one does not block the change. */
export function isDone({ desired, current }: EndpointPeers): boolean {
  const available = current.filter(({ state }) => state === 'available').length;
  const broken = current.filter(({ state }) => state === 'failed' || state === 'failing').length;
  return available > 0 && available + broken >= desired.length;
}

/** At least one peer is replaced or deleted. */
export const hasBegun = ({ desired, outdated }: EndpointPeers): boolean =>
  outdated.length < desired.length;

/** Every session with these peers is up according to AWS or FRR. */
export function isUp(state: State, { address, current, desired }: EndpointPeers): boolean {
  const established = new Set<string>();
  for (const { node, peer, bgpStatus } of state.sessions.values())
    if (peer === address && bgpStatus === 'Established') established.add(node);
  return current.every(({ bgp, address: of }) => {
    const node = desired.find((desired) => desired.address === of)?.node ?? '';
    return bgp === 'up' || established.has(node);
  });
}

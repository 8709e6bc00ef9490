/**
 * Replaces peers after a change of ASN or liveness detection: node by node, and endpoint by
 * endpoint, so that the other nodes keep their sessions (rule A3, ADR 75).
 */
import type { CloudPeer } from '../../../core/cloud-port.ts';
import type { BgpConfig } from '../../../core/events/bgp.ts';
import { consentOf, MAX_REPORT_DELAY_MS, waysOut } from '../../../core/rollout.ts';
import type { Region } from '../discovery/region.ts';
import type { RouterStatus } from '../discovery/routers.ts';
import { placeOf, type State } from '../state.ts';
import { ownerOf } from './change-history.ts';
import { oursIn } from './delete-peers.ts';
import type { DesiredPeer, Group } from './desired-peers.ts';
import { type Attributes, attributesOf, differs, type Stage } from './draft.ts';
import { reportedFailure } from './retries.ts';
import { SessionReports } from './session-reports.ts';
import { hasNewSession, type Member, waitsOf } from './turns.ts';

/** The stage of each router node, by its name. At most one has its turn. */
export function stagesOf(
  state: State,
  config: BgpConfig,
  region: Region,
  routers: readonly RouterStatus[],
  groups: readonly Group[],
  desired: readonly DesiredPeer[],
): ReadonlyMap<string, Stage> {
  const target = attributesOf(config, region.traits);
  const scene = {
    state,
    region,
    target,
    reports: new SessionReports(state, region),
    reloaded: justReloaded(state),
  };
  const needs = Map.groupBy(desired, ({ node }) => node);
  const members = groups.flatMap((group) =>
    routers
      .filter((router) => isIn(group, router))
      .map((router) => memberOf(scene, group, router, needs.get(router.node.name) ?? [])),
  );
  const waits = members.some(({ outdated }) => outdated.length > 0)
    ? waitsOf(state, config, region, members, isSingleRouter(state, region, routers))
    : undefined;
  return new Map(
    members.map((one) => {
      const wait = waits?.get(one.name);
      const isActive = wait?.waitsFor === '';
      // After a refused creation, the node's remaining peer is all that it has.
      const isStopped =
        isActive && one.isRefused && one.replaced.length === 0 && consentOf(config) === 'none';
      const stop = isStopped && {
        waitsFor: `when the cloud accepts new peers; ${waysOut(config, false)}`,
        needsPerson: true as const,
      };
      const effective = effectiveOf(one, target, isActive);
      const replaceable = isActive && !isStopped ? nextPeerOf(one, target)?.id : undefined;
      const { group, router } = one;
      return [
        one.name,
        { group, host: router.host, effective, replaceable, waitsFor: '', ...wait, ...stop },
      ];
    }),
  );
}

const isIn = ({ hosts, zone }: Group, router: RouterStatus): boolean =>
  router.state !== 'gone' &&
  (hosts.length > 0 ? hosts.includes(router.host) : zone === '' || zone === router.zone);

/** A router that is NotReady may come back, and one that has just left may be replaced. */
function isSingleRouter(state: State, region: Region, routers: readonly RouterStatus[]): boolean {
  if (routers.length > 1) return false;
  const isOwn = ({ address }: Pick<CloudPeer, 'address'>): boolean =>
    address === routers[0]?.address;
  const sinceMs = state.nowMs - state.settings.times.emptyMs;
  return (
    oursIn(state, region).every(isOwn) &&
    state.peerChanges.values().every(({ change, atMs }) => isOwn(change) || atMs <= sinceMs)
  );
}

/** FRR changes in the node's turn, as soon as a peer expects that or none expects anything else. */
function effectiveOf(member: Member, target: Attributes, isActive: boolean): Attributes {
  const { peers, replaced, reported } = member;
  const old = peers.filter((peer) => differs(peer, target));
  const [first] = old;
  if (first === undefined) return target;
  if (replaced.length > 0 && (isActive || reported === undefined || has(reported, target)))
    return target;
  const { asn, liveness } = old.find((peer) => reported && has(peer, reported)) ?? first;
  return { asn, liveness };
}

const has = (a: Attributes, b: Attributes): boolean => a.asn === b.asn && a.liveness === b.liveness;

/** One peer is replaced first. The others follow when FRR has changed and had time to connect. */
function nextPeerOf(member: Member, target: Attributes): CloudPeer | undefined {
  const { outdated, replaced, peers, reported, isBetween, isRecent } = member;
  const [next] = outdated;
  if (isBetween) return undefined;
  if (replaced.length === 0) return outdated.length < peers.length ? undefined : next;
  const hasSwitched = reported !== undefined && has(reported, target);
  return hasSwitched && (hasNewSession(member) || !isRecent) ? next : undefined;
}

/** The nodes whose FRR has got a configuration that frr-k8s may not have reported on yet. */
function justReloaded({ routing, nowMs }: State): ReadonlySet<string> {
  const recent = [...routing.copies.all()].filter(
    ({ createdMs }) => nowMs < createdMs + MAX_REPORT_DELAY_MS,
  );
  return new Set(recent.map(({ node }) => node));
}

interface Scene {
  readonly state: State;
  readonly region: Region;
  readonly target: Attributes;
  readonly reports: SessionReports;
  readonly reloaded: ReadonlySet<string>;
}

function memberOf(
  { state, region, target, reports, reloaded }: Scene,
  group: Group,
  router: RouterStatus,
  desired: readonly DesiredPeer[],
): Member {
  const { node } = router;
  const addresses = router.address === '' ? node.internalIPs : [router.address];
  const places = group.endpoints.flatMap(({ id: endpoint }) =>
    addresses.map((address) => placeOf({ endpoint, address })),
  );
  const peers = places
    .flatMap((place) => region.peers.atPlace(place))
    .filter((peer) => peer.state !== 'deleting' && ownerOf(state, peer) === 'ours');
  const needed = desired.map(({ place }) => place).filter((place) => places.includes(place));
  const outdated = peers.filter((peer) => differs(peer, target) && needed.includes(placeOf(peer)));
  const changes = places
    .flatMap((place) => state.peerChanges.get(place) ?? [])
    .filter(({ change }) => change.change !== 'tag');
  const changedMs = Math.max(0, ...changes.map(({ atMs }) => atMs));
  const isRecent = state.nowMs < changedMs + region.traits.writeMs + state.settings.times.sessionMs;
  const isBetween = needed.some(
    (place) =>
      canHavePeer(state, region, place) &&
      !peers.some((peer) => placeOf(peer) === place && peer.state !== 'pending'),
  );
  const isRefused = changes.some(
    (last) =>
      last.change.change === 'create' && has(last.change, target) && reportedFailure(last) !== '',
  );
  const reported = reportedAttributes(state, group.key, router.host);
  const usable = peers.filter((peer) => reported === undefined || has(peer, reported));
  // After an undo, the session with a peer that was never replaced is back before its report.
  const isUntouched = (peer: CloudPeer): boolean =>
    (state.peerChanges.get(placeOf(peer))?.atMs ?? 0) + state.settings.times.sessionMs <
    state.nowMs;
  const mayBeBack = node.ready && reloaded.has(node.name) && usable.some(isUntouched);
  return {
    name: node.name,
    router,
    group: group.key,
    reported,
    peers,
    outdated,
    replaced: peers.filter((peer) => peer.state === 'available' && !differs(peer, target)),
    isBetween,
    isRefused,
    hasBegun:
      isBetween ||
      isRefused ||
      outdated.length < peers.length ||
      changes.some(({ change }) => change.change === 'delete'),
    changedMs,
    isRecent,
    isUnreported: state.routing.sessions.size === 0 && peers.every(({ bgp }) => bgp === ''),
    mayServe: mayBeBack || peers.some((peer) => reports.mayCarry(node, peer)),
    serving: usable.filter((peer) =>
      isRecent ? reports.hasComeUp(node, peer) : reports.mayBeUp(node, peer),
    ),
  };
}

function reportedAttributes(state: State, key: string, host: string): Attributes | undefined {
  const groups = state.lastReported('NeighborsObserved', 'neighbors/cluster')?.groups ?? [];
  const group =
    groups.find(({ nodes }) => nodes.includes(host)) ??
    groups.find((one) => one.key === key && one.nodes.length === 0);
  return group && { asn: group.localASN, liveness: group.livenessDetection };
}

/** A place that someone else uses, or where the cloud refuses a peer, does not block the change. */
function canHavePeer(state: State, region: Region, place: string): boolean {
  const here = region.peers.atPlace(place);
  if (here.length > 0) return here.some((peer) => ownerOf(state, peer) === 'ours');
  return reportedFailure(state.peerChanges.get(place)) === '';
}

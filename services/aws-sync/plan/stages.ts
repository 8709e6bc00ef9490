/**
 * Replaces peers after a change of ASN or liveness detection: node by node, and endpoint by
 * endpoint, so that the other nodes keep their sessions (rule A3, ADR 75).
 */
import type { CloudPeer } from '../../../core/cloud-port.ts';
import type { BgpConfig } from '../../../core/events/bgp.ts';
import type { Region } from '../discovery/region.ts';
import type { RouterStatus } from '../discovery/routers.ts';
import { placeOf, type State } from '../state.ts';
import { ownerOf } from './change-history.ts';
import { oursIn } from './delete-peers.ts';
import type { DesiredPeer, Group } from './desired-peers.ts';
import { type Attributes, attributesOf, differs, type Stage } from './draft.ts';
import { reportedFailure } from './retries.ts';
import { SessionReports } from './session-reports.ts';
import { mayAttract } from './source-dest-checks.ts';

/** A router node in the course of a change. */
interface Member {
  readonly name: string;
  readonly router: RouterStatus;
  readonly group: string;
  /** The settings that FRR on the node was last given. */
  readonly reported: Attributes | undefined;
  /** Ours, except those that are being deleted. */
  readonly peers: readonly CloudPeer[];
  /** Those of them that need replacing, and can be replaced. */
  readonly outdated: readonly CloudPeer[];
  /** Those with the new settings that are available. */
  readonly replaced: readonly CloudPeer[];
  /** A peer with the new settings is not there yet, or the node's last deletion has not ended. */
  readonly isBetween: boolean;
  readonly hasBegun: boolean;
  /** When a peer of it was last created or deleted; 0 = never, as far as the log shows. */
  readonly changedMs: number;
  /** Its sessions still have time to come up. */
  readonly isRecent: boolean;
  /** It has a session, or may have one. */
  readonly mayServe: boolean;
  /** The peers with which it certainly has one. */
  readonly serving: readonly CloudPeer[];
}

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
  const scene = { state, region, target, reports: new SessionReports(state, region) };
  const needs = Map.groupBy(desired, ({ node }) => node);
  const members = groups.flatMap((group) =>
    routers
      .filter((router) => isIn(group, router))
      .map((router) => memberOf(scene, group, router, needs.get(router.node.name) ?? [])),
  );
  // A node that works goes before one that does not: only its session proves the new settings.
  const queue = members
    .filter(({ outdated }) => outdated.length > 0)
    .toSorted((a, b) => +b.hasBegun - +a.hasBegun || +works(b) - +works(a));
  const isAlone = queue.length > 0 && isSingleRouter(state, region, routers);
  const obstacles = new Map(queue.map((one) => [one, obstacleOf(region, one, members, isAlone)]));
  const active = queue.find((one) => obstacles.get(one) === '');
  return new Map(
    members.map((one) => {
      const isActive = one === active;
      const waitsFor = obstacles.get(one) || (isActive ? '' : `after those of ${active?.name}`);
      const effective = effectiveOf(one, target, isActive);
      const replaceable = isActive ? nextPeerOf(one, target)?.id : undefined;
      const { group, router } = one;
      return [one.name, { group, host: router.host, effective, replaceable, waitsFor }];
    }),
  );
}

const isIn = ({ hosts, zone }: Group, router: RouterStatus): boolean =>
  router.state !== 'gone' &&
  (hosts.length > 0 ? hosts.includes(router.host) : zone === '' || zone === router.zone);

const works = ({ mayServe, router }: Member): boolean => mayServe && router.node.ready;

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

/** Why the node cannot have its turn, as the end of a sentence; '' = it can. */
function obstacleOf(
  region: Region,
  member: Member,
  members: readonly Member[],
  isAlone: boolean,
): string {
  if (!mayAttract(region, member.router.instance)) return 'when the node forwards';
  const others = members.filter((one) => one !== member);
  const changed = others.filter(
    ({ outdated, replaced, changedMs, router }) =>
      outdated.length === 0 && (replaced.length > 0 || (changedMs > 0 && router.node.ready)),
  );
  const after = ({ name }: Member): string => `when ${name} has a session with the new settings`;
  const busy = changed.find(
    (one) => one.isRecent && (one.isBetween || one.serving.length < one.replaced.length),
  );
  if (busy !== undefined && !member.hasBegun) return after(busy);
  if (!member.mayServe || hasNewSession(member)) return '';
  const serves = (one: Member): boolean => works(one) && one.serving.length > 0;
  const [first] = changed;
  if (first !== undefined && !member.hasBegun && !changed.some(serves)) return after(first);
  return isAlone || others.some(serves) ? '' : 'when another node has a session';
}

const hasNewSession = ({ serving, replaced }: Member): boolean =>
  replaced.some((peer) => serving.includes(peer));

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

interface Scene {
  readonly state: State;
  readonly region: Region;
  readonly target: Attributes;
  readonly reports: SessionReports;
}

function memberOf(
  { state, region, target, reports }: Scene,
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
  const reported = reportedAttributes(state, group.key, router.host);
  const usable = peers.filter((peer) => reported === undefined || has(peer, reported));
  return {
    name: node.name,
    router,
    group: group.key,
    reported,
    peers,
    outdated,
    replaced: peers.filter((peer) => peer.state === 'available' && !differs(peer, target)),
    isBetween,
    hasBegun:
      isBetween ||
      outdated.length < peers.length ||
      changes.some(({ change }) => change.change === 'delete'),
    changedMs,
    isRecent,
    mayServe: peers.some((peer) => reports.mayCarry(node, peer)),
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

/**
 * Gives each node the peers that its FRRConfiguration needs, endpoint by endpoint. bgp decides when
 * a node gets another ASN or liveness detection (rule A3, ADR 28).
 */
import type { CloudPeer } from '../../../core/cloud-port.ts';
import type { BgpConfig } from '../../../core/events/bgp.ts';
import { consentOf } from '../../../core/rollout.ts';
import { parseFrrSpec } from '../../../core/routing/frr-spec.ts';
import { isFrrName } from '../../../core/routing/managed-object.ts';
import { nodesOf, selectorOf } from '../../../core/routing/node-choice.ts';
import { isOurs, ownFrrConfigurations } from '../../../core/routing/ownership.ts';
import { hostsInTurn } from '../../../core/routing/turn-labels.ts';
import { compile } from '../../../core/selector.ts';
import type { Region } from '../discovery/region.ts';
import type { RouterStatus } from '../discovery/routers.ts';
import { placeOf, type State } from '../state.ts';
import { ownerOf } from './change-history.ts';
import { whyKept } from './deletion-check.ts';
import type { DesiredPeer, Group } from './desired-peers.ts';
import { type Attributes, attributesOf, differs, type Stage } from './draft.ts';
import { reportedFailure } from './retries.ts';
import { mayAttract } from './source-dest-checks.ts';

interface Scene {
  readonly state: State;
  readonly config: BgpConfig;
  readonly region: Region;
  readonly target: Attributes;
  /** Peers can be created at these places now. */
  readonly due: ReadonlySet<string>;
  /** These are the settings of each node that an FRRConfiguration selects. */
  readonly running: ReadonlyMap<string, Attributes>;
  readonly foreignAsns: ReadonlyMap<string, number>;
  readonly inTurn: ReadonlySet<string>;
}

/** The stage of each router node, by its name. */
export function stagesOf(
  state: State,
  config: BgpConfig,
  region: Region,
  routers: readonly RouterStatus[],
  groups: readonly Group[],
  due: readonly DesiredPeer[],
): ReadonlyMap<string, Stage> {
  const scene = {
    state,
    config,
    region,
    target: attributesOf(config, region.traits),
    due: new Set(due.map(({ place }) => place)),
    running: runningSettings(state, region),
    foreignAsns: foreignAsnsOf(state),
    inTurn: hostsInTurn(state.routing),
  };
  const stages = new Map<string, Stage>();
  for (const group of groups)
    for (const router of routers)
      if (isIn(group, router)) stages.set(router.node.name, stageOf(scene, group, router));
  return stages;
}

const isIn = ({ hosts, zone }: Group, router: RouterStatus): boolean =>
  router.state !== 'gone' &&
  (hosts.length > 0 ? hosts.includes(router.host) : zone === '' || zone === router.zone);

function runningSettings({ routing }: State, { traits }: Region): ReadonlyMap<string, Attributes> {
  const settings = new Map<string, Attributes>();
  for (const { spec } of ownFrrConfigurations(routing)) {
    const { routers, bfdProfiles } = parseFrrSpec(spec);
    const asn = routers[0]?.asn;
    if (asn === undefined) continue;
    const liveness = traits.hasBfd && bfdProfiles.length > 0 ? 'bfd' : 'bgp-keepalive';
    for (const node of nodesOf(routing, selectorOf(spec))) settings.set(node, { asn, liveness });
  }
  return settings;
}

/** bgp gives no turns while someone else's object has its name, and only that ASN can work. */
function foreignAsnsOf({ routing }: State): ReadonlyMap<string, number> {
  const asns = new Map<string, number>();
  for (const object of routing.objectsOf('FRRConfiguration')) {
    if (!isFrrName(object.name) || isOurs(routing, object)) continue;
    const { routers, nodeSelector } = parseFrrSpec(object.spec);
    const asn = routers.find(({ vrf }) => vrf === '')?.asn;
    if (asn === undefined) continue;
    const selector = compile(nodeSelector);
    for (const [node, labels] of routing.nodes) if (selector.matches(labels)) asns.set(node, asn);
  }
  return asns;
}

const has = (a: Attributes, b: Attributes): boolean => a.asn === b.asn && a.liveness === b.liveness;

function stageOf(scene: Scene, group: Group, router: RouterStatus): Stage {
  const { state, region, target, due } = scene;
  const { node, host } = router;
  const addresses = router.address === '' ? node.internalIPs : [router.address];
  const places = group.endpoints.flatMap(({ id: endpoint }) =>
    addresses.map((address) => placeOf({ endpoint, address })),
  );
  const peers = places
    .flatMap((place) => region.peers.atPlace(place))
    .filter((peer) => peer.state !== 'deleting' && ownerOf(state, peer) === 'ours');
  const outdated = peers.filter((peer) => differs(peer, target));
  const running = scene.running.get(node.name);
  const { asn, liveness } = running ?? outdated[0] ?? target;
  const effective = { asn: running?.asn ?? scene.foreignAsns.get(node.name) ?? asn, liveness };
  const stage = { group: group.key, host, effective };
  const hasNewPeer = peers.some((peer) => peer.state === 'available' && !differs(peer, target));
  const because = whyIrreplaceable(scene, router, outdated, hasNewPeer ? [] : places);
  if (because !== '') return { ...stage, replacement: { state: 'irreplaceable', because } };
  if (!has(effective, target)) return { ...stage, replacement: { state: 'replaceable', because } };
  const isBetween = places
    .filter((place) => due.has(place) && canHavePeer(state, region, place))
    .some((place) => !peers.some((peer) => placeOf(peer) === place && peer.state !== 'pending'));
  if (outdated.length === 0 && !(isBetween && scene.inTurn.has(host))) return stage;
  const mustWait = isBetween || awaitsSession(scene, peers);
  const next = mustWait ? undefined : outdated.find((peer) => due.has(placeOf(peer)));
  return { ...stage, replaceable: next?.id, replacement: { state: 'changing', because } };
}

/** A peer takes up to four minutes, and its session begins some time after it is available. */
const MAX_SESSION_START_MS: number = 360_000;

/** With the same ASN an old peer keeps its session, so it stays until a new peer has one. */
function awaitsSession({ state, target }: Scene, peers: readonly CloudPeer[]): boolean {
  const working = peers.filter(({ bgp, asn }) => bgp === 'up' && asn === target.asn);
  if (working.length === 0 || working.some((peer) => !differs(peer, target))) return false;
  return peers
    .filter((peer) => !differs(peer, target))
    .flatMap((peer) => state.peerChanges.get(placeOf(peer)) ?? [])
    .some(({ atMs }) => state.nowMs < atMs + MAX_SESSION_START_MS);
}

/** After a refusal at one of the `unproven` places, an undo needs the peers that are left. */
function whyIrreplaceable(
  { state, config, region, target, due, inTurn }: Scene,
  { instance, host }: RouterStatus,
  outdated: readonly CloudPeer[],
  unproven: readonly string[],
): string {
  const refusals = (consentOf(config) === 'none' ? unproven : [])
    .flatMap((place) => state.peerChanges.get(place) ?? [])
    .filter(({ change }) => change.change === 'create' && has(change, target))
    .map(reportedFailure);
  // On Azure, the refusal comes after the node has lost its only peer.
  if (outdated.length === 0) return inTurn.has(host) ? (refusals.find(Boolean) ?? '') : '';
  if (!outdated.some((peer) => due.has(placeOf(peer)))) return 'the node can get no new peer now';
  if (!mayAttract(region, instance)) return 'the node does not forward';
  const limits = outdated.map((peer) => whyKept(state, region, peer, 'replaced'));
  return [...refusals, ...limits].find(Boolean) ?? '';
}

/** A place that someone else uses, or where the cloud refuses a peer, does not block the change. */
function canHavePeer(state: State, region: Region, place: string): boolean {
  const here = region.peers.atPlace(place);
  if (here.length > 0) return here.some((peer) => ownerOf(state, peer) === 'ours');
  return reportedFailure(state.peerChanges.get(place)) === '';
}

/**
 * The state of each router node in a rollout. `core/rollout.ts` has the rule, and this the facts.
 */
import type { CloudPeer } from '../../../core/cloud-port.ts';
import type { BgpConfig } from '../../../core/events/bgp.ts';
import {
  blockedText,
  consentOf,
  type Participant,
  type Turn,
  turnsOf,
  waysOut,
} from '../../../core/rollout.ts';
import { isClosed } from '../../../core/routing/node-choice.ts';
import { blockersOf, ownFrrConfigurations } from '../../../core/routing/ownership.ts';
import {
  covers,
  type Path,
  pathsOf,
  reportedPaths,
  stayingPaths,
} from '../../../core/routing/paths.ts';
import type { Region } from '../discovery/region.ts';
import type { RouterStatus } from '../discovery/routers.ts';
import { placeOf, type State } from '../state.ts';
import { oursIn } from './delete-peers.ts';
import { userOf } from './deletion-check.ts';
import { type Attributes, attributesOf } from './draft.ts';
import { mayAttract } from './source-dest-checks.ts';

/** A router node in the course of a change. */
export interface Member {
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
  /** The cloud refuses a peer with the new settings. */
  readonly isRefused: boolean;
  readonly hasBegun: boolean;
  /** When a peer of it was last created or deleted; 0 = never, as far as the log shows. */
  readonly changedMs: number;
  /** Its sessions still have time to come up. */
  readonly isRecent: boolean;
  /** It has a session, or may have one. */
  readonly mayServe: boolean;
  /** The peers with which it certainly has one. */
  readonly serving: readonly CloudPeer[];
  /** Neither frr-k8s nor the cloud reports its sessions. */
  readonly isUnreported: boolean;
}

export interface Wait {
  /** When the node's peers are replaced, as the end of a sentence; '' = now. */
  readonly waitsFor: string;
  /** The rollout is stopped, held or blocked. */
  readonly needsPerson?: true;
}

/** What each node with outdated peers waits for, by its name. At most one has its turn. */
export function waitsOf(
  state: State,
  config: BgpConfig,
  region: Region,
  members: readonly Member[],
  isAlone: boolean,
): ReadonlyMap<string, Wait> {
  const waits = new Map<string, Wait>();
  for (const { name, outdated, router } of members)
    if (outdated.length > 0 && !mayAttract(region, router.instance))
      waits.set(name, { waitsFor: 'when the node forwards' });
  const scene = sceneOf(state, config, members, isAlone);
  // A node that works goes before one that does not: only its session proves the new settings.
  const participants = members
    .filter(({ name }) => !waits.has(name))
    .toSorted((a, b) => +b.hasBegun - +a.hasBegun || +works(b) - +works(a))
    .map((member) => participantOf(member, members, scene));
  const turns = [
    ...turnsOf([...lostTrials(state, config, region, members), ...participants], consentOf(config)),
  ];
  const active = turns.find(([, turn]) => turn.state === 'Changing')?.[0].name;
  const stopped = new Set(
    turns.filter(([, turn]) => turn.state === 'Stopped').map(([{ name }]) => name),
  );
  for (const [participant, turn] of turns) {
    const { name, progress } = participant;
    if (progress !== 'Outdated' && progress !== 'Begun') continue;
    if (active === undefined) waits.set(name, waitOf(config, participant, turn, stopped));
    else waits.set(name, { waitsFor: name === active ? '' : `after those of ${active}` });
  }
  return waits;
}

/** What holds for all nodes. */
interface Scene {
  readonly nowMs: number;
  readonly reported: readonly Path[];
  readonly staying: readonly Path[];
  readonly isAlone: boolean;
  /** bgp is moving sessions to other nodes or neighbors, or gives a zone other timers. */
  readonly isBgpBusy: boolean;
  /** With one of these, FRR could not be given other settings. */
  readonly problem: string;
  readonly blockedBy: string;
}

function sceneOf(
  state: State,
  config: BgpConfig,
  members: readonly Member[],
  isAlone: boolean,
): Scene {
  const { routing, nowMs } = state;
  const sources = ownFrrConfigurations(routing);
  const blockers = sources.flatMap((source) => blockersOf(routing, source));
  const wanted = new Set(members.flatMap(({ peers }) => peers));
  const isLeaving = (region: Region, peer: CloudPeer): boolean =>
    peer.state === 'available' && !wanted.has(peer) && userOf(state, region, peer) !== undefined;
  const isMoving = state.regions
    .values()
    .some((region) => oursIn(state, region).some((peer) => isLeaving(region, peer)));
  return {
    nowMs,
    reported: reportedPaths(routing),
    staying: stayingPaths(pathsOf(routing)),
    isAlone,
    isBgpBusy: isMoving || sources.some(({ spec }) => isClosed(spec)),
    problem: config.problem ?? '',
    blockedBy: blockedText([...new Set(blockers)].toSorted()),
  };
}

/**
 * A stop belongs to the edit. These nodes got the new settings and have left, while no other has
 * shown that the settings work.
 */
function lostTrials(
  state: State,
  config: BgpConfig,
  region: Region,
  members: readonly Member[],
): readonly Participant[] {
  if (members.some(hasNewSession)) return [];
  const { asn, liveness } = attributesOf(config, region.traits);
  const outdated = members.flatMap((member) => member.outdated);
  const beforeEditMs = Math.max(
    ...outdated.map((peer) => state.peerChanges.get(placeOf(peer))?.atMs ?? 0),
  );
  const tried = state.peerChanges
    .values()
    .filter(
      ({ change, atMs }) =>
        change.asn === asn && change.liveness === liveness && atMs > beforeEditMs,
    )
    .map(({ change }) => change.node)
    .filter((node) => node !== '' && !state.nodes.has(node));
  return [...new Set(tried)].toSorted().map((node) => ({
    name: `a successor of ${node}`,
    progress: 'Stopped',
    needsTurn: false,
    backup: 'confirmed',
    blockedBy: '',
  }));
}

function waitOf(
  config: BgpConfig,
  { blockedBy, backup }: Participant,
  { state, after }: Turn,
  stopped: ReadonlySet<string>,
): Wait {
  if (state === 'Blocked')
    return { waitsFor: `when nothing blocks it: ${blockedBy}`, needsPerson: true };
  const when =
    after === undefined
      ? 'when another node has a session and is not drained'
      : `when ${after} has a session with the new settings`;
  if (state !== 'Held' && !stopped.has(after ?? '')) return { waitsFor: when };
  const how = state === 'Held' ? 'held' : 'stopped';
  const waitsFor = `${when}; the rollout is ${how}: ${waysOut(config, backup === 'none')}`;
  return { waitsFor, needsPerson: true };
}

const works = ({ mayServe, router }: Member): boolean => mayServe && router.node.ready;

const serves = (member: Member): boolean => works(member) && member.serving.length > 0;

export const hasNewSession = ({ serving, replaced }: Member): boolean =>
  replaced.some((peer) => serving.includes(peer));

function participantOf(member: Member, members: readonly Member[], scene: Scene): Participant {
  const { name, hasBegun, mayServe } = member;
  const others = members.filter((other) => other !== member);
  const progress = progressOf(member, others, scene);
  // A node without a session could not be told from one that the new settings have cut off.
  const goesLast = !hasBegun && others.some((other) => other.isRecent || isWaiting(other));
  return {
    name,
    progress,
    needsTurn: mayServe ? !hasNewSession(member) : goesLast,
    backup: mayServe ? backupOf(member, others, scene) : 'confirmed',
    blockedBy: scene.problem || (hasBegun ? '' : scene.blockedBy),
  };
}

const isWaiting = (member: Member): boolean => works(member) && member.outdated.length > 0;

function progressOf(
  member: Member,
  others: readonly Member[],
  scene: Scene,
): Participant['progress'] {
  const { outdated, replaced, serving, changedMs, isRecent, router } = member;
  if (outdated.length > 0) return member.hasBegun ? 'Begun' : 'Outdated';
  const isChanged = replaced.length > 0 || (changedMs > 0 && router.node.ready);
  if (!isChanged) return 'Current';
  if (isRecent && (member.isBetween || serving.length < replaced.length)) return 'Verifying';
  if (!serves(member) || member.isUnreported) {
    const isExcused =
      !router.node.ready && others.some((other) => serves(other) && hasNewSession(other));
    return isExcused ? 'Current' : 'Stopped';
  }
  const hasRoutes = standIn(scene, [member], others);
  return isRecent && !hasRoutes && !router.node.drainReason ? 'Settling' : 'Current';
}

const pathsThrough = (paths: readonly Path[], members: readonly Member[]): readonly Path[] =>
  paths.filter(({ node }) => members.some(({ name }) => name === node));

/** Whether the neighbors have learned from the first nodes what they learn from the second. */
function standIn(scene: Scene, staying: readonly Member[], leaving: readonly Member[]): boolean {
  const learned = pathsThrough(scene.staying, staying).filter(
    ({ carriesMs }) => carriesMs <= scene.nowMs,
  );
  return covers(learned, pathsThrough(scene.reported, leaving));
}

function backupOf(member: Member, others: readonly Member[], scene: Scene): Participant['backup'] {
  if (scene.isBgpBusy && !member.hasBegun) return 'expected';
  if (scene.isAlone) return 'confirmed';
  const inService = others.filter(({ router }) => router.node.ready && !router.node.drainReason);
  const serving = inService.filter(serves);
  if (serving.length > 0 && standIn(scene, serving, [member, ...others])) return 'confirmed';
  const hasNewRoutes = pathsThrough(scene.staying, inService).some(
    ({ carriesMs }) => carriesMs > scene.nowMs,
  );
  return hasNewRoutes || inService.some(({ isRecent }) => isRecent) ? 'expected' : 'none';
}

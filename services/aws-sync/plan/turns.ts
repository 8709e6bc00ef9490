/**
 * The state of each router node in a rollout. `core/rollout.ts` has the rule, and this the facts.
 */
import type { CloudPeer } from '../../../core/cloud-port.ts';
import type { BgpConfig } from '../../../core/events/bgp.ts';
import { consentOf, type Participant, type Turn, turnsOf, waysOut } from '../../../core/rollout.ts';
import type { Region } from '../discovery/region.ts';
import type { RouterStatus } from '../discovery/routers.ts';
import type { State } from '../state.ts';
import { Advertisers } from './advertisers.ts';
import type { Attributes } from './draft.ts';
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
  const advertisers = new Advertisers(state);
  // A node that works goes before one that does not: only its session proves the new settings.
  const participants = members
    .filter(({ name }) => !waits.has(name))
    .toSorted((a, b) => +b.hasBegun - +a.hasBegun || +works(b) - +works(a))
    .map((member) => participantOf(member, members, advertisers, isAlone));
  const turns = [...turnsOf(participants, consentOf(config))];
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

function participantOf(
  member: Member,
  members: readonly Member[],
  advertisers: Advertisers,
  isAlone: boolean,
): Participant {
  const { name, hasBegun, mayServe } = member;
  const others = members.filter((other) => other !== member);
  const progress = progressOf(member, others, advertisers);
  // A node without a session could not be told from one that the new settings have cut off.
  const goesLast = !hasBegun && others.some((other) => other.isRecent || isWaiting(other));
  return {
    name,
    progress,
    needsTurn: mayServe ? !hasNewSession(member) : goesLast,
    backup: isAlone || !mayServe ? 'confirmed' : backupOf(member, others, advertisers),
    blockedBy: hasBegun ? '' : advertisers.blockedBy,
  };
}

const isWaiting = (member: Member): boolean => works(member) && member.outdated.length > 0;

function progressOf(
  member: Member,
  others: readonly Member[],
  advertisers: Advertisers,
): Participant['progress'] {
  const { name, outdated, replaced, serving, changedMs, isRecent, router } = member;
  if (outdated.length > 0) return member.hasBegun ? 'Begun' : 'Outdated';
  const isChanged = replaced.length > 0 || (changedMs > 0 && router.node.ready);
  if (!isChanged) return 'Current';
  if (isRecent && (member.isBetween || serving.length < replaced.length)) return 'Verifying';
  if (!serves(member) || member.isUnreported) {
    const isExcused =
      !router.node.ready && others.some((other) => serves(other) && hasNewSession(other));
    return isExcused ? 'Current' : 'Stopped';
  }
  const hasRoutes = others.every((other) => advertisers.standsIn(name, other.name));
  return isRecent && !hasRoutes && !router.node.drainReason ? 'Settling' : 'Current';
}

function backupOf(
  { name }: Member,
  others: readonly Member[],
  advertisers: Advertisers,
): Participant['backup'] {
  const inService = others.filter(({ router }) => router.node.ready && !router.node.drainReason);
  const serving = inService.filter(serves);
  if (serving.some((other) => advertisers.standsIn(other.name, name))) return 'confirmed';
  const isComingUp = (other: Member): boolean => other.isRecent || advertisers.isRecent(other.name);
  return inService.some(isComingUp) ? 'expected' : 'none';
}

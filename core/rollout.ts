/**
 * Whose turn it is in an edit that interrupts BGP sessions (ADR 28). bgp asks this for zones, and
 * aws-sync for the router nodes of a cloud.
 */
import { ADVERTISED, CONTINUE_ROLLOUT } from './annotations.ts';
import { configTopic } from './events/apis.ts';
import type { BgpConfig } from './events/bgp.ts';
import { canonicalJson } from './json.ts';
import { hashOf } from './names.ts';
import { list } from './sentences.ts';

/** frr-k8s reloads FRR 3 s after a change. An overloaded node has needed 54 s. */
export const MAX_RELOAD_MS: number = 60_000;
/** By default frr-k8s reads the sessions at this interval, and it writes only what has changed. */
export const MAX_POLL_MS: number = 120_000;
/** This long after a change, frr-k8s has read the sessions that have the new settings. */
export const MAX_REPORT_DELAY_MS: number = MAX_RELOAD_MS + MAX_POLL_MS;
/** The time that a neighbor gets to learn or forget the prefixes of a copy. */
export const ROUTES_DELAY_MS: number = 15_000;

/** The states of a zone or node that has the new settings. */
export type Outcome =
  /** No report that must be newer than the change shows a session yet. */
  | 'Verifying'
  /** It has a session, and its routes are on their way. */
  | 'Settling'
  /** It had a session and has got none, so no other begins. */
  | 'Stopped'
  | 'Current';

export type RolloutState =
  | Outcome
  /** It waits for another one. */
  | 'Queued'
  /** It is the last path of a network. */
  | 'Held'
  /** frr-k8s would refuse the new settings. */
  | 'Blocked'
  | 'Changing';

/** A zone or a router node. */
export interface Participant {
  readonly name: string;
  /** With `Outdated` and `Begun` it still has other settings than the config. */
  readonly progress: Outcome | 'Outdated' | 'Begun';
  /** False for an undo, and where no session can be lost. */
  readonly needsTurn: boolean;
  /** Whether others carry its networks. It is `confirmed`, too, if no other ever could. */
  readonly backup: 'confirmed' | 'expected' | 'none';
  /** Why it cannot be changed, and the remedy; '' = it can. */
  readonly blockedBy: string;
}

export interface Turn {
  readonly state: RolloutState;
  /** The participant that a queued one waits for. */
  readonly after?: string;
}

/** How far the administrator lets this edit go: past a stop, or also through the last path. */
export type Consent = 'none' | 'continue' | 'last-path';

/** Of the participants that could begin, the first one does. */
export function turnsOf<P extends Participant>(
  participants: readonly P[],
  consent: Consent,
): ReadonlyMap<P, Turn> {
  const turns = new Map<P, Turn>();
  const queue: P[] = [];
  for (const participant of participants) {
    const { progress, blockedBy, needsTurn } = participant;
    if (progress !== 'Outdated' && progress !== 'Begun') {
      const isAccepted = progress === 'Stopped' && consent !== 'none';
      turns.set(participant, { state: isAccepted ? 'Current' : progress });
    } else if (blockedBy !== '') turns.set(participant, { state: 'Blocked' });
    else if (!needsTurn) turns.set(participant, { state: 'Changing' });
    else if (progress === 'Begun') turns.set(participant, turnByBackup(participant, consent));
    else queue.push(participant);
  }
  let after = turns.entries().find(([, turn]) => delaysOthers(turn))?.[0].name;
  for (const participant of queue) {
    const turn: Turn =
      after === undefined ? turnByBackup(participant, consent) : { state: 'Queued', after };
    turns.set(participant, turn);
    if (delaysOthers(turn)) after = participant.name;
  }
  return turns;
}

const delaysOthers = ({ state }: Turn): boolean => !['Current', 'Queued', 'Held'].includes(state);

function turnByBackup({ backup }: Participant, consent: Consent): Turn {
  if (backup === 'expected') return { state: 'Queued' };
  return { state: backup === 'confirmed' || consent === 'last-path' ? 'Changing' : 'Held' };
}

/**
 * Names one edit, so that a consent which stays in Git or in a backup applies to no later one. The
 * timers are annotations in v1beta1, which do not raise the generation.
 */
export const editOf = ({ uid, generation, connectTime, holdTime = '' }: BgpConfig): string =>
  hashOf(canonicalJson([uid, generation, connectTime, holdTime])).toString(16);

export function consentOf(config: BgpConfig): Consent {
  const value = config.annotations[CONTINUE_ROLLOUT];
  const consents: readonly Consent[] = ['continue', 'last-path'];
  return consents.find((consent) => value === `${consent}-${editOf(config)}`) ?? 'none';
}

const consentCommand = (config: BgpConfig, consent: Consent): string =>
  `kubectl annotate --overwrite ${configTopic(config)} ${config.name} ` +
  `${CONTINUE_ROLLOUT}=${consent}-${editOf(config)}`;

/** What the administrator can do about a rollout that is stopped or held. */
export function waysOut(config: BgpConfig, takesLastPath: boolean): string {
  const risk = takesLastPath ? ' and interrupt the last path' : '';
  const command = consentCommand(config, takesLastPath ? 'last-path' : 'continue');
  return `to undo the edit, apply the previous config; to go on${risk}, run: ${command}`;
}

/** Why these RouteAdvertisements of others block an edit, and the remedy; '' = there is none. */
export const blockedText = (advertisements: readonly string[]): string =>
  advertisements.length === 0
    ? ''
    : `RouteAdvertisements ${list(advertisements)} would keep copies with the old settings; ` +
      `add ${ADVERTISED}: "true" to its frrConfigurationSelector.matchLabels`;

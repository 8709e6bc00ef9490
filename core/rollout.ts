/** The delays of frr-k8s, and the consent that lets a rollout go on (ADR 28). */
import { BFD_PROFILE, CONTINUE_ROLLOUT } from './annotations.ts';
import { configTopic } from './events/apis.ts';
import type { BgpConfig, ObservedStatus } from './events/bgp.ts';
import { canonicalJson } from './json.ts';
import { hashOf } from './names.ts';
import { Instruction } from './shell.ts';

/** frr-k8s reloads FRR 3 s after a change. An overloaded node has needed 54 s. */
export const MAX_RELOAD_MS: number = 60_000;
/** By default frr-k8s reads the sessions at this interval, and it writes only what has changed. */
export const MAX_POLL_MS: number = 120_000;
/** This long after a change, frr-k8s has read the sessions that have the new settings. */
export const MAX_REPORT_DELAY_MS: number = MAX_RELOAD_MS + MAX_POLL_MS;
/** The time that a neighbor gets to learn or forget the prefixes of a copy. */
export const ROUTES_DELAY_MS: number = 15_000;
/** frr-k8s repeats a failed reload and reports the result, each at a tick of 30 s. */
export const MAX_RELOAD_RESULT_MS: number = 90_000;

/** BIRD refuses a router for up to five minutes after an error. OpenBGPD soon reaches eight. */
const MIN_NEIGHBOR_WAIT_MS: number = 480_000;
/** OpenBGPD doubles its wait with each error, up to this. */
const MAX_NEIGHBOR_WAIT_MS: number = 1_920_000;

/** How long it may take until a session is reported again, after errors of this duration. */
export const neighborWaitMs = (errorsMs: number): number =>
  Math.min(MAX_NEIGHBOR_WAIT_MS, Math.max(MIN_NEIGHBOR_WAIT_MS, errorsMs + MAX_RELOAD_MS)) +
  MAX_REPORT_DELAY_MS;

/** Whether each neighbor has its own table. In a cloud, all are endpoints of one route server. */
export const hasOwnTables = (config: BgpConfig | undefined): boolean => config?.aws === undefined;

/** Whether the status says that a rollout is under way. */
export const isReplacingSessions = ({ conditions }: ObservedStatus): boolean =>
  conditions.some(({ reason }) => reason === 'ReplacingSessions');

/** How far the administrator lets this edit go: past a stop, or also through the last path. */
export type Consent = 'none' | 'continue' | 'last-path';

/**
 * Names one edit, so that a consent which stays in Git or in a backup applies to no later one. The
 * timers are annotations in v1beta1, which do not raise the generation.
 */
export function editOf(config: BgpConfig): string {
  const { uid, generation, connectTime, holdTime = '', passwordSecret } = config;
  // Without a password or a profile, a consent that was given to an earlier release stays valid.
  const later = [passwordSecret, config.annotations[BFD_PROFILE]].filter(Boolean);
  return hashOf(canonicalJson([uid, generation, connectTime, holdTime, ...later])).toString(16);
}

export function consentOf(config: BgpConfig): Consent {
  const value = config.annotations[CONTINUE_ROLLOUT];
  const consents: readonly Consent[] = ['continue', 'last-path'];
  return consents.find((consent) => value === `${consent}-${editOf(config)}`) ?? 'none';
}

const consentCommand = (config: BgpConfig, consent: Consent): string =>
  `kubectl annotate --overwrite ${configTopic(config)} ${config.name} ` +
  `${CONTINUE_ROLLOUT}=${consent}-${editOf(config)}`;

/** What the administrator can do about a rollout that is stopped or held. */
export const waysOut = (config: BgpConfig, takesLastPath: boolean): string =>
  `to undo the edit, apply the last config that worked; ${String(wayOn(config, takesLastPath))}`;

export function wayOn(config: BgpConfig, takesLastPath: boolean): Instruction {
  const risk = takesLastPath ? ' and interrupt the last path' : '';
  const command = consentCommand(config, takesLastPath ? 'last-path' : 'continue');
  return new Instruction(`to go on${risk}, run: `, command);
}

export const waysOn = (config: BgpConfig): readonly Instruction[] => [
  wayOn(config, false),
  wayOn(config, true),
];

/** Says where a rollout stands, and what an administrator can do if it does not go on. */
import type { BgpConfig } from '../../../core/events/bgp.ts';
import { editOf, type RolloutState, waysOut } from '../../../core/rollout.ts';
import { list } from '../../../core/sentences.ts';
import {
  type ConditionResult,
  failed,
  inProgress,
  type PendingTimes,
} from '../conditions/condition.ts';
import type { State } from '../state.ts';
import type { Moves } from './moves.ts';
import type { ZoneTurn } from './turns.ts';

const TYPE = 'FRRConfigurationApplied';
const MAX_NAMED = 10;

/** Undefined = each zone has its settings, and has a session if it had one. */
export function rolloutCondition(
  state: State,
  config: BgpConfig,
  turns: readonly ZoneTurn[],
): ConditionResult | undefined {
  const inState = (...states: readonly RolloutState[]): readonly ZoneTurn[] =>
    turns.filter((turn) => states.includes(turn.state));
  const namesOf = (zones: readonly ZoneTurn[]): string =>
    list(
      zones.map(({ name }) => name),
      MAX_NAMED,
    );
  const blocked = turns.find(({ blockedBy }) => blockedBy !== '');
  if (blocked !== undefined)
    return failed(TYPE, 'RolloutBlocked', `the edit is not applied: ${blocked.blockedBy}`);
  const waiting = inState('Queued', 'Held');
  const isLastPath = waiting.length > 0 && waiting.every(({ backup }) => backup === 'none');
  const stopped = inState('Stopped');
  if (stopped.length > 0) {
    const cause = state.isServed('bgpsessionstates')
      ? `zone ${namesOf(stopped)} has not got its sessions back with the new settings`
      : `this frr-k8s reports no sessions, so check zone ${namesOf(stopped)} at the router`;
    const message = `the rollout is stopped: ${cause}; ${waysOut(config, isLastPath)}`;
    return failed(TYPE, 'RolloutStopped', message);
  }
  const held = inState('Held');
  if (held.length > 0 && inState('Changing', 'Verifying', 'Settling').length === 0) {
    const message =
      `zone ${namesOf(held)} is the last path, and is changed when a router of another zone ` +
      `has a session and is not drained; ${waysOut(config, true)}`;
    return failed(TYPE, 'RolloutHeld', message);
  }
  if (inState('Current', 'Settling').length === turns.length) return undefined;
  const steps = turns.filter((turn) => turn.state !== 'Current').map(describe);
  return inProgress(TYPE, 'ReplacingSessions', `one zone at a time: ${list(steps, MAX_NAMED)}`);
}

function describe({ name, state, after }: ZoneTurn): string {
  const details: Partial<Record<RolloutState, string>> = {
    Verifying: 'frr-k8s may need three minutes to report its new sessions',
    Settling: 'its routes return',
    Held: 'it is the last path',
    Queued: after === undefined ? 'until the path of another zone is confirmed' : `after ${after}`,
  };
  const detail = details[state];
  return `${name} is ${state}${detail === undefined ? '' : ` (${detail})`}`;
}

/** A peer takes up to four minutes, and the report of its session three. */
const MAX_MOVE_MS = 480_000;

/** Undefined = no zone keeps sessions that the config no longer has. */
export function moveCondition(
  config: BgpConfig,
  { waiting }: Moves,
  times: PendingTimes,
): ConditionResult | undefined {
  if (waiting.length === 0) return undefined;
  const zones = list(waiting, MAX_NAMED);
  const keeps = `zone ${zones} keeps its old sessions until the new ones carry its routes`;
  if (!times.isOver(`move/${editOf(config)}`, MAX_MOVE_MS))
    return inProgress(TYPE, 'ReplacingSessions', keeps);
  return failed(TYPE, 'RolloutHeld', `${keeps}; ${waysOut(config, true)}`);
}

/** A written object proves nothing while the FRR of a router does not load it (ADR 71). */
import { failureReasons } from '../../../core/events/bgp.ts';
import {
  type ConditionResult,
  failed,
  inProgress,
  type PendingTimes,
  type PreviousDecision,
} from '../state/condition.ts';
import { failingAmong, failureText, MAX_RELOAD_RESULT_MS } from '../state/frr-failures.ts';
import type { State } from '../state/state.ts';

/** It begins when the network is first in the copies, and lasts as long as the routing. */
const FIRST_ADVERTISED: string = 'first-advertised';
/** It lasts while a router has not loaded the network. */
const UNLOADED: string = 'unloaded';

interface Advertising {
  /** The nodes that should advertise the network. */
  readonly routers: readonly string[];
  readonly wasReady: boolean;
  /** The reason of the condition while a router has not loaded the network. */
  readonly reason: string;
}

/**
 * Corrects the condition that says whether a routing is advertised. An old routing has its routes
 * in the configuration that FRR keeps, so only a new one depends on the reload.
 */
export function withLoadedRoutes(
  state: State,
  times: PendingTimes,
  advertised: ConditionResult,
  { routers, wasReady, reason }: Advertising,
): ConditionResult {
  const { type, status } = advertised.condition;
  const isKnown = times.has(FIRST_ADVERTISED);
  const isFirst = !wasReady && status === 'True' && routers.length > 0;
  if (isKnown || isFirst) times.note(FIRST_ADVERTISED);
  // The report of a failure may come after the routing has become Ready.
  const isRecent = isKnown && state.nowMs - times.sinceMs(FIRST_ADVERTISED) < MAX_RELOAD_RESULT_MS;
  if (wasReady && !isRecent && !times.has(UNLOADED)) return advertised;
  const failing = failingAmong(state, routers);
  if (failing.length === 0) return advertised;
  times.note(UNLOADED);
  return status === 'True' ? inProgress(type, reason, failureText(state, failing)) : advertised;
}

interface Applying {
  readonly routers: readonly string[];
  readonly generation: number;
  readonly previous: PreviousDecision | undefined;
}

/**
 * Corrects the condition that says whether the config is applied. A failure that passes at the
 * next attempt of frr-k8s changes nothing, unless an edit waits for that attempt.
 */
export function withLoadedSessions(
  state: State,
  times: PendingTimes,
  applied: ConditionResult,
  { routers, generation, previous }: Applying,
): ConditionResult {
  const { type, status } = applied.condition;
  const failing = failingAmong(state, routers);
  const lasting = failing.filter((node) => times.isOver(`failing/${node}`, MAX_RELOAD_RESULT_MS));
  if (failing.length === 0 || status !== 'True') return applied;
  if (lasting.length > 0)
    return failed(type, failureReasons.FRRConfiguration, failureText(state, lasting));
  const before = previous?.conditions.find((one) => one.type === type);
  const wasApplied = before?.status === 'True' && previous?.generation === generation;
  return wasApplied ? applied : inProgress(type, 'Applying', failureText(state, failing));
}

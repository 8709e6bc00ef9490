/** A written object proves nothing while the FRR of a router does not load it (ADR 71). */
import { failureReasons } from '../../../core/events/bgp.ts';
import { MAX_RELOAD_RESULT_MS } from '../../../core/rollout.ts';
import type { Path } from '../../../core/routing/paths.ts';
import {
  type ConditionResult,
  failed,
  inProgress,
  type PendingTimes,
  type PreviousDecision,
} from '../state/condition.ts';
import { failingAmong, failureText } from '../state/frr-failures.ts';
import type { State } from '../state/state.ts';

/** It begins when the network is first in the copies, and lasts as long as the routing. */
const FIRST_ADVERTISED = 'first-advertised';
/** It lasts while a router has not loaded the network. */
const UNLOADED = 'unloaded';
/** It lasts while no router has loaded its latest copy. */
const ALL_UNLOADED = 'all-unloaded';

interface Advertising {
  /** The nodes that should advertise the network. */
  readonly routers: readonly string[];
  readonly paths: readonly Path[];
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
  { routers, paths, wasReady, reason }: Advertising,
): ConditionResult {
  const { type, status } = advertised.condition;
  const isKnown = times.has(FIRST_ADVERTISED);
  const isFirst = !wasReady && status === 'True' && routers.length > 0;
  if (isKnown || isFirst) times.note(FIRST_ADVERTISED);
  // The report of a failure may come after the routing has become Ready.
  const isRecent = isKnown && state.nowMs - times.sinceMs(FIRST_ADVERTISED) < MAX_RELOAD_RESULT_MS;
  const isNew = !wasReady || isRecent || times.has(UNLOADED);
  const unloaded = isNew ? failingAmong(state, routers) : [];
  if (unloaded.length > 0) times.note(UNLOADED);
  const failing = unloaded.length > 0 ? unloaded : unloadedCarriers(state, times, paths);
  if (failing.length === 0 || status !== 'True') return advertised;
  return inProgress(type, reason, failureText(state, failing));
}

/** Returns all routers with routes if each may lack them, as one that stepped in while frozen. */
function unloadedCarriers(
  state: State,
  times: PendingTimes,
  paths: readonly Path[],
): readonly string[] {
  if (state.frrFailures.size === 0) return [];
  const carrying = paths.filter(({ prefixes }) => prefixes.size > 0);
  const isUnloaded = ({ node, copiedMs }: Path): boolean =>
    state.frrFailures.has(node) &&
    (times.has(ALL_UNLOADED) || state.nowMs - copiedMs < MAX_RELOAD_RESULT_MS);
  if (carrying.length === 0 || !carrying.every(isUnloaded)) return [];
  times.note(ALL_UNLOADED);
  return [...new Set(carrying.map(({ node }) => node))].toSorted();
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

/**
 * At any time, by the router's table: Sluice takes a network's last path only where the change
 * allows nothing else, and then `plan` has exited with 2.
 */
import { bgpPlanOf, missingForBgpPlan } from '../../../analysis/plan.ts';
import { Snapshot } from '../../../analysis/snapshot.ts';
import { serviceNames } from '../../../core/events/event.ts';
import type { Checker } from '../checker.ts';
import type { Append } from '../log-server.ts';
import {
  administratorOf,
  isCurrent,
  nextHopsOf,
  outageEndMs,
  stepsSoFar,
} from '../rollouts/truth.ts';
import type { Simulation } from '../simulation.ts';

const NAME = 'anytime-last-path';

/** What Sluice wrote before it knew of a death has reached the router by then. */
const IN_FLIGHT_MS = 30_000;

export function lastPath(): Checker {
  let hadRoute = false;
  let generation = 1;
  let isAnnounced = false;
  let editedMs = 0;
  return {
    name: NAME,
    onAppend: (state, append) => {
      const { event } = append.stored;
      if (event.kind !== 'BgpConfigObserved' || event.config.generation === generation) return;
      generation = event.config.generation;
      editedMs = append.atMs;
      isAnnounced ||= hasNoSpare(state) && isRefusedByPlan(state, append);
    },
    onSessions: (state) => {
      const hasRoute = nextHopsOf(state).size > 0;
      const isLost = hadRoute && !hasRoute;
      hadRoute = hasRoute;
      if (isAnnounced && hasRoute && isOver(state, editedMs)) isAnnounced = false;
      if (!isLost) return;
      if (isAnnounced) state.sometimes('plan announced the loss of the only path');
      else if (hasRouterJustDied(state)) state.sometimes('the last path died with its router');
      else if (hasNoSpare(state))
        state.fail(NAME, 'the only path is gone, and plan did not say so');
      else state.fail(NAME, 'the router has no route, although the cluster has a second path');
    },
  };
}

/** Zones change as a whole. In a cloud, each node changes by itself. */
function hasNoSpare(state: Simulation): boolean {
  const { routers, settings } = administratorOf(state);
  return (state.shape.routing === 'named' ? settings.zones : routers).length === 1;
}

/** Whether `sluice plan` would have withheld exit code 0, a moment before this edit. */
function isRefusedByPlan({ log }: Simulation, { stored, atMs }: Append): boolean {
  const events = serviceNames.flatMap((name) => log.stream(name).events);
  const snapshot = new Snapshot(
    { excluded: undefined },
    events.filter((event) => event !== stored),
  );
  if (stored.event.kind !== 'BgpConfigObserved' || missingForBgpPlan(snapshot) !== '') return true;
  const { reset, cutOff } = bgpPlanOf(snapshot, [stored.event], atMs);
  return reset?.isCutOff === true || cutOff.length > 0;
}

/** An announcement ends with its edit, so that it excuses no later drain. */
function isOver(state: Simulation, editedMs: number): boolean {
  const lagMs = state.shape.routing === 'named' ? 2 * IN_FLIGHT_MS : 600_000;
  if (state.scheduler.nowMs < Math.max(editedMs, outageEndMs(state)) + lagMs) return false;
  return administratorOf(state).routers.every((node) => isCurrent(state, node));
}

function hasRouterJustDied(state: Simulation): boolean {
  const death = stepsSoFar(state).findLast(({ kind }) => kind === 'router dies');
  if (death === undefined) return false;
  const knownMs = Math.max(death.atMs, outageEndMs(state, death.atMs + IN_FLIGHT_MS));
  return state.scheduler.nowMs <= knownMs + IN_FLIGHT_MS;
}

/**
 * At any time, by the router's table: Sluice takes a network's last path only where the change
 * allows nothing else. Then `plan` has exited with 2.
 */
import { bgpPlanOf, missingForBgpPlan } from '../../../analysis/plan.ts';
import { Snapshot } from '../../../analysis/snapshot.ts';
import { serviceNames } from '../../../core/events/event.ts';
import { editOf } from '../../../core/rollout.ts';
import { POLL_MS } from '../../../dev/emulators/frrk8s/speaker.ts';
import type { Checker } from '../checker.ts';
import type { Append } from '../log-server.ts';
import { NOT_READY_AFTER_MS } from '../rollouts/fleet.ts';
import {
  administratorOf,
  isCurrent,
  layer2Prefixes,
  nextHopsOf,
  outageEndMs,
  stepsSoFar,
} from '../rollouts/truth.ts';
import type { Simulation } from '../simulation.ts';

const NAME = 'anytime-last-path';

/** What Sluice wrote before it knew of a death has reached the router by then. */
const IN_FLIGHT_MS = 15_000;
/** The probes find a dead router within this time. */
const MAX_PROBING_MS = 4_000;

export function lastPath(): Checker {
  let routed: readonly string[] = [];
  let edit = '';
  let isAnnounced = false;
  let editedMs = 0;
  return {
    name: NAME,
    onAppend: (state, append) => {
      const { event } = append.stored;
      if (event.kind !== 'BgpConfigObserved' || editOf(event.config) === edit) return;
      const isCreation = edit === '';
      edit = editOf(event.config);
      if (isCreation) return;
      editedMs = append.atMs;
      isAnnounced ||= hasNoSpare(state) && isRefusedByPlan(state, append);
    },
    onSessions: (state) => {
      const before = routed;
      routed = layer2Prefixes(state).filter((prefix) => nextHopsOf(state, prefix).size > 0);
      const isLost = before.some((prefix) => !routed.includes(prefix));
      if (isAnnounced && !isLost && routed.length > 0 && isOver(state, editedMs))
        isAnnounced = false;
      if (!isLost) return;
      if (isAnnounced) state.sometimes('plan announced the loss of the only path');
      else if (hasPathJustFailed(state)) state.sometimes('the last path died with its router');
      else if (hasNoSpare(state))
        state.fail(NAME, 'the only path is gone, and plan did not say so');
      else state.fail(NAME, 'the router has no route, although the cluster has a second path');
    },
  };
}

/** An edit must interrupt the only router. A move to other nodes or neighbors needs no spare. */
function hasNoSpare(state: Simulation): boolean {
  const { routers, settings, history } = administratorOf(state);
  const sessionsOf = ({
    localASN,
    bfd,
    holdSeconds,
    connectSeconds,
    secret,
    zones,
  }: typeof settings) =>
    [
      localASN,
      bfd,
      holdSeconds,
      connectSeconds,
      secret,
      ...zones.flatMap((zone) => [zone.remoteASN, zone.secondASN]),
    ].join();
  return routers.length === 1 && history.some((old) => sessionsOf(old) !== sessionsOf(settings));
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
  const lagMs = state.shape.routing === 'named' ? 60_000 : 600_000;
  if (state.scheduler.nowMs < Math.max(editedMs, outageEndMs(state)) + lagMs) return false;
  return administratorOf(state).routers.every((node) => isCurrent(state, node));
}

/** Sluice learns of a dead node from its probes or Kubernetes, and of a cut from the next poll. */
export function hasPathJustFailed(state: Simulation): boolean {
  const { nowMs } = state.scheduler;
  const cutMs =
    stepsSoFar(state).findLast(({ kind }) => kind === 'sessions cut')?.atMs ?? -Infinity;
  const { fleet, dead } = administratorOf(state);
  const unheard = state.ports.hidden.union(state.ports.neverHeard);
  const isProbed = state.shape.probing !== 'off' && dead.isDisjointFrom(unheard);
  const noticeMs = isProbed ? MAX_PROBING_MS : NOT_READY_AFTER_MS;
  const knownMs = Math.max(fleet.lostMs + noticeMs, cutMs + POLL_MS);
  return nowMs <= knownMs + IN_FLIGHT_MS;
}

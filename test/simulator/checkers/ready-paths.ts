/**
 * At any time, by the router's table: a routing is Ready only while each of its prefixes has a
 * path, and a router that comes or goes does not change that.
 */
import { NODE_SUBNETS } from '../../../core/annotations.ts';
import { BGP_ROUTINGS, NODES, ROUTINGS } from '../../../core/kinds.ts';
import { POLL_MS } from '../../../dev/emulators/frrk8s/speaker.ts';
import type { Checker } from '../checker.ts';
import { MISTYPED_RAW } from '../faults.ts';
import { LAYER3_NETWORK } from '../rollouts/administrator.ts';
import { outagesMs, silencesMs } from '../rollouts/steps.ts';
import {
  administratorOf,
  isCurrent,
  layer2Prefixes,
  nextHopsOf,
  outageEndMs,
  stepsSoFar,
} from '../rollouts/truth.ts';
import { configOf, metaOf, statusOf } from '../routing/truth.ts';
import type { Simulation } from '../simulation.ts';

/** A change of a session has reached the status by then: a reload, a poll, and a debounce. */
const LATE_MS = POLL_MS + 45_000;
/** For this long, the subnet of a router that has started may be a warning. */
const START_MS = 600_000;

const phaseOf = ({ server }: Simulation, collection: string, name: string): string =>
  statusOf(server.get(collection, name)).phase;

/** The subnets of the routers that are up, and were given sessions. */
function layer3Prefixes(state: Simulation): readonly string[] {
  const { routers, fleet } = administratorOf(state);
  const speaks = (node: string) => Boolean(state.external?.frr.speakers.get(node)?.running.length);
  const hasStarted = (node: string): boolean => {
    // To Sluice, the end of a silence looks like a start.
    const startedMs = Math.max(fleet.startedMs.get(node) ?? 0, fleet.silentUntilMs.get(node) ?? 0);
    // A silent watcher reports the start late.
    const knownMs = Math.max(startedMs, outageEndMs(state, startedMs));
    return state.scheduler.nowMs > knownMs + START_MS;
  };
  return routers
    .filter((node) => speaks(node) && hasStarted(node))
    .map((node) => metaOf(state.server.get(NODES, node)).annotations[NODE_SUBNETS])
    .flatMap((subnets) => JSON.parse(subnets)[`cluster_udn_${LAYER3_NETWORK}`] ?? []);
}

/** Remembers since when each key is present, and returns those that Sluice must know of. */
function lasting() {
  let sinceMs = new Map<string, number>();
  return (state: Simulation, keys: readonly string[], knownFromMs = 0): readonly string[] => {
    const { nowMs } = state.scheduler;
    sinceMs = new Map(keys.map((key) => [key, sinceMs.get(key) ?? nowMs]));
    return keys.filter((key) => nowMs > Math.max(sinceMs.get(key) ?? 0, knownFromMs) + LATE_MS);
  };
}

/** A frozen component cannot change the status for a loss that no probe has shown before. */
function frozenUntilMs(state: Simulation): number {
  const pauses = stepsSoFar(state).filter(
    ({ kind }) => kind === 'watcher silent' || kind === 'process paused',
  );
  return Math.max(0, ...pauses.map(({ kind, atMs }) => atMs + (outagesMs.get(kind) ?? 0)));
}

export function readyHasPaths(): Checker {
  const name = 'anytime-ready-has-paths';
  const known = lasting();
  return {
    name,
    onSessions: (state) => {
      const promised = [
        ...(phaseOf(state, ROUTINGS, 'blue') === 'Ready' ? layer2Prefixes(state) : []),
        ...(phaseOf(state, BGP_ROUTINGS, LAYER3_NETWORK) === 'Ready' ? layer3Prefixes(state) : []),
      ];
      if (promised.length > layer2Prefixes(state).length)
        state.sometimes('a Layer3 network was Ready');
      const lacking = promised.filter((prefix) => nextHopsOf(state, prefix).size === 0);
      for (const prefix of known(state, lacking, frozenUntilMs(state)))
        state.fail(name, `${prefix} has no route, but its routing is Ready`);
    },
  };
}

/** A config is not Ready while the FRR of a running router loads nothing. */
export function readyIsLoaded(): Checker {
  const name = 'anytime-ready-is-loaded';
  const known = lasting();
  return {
    name,
    onSessions: (state) => {
      const failing = administratorOf(state).routers.filter(
        (node) => state.external?.frr.mistyped.has(node) && state.external.frr.speakers.has(node),
      );
      const otherEnds = stepsSoFar(state)
        .filter(({ kind }) => kind !== MISTYPED_RAW)
        .map(({ kind, atMs }) => atMs + (outagesMs.get(kind) ?? 0));
      for (const node of known(state, failing, Math.max(0, ...otherEnds)))
        if (statusOf(configOf(state)).phase === 'Ready')
          state.fail(name, `${node} loads nothing, but the config is Ready`);
        else state.sometimes('a router that loads nothing was noticed');
    },
  };
}

export function pathsKeepReady(): Checker {
  const name = 'anytime-paths-keep-ready';
  const known = lasting();
  let wasReady = false;
  const judge = (state: Simulation): void => {
    const prefixes = layer2Prefixes(state);
    const carriers = [...nextHopsOf(state)].filter((node) =>
      prefixes.every((prefix) => nextHopsOf(state, prefix).has(node)),
    );
    // An edit may make a routing Configuring before its routes follow.
    const upsets = stepsSoFar(state).filter(
      ({ kind }) => outagesMs.has(kind) || silencesMs.has(kind) || kind.includes('edit'),
    );
    const calmMs = Math.max(
      0,
      ...upsets.map(({ kind, atMs }) => atMs + (outagesMs.get(kind) ?? silencesMs.get(kind) ?? 0)),
    );
    const [steady] = known(state, carriers, calmMs).filter((node) => isCurrent(state, node));
    const phase = phaseOf(state, ROUTINGS, 'blue');
    wasReady ||= phase === 'Ready';
    if (!wasReady || steady === undefined) return;
    const { dead, drained } = administratorOf(state);
    if (dead.has(steady) || drained.has(steady)) return;
    if (phase !== 'Ready') state.fail(name, `${steady} carries the network, but it is ${phase}`);
    else if (dead.size > 0) state.sometimes('a routing stayed Ready while a router booted');
  };
  return {
    name,
    onSessions: judge,
    onChange: (state, { collection }) => collection === ROUTINGS && judge(state),
  };
}

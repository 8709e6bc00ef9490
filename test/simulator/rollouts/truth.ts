/** Reads the router's table and FRR's configuration for the checks, and never a report. */
import { must } from '../../../core/assert.ts';
import type { Session } from '../../../dev/emulators/frrk8s/rules.ts';
import type { Step } from '../plan.ts';
import { zoneOf } from '../routing/objects.ts';
import { BEGINNING_MS, type Simulation } from '../simulation.ts';
import { type Administrator, SUBNET } from './administrator.ts';
import { outagesMs } from './steps.ts';

export const administratorOf = (state: Simulation): Administrator =>
  must(state.administrator, 'an administrator');

export const establishedIn = (state: Simulation): readonly Session[] =>
  state.external?.frr.established ?? [];

/** The nodes through which the router reaches the network. */
export function nextHopsOf(state: Simulation): ReadonlySet<string> {
  const paths = establishedIn(state).filter(({ prefixes }) => prefixes.includes(SUBNET));
  return new Set(paths.map(({ node }) => node));
}

/** Whether the FRR of a node runs what the config says. */
export function isCurrent(state: Simulation, node: string): boolean {
  const { localASN, bfd, connectSeconds, zones } = administratorOf(state).settings;
  const running = state.external?.frr.speakers.get(node)?.running ?? [];
  if (running.length === 0 || running.some(({ localAsn }) => localAsn !== localASN)) return false;
  if (state.external?.other !== undefined) return true;
  if (running.some((session) => session.bfd !== bfd)) return false;
  if (state.shape.routing === 'aws') return true;
  const zone = must(
    zones.find(({ name }) => name === zoneOf(node)),
    'the zone of a router',
  );
  const wanted = zone.neighbors.map((peer) => `${peer} ${zone.remoteASN} ${connectSeconds}`);
  const found = running.map(
    (session) => `${session.peer} ${session.remoteAsn} ${session.connectSeconds}`,
  );
  return wanted.join() === found.join();
}

export function stepsSoFar(
  { plan, scheduler }: Simulation,
  untilMs: number = scheduler.nowMs,
): readonly { readonly kind: Step['kind']; readonly atMs: number }[] {
  return plan.steps
    .map(({ kind, afterMs }) => ({ kind, atMs: BEGINNING_MS + afterMs }))
    .filter(({ atMs }) => atMs <= untilMs);
}

/** When all faults are over that have begun until then. */
export function outageEndMs(state: Simulation, untilMs?: number): number {
  const ends = stepsSoFar(state, untilMs).map(
    ({ kind, atMs }) => atMs + (outagesMs.get(kind) ?? -atMs),
  );
  return Math.max(0, ...ends);
}

/**
 * FRR negotiates the hold time only when a session opens, and new timers reset nothing. So a zone
 * has its sessions closed between the old hold time and the new one (ADR 28).
 */
import { drainedNameOf } from '../../../core/copies.ts';
import type { BgpConfig, ManagedObject } from '../../../core/events/bgp.ts';
import { MAX_RELOAD_MS, MAX_REPORT_DELAY_MS } from '../../../core/rollout.ts';
import { isClosed, nodesOf, selectorOf } from '../../../core/routing/node-choice.ts';
import { hasSession, pathsOf } from '../../../core/routing/paths.ts';
import type { PendingTimes } from '../conditions/condition.ts';
import { holdTimesDiffer } from '../desired/frr-spec.ts';
import type { ZoneObject } from '../desired/zone-objects.ts';
import { hasSettings } from '../desired/zones.ts';
import type { State } from '../state.ts';

/** In a cloud, a new ASN comes with new peers, and so with new sessions. */
export const changesHoldTime = (
  config: BgpConfig,
  { group, observed, spec }: ZoneObject,
): boolean =>
  observed !== undefined &&
  holdTimesDiffer(observed.spec, spec) &&
  (config.aws === undefined || hasSettings(group, observed));

/** Whether no FRRConfiguration gives the nodes of the zone their sessions any longer. */
export function isZoneClosed(state: State, name: string): boolean {
  const objects = [name, drainedNameOf(name)].flatMap(
    (own) => state.object('FRRConfiguration', own) ?? [],
  );
  return objects.every(({ spec }) => isClosed(spec)) && !state.copies.has(name);
}

/** frr-k8s joins changes that follow each other, so FRR must have loaded the closure first. */
export function mayReopen(
  state: State,
  { name, spec }: ManagedObject,
  times: PendingTimes,
): boolean {
  if (!isZoneClosed(state, name)) return false;
  const wait = `closed/${name}`;
  // `Reports` does not count a session that has outlasted this, so the rollout stops then.
  if (times.isOver(wait, MAX_REPORT_DELAY_MS)) return true;
  const reports = [...state.sessions.values()].filter(
    ({ node, peer, vrf }) => vrf === '' && hasSession(state, spec, node, peer),
  );
  const nodes = nodesOf(state, selectorOf(spec));
  if (reports.length === 0 && nodes.every((node) => state.reports.followedClosure(name, node)))
    return true;
  const isStillUp = pathsOf(state).some(({ source, session }) => source === name && session !== '');
  return !isStillUp && state.hasReached(times.sinceMs(wait) + MAX_RELOAD_MS);
}

/** The headroom of the cluster as of the log: what the loss of one node or zone would do. */
import { isComplete } from '../services/assigner/decide.ts';
import { Headroom } from '../services/assigner/headroom/headroom.ts';
import type { UnassignedAddress } from '../services/assigner/headroom/impact.ts';
import { finish, settle } from '../services/assigner/headroom/settle.ts';
import type { Target } from '../services/assigner/headroom/targets.ts';
import type { State } from '../services/assigner/state/state.ts';
import { podsOf, type Stop, stopsOf } from './installation.ts';
import type { Snapshot } from './snapshot.ts';

/** A node or zone that cannot be lost without leaving addresses unassigned. */
export interface Loss {
  /** `node/worker-5`, `zone/eu-1b`. */
  readonly lost: Target;
  readonly unassigned: readonly UnassignedAddress[];
}

export interface HeadroomReport {
  /** The worst first. */
  readonly losses: readonly Loss[];
  /** Losses that would stop Sluice itself. */
  readonly stops: readonly Stop[];
  /** Whether nodes have zones at all. */
  readonly zones: boolean;
  /** Nodes and zones that were not computed in time. */
  readonly pending: number;
}

/**
 * Computes until `isLate`; it asks after every few milliseconds of work. Undefined until the
 * watcher has listed the whole cluster. `state` is changed.
 */
export function headroomOf(
  snapshot: Snapshot,
  isLate: () => boolean,
  state: State = snapshot.assignerFrom(snapshot),
): HeadroomReport | undefined {
  if (!isComplete(state)) return undefined;
  finish(settle(state));
  const headroom = new Headroom(state);
  while (!isLate() && headroom.step());
  const losses = [...headroom.losses].map(([lost, unassigned]) => ({ lost, unassigned }));
  losses.sort((a, b) => b.unassigned.length - a.unassigned.length || (a.lost < b.lost ? -1 : 1));
  const stops = stopsOf(state, podsOf(snapshot));
  return { losses, stops, zones: headroom.zones > 0, pending: headroom.pending };
}

/** Decisions say what is desired, facts what exists, outcomes what was written before a restart. */
import type { StoredEvent } from '../../core/events/event.ts';
import { recallReport } from './way/hand-back.ts';
import { allKinds, routingKinds, type State, written } from './targets/kinds.ts';

export function apply(state: State, stored: StoredEvent): void {
  for (const kind of allKinds) kind.apply(state, stored);
  const { event } = stored;
  // A later report may wait to be appended.
  if (event.kind === 'WayReported' && state.standing.found === undefined)
    recallReport(state.standing, event, stored.atMs);
  if (event.kind !== 'PlatformObserved') return;
  const isBgpOff = state.staysWithoutBgp || event.bgp === 'off';
  if (event.successor === state.successor && isBgpOff === state.isBgpOff) return;
  state.successor = event.successor;
  state.isBgpOff = isBgpOff;
  for (const kind of written(routingKinds))
    for (const target of kind.targets(state)) {
      target.writes.differences = 0;
      state.enqueue(target);
    }
}

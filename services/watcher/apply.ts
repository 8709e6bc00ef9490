/** How the watcher's own facts on the log change its state: what is reported is not repeated. */
import { sources } from '../../core/events/accept.ts';
import type { StoredEvent } from '../../core/events/event.ts';
import type { Fact } from '../../core/events/fact.ts';
import type { State } from './state.ts';

export function apply(state: State, { stream, event }: StoredEvent): void {
  if (stream !== 'watcher' || !isFact(event) || state.selections.apply(event)) return;
  if (state.mismatches.record(event)) return;
  state.claims.apply(event);
  state.dirty.add(state.record(event));
  if (event.kind === 'ProberObserved') state.probes.isolation.isolated = event.isolated;
}

export const isFact = (event: StoredEvent['event']): event is Fact =>
  event.kind !== 'TooLarge' && sources[event.kind] === 'watcher';

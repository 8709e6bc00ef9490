/** Decisions say what is desired, facts what exists, outcomes what was written before a restart. */
import type { StoredEvent } from '../../core/events/event.ts';
import { allKinds, type State } from './targets/kinds.ts';

export function apply(state: State, stored: StoredEvent): void {
  for (const kind of allKinds) kind.apply(state, stored);
}

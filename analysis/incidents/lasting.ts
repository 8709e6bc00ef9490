/** Which events from before a period are needed for the incidents that go on into it. */
import type { Event, StoredEvent } from '../../core/events/event.ts';
import { failuresIn } from '../../core/node-conditions.ts';
import { isSessionDown, isUnassigned, statusNodes } from './harm.ts';

/** Of the events that show a loss, so many of the first are kept. */
const MAX_KEPT_LOSSES: number = 8;

/** As the last event of its subject, it shows that an address, session or node is still lost. */
export function showsLoss(event: Event): boolean {
  if (event.kind === 'SessionObserved') return isSessionDown(event.session);
  if (event.kind === 'EgressIPObserved')
    return statusNodes(event.egressIP)
      .values()
      .some((node) => node === '');
  if (event.kind !== 'EgressIPDecided') return failuresIn(event).some(({ isSo }) => isSo);
  return event.refusals.some((refusal) => refusal.previous !== '' && isUnassigned(refusal));
}

/**
 * Takes the events of one subject in order, and returns those to keep: the last one and, while a
 * loss lasts, its beginning.
 */
export function keptWith<T extends StoredEvent>(kept: readonly T[], next: T): readonly T[] {
  const last = kept.at(-1);
  if (last === undefined || !showsLoss(next.event)) return [next];
  // A decision tells by itself what it has changed. A fact needs the one before it.
  const tellsChange = next.event.kind === 'EgressIPDecided' && next.event.transitions?.length;
  if (!showsLoss(last.event)) return tellsChange ? [next] : [last, next];
  return [...kept.slice(0, MAX_KEPT_LOSSES), next];
}

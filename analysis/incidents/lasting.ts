/** Which events from before a period are needed for the incidents that go on into it. */
import type { Event, StoredEvent } from '../../core/events/event.ts';
import { failuresIn } from '../../core/node-conditions.ts';
import type { Snapshot } from '../snapshot.ts';
import { isSessionDown, isUnassigned, statusNodes } from './harm.ts';
import { moverOf } from './movers.ts';

/** Of the events that show a loss, so many of the first are kept. */
const MAX_KEPT_LOSSES: number = 8;

/** As the last event of its subject, it shows that an address, session or node is still lost. */
function showsLoss(event: Event): boolean {
  if (event.kind === 'SessionObserved') return isSessionDown(event.session);
  if (event.kind === 'EgressIPObserved')
    return [...statusNodes(event.egressIP).values()].includes('');
  if (event.kind !== 'EgressIPDecided') return failuresIn(event).some(({ isSo }) => isSo);
  return event.refusals.some((refusal) => refusal.previous !== '' && isUnassigned(refusal));
}

/** The same, unless the last decision tells that the addresses without a node never had one. */
export function needsPast(event: Event, snapshot: Snapshot): boolean {
  if (event.kind !== 'EgressIPObserved') return showsLoss(event);
  const way = snapshot.latest('publisher', 'platform', 'cluster')?.event;
  const decision = snapshot.latest('assigner', 'egressip', event.egressIP.name)?.event;
  const isAdvice = way?.kind === 'WayReported' && moverOf(way) === 'built-in';
  if (isAdvice || decision?.kind !== 'EgressIPDecided') return showsLoss(event);
  const neverPlaced = decision.refusals.filter(({ previous }) => previous === '');
  const addresses = new Set(neverPlaced.map(({ address }) => address));
  return [...statusNodes(event.egressIP)].some(([one, node]) => !node && !addresses.has(one));
}

/**
 * Takes the events of one subject in order, and returns those to keep: the last one and, while a
 * loss lasts, its beginning.
 */
export function keptWith<T extends StoredEvent>(kept: readonly T[], next: T): readonly T[] {
  const last = kept.at(-1);
  if (last === undefined || !showsLoss(next.event)) return [next];
  if (!showsLoss(last.event)) return [last, next];
  return [...kept.slice(0, MAX_KEPT_LOSSES), next];
}

/** Finds in the last events what was lost before a period, and is still lost. */
import { showsLoss } from '../../../analysis/incidents.ts';
import type { Snapshot } from '../../../analysis/snapshot.ts';
import { canonicalAddress } from '../../../core/address.ts';
import type { StoredEvent } from '../../../core/events/event.ts';

/** The last decisions that are older than that time, with an address that has not arrived yet. */
export function lastingDecisions(snapshot: Snapshot, beforeMs: number): readonly StoredEvent[] {
  return [...snapshot].filter(
    ({ event, atMs, isUndated }) =>
      event.kind === 'EgressIPDecided' &&
      atMs < beforeMs &&
      !isUndated &&
      (showsLoss(event) || isUnwritten(snapshot, event)),
  );
}

type Decided = Extract<StoredEvent['event'], { readonly kind: 'EgressIPDecided' }>;

function isUnwritten(snapshot: Snapshot, { name, placements }: Decided): boolean {
  const moved = placements.filter(({ previous }) => previous !== '');
  const fact = moved.length > 0 ? snapshot.latest('watcher', 'egressip', name)?.event : undefined;
  if (fact?.kind !== 'EgressIPObserved') return false;
  const { items } = fact.egressIP;
  const written = new Set(
    items.map(({ egressIP, node }) => `${canonicalAddress(egressIP)} ${node}`),
  );
  return moved.some(({ address, node }) => !written.has(`${address} ${node}`));
}

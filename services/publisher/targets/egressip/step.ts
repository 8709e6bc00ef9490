/** Which items the status of an EgressIP must have now, and the smallest write to get there. */
import type { Item } from '../../../../core/events/fact.ts';
import { conditionsToWrite } from './conditions.ts';
import { hasForeignAddress, objectionToItems } from './guard.ts';
import { sameItems } from './items.ts';
import { reportUpToDate } from './outcome.ts';
import { type EgressIPState, forgetEgressIP, missingMark } from './state.ts';
import type { DesiredEgressIP, EgressIPStep, EgressIPTarget } from './target.ts';
import { placeholdersInsteadOf } from './unmarked.ts';

export function egressIPStep(
  state: EgressIPState,
  egressIP: EgressIPTarget,
): EgressIPStep | undefined {
  const desired = egressIP.current;
  if (desired === undefined) {
    forgetEgressIP(state, egressIP);
    return undefined;
  }
  const { uid, marked, markAttempts } = egressIP;
  const isHidden = egressIP.selector === 'hidden';
  const ready = itemsOf(state, egressIP, desired);
  const placeholders = placeholdersInsteadOf(state, egressIP, ready);
  const items = placeholders > 0 ? [] : ready;
  const reminder = placeholders > 0 ? egressIP.reminder : '';
  const writesStatus =
    !sameItems(items, egressIP.items) || placeholders !== egressIP.placeholders || reminder !== '';
  const writesMark =
    missingMark(state, egressIP) !== 0 &&
    !isHidden &&
    (writesStatus
      ? markAttempts.goesWithStatus
      : !state.mustWait(egressIP, markAttempts.retry.atMs));
  const mark = writesMark ? desired.mark : 0;
  const conditions =
    state.keepsConditions && !isHidden && (writesStatus || !writesMark)
      ? conditionsToWrite(egressIP, desired, items, writesStatus)
      : undefined;
  if (!writesStatus && conditions === undefined) {
    reportUpToDate(state, egressIP);
    if (!writesMark) return undefined;
  }
  const places = items.map(({ egressIP: address, node }) => `${address}@${node}`).sort();
  const reasons = writesStatus ? [] : (conditions ?? []).map(({ reason }) => reason);
  const waits = placeholders > 0 ? [placeholders, reminder] : [];
  const parts = [...places, ...waits, ...reasons];
  return {
    uid,
    content: [desired.sequence, marked ? desired.mark : mark, ...parts].join(' '),
    items,
    placeholders,
    reminder,
    writesStatus,
    conditions,
    mark,
    decision: desired.sequence,
    objection: writesStatus ? objectionToItems(state, egressIP, items) : '',
    isUrgent: hasForeignAddress(egressIP),
    // No traffic depends on conditions, so moves must not wait behind them.
    isRetry: markAttempts.phase === 'taking turns' || (!writesStatus && !writesMark),
    retryOf: (failing) => markAttempts.retryOf({ writesStatus, mark }, failing),
  };
}

/**
 * The desired items, without those that the cloud has not confirmed, and without those whose
 * address another EgressIP still has: an address leaves one status before it enters the next. An
 * address that is in the status already stays, whatever another client wrote into another one.
 */
export function itemsOf(
  state: EgressIPState,
  egressIP: EgressIPTarget,
  desired: DesiredEgressIP,
): readonly Item[] {
  return desired.items.filter((item) => {
    if (desired.cloud && !state.cloudConfigs.known(item.egressIP)?.grants(egressIP, item))
      return false;
    return has(egressIP.items, item.egressIP) || isFree(state, egressIP, item.egressIP);
  });
}

const has = (items: readonly Item[], address: string): boolean =>
  items.some(({ egressIP }) => egressIP === address);

/** Where it is not, the EgressIP is queued as soon as the address becomes free. */
function isFree(state: EgressIPState, egressIP: EgressIPTarget, address: string): boolean {
  const holders = state.holders.get(address);
  if (holders === undefined || [...holders].every((holder) => holder === egressIP)) return true;
  const waiters = state.waitingFor.get(address) ?? new Set();
  state.waitingFor.set(address, waiters.add(egressIP));
  return false;
}

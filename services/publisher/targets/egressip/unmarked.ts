/**
 * When the cluster manager starts, it handles each partly assigned EgressIP before it has read the
 * marks. One without a mark then gets a mark that is taken, and the process exits at each start.
 * Waiting for the mark is no remedy: without a labelled node, it only follows a status (ADR 69).
 */
import { parseAddress } from '../../../../core/address.ts';
import type { Item } from '../../../../core/events/fact.ts';
import type { EgressIPState } from './state.ts';
import type { EgressIPTarget } from './target.ts';

/** A cluster manager that was dead when an older EgressIP was created is known to be down. */
const YOUNG_MS = 180_000;

/** Releases before 1.1 give no marks, so there none is taken. */
export const isAnyMarked = (egressIPs: EgressIPState['egressIPs']): boolean =>
  egressIPs.values().some(({ marked }) => marked);

/** Whether this status may be written now. If not, the status is empty. */
export function isSafeWithoutMark(
  { writesMarks, standing, nowMs, egressIPs }: EgressIPState,
  egressIP: EgressIPTarget,
  items: readonly Item[],
): boolean {
  const { uid, marked, addresses, createdMs, markWait } = egressIP;
  egressIP.markWait = undefined;
  if (writesMarks || marked || items.length === 0 || items.length === addresses.length) return true;
  // The cluster manager skips such an EgressIP until it has read the marks.
  if (addresses.some((address) => parseAddress(address) === undefined)) return true;
  if (!isAnyMarked(egressIPs)) return true;
  if (standing.isVacant || standing.builtIn === 'down' || standing.builtIn === 'off') return false;
  const placed = egressIP.items.length;
  const isSettled = placed > 0 && (placed < addresses.length || nowMs - createdMs > YOUNG_MS);
  if (isSettled || standing.renewal === '') return true;
  // The Lease of a dead process stays valid for minutes, and a starting one renews it at once.
  egressIP.markWait = markWait?.uid === uid ? markWait : { uid, renewals: standing.renewals };
  if (standing.isJustRenewed && standing.renewals - egressIP.markWait.renewals >= 2) return true;
  standing.awaitsRenewal = true;
  return false;
}

/**
 * In pools, an EgressIP has placeholders until the cluster manager has given it a mark (ADR 52).
 * They make a running manager write, and keep a starting one from giving a mark that is taken.
 */
import { parseAddress } from '../../../../core/address.ts';
import type { Item } from '../../../../core/events/fact.ts';
import { omittedCount } from '../../../../core/limits.ts';
import type { EgressIPState } from './state.ts';
import type { EgressIPTarget } from './target.ts';

/** Releases before 1.1 give no marks, so there none is taken. */
export const isAnyMarked = (egressIPs: EgressIPState['egressIPs']): boolean =>
  egressIPs.values().some(({ marked }) => marked);

/**
 * How many placeholders the status must have instead of these items; 0 = it gets the items.
 * It never has both, because a node stops at the first item that it cannot set up.
 */
export function placeholdersInsteadOf(
  { way, standing, egressIPs }: EgressIPState,
  egressIP: EgressIPTarget,
  items: readonly Item[],
): number {
  const { marked, addresses } = egressIP;
  if (marked || way.needs !== 'status-policy') return 0;
  const carriesTraffic = egressIP.items.length > 0 && items.length > 0;
  if (carriesTraffic) return 0;
  // The webhook is only for releases that give marks.
  if (!standing.hasWebhook && !isAnyMarked(egressIPs)) return 0;
  const hasNoManager = standing.builtIn === 'off' || standing.builtIn === 'absent';
  if (hasNoManager && items.length === addresses.length) return 0;
  const invalid = addresses.find((address) => parseAddress(address) === undefined);
  if (invalid === undefined) return addresses.length;
  // The policy admits an invalid address, although a running manager never marks its EgressIP.
  const isTooLongForFact = omittedCount(invalid) !== undefined;
  return standing.hasWebhook || isTooLongForFact ? egressIP.placeholders : 0;
}

const mayWait = ({ marked, items }: EgressIPTarget): boolean => !marked && items.length === 0;

/** The wait also depends on the manager and on the marks of other EgressIPs. */
export function reviewUnmarked(state: EgressIPState): void {
  if (state.way.needs !== 'status-policy') return;
  for (const egressIP of state.egressIPs.values().filter(mayWait)) state.enqueue(egressIP);
}

/** The manager gives up on a mark that the webhook keeps refusing, until the EgressIP changes. */
export function remindOfUnmarked(state: EgressIPState, atMs: number): void {
  if (state.standing.builtIn === 'down') return;
  for (const egressIP of state.egressIPs.values().filter(mayWait)) {
    egressIP.reminder = new Date(atMs).toISOString();
    state.enqueue(egressIP);
  }
}

/** How an EgressIP differs from its decision, and what shadow mode reports about that. */
import { canonicalAddress } from '../../../../core/address.ts';
import type { Item } from '../../../../core/events/fact.ts';
import type { Comparison, Difference } from '../../reconcile/kind.ts';
import { itemsText, wroteOf } from './outcome.ts';
import { type EgressIPState, missingMark } from './state.ts';
import { itemsOf } from './step.ts';
import type { EgressIPTarget } from './target.ts';

export function compareEgressIP(state: EgressIPState, egressIP: EgressIPTarget): Comparison {
  const { kind, name, current } = egressIP;
  if (current === undefined) return { differences: [] };
  const items = itemsOf(state, egressIP, current);
  const addresses = [...egressIP.items, ...items].map((item) => canonicalAddress(item.egressIP));
  const differences = [...new Set(addresses)]
    .map((what): Difference => {
      const [cluster, sluice] = [nodesOf(egressIP.items, what), nodesOf(items, what)];
      return { kind, name, what, cluster, sluice };
    })
    .filter(({ cluster, sluice }) => cluster !== sluice);
  const writesStatus = differences.length > 0;
  const mark = missingMark(state, egressIP);
  if (mark !== 0) differences.push({ kind, name, what: 'mark', cluster: '', sluice: String(mark) });
  const report = (): void => {
    const decision = current.sequence;
    if (differences.length === 0 || egressIP.shadowed === decision) return;
    egressIP.shadowed = decision;
    const wrote = wroteOf({ writesStatus, mark });
    const summary = `would write ${wrote.replace('+', ' and ')}: ${itemsText(items)}`;
    state.events.push(egressIP.published({ wrote, items, shadow: true, decision }, summary));
  };
  return { differences, report };
}

/** All nodes where a status has the address: there should be one at most. */
const nodesOf = (items: readonly Item[], address: string): string =>
  items
    .filter(({ egressIP }) => canonicalAddress(egressIP) === address)
    .map(({ node }) => node)
    .sort()
    .join(', ');

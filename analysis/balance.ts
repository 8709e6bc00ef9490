/** Whether the pools are even, and whether `sluice rebalance` is the way to make them so. */
import { REBALANCE } from '../core/annotations.ts';
import { BUILT_IN, count } from '../core/sentences.ts';
import { improvementsIn } from '../services/assigner/assist/balance.ts';
import { failoverIn } from './built-in/built-in.ts';
import type { Snapshot } from './snapshot.ts';

export { ROUND_MS } from '../services/assigner/assist/label-state.ts';

/** What to do instead of the command, or ''. */
export function insteadOfRebalance(snapshot: Snapshot): string {
  const { follows, reading } = snapshot.assigner;
  if (failoverIn(snapshot) === 'sluice')
    return `Sluice assigns the addresses here, so annotate each EgressIP with ${REBALANCE}=5/min`;
  if (!follows) return 'it needs the way assist (docs/guide/assist.md)';
  if (reading === 'obeyed') return '';
  const instead =
    reading === undefined
      ? `apply the CRD of your release of ${BUILT_IN}`
      : 'drain the fullest node and undo that, which moves all its addresses to the others';
  return `the CRD of EgressIP does not show that ${BUILT_IN} obeys selectors; ${instead}`;
}

/** Half a sentence for each pool that the command would change. */
export function unevenPools(snapshot: Snapshot): readonly string[] {
  if (!snapshot.knows('components')) return [];
  const texts = improvementsIn(snapshot.assigner).map(
    ({ from, to: { node } }) =>
      `${from.name} has ${count(from.load, 'address', 'addresses')}, ${node.name} has ${node.load}`,
  );
  return [...new Set(texts)].sort();
}

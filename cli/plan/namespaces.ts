/** What a plan means for namespaces, as text and as JSON. */
import type { NamespacePlan } from '../../analysis/plan.ts';
import { list } from '../../core/sentences.ts';
import { table } from '../shared/table.ts';

const verbs = { gain: 'gain', lose: 'lose', 'other pods': 'other pods use' } as const;

export function namespaceText({ changes }: NamespacePlan): string {
  const rows = changes.map(({ namespaces, what, addresses, egressIP }) => [
    list(namespaces, 5),
    verbs[what],
    list(addresses),
    egressIP,
  ]);
  const heads = ['NAMESPACES', 'WHAT', 'ADDRESSES', 'EGRESSIP'];
  return rows.length === 0 ? '' : `\n${table(heads, rows)}`;
}

export const namespaceFields = ({ changes, warnings, deselected }: NamespacePlan): object => ({
  ...(changes.length > 0 && { namespaces: changes }),
  ...(deselected.length > 0 && { deselected }),
  ...(warnings.length > 0 && { selectorWarnings: warnings }),
});

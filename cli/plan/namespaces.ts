/** What a plan means for namespaces, as blocks and as JSON. */
import type { NamespacePlan } from '../../analysis/plan.ts';
import { list } from '../../core/sentences.ts';
import { type Block, GAP, row, tableBlocks } from '../shared/blocks.ts';

const verbs = { gain: 'gain', lose: 'lose', 'other pods': 'other pods use' } as const;

export function namespaceBlocks({ changes }: NamespacePlan): readonly Block[] {
  const rows = changes.map(({ namespaces, what, addresses, egressIP }) =>
    row([list(namespaces, 5), verbs[what], list(addresses), egressIP]),
  );
  const heads = ['NAMESPACES', 'WHAT', 'ADDRESSES', 'EGRESSIP'];
  return rows.length === 0 ? [] : [GAP, ...tableBlocks({ title: 'Namespaces', heads, rows })];
}

export const namespaceFields = ({ changes, warnings, deselected }: NamespacePlan): object => ({
  ...(changes.length > 0 && { namespaces: changes }),
  ...(deselected.length > 0 && { deselected }),
  ...(warnings.length > 0 && { selectorWarnings: warnings }),
});

/** What a plan means for namespaces, as text and as JSON. */
import type { NamespacePlan } from '../../analysis/plan.ts';
import { count, list, printable } from '../../core/sentences.ts';
import { table } from '../shared/table.ts';

const MOST_WARNINGS = 5;
const verbs = { gain: 'gain', lose: 'lose', 'other pods': 'other pods use' } as const;

export function namespaceText({ changes, warnings, deselected }: NamespacePlan): string {
  const rows = changes.map(({ namespaces, what, addresses, egressIP }) => [
    list(namespaces, 5),
    verbs[what],
    list(addresses),
    egressIP,
  ]);
  const more = warnings.length - MOST_WARNINGS;
  const lines = [
    ...(deselected.length === 0
      ? []
      : [`Not safe: no EgressIP would select namespace ${list(deselected, 10)}.`]),
    ...warnings.slice(0, MOST_WARNINGS).map(({ egressIP, reason, message }) => {
      const level = reason === 'OverlappingSelectors' ? 'Not safe' : 'Warning';
      return `${level}: after this change, ${egressIP} ${message}.`;
    }),
    ...(more > 0 ? [`And ${count(more, 'more EgressIP')}: -o json lists them.`] : []),
  ];
  const heads = ['NAMESPACES', 'WHAT', 'ADDRESSES', 'EGRESSIP'];
  const sentences = lines.map((line) => `${printable(line)}\n`).join('');
  return `${rows.length === 0 ? '' : `\n${table(heads, rows)}`}${sentences}`;
}

export const namespaceFields = ({ changes, warnings, deselected }: NamespacePlan): object => ({
  ...(changes.length > 0 && { namespaces: changes }),
  ...(deselected.length > 0 && { deselected }),
  ...(warnings.length > 0 && { selectorWarnings: warnings }),
});

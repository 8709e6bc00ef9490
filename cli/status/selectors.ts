/** The lines of `sluice status` about EgressIPs that select no namespace, or the same pods. */
import type { SelectionReport } from '../../analysis/why.ts';
import { count } from '../../core/sentences.ts';
import type { SummaryLine } from './report.ts';

/** Of each reason. */
const MOST = 3;

export function selectorLines({ warnings, unchecked }: SelectionReport): readonly SummaryLine[] {
  const texts = [...Map.groupBy(warnings, ({ reason }) => reason)].flatMap(([reason, all]) => [
    ...all.slice(0, MOST).map(({ egressIP, message }) => `${egressIP} ${message}`),
    ...(all.length > MOST
      ? [`and ${count(all.length - MOST, 'more EgressIP')} with ${reason}: -o json lists them`]
      : []),
  ]);
  if (unchecked !== '') texts.push(`not checked: ${unchecked}`);
  return texts.map((text) => ({ topic: 'SELECTORS', text, state: 'warning' }));
}

export const selectorFields = ({ warnings, unchecked }: SelectionReport): object => ({
  ...(warnings.length > 0 && { selectorWarnings: warnings }),
  ...(unchecked !== '' && { selectorsUnchecked: unchecked }),
});

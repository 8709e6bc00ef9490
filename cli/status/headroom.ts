/** The HEADROOM lines of `sluice status`: whether any one node or zone can be lost. */
import type { HeadroomReport, Loss } from '../../analysis/headroom.ts';
import { stopsText } from '../../analysis/installation.ts';
import { count } from '../../core/sentences.ts';
import type { SummaryLine } from './report.ts';

/** A line for nodes and one for zones. Neither says "ok" while something is already wrong. */
export function headroomLines(
  { losses, stops, routers, zones, pending }: HeadroomReport,
  unassigned: number,
  obstacle: string,
): readonly SummaryLine[] {
  const lines = (zones ? (['node', 'zone'] as const) : (['node'] as const)).flatMap((kind) => {
    const own = losses.filter(({ lost }) => lost.startsWith(`${kind}/`));
    const stopping = stops.filter(({ lost }) => lost.startsWith(`${kind}/`));
    const routing = routers.filter((lost) => lost.startsWith(`${kind}/`));
    const reasons = [
      ...(own.length > 0 ? [lossText(own)] : []),
      ...(stopping.length > 0 ? [stopsText(stopping)] : []),
      ...routing.map((lost) => `losing ${lost.slice(kind.length + 1)} takes the last BGP router`),
    ];
    if (reasons.length > 0) return reasons.map((reason) => `${words[kind].bad}: ${reason}`);
    return unassigned === 0 && pending === 0 && obstacle === '' ? words[kind].good : [];
  });
  const isMet = losses.length + stops.length + routers.length + unassigned === 0 && obstacle === '';
  if (obstacle !== '') lines.unshift(`${words.node.bad}: ${obstacle}`);
  if (unassigned > 0 && losses.length === 0)
    lines.push(`N+1 not met: ${count(unassigned, 'address has', 'addresses have')} no node now`);
  if (pending > 0) lines.push(`${count(pending, 'loss', 'losses')} not computed within 2 s`);
  return lines.map((text) => ({ topic: 'HEADROOM', text, state: isMet ? 'fine' : 'warning' }));
}

const words = {
  node: { good: 'N+1 ok', bad: 'N+1 not met' },
  zone: { good: 'any one zone can be lost', bad: 'not every zone can be lost' },
} as const;

/** More names than this make the line too long. */
const MAX_NAMES = 2;

/** `losing worker-1 or worker-2 leaves up to 2 addresses without a node`. The worst comes first. */
function lossText(own: readonly Loss[]): string {
  const names = own.slice(0, MAX_NAMES).map(({ lost }) => lost.slice(lost.indexOf('/') + 1));
  const others = own.length - names.length;
  const which = others === 0 ? names.join(' or ') : `${names.join(', ')} or ${others} more`;
  const numbers = own.map(({ unassigned }) => unassigned.length);
  const most = Math.max(...numbers);
  const upTo = numbers.every((number) => number === most) ? '' : 'up to ';
  return `losing ${which} leaves ${upTo}${count(most, 'address', 'addresses')} without a node`;
}

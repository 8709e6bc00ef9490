/** What a snapshot that lacks the EgressIPs without a problem (ADR 73) may hide. */
import type { StoredEvent } from '../../core/events/event.ts';
import type { Snapshot } from '../snapshot.ts';
import { outagesOf } from './addresses.ts';
import { inCausalOrder } from './order.ts';
import { Periods } from './periods.ts';

/** The nodes that have more addresses than the last of these statuses give them. */
export function unreadHosts(snapshot: Snapshot, statuses: readonly StoredEvent[]): string[] {
  if (!snapshot.unread) return [];
  const last = new Map<string, readonly { readonly node: string }[]>();
  for (const { event } of inCausalOrder(statuses))
    if (event.kind === 'EgressIPObserved') last.set(event.egressIP.name, event.egressIP.items);
  const known = Map.groupBy([...last.values()].flat(), ({ node }) => node);
  return [...snapshot.assigner.nodes.values()]
    .filter(({ name, load }) => load > (known.get(name)?.length ?? 0))
    .map(({ name }) => name);
}

/** When the last of these nodes returned from an outage; 0 = none had one. */
export function lastOutageMs(events: readonly StoredEvent[], nodes: readonly string[]): number {
  const periods = new Periods(inCausalOrder(events));
  const outages = nodes.flatMap((node) => outagesOf(periods, node));
  return outages.reduce((last, { untilMs }) => Math.max(last, untilMs), 0);
}

/** The decisions that take addresses from a node, which belong to the history of that node. */
import { Departures } from '../../analysis/incidents.ts';
import type { StoredEvent } from '../../core/events/event.ts';
import { moment } from '../../core/sentences.ts';
import { eventsOf } from '../shared/past-events.ts';
import { firstOf, type Readable, readLatest } from '../shared/read.ts';
import type { Terminal } from '../shared/terminal.ts';

/** Without `--since`, only about so many of the newest decisions are searched. */
const MAX_DECISIONS: number = 20_000;

/**
 * Returns a test for the decisions that take an address from the node, or give that address its
 * next one. It takes the events in order.
 */
export function leaving(node: string): (stored: StoredEvent) => boolean {
  const departures = new Departures();
  const withoutNode = new Set<string>();
  return ({ event }) => {
    const left = departures.in(event).filter(({ from }) => from === node);
    if (event.kind !== 'EgressIPDecided') return false;
    for (const { address } of left) withoutNode.add(`${event.uid} ${address}`);
    const placed = event.placements.filter(({ address }) =>
      withoutNode.delete(`${event.uid} ${address}`),
    );
    return left.length + placed.length > 0;
  };
}

export async function departuresFrom(
  log: Readable,
  node: string,
  askedMs: number | undefined,
  terminal: Terminal,
): Promise<readonly StoredEvent[]> {
  const { signal } = terminal;
  const sinceMs = askedMs ?? (await searchedSince(log, signal));
  if (askedMs === undefined && sinceMs !== undefined)
    terminal.err(
      `Addresses that left it before ${moment(sinceMs, terminal.nowMs())} are not listed. ` +
        'For those, add --since.\n',
    );
  const leaves = leaving(node);
  const found: StoredEvent[] = [];
  const extent = { streams: ['assigner'], filter: 'egressip.*', sinceMs } as const;
  for await (const stored of eventsOf(log, extent, signal)) if (leaves(stored)) found.push(stored);
  return found;
}

/** Undefined = the log has few enough decisions. */
async function searchedSince(log: Readable, signal: AbortSignal): Promise<number | undefined> {
  const latest = await readLatest(log, ['assigner'], signal, 'egressip.*');
  const after = (latest.at(-1)?.sequence ?? 0) - MAX_DECISIONS;
  return after > 0 ? (await firstOf(log, 'assigner', signal, after))?.atMs : undefined;
}

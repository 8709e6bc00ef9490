/** How far back the log goes. */
import type { Read } from '../../adapters/nats/history-reader.ts';
import { type ServiceName, serviceNames } from '../../core/events/event.ts';
import { firstOf, type Readable, readToEnd } from '../shared/read.ts';
import { SKEW_MS } from '../shared/time.ts';
import { eventsOf } from '../shared/past-events.ts';

/** Since when the log has all events; Infinity = its history is empty. */
export async function retainedSince(log: Readable, signal: AbortSignal): Promise<number> {
  return (await firstOf(log, 'history', signal))?.atMs ?? Infinity;
}

/** The oldest event of a component in the history. */
export async function firstCopyOf(
  log: Readable,
  writer: ServiceName,
  signal: AbortSignal,
): Promise<Read | undefined> {
  const oldest = { streams: ['history'], writer, from: 'all', isBrief: true } as const;
  for await (const read of readToEnd(log, oldest, signal)) if (read.stream === writer) return read;
  return undefined;
}

/** A sentence if the time is before that, else ''. */
export function beforeRetained(atMs: number, retainedMs: number): string {
  if (atMs >= retainedMs || retainedMs === Infinity) return '';
  const [at, since] = [atMs, retainedMs].map((ms) => new Date(ms).toISOString());
  return `${at} is before what the log retains: it has all events only since ${since}.`;
}

/**
 * Each event once, and those of one subject in order. It begins with what only the streams still
 * have: the last events of objects that have not changed for as long as the history goes back.
 */
export async function* everyEvent(
  log: Readable,
  filter: string | undefined,
  retainedMs: number,
  signal: AbortSignal,
  streams: readonly ServiceName[] = serviceNames,
): AsyncGenerator<Read> {
  const last = new Map<string, number>();
  const firsts = new Map<ServiceName, number>();
  const firstCopy = async (stream: ServiceName): Promise<number> => {
    const sequence = firsts.get(stream) ?? (await firstCopyOf(log, stream, signal))?.sequence ?? 0;
    firsts.set(stream, sequence);
    return sequence;
  };
  const old = { streams, from: 'all', isBrief: true, ...(filter && { filter }) } as const;
  for await (const read of readToEnd(log, old, signal)) {
    if (read.atMs > retainedMs + SKEW_MS) break;
    // The history may begin in the middle of a cycle, and a moment later for another stream.
    if (read.atMs >= retainedMs && read.sequence >= (await firstCopy(read.stream))) continue;
    last.set(read.subject, read.sequence);
    yield read;
  }
  const extent = { streams, filter, sinceMs: undefined };
  for await (const read of eventsOf(log, extent, signal))
    if (read.sequence > (last.get(read.subject) ?? 0)) yield read;
}

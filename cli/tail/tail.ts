/** `sluice tail`: prints events as they are written, one line each. */
import type { Read } from '../../adapters/nats/history-reader.ts';
import { serviceNames as order } from '../../core/events/event.ts';
import { eventsOf } from '../shared/past-events.ts';
import { firstOf, type Readable, readToEnd } from '../shared/read.ts';
import { type Terminal, writeJson, writeText } from '../shared/terminal.ts';
import { AddressEvents } from './address.ts';
import { type Filter, passes, streamsOf, subjectFilter } from './filter.ts';
import { Gaps } from './gaps.ts';
import { lineOf, recordOf } from './record.ts';

export interface TailAsk {
  readonly filter: Filter;
  /** In milliseconds since 1970; undefined = only new events. */
  readonly sinceMs: number | undefined;
  readonly follow: boolean;
  readonly output: 'text' | 'json';
  readonly cursorFile?: string | undefined;
}

/** Prints the log as it is now. Exit code 0. */
export async function tail(log: Readable, ask: TailAsk, terminal: Terminal): Promise<number> {
  const { filter, sinceMs } = ask;
  await reportExpired(log, sinceMs, terminal);
  const extent = { streams: streamsOf(filter), filter: subjectFilter(filter), sinceMs };
  const print = await printerOf(log, ask, terminal);
  // With a filter of the server, the sequences have gaps anyway.
  const gaps = extent.filter === undefined ? new Gaps(terminal) : undefined;
  const onRead = (read: Read): void => void gaps?.isNew(read, read.atMs);
  for await (const read of eventsOf(log, { ...extent, onRead }, terminal.signal))
    if (print(read)) await terminal.flush?.();
  return 0;
}

/** Without a log, this also fails sooner than a search. */
export async function reportExpired(
  log: Readable,
  sinceMs: number | undefined,
  { err, signal }: Terminal,
): Promise<void> {
  const first = await firstOf(log, 'history', signal);
  if (first === undefined || first.sequence === 1 || (sinceMs ?? Infinity) >= first.atMs) return;
  err(`sluice: the history has no event before ${new Date(first.atMs).toISOString()}\n`);
}

/** The printer takes the events in order, and returns whether it has printed this one. */
export async function printerOf(
  log: Readable,
  ask: TailAsk,
  terminal: Terminal,
): Promise<(read: Read) => boolean> {
  const addresses = await addressEventsOf(log, ask, terminal.signal);
  return (read) => {
    if (!passes(ask.filter, read, addresses?.passes(read))) return false;
    if (ask.output === 'json') writeJson(terminal, recordOf(read));
    else writeText(terminal, `${lineOf(read, terminal)}\n`);
    return true;
  };
}

/** A deletion names no address, so the events before the start are read, too. */
async function addressEventsOf(
  log: Readable,
  { filter, sinceMs, follow }: TailAsk,
  signal: AbortSignal,
): Promise<AddressEvents | undefined> {
  if (filter.addresses === undefined) return undefined;
  const events = new AddressEvents(filter.addresses);
  if (sinceMs === undefined && !follow) return events;
  const from = sinceMs === undefined ? 'last-per-subject' : 'all';
  for await (const read of readToEnd(log, { streams: order, filter: 'egressip.*', from }, signal)) {
    if (read.atMs >= (sinceMs ?? Infinity)) break;
    events.passes(read);
  }
  return events;
}

/** `sluice tail`: prints events as they are written, one line each. */
import type { Read } from '../../adapters/nats/history-reader.ts';
import type { StreamName } from '../../adapters/nats/streams.ts';
import {
  serviceNames as order,
  type ServiceName,
  type StoredEvent,
} from '../../core/events/event.ts';
import { topicOf } from '../../core/events/subject.ts';
import { printable, tailLine } from '../../core/sentences.ts';
import { firstOf, hasLog, type Readable, readToEnd } from '../shared/read.ts';
import { type Paint, paint, type Terminal, writeJson } from '../shared/terminal.ts';
import { SKEW_MS } from '../shared/time.ts';
import { AddressEvents } from './address.ts';
import { type Filter, passes, streamsOf, subjectFilter } from './filter.ts';

interface TailAsk {
  readonly filter: Filter;
  /** In milliseconds since 1970; undefined = only new events. */
  readonly sinceMs: number | undefined;
  readonly follow: boolean;
  readonly output: 'text' | 'json';
}

/** The part of the log to read. */
interface Extent {
  /** The history is always read for all services. */
  readonly streams: readonly StreamName[];
  /** A subject without the service; undefined = all. */
  readonly filter: string | undefined;
  readonly sinceMs: number | undefined;
  readonly follow: boolean;
}

/** How many events are held back to sort them. */
const WINDOW = 2_000;

const colours: Readonly<Record<ServiceName, Paint>> = {
  watcher: paint.cyan,
  assigner: paint.green,
  bgp: paint.magenta,
  'aws-sync': paint.blue,
  publisher: paint.yellow,
};

/** Runs until the end of the log, or with `follow` until Ctrl-C. Exit code 0. */
export async function tail(log: Readable, ask: TailAsk, terminal: Terminal): Promise<number> {
  if (ask.follow) void reportMissingLog(log, terminal);
  const { filter, sinceMs, follow } = ask;
  // Without a log, this fails sooner than a search.
  if (sinceMs !== undefined || !follow) await firstOf(log, 'history', terminal.signal);
  const extent = { streams: streamsOf(filter), filter: subjectFilter(filter), sinceMs, follow };
  const addresses = await addressEventsOf(log, ask, terminal.signal);
  for await (const stored of eventsOf(log, extent, terminal.signal)) {
    if (!passes(filter, stored, addresses?.passes(stored))) continue;
    if (ask.output === 'json') writeJson(terminal, recordOf(stored));
    else terminal.out(`${lineOf(stored, terminal)}\n`);
  }
  return 0;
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

/** Warns people who wait for events that there is no log. */
async function reportMissingLog(log: Readable, terminal: Terminal): Promise<void> {
  if (await hasLog(log, terminal.signal)) return;
  terminal.err('sluice: the event log is empty; check --prefix. Waiting for the first event\n');
}

/**
 * Past events come from the history. It is a little behind, so the newest events come from the
 * streams of the services.
 */
export async function* eventsOf(
  log: Readable,
  { streams, filter, sinceMs, follow }: Extent,
  signal: AbortSignal,
): AsyncGenerator<Read> {
  const filtered = filter === undefined ? {} : { filter };
  if (sinceMs === undefined && follow)
    return yield* log.read({ streams, ...filtered, from: 'new', follow }, signal);
  const start = sinceMs === undefined ? {} : { sinceMs };
  const known = new Map<ServiceName, StoredEvent>();
  const writer = streams.length === 1 ? order.find((one) => one === streams[0]) : undefined;
  const wanted = { ...filtered, ...start, ...(writer && { writer }) };
  const past = { streams: ['history' as const], ...wanted, from: 'all' as const };
  const isNew = (read: Read): boolean => read.sequence > (known.get(read.stream)?.sequence ?? 0);
  async function* newest(): AsyncGenerator<Read> {
    const live = { streams, ...filtered, ...laterStart(known, streams.length, sinceMs) };
    const after = Object.fromEntries(known.values().map((one) => [one.stream, one.sequence]));
    const coming = follow
      ? log.read({ ...live, from: 'all', follow }, signal)
      : readToEnd(log, { ...live, after, from: 'all' }, signal);
    for await (const read of coming) if (isNew(read)) yield read;
  }
  async function* untilNow(): AsyncGenerator<Read> {
    for await (const read of readToEnd(log, past, signal)) {
      if (isNew(read)) known.set(read.stream, read);
      yield read;
    }
    if (!follow) yield* newest();
  }
  yield* sorted(untilNow());
  if (follow) yield* newest();
}

/** The history mixes the streams: an event can come before its cause. */
async function* sorted(reads: AsyncIterable<Read>): AsyncGenerator<Read> {
  const waiting: Read[] = [];
  for await (const read of reads) {
    waiting.push(read);
    if (waiting.length < 2 * WINDOW) continue;
    yield* waiting.sort(byTime).splice(0, WINDOW);
  }
  yield* waiting.sort(byTime);
}

/** Events that the history does not have yet are newer than its last event of each service. */
function laterStart(
  known: ReadonlyMap<ServiceName, StoredEvent>,
  services: number,
  sinceMs: number | undefined,
): { readonly sinceMs?: number } {
  if (known.size < services) return sinceMs === undefined ? {} : { sinceMs };
  const last = Math.min(...[...known.values()].map(({ atMs }) => atMs));
  return { sinceMs: Math.max(0, last - SKEW_MS) };
}

export function lineOf(stored: StoredEvent, terminal: Terminal): string {
  const line = printable(tailLine(stored));
  return terminal.colours ? coloured(line, stored) : line;
}

/** For `-o json`. */
export function recordOf(stored: StoredEvent): object {
  const { stream, sequence, atMs, summary, causes, event } = stored;
  const { kind, name } = topicOf(event);
  const time = new Date(atMs).toISOString();
  const object = `${kind}/${name}`;
  return { time, stream, sequence, kind: event.kind, object, summary, causes, event };
}

/** The service in colour, the time and the causes dimmed. */
function coloured(line: string, { stream, causes }: StoredEvent): string {
  const at = line.indexOf(stream);
  const arrow = causes.length === 0 ? line.length : line.lastIndexOf('   ← ');
  const end = at + stream.length;
  const causesPart = line.slice(arrow);
  return [
    paint.dim(line.slice(0, at)),
    colours[stream](stream),
    line.slice(end, arrow),
    causesPart === '' ? '' : paint.dim(causesPart),
  ].join('');
}

/** Within a millisecond the services come in their order: observe, decide, write. */
function byTime(a: StoredEvent, b: StoredEvent): number {
  return (
    a.atMs - b.atMs || order.indexOf(a.stream) - order.indexOf(b.stream) || a.sequence - b.sequence
  );
}

/** `sluice history --at`: the state of an object at a given time, and why. */
import { contains, type Covered, gapsIn, type Span } from '../../analysis/coverage.ts';
import type { Read, ReadOptions } from '../../adapters/nats/history-reader.ts';
import { type Settings, Snapshot } from '../../analysis/snapshot.ts';
import { addressesOn } from '../../analysis/status.ts';
import { type ServiceName, serviceNames, type StoredEvent } from '../../core/events/event.ts';
import { topicOf } from '../../core/events/subject.ts';
import { moment } from '../../core/sentences.ts';
import { exit, Failure } from '../shared/failure.ts';
import type { Readable } from '../shared/read.ts';
import { table } from '../shared/table.ts';
import { type Terminal, writeJson, writeText } from '../shared/terminal.ts';
import { eventsOf } from '../shared/past-events.ts';
import { recordOf } from '../tail/record.ts';
import { why } from '../why/why.ts';
import { unknownText } from './address.ts';
import { beginningOf } from './beginning.ts';
import { everyEvent, retainedSince } from './retained.ts';
import { type Target, unknownObject } from './target.ts';
import { SKEW_MS } from '../shared/time.ts';

export interface HistoryAsk {
  readonly target: Target;
  /** In milliseconds since 1970; undefined = as far as the log goes back. */
  readonly sinceMs: number | undefined;
  /** The first time that is no longer asked about; absent = now. */
  readonly untilMs?: number | undefined;
  /** Shows the state at this time; undefined = shows all events. */
  readonly atMs: number | undefined;
  readonly output: 'text' | 'json';
  readonly settings: Settings;
  /** What archives cover; absent = the events are those of the log. */
  readonly covered?: readonly Covered[];
}

type Times = Pick<HistoryAsk, 'atMs' | 'sinceMs' | 'untilMs'>;

export const askedSpan = ({ atMs, sinceMs = -Infinity, untilMs = Infinity }: Times): Span =>
  atMs === undefined ? { fromMs: sinceMs, untilMs } : { fromMs: atMs, untilMs: atMs + 1 };

/** The facts of existing objects that `sluice why` can explain. */
const explained: ReadonlySet<string> = new Set([
  'EgressIPObserved',
  'BgpRoutingObserved',
  'ClaimObserved',
  'RangeObserved',
]);

/** Exit code 0. Throws Failure 1 when there was no event about the object by then. */
export async function historyAt(
  log: Readable,
  ask: HistoryAsk,
  atMs: number,
  terminal: Terminal,
): Promise<number> {
  const { kind, name, kinds } = ask.target;
  const past = await pastOf(log, atMs, terminal.signal);
  const last = past.last.filter(({ event }) => {
    const topic = topicOf(event);
    return kinds.includes(topic.kind) && topic.name === name;
  });
  const covered = ask.covered ?? [
    { fromMs: (await beginningOf(log, terminal.signal)).atMs, untilMs: Infinity },
  ];
  const gap = gapsIn(covered).find((span) => contains(span, atMs));
  const before = gap === undefined ? '' : unknownText(gap, atMs);
  if (last.length === 0) {
    const failure = await unknownObject(past, ask.target, terminal.signal);
    throw new Failure(
      exit.notFine,
      `${failure.message} ${before || `Searched until ${new Date(atMs).toISOString()}`}`,
    );
  }
  if (gap !== undefined) {
    // The other objects of that time are missing, so nothing follows from these events.
    terminal.err(`${before}\n`);
    const record = { ...recordAt(ask, atMs, last, '', undefined), unknown: ['state'] };
    if (ask.output === 'json') writeJson(terminal, record, 2);
    else writeText(terminal, textOf(`${kind}/${name}`, atMs, last, 'Its state is unknown.\n', []));
    return exit.fine;
  }
  const canExplain = last.some(({ event }) => explained.has(event.kind));
  const because = canExplain ? await whyAt(past, ask, atMs, terminal) : '';
  const hosted = kind === 'node' ? hostedBy(past, ask) : [];
  if (ask.output === 'json') writeJson(terminal, recordAt(ask, atMs, last, because, hosted), 2);
  else writeText(terminal, textOf(`${kind}/${name}`, atMs, last, because, hosted));
  return exit.fine;
}

/** What `sluice why` would have printed at that time. */
async function whyAt(
  past: Past,
  { target, output, settings }: HistoryAsk,
  atMs: number,
  terminal: Terminal,
): Promise<string> {
  const written: string[] = [];
  const out = (text: string): void => void written.push(text);
  const then = { ...terminal, out, columns: undefined, nowMs: () => atMs, warnings: [] };
  const { kind, name } = target;
  const ask = { target: `${kind}/${name}`, address: undefined, output, all: false, settings };
  await why(past, { ...ask, isPast: true }, then);
  return written.join('');
}

/** The addresses that the node hosted, each with its EgressIP. */
const hostedBy = (past: Past, { target, settings }: HistoryAsk): readonly string[] =>
  [...addressesOn(new Snapshot(settings, past.last), target.name)]
    .map(([address, egressIP]) => `${address} of ${egressIP}`)
    .sort();

function textOf(
  object: string,
  atMs: number,
  last: readonly StoredEvent[],
  because: string,
  hosted: readonly string[],
): string {
  const rows = last.map(({ stream, sequence, atMs: writtenMs, event, summary }) => {
    const { kind, name } = topicOf(event);
    return [moment(writtenMs, atMs), `${stream} ${sequence}`, `${kind}/${name}`, summary];
  });
  const hosts = hosted.length === 0 ? '' : `\nIt hosted ${hosted.join(', ')}.\n`;
  const head = `${object} at ${new Date(atMs).toISOString()}, from its latest events:\n`;
  const end = because === '' ? '' : `\n${because}`;
  return `${head}${table(['TIME', 'EVENT', 'OBJECT', 'WHAT'], rows)}${hosts}${end}`;
}

function recordAt(
  { target }: HistoryAsk,
  atMs: number,
  last: readonly StoredEvent[],
  because: string,
  hosted: readonly string[] | undefined,
): object {
  return {
    object: `${target.kind}/${target.name}`,
    at: new Date(atMs).toISOString(),
    events: last.map(recordOf),
    ...(target.kind === 'node' && { hosted }),
    ...(because !== '' && { why: JSON.parse(because) as unknown }),
  };
}

interface Past extends Readable {
  /** The last event on each subject by then, in order of time. */
  readonly last: readonly Read[];
}

/** The log as it was at `atMs`, for commands that do not follow it. */
export async function pastOf(log: Readable, atMs: number, signal: AbortSignal): Promise<Past> {
  const retainedMs = await retainedSince(log, signal);
  const subjects = new Map<string, Read>();
  for await (const read of everyEvent(log, undefined, retainedMs, signal)) {
    if (read.atMs > atMs + SKEW_MS) break;
    if (read.atMs > atMs) continue;
    const known = subjects.get(read.subject);
    if (known === undefined || known.sequence < read.sequence) subjects.set(read.subject, read);
  }
  const last = [...subjects.values()].sort((a, b) => a.atMs - b.atMs);
  return {
    // Waits for the past must also know the state of the link.
    ...log,
    last,
    read: (options, until) =>
      options.from === 'last-per-subject' && options.filter === undefined
        ? some(last, servicesOf(options))
        : eventsUntil(log, options, atMs, until),
  };
}

const servicesOf = ({ streams }: ReadOptions): readonly ServiceName[] =>
  streams.includes('history') ? serviceNames : serviceNames.filter((one) => streams.includes(one));

async function* some(
  reads: readonly Read[],
  streams: readonly ServiceName[],
): AsyncGenerator<Read> {
  for (const read of reads) if (streams.includes(read.stream)) yield read;
}

/** In order of time. */
async function* eventsUntil(
  log: Readable,
  options: ReadOptions,
  atMs: number,
  signal: AbortSignal,
): AsyncGenerator<Read> {
  const streams = servicesOf(options);
  const { filter, sinceMs } = options;
  for await (const read of eventsOf(log, { streams, filter, sinceMs }, signal)) {
    if (read.atMs > atMs + SKEW_MS) return;
    options.onProgress?.();
    if (read.atMs <= atMs && streams.includes(read.stream)) yield read;
  }
}

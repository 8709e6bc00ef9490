/**
 * The lines of an archive: events as `tail -o json` prints them, and a summary behind them. The
 * events marked `baseline` are the last ones of their objects from before the archive's time.
 */
import { z } from 'zod';
import { decode, encode } from '../../../adapters/nats/envelope.ts';
import type { Read } from '../../../adapters/nats/history-reader.ts';
import { isEgressIP } from '../../../analysis/why.ts';
import { type Covered, objectName } from '../../../analysis/coverage.ts';
import { sources, whyIgnored } from '../../../core/events/accept.ts';
import { serviceNames } from '../../../core/events/event.ts';
import { subjectOf } from '../../../core/events/subject.ts';
import { parseJson, property, textOf } from '../../../core/json.ts';

const MAX_DOUBTS = 100_000;

const time = z.int().min(0).max(8.64e15);

const summarySchema = z.object({
  archive: z.literal(1),
  fromMs: time,
  untilMs: time,
  first: z.int().min(1),
  last: z.int().min(0),
  baseline: z.int().min(0),
  doubts: z.array(z.object({ object: z.string(), fromMs: time, untilMs: time })).max(MAX_DOUBTS),
});

/** What the lines before it claim to have. */
export interface ArchiveSummary extends Covered {
  /** The version of the format. */
  readonly archive: 1;
  /** The sequences of the watcher's events in that time; `last` is lower if there were none. */
  readonly first: number;
  readonly last: number;
  /** How many events of the watcher the baseline has. */
  readonly baseline: number;
}

/** An event of which only the frame was checked. Most lines need no more. */
export interface EventLine extends Pick<Read, 'stream' | 'sequence' | 'atMs'> {
  readonly object: string;
  readonly isBaseline: boolean;
  readonly record: unknown;
}

/** The content of a line, or why it has none. */
export function parseLine(text: string): EventLine | ArchiveSummary | string {
  const record = parseJson(text);
  if (record === undefined) return 'it is damaged, or is not JSON';
  if (property(record, 'archive') !== undefined)
    return summarySchema.safeParse(record).data ?? 'this release cannot read this summary';
  const stream = serviceNames.find((name) => name === property(record, 'stream'));
  const sequence = Number(property(record, 'sequence'));
  const atMs = Date.parse(textOf(property(record, 'time')));
  const object = textOf(property(record, 'object'));
  if (stream === undefined || !Number.isSafeInteger(sequence) || !(atMs >= 0) || object === '')
    return 'it is not a Sluice event';
  const kind = textOf(property(record, 'event', 'kind'));
  if (kind !== 'TooLarge' && property(sources, kind) !== stream)
    return `this release knows no such event of ${stream}`;
  const isBaseline = property(record, 'baseline') === true;
  return { stream, sequence, atMs, object, isBaseline, record };
}

/** The event, after the same checks as one from the log; undefined = it is invalid. */
export function checkedEvent(line: EventLine): Read | undefined {
  const { stream, sequence, atMs, record } = line;
  try {
    const { event, causes, summary } = record as Read;
    const content = decode(encode({ event, causes, summary, atMs }));
    if (content === undefined || whyIgnored({ stream, ...content }) !== '') return undefined;
    if (objectName(content.event) !== line.object) return undefined;
    const id = textOf(property(record, 'id')) || undefined;
    return {
      ...content,
      id,
      stream,
      sequence,
      subject: subjectOf('sluice', stream, content.event),
    };
  } catch {
    // The encoder throws for a field of the wrong type.
    return undefined;
  }
}

/** Whether the facts of this object tell who had an address. */
export const isOfAddresses = (object: string): boolean =>
  isEgressIP(object) || /^namespace(labels|list)\//.test(object);

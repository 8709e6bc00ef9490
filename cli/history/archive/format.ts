/**
 * The lines of an archive: events as `tail -o json` prints them, and a summary behind them. The
 * events marked `baseline` are the last ones of their objects from before the archive's time.
 */
import { z } from 'zod';
import { decode, encode } from '../../../adapters/nats/envelope.ts';
import type { Read } from '../../../adapters/nats/history-reader.ts';
import { isAddress, isEgressIP } from '../../../analysis/why.ts';
import { type Covered, objectName, type Span } from '../../../analysis/coverage.ts';
import { sources, whyIgnored } from '../../../core/events/accept.ts';
import { serviceNames } from '../../../core/events/event.ts';
import { subjectOf } from '../../../core/events/subject.ts';
import { isObject, parseJson, property, textOf } from '../../../core/json.ts';

/** An event has at most 1 MB as protobuf. */
export const MAX_RECORD_LENGTH: number = 8 * 2 ** 20;
const MAX_DOUBTS = 100_000;

export const INVALID = 'its event is invalid: a field is missing, or has the wrong type';
/** It stands for the name of a baseline whose lines have none. */
export const UNNAMED = 'block ';

/** Sluice writes milliseconds and a zone. Any other time is that of a collector. */
const ownTime = /:\d\d(\.\d{1,3}0*)?(Z|[+-]\d\d:?\d\d)$/;

/** Some log systems return each number as a text. */
const integer = z.union([z.int(), z.string().regex(/^\d+$/).transform(Number)]);
const natural = integer.pipe(z.int().min(0));
const time = natural.pipe(z.int().max(8.64e15));

const summarySchema = z.object({
  archive: integer.pipe(z.literal(1)),
  fromMs: time,
  untilMs: time,
  first: integer.pipe(z.int().min(1)),
  last: natural,
  baseline: natural,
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
  /** The UID of an EgressIP that was observed, or ''. */
  readonly uid: string;
  /** The name of its baseline, or ''. */
  readonly baseline: string;
}

/** The field `baselineOf` ties a line to its summary, wherever a log system puts the two. */
export const baselineName = ({ fromMs, untilMs }: Span): string => `${fromMs}-${untilMs}`;

export const recordKeys: ReadonlySet<string> = new Set([
  'event',
  'object',
  'causes',
  'archive',
  'fromMs',
]);

/** Tells an event or a summary from what a log system puts around it, by `recordKeys`. */
export const isRecord = (has: (key: string) => boolean): boolean =>
  (has('event') && (has('object') || has('causes'))) || (has('archive') && has('fromMs'));

/** The depth is checked only for the events that are needed. */
export const parseRecord = (text: string): unknown => parseJson(text, Infinity);

/** The content of a record, or why it has none. */
export function contentOf(record: unknown): EventLine | ArchiveSummary | string {
  const event = property(record, 'event');
  if (event === undefined)
    return summarySchema.safeParse(record).data ?? 'this release cannot read this summary';
  if (typeof event === 'string' && property(sources, event) !== undefined)
    return 'it is the output of a component; only "tail -o json" has the content of an event';
  const kind = textOf(property(event, 'kind'));
  if (kind === '') return INVALID;
  const source = property(sources, kind);
  // Collectors of container logs have their own field `stream`.
  const stream = serviceOf(property(record, 'stream')) ?? serviceOf(source);
  if (stream === undefined || (kind !== 'TooLarge' && source !== stream))
    return `this release knows no such event of ${stream ?? 'any component'}`;
  const sequence = Number(property(record, 'sequence'));
  if (!Number.isSafeInteger(sequence) || sequence < 1) return replaced('sequence');
  const written = textOf(property(record, 'time'));
  const atMs = Date.parse(written);
  if (!(atMs >= 0) || !ownTime.test(written)) return replaced('time');
  const object = textOf(property(record, 'object'));
  if (object === '') return replaced('object');
  const egressIP = property(event, 'egressIP');
  if (kind === 'EgressIPObserved' && !hasAddressLists(egressIP)) return INVALID;
  const uid = textOf(property(egressIP, 'uid'));
  return { stream, sequence, atMs, object, uid, baseline: baselineOf(record) };
}

const serviceOf = (name: unknown): Read['stream'] | undefined =>
  serviceNames.find((one) => one === name);

const replaced = (field: string): string =>
  `its field "${field}" was removed or replaced; export the original line instead`;

function baselineOf(record: unknown): string {
  if (property(record, 'baseline') !== true) return '';
  const name = textOf(property(record, 'baselineOf'));
  return /^\d{1,16}-\d{1,16}$/.test(name) ? name : UNNAMED;
}

/** Some collectors drop an empty list, or turn it into an object. */
const isEmpty = (value: unknown): boolean =>
  value === undefined || (typeof value === 'object' && Object.keys(value ?? {}).length === 0);

/** An EgressIP whose lists have become texts would seem not to have the address. */
function hasAddressLists(egressIP: unknown): boolean {
  const isList = (key: string, type: string): boolean => {
    const list = property(egressIP, key);
    return Array.isArray(list) ? list.every((one) => typeof one === type) : isEmpty(list);
  };
  return isObject(egressIP) && isList('addresses', 'string') && isList('items', 'object');
}

/** The encoder converts most values of a wrong type, so its result is compared with its input. */
function hasTypesOf(given: unknown, decoded: unknown): boolean {
  if (given === undefined || given === null || decoded === undefined) return true;
  if (typeof decoded !== 'object' || decoded === null)
    return typeof given === typeof decoded || given === JSON.stringify(decoded);
  if (isEmpty(given)) return true;
  if (Array.isArray(decoded))
    return Array.isArray(given) && given.every((one, index) => hasTypesOf(one, decoded[index]));
  if (!isObject(given)) return false;
  return Object.keys(given).every((key) => hasTypesOf(given[key], property(decoded, key)));
}

/** Whether the event may list the address. Only IPv6 has several spellings. */
export function namesAddress(record: unknown, text: string, address: string): boolean {
  if (!address.includes(':')) return text.includes(`${address}"`);
  const hasIt = (value: unknown, depth: number): boolean => {
    if (typeof value === 'string') return isAddress(value, address);
    if (typeof value !== 'object' || value === null || depth === 0) return false;
    return Object.values(value).some((inner) => hasIt(inner, depth - 1));
  };
  return isEgressIP(textOf(property(record, 'object'))) && hasIt(property(record, 'event'), 4);
}

/** The event, after the same checks as one from the log; undefined = it is invalid. */
export function checkedEvent(line: EventLine, text: string): Read | undefined {
  const { stream, sequence, atMs } = line;
  const record = parseJson(text);
  try {
    const { event, causes, summary } = record as Read;
    const content = decode(encode({ event, causes, summary, atMs }));
    if (content === undefined || whyIgnored({ stream, ...content }) !== '') return undefined;
    if (objectName(content.event) !== line.object) return undefined;
    if (!hasTypesOf({ event, causes, summary }, content)) return undefined;
    const id = textOf(property(record, 'id')) || undefined;
    return {
      ...content,
      id,
      stream,
      sequence,
      subject: subjectOf('sluice', stream, content.event),
    };
  } catch {
    // The encoder throws for some fields of the wrong type.
    return undefined;
  }
}

/** Whether the facts of this object tell who had an address. */
export const isOfAddresses = (object: string): boolean =>
  isEgressIP(object) || /^namespace(labels|list)\//.test(object);

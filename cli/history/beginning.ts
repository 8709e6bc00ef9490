/** From when on the log has every fact, although its history and its streams drop old events. */
import type { Read } from '../../adapters/nats/history-reader.ts';
import { MAX_EVENTS_PER_SUBJECT } from '../../adapters/nats/stream-limits.ts';
import { type Doubt, objectName } from '../../analysis/coverage.ts';
import { firstOf, type Readable, readAt, readLatest, readToEnd } from '../shared/read.ts';
import { firstCopyOf } from './retained.ts';

/** A history that works has copied an event by then. */
const MAX_COPY_MS = 1_000;

export interface Beginning {
  /** Infinity = the log has no fact. */
  readonly atMs: number;
  /** The log has every event of the watcher from this one on. */
  readonly sequence: number;
  /** The watcher's stream began then, so nothing before it is missing. */
  readonly isStart: boolean;
}

export async function beginningOf(log: Readable, signal: AbortSignal): Promise<Beginning> {
  const first = await firstCopied(log, signal);
  const startAt = ({ atMs, sequence }: Read): Beginning => ({ atMs, sequence, isStart: true });
  if (first?.sequence === 1) return startAt(first);
  const oldest = await firstOf(log, 'watcher', signal);
  if (oldest === undefined) return { atMs: Infinity, sequence: Infinity, isStart: false };
  // A lost stream has taken along the facts that were current when the history begins.
  if (first !== undefined && oldest.sequence >= first.sequence) return startAt(oldest);
  // Nothing has happened between the event before the history and its first one.
  const earlier = first
    ? await readAt(log, [{ stream: 'watcher', sequence: first.sequence - 1 }], signal)
    : await readLatest(log, ['watcher'], signal);
  const before = earlier.at(-1);
  if (before !== undefined)
    return { atMs: before.atMs, sequence: before.sequence + 1, isStart: false };
  return { ...startAt(first ?? oldest), isStart: false };
}

/** The first fact of the history that no gap follows. */
async function firstCopied(log: Readable, signal: AbortSignal): Promise<Read | undefined> {
  const history = { streams: ['history'], writer: 'watcher' } as const;
  let first = await firstCopyOf(log, 'watcher', signal);
  if (first?.storedMs === undefined) return first;
  const copiedMs = first.storedMs;
  const origin = await firstOf(log, 'watcher', signal, first.sequence - 1);
  if (copiedMs - (origin?.storedMs ?? copiedMs) <= MAX_COPY_MS) return first;
  // This history has replaced a lost one, and began with what the streams still had.
  let expected = first.sequence;
  for await (const read of readToEnd(log, { ...history, from: 'all' }, signal)) {
    if (read.sequence !== expected) first = read;
    if (read.atMs > copiedMs) break;
    expected = read.sequence + 1;
  }
  return first;
}

/**
 * A stream keeps only the last events of an object. After so many changes, it no longer has the
 * state in which the object was at the beginning.
 */
export class BusyObjects {
  readonly #beginning: Beginning;
  readonly #objects = new Map<string, { readonly doubt: Doubt | undefined; events: number }>();

  constructor(beginning: Beginning) {
    this.#beginning = beginning;
  }

  /** Takes the facts of each object in order. */
  add({ event, atMs, sequence }: Read): void {
    if (this.#beginning.isStart) return;
    const object = objectName(event);
    const known = this.#objects.get(object);
    if (known !== undefined) {
      known.events++;
      return;
    }
    // The name may have belonged to an earlier object, so the time of creation says nothing.
    const doubt = { object, fromMs: this.#beginning.atMs, untilMs: atMs };
    const isDoubted = sequence >= this.#beginning.sequence;
    this.#objects.set(object, { doubt: isDoubted ? doubt : undefined, events: 1 });
  }

  get doubts(): readonly Doubt[] {
    const busy = [...this.#objects.values()].filter(
      ({ events }) => events >= MAX_EVENTS_PER_SUBJECT,
    );
    return busy.flatMap(({ doubt }) => doubt ?? []);
  }
}

/** Keeps of the events of archives only those that one question needs. */
import type { Read } from '../../../adapters/nats/history-reader.ts';
import { isAddress, isEgressIP } from '../../../analysis/why.ts';
import type { Observation } from '../../../analysis/coverage.ts';
import type { Cause, ServiceName } from '../../../core/events/event.ts';
import { property, textOf } from '../../../core/json.ts';
import { exit, Failure } from '../../shared/failure.ts';
import { byTime } from '../../shared/past-events.ts';
import { mentions } from '../../tail/address.ts';
import type { AddressEvidence } from '../address-on-log.ts';
import type { HistoryAsk } from '../at.ts';
import { type ArchiveSummary, checkedEvent, type EventLine, isOfAddresses } from './format.ts';
import { type Run, Runs } from './runs.ts';
import { LogCopy, MOST_EVENTS } from '../../shared/log-copy.ts';
import type { Readable } from '../../shared/read.ts';

/** What may be kept, by an estimate from the lengths of the lines. */
const MAX_KEPT_MIB = 256;
const SMALL_BYTES = 200;
/** A cause is found if fewer events of its component lie between it and its effect. */
const RECENT_EVENTS = 256;
const MAX_RECENT_LENGTH = 16_384;

interface Kept {
  readonly observation: Observation;
  /** Overlapping archives have a fact several times. */
  readonly runs: Run[];
}

const keyOf = ({ stream, sequence, atMs }: EventLine): string => `${stream} ${sequence} ${atMs}`;

export class Excerpt {
  readonly runs: Runs = new Runs();
  readonly #ask: HistoryAsk;
  readonly #objects: ReadonlySet<string>;
  readonly #facts = new Map<string, Kept>();
  readonly #events = new Map<string, Read>();
  readonly #causes = new Map<string, Read>();
  readonly #recent = new Map<ServiceName, (EventLine | undefined)[]>();
  /** The EgressIPs whose last fact did not have the address. Their next one may end nothing. */
  readonly #unrelated = new Map<string, { readonly run: Run; readonly uid: string }>();
  /** The subjects whose last event had the address. */
  readonly #related = new Set<string>();
  #bytes = 0;

  constructor(ask: HistoryAsk) {
    this.#ask = ask;
    this.#objects = new Set(ask.target.kinds.map((kind) => `${kind}/${ask.target.name}`));
  }

  /** Returns false for an invalid event. Throws Failure 64 beyond the limit. */
  add(line: EventLine, text: string): boolean {
    const isNeeded = this.#needs(line, text);
    const read = isNeeded ? checkedEvent(line) : undefined;
    if (isNeeded && read === undefined) return false;
    const run = line.stream === 'watcher' ? this.runs.add(line) : undefined;
    const bytes = 2 * text.length;
    const { address } = this.#ask.target;
    if (address !== undefined && run && isOfAddresses(line.object))
      this.#keepFact(line, run, read, bytes);
    if (read !== undefined) this.#keepEvent(line, read, bytes);
    const recent = this.#recent.get(line.stream) ?? [];
    recent[line.sequence % RECENT_EVENTS] = text.length > MAX_RECENT_LENGTH ? undefined : line;
    this.#recent.set(line.stream, recent);
    this.#checkSize();
    return true;
  }

  /** Returns whether the baseline before it was whole. */
  addSummary(summary: ArchiveSummary): boolean {
    this.#bytes += SMALL_BYTES * summary.doubts.length;
    this.#checkSize();
    return this.runs.summarize(summary);
  }

  #checkSize(): void {
    const bytes = this.#bytes + SMALL_BYTES * this.runs.size;
    const events = this.#events.size + this.#causes.size;
    if (bytes <= MAX_KEPT_MIB * 2 ** 20 && events <= MOST_EVENTS) return;
    const problem = `the answer needs more than ${MAX_KEPT_MIB} MiB or ${MOST_EVENTS} events`;
    throw new Failure(exit.usage, problem, 'Name fewer archives');
  }

  #needs({ stream, object, atMs, record }: EventLine, text: string): boolean {
    const { target, atMs: askedMs } = this.#ask;
    const { address } = target;
    if (address === undefined)
      return askedMs === undefined ? this.#objects.has(object) : atMs <= askedMs;
    if (!isEgressIP(object)) return isOfAddresses(object);
    if (this.#related.has(`${stream} ${object}`)) return true;
    if (!address.includes(':')) return text.includes(`"${address}"`);
    return hasAddress(property(record, 'event'), address);
  }

  #keepFact(line: EventLine, run: Run, read: Read | undefined, bytes: number): void {
    const { object, atMs, sequence, record } = line;
    const uid = textOf(property(record, 'event', 'egressIP', 'uid'));
    const before = this.#unrelated.get(object);
    if (read !== undefined) this.#unrelated.delete(object);
    else if (before?.run === run && before.uid === uid) return;
    else this.#unrelated.set(object, { run, uid });
    const known = this.#facts.get(keyOf(line));
    if (known !== undefined) {
      known.runs.push(run);
      this.#bytes += 8;
      return;
    }
    const observation = { object, uid, atMs, sequence, event: read?.event, knownUntilMs: atMs };
    this.#facts.set(keyOf(line), { observation, runs: [run] });
    this.#bytes += read === undefined ? 2 * SMALL_BYTES : bytes;
  }

  #keepEvent(line: EventLine, read: Read, bytes: number): void {
    const { target, atMs } = this.#ask;
    if (target.address !== undefined) {
      const subject = `${line.stream} ${line.object}`;
      if (mentions(read.event, target.address)) this.#related.add(subject);
      else if (!this.#related.delete(subject)) return;
      if (atMs !== undefined) return;
    }
    // The state at one time needs only the last event of each object.
    const key = atMs === undefined ? keyOf(line) : read.subject;
    const known = this.#events.get(key);
    if (known === undefined) this.#bytes += bytes;
    if (known === undefined || byTime(known, read) < 0) this.#events.set(key, read);
    if (atMs === undefined) for (const cause of read.causes) this.#keepCause(cause);
  }

  #keepCause({ stream, sequence }: Cause): void {
    const line = this.#recent.get(stream)?.[sequence % RECENT_EVENTS];
    if (line?.sequence !== sequence || this.#causes.has(keyOf(line))) return;
    const read = checkedEvent(line);
    if (read !== undefined) this.#causes.set(keyOf(line), read);
    this.#bytes += JSON.stringify(line.record).length;
  }

  /** Call it once, after the last line. */
  finish(): AddressEvidence & { readonly log: Readable } {
    const covered = this.runs.join();
    const observations = [...this.#facts.values()].map(({ observation, runs }) => ({
      ...observation,
      knownUntilMs: runs.reduce((most, run) => Math.max(most, run.untilMs), observation.atMs),
    }));
    const events = [...this.#events.values()];
    const causes = [...this.#causes].flatMap(([key, read]) => (this.#events.has(key) ? [] : read));
    const copy = new LogCopy();
    copy.load([...events, ...causes]);
    return { covered, observations, events, log: copy.at(Infinity) };
  }
}

/** Whether any text near the top of the value is the address, in any spelling. */
function hasAddress(value: unknown, address: string, depth: number = 4): boolean {
  if (typeof value === 'string') return isAddress(value, address);
  if (typeof value !== 'object' || value === null || depth === 0) return false;
  return Object.values(value).some((inner) => hasAddress(inner, address, depth - 1));
}

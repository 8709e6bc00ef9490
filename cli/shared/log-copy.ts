/** A copy of the event log in memory, which can be read as it was at any time. */
import type { Read } from '../../adapters/nats/history-reader.ts';
import { byTime } from './past-events.ts';
import type { Readable } from './read.ts';

/** An event takes one or two kilobytes. */
export const MAX_KEPT_EVENTS = 200_000;

export class LogCopy {
  #events: Read[] = [];
  readonly #known = new Set<string>();
  #forgottenMs = 0;

  /** In the order of time. */
  get events(): readonly Read[] {
    return this.#events;
  }

  /** Of the time until then, it has kept only the last event of each subject; 0 = it has all. */
  get forgottenMs(): number {
    return this.#forgottenMs;
  }

  /** Returns false for an event that it has. */
  add(read: Read): boolean {
    const key = keyOf(read);
    if (this.#known.has(key)) return false;
    this.#known.add(key);
    // Mostly it is the newest one.
    let at = this.#events.length;
    while (at > 0 && (this.#events[at - 1]?.atMs ?? 0) > read.atMs) at--;
    if (at === this.#events.length) this.#events.push(read);
    else this.#events.splice(at, 0, read);
    if (this.#events.length > MAX_KEPT_EVENTS) this.#forget();
    return true;
  }

  /** Adds many events at once. */
  load(reads: readonly Read[]): void {
    const added = reads.filter((read) => {
      const isNew = !this.#known.has(keyOf(read));
      if (isNew) this.#known.add(keyOf(read));
      return isNew;
    });
    this.#events = [...this.#events, ...added].sort(byTime);
    if (this.#events.length > MAX_KEPT_EVENTS) this.#forget();
  }

  /** All events until `atMs`. */
  until(atMs: number): readonly Read[] {
    let [low, high] = [0, this.#events.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#events[middle]?.atMs ?? 0) <= atMs) low = middle + 1;
      else high = middle;
    }
    return this.#events.slice(0, low);
  }

  /** The log as it was at that time, for commands that do not follow it. */
  at(atMs: number): Readable {
    const events = this.until(atMs);
    return {
      async *read({ streams, filter, sinceMs = 0, from, earlier }) {
        const named = earlier && new Set(earlier.subjects);
        const pattern = filter === undefined ? undefined : patternOf(filter);
        const isWanted = ({
          stream,
          subject,
          sequence,
          atMs: writtenMs,
          isUndated,
        }: Read): boolean =>
          sequence <= (earlier?.sequence ?? Infinity) &&
          named?.has(subject.split('.').slice(2).join('.')) !== false &&
          (from === 'last-per-subject' || !isUndated) &&
          (streams.includes('history') || streams.includes(stream)) &&
          writtenMs >= sinceMs &&
          pattern?.test(subject) !== false;
        const wanted = events.filter(isWanted);
        yield* from === 'last-per-subject' ? lastOfEach(wanted) : wanted;
      },
    };
  }

  /** Drops the older half, except what was the last event of its subject by then. */
  #forget(): void {
    const half = this.#events.length >> 1;
    this.#forgottenMs = this.#events[half - 1]?.atMs ?? 0;
    this.#events = [...lastOfEach(this.#events.slice(0, half)), ...this.#events.slice(half)];
    this.#known.clear();
    for (const read of this.#events) this.#known.add(keyOf(read));
  }
}

/** After a lost log, the sequences begin again. */
const keyOf = ({ id, stream, sequence, atMs }: Read): string =>
  id || `${stream} ${sequence} ${atMs}`;

/** The last event on each subject. */
export function lastOfEach(reads: readonly Read[]): readonly Read[] {
  const last = new Map<string, Read>();
  for (const read of reads) {
    const known = last.get(read.subject);
    if (known === undefined || known.sequence < read.sequence) last.set(read.subject, read);
  }
  return [...last.values()].sort(byTime);
}

/** The filter is a subject without prefix and component: `egressip.web`, `egressip.*`. */
function patternOf(filter: string): RegExp {
  const tokens = `*.*.${filter}`
    .split('.')
    .map((one) => (one === '*' || one === '>' ? '[^.]+' : one.replace(/\W/g, '\\$&')));
  return new RegExp(`^${tokens.join('\\.')}(\\.|$)`);
}

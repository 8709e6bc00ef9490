/** Checks every decision of a service: does it follow from the events that the service had read? */
import type { ServiceName, StoredEvent } from '../../core/events/event.ts';
import { count } from '../../core/sentences.ts';
import type { Service } from '../../core/service.ts';
import { type Encode, type Finding, findingOn } from './finding.ts';
import { Comparison, type Cursors } from './replay.ts';
import { cycleOf, positionsOf, StreamCursor } from './stream-cursor.ts';

export interface CheckedService {
  readonly service: ServiceName;
  readonly decisions: number;
  /** How many runs of the service wrote something. */
  readonly runs: number;
  /** Decisions that cannot be replayed: the events before them are not on the log. */
  readonly older: number;
  /** Decisions of a version with other rules: they are counted, and not judged. */
  readonly otherRules: number;
  /** The first decision that was compared. */
  readonly from: StoredEvent | undefined;
}

export class DecisionCheck<State, Input, Action> {
  readonly #name: ServiceName;
  readonly #own: StreamCursor;
  readonly #cursors: Cursors;
  readonly #comparison: Comparison<State, Input, Action>;
  /** Events of the service that wait for the events that it had read before. */
  readonly #waiting: { readonly stored: StoredEvent; readonly missing: number }[] = [];
  readonly #gaps: Finding[] = [];
  /** The cycle of the last event before the replay begins. */
  #lastCycle = '';
  #decisions = 0;
  #older = 0;
  #otherRules = 0;
  #from: StoredEvent | undefined = undefined;

  constructor(service: Service<State, Input, Action>, encode: Encode) {
    this.#name = service.name;
    this.#own = new StreamCursor(service.name);
    const others = service.subscribes.filter((stream) => stream !== service.name);
    const cursors = [this.#own, ...others.map((stream) => new StreamCursor(stream))];
    this.#cursors = new Map(cursors.map((cursor) => [cursor.stream, cursor]));
    this.#comparison = new Comparison(service, this.#cursors, encode);
  }

  get result(): CheckedService {
    const { runs } = this.#comparison;
    const [decisions, older, from] = [this.#decisions, this.#older, this.#from];
    return { service: this.#name, decisions, runs, older, otherRules: this.#otherRules, from };
  }

  get findings(): readonly Finding[] {
    return [...this.#gaps, ...this.#comparison.findings];
  }

  /** Takes the last events on each subject from before the replay begins, in order. */
  begin(stored: StoredEvent): void {
    this.#cursors.get(stored.stream)?.begin(stored);
    if (stored.stream === this.#name) this.#lastCycle = cycleOf(stored);
  }

  /** Takes the events of the log, those of each stream in order. */
  add(stored: StoredEvent): void {
    const cursor = this.#cursors.get(stored.stream);
    if (cursor === undefined || stored.sequence <= cursor.read) return;
    const missing = cursor.add(stored);
    const events = `${count(missing, 'event')} of the ${stored.stream}`;
    if (missing > 0)
      this.#gaps.push(findingOn('gap', stored, `${events} before it are missing from the log`));
    if (cursor === this.#own) this.#waiting.push({ stored, missing });
    while (this.#waiting[0] !== undefined && this.#unreadBasis(this.#waiting[0].stored) === '')
      this.#next();
  }

  /**
   * To be called at the end of the log: events that still wait are compared without their basis.
   */
  end(): void {
    for (; this.#waiting[0] !== undefined; this.#next()) {
      const { stored } = this.#waiting[0];
      const basis = this.#unreadBasis(stored);
      const what = `it is based on ${basis}, which is missing from the log`;
      if (basis !== '') this.#gaps.push(findingOn('gap', stored, what));
    }
  }

  /** `watcher 17`: an event that the service had read and that was not found yet; '' = none. */
  #unreadBasis(stored: StoredEvent): string {
    const unread = positionsOf(stored)
      .entries()
      .find(([stream, to]) => to > (this.#cursors.get(stream)?.read ?? 0));
    return unread?.join(' ') ?? '';
  }

  #next(): void {
    const next = this.#waiting.shift();
    if (next === undefined) return;
    const { stored, missing } = next;
    if (stored.rules !== undefined) this.#pass(stored);
    else if (this.#isOlder(stored)) this.#older++;
    else if (stored.positions === undefined)
      this.#comparison.refuse(stored, 'it does not name the events that it is based on');
    else {
      this.#from ??= stored;
      this.#decisions++;
      this.#comparison.compare(stored, stored.positions, missing);
    }
    this.#own.advance(stored.sequence);
  }

  /** The cursors move on, or they would keep every event up to the upgrade. */
  #pass(stored: StoredEvent): void {
    this.#otherRules++;
    for (const [stream, to] of positionsOf(stored)) this.#cursors.get(stream)?.advance(to);
  }

  #isOlder(stored: StoredEvent): boolean {
    if (this.#from !== undefined) return false;
    if (stored.positions === undefined || cycleOf(stored) === this.#lastCycle) return true;
    return !this.#comparison.isAhead(positionsOf(stored));
  }
}

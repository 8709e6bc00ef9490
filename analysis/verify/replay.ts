/** Runs a service again on the events that it had read, and compares its decisions with the log. */
import { datedBy } from '../../core/clock-skew.ts';
import type {
  Cause,
  EmptyCycle,
  NewEvent,
  ServiceName,
  StoredEvent,
} from '../../core/events/event.ts';
import { EVENTS_PER_PART, type Service } from '../../core/service.ts';
import {
  type Encode,
  type Finding,
  type FindingKind,
  findingOn,
  isSame,
  objectOf,
} from './finding.ts';
import {
  cycleOf,
  type Positions,
  positionsOf,
  type StreamCursor,
  withSequences,
} from './stream-cursor.ts';

export type Cursors = ReadonlyMap<ServiceName, StreamCursor>;

/** One run of a service, from its start to its end. */
class Replay<State, Input, Action> {
  readonly #service: Service<State, Input, Action>;
  readonly #cursors: Cursors;
  readonly #state: State;
  /** What the last cycle decided and was not found on the log yet. */
  readonly unsent: NewEvent[] = [];

  /**
   * Starts with what the service read from the log at that point: nothing from streams that had
   * been lost and had no new event yet. `ownIsNew` = that was the case for its own stream.
   */
  constructor(
    service: Service<State, Input, Action>,
    cursors: Cursors,
    start: Positions,
    ownIsNew: boolean,
    startMs: number,
  ) {
    this.#service = service;
    this.#cursors = cursors;
    this.#state = service.initialState();
    for (const [stream, sequence] of start) cursors.get(stream)?.advance(sequence);
    for (const stream of service.subscribes) {
      const isEmpty = stream === service.name ? ownIsNew : start.get(stream) === 0;
      if (isEmpty) continue;
      for (const stored of cursors.get(stream)?.latest() ?? [])
        service.apply(this.#state, datedBy(stored, startMs));
    }
  }

  /** Runs one cycle, or the part of a long one that was written together. */
  decide(positions: Positions, atMs: number): void {
    for (const [stream, sequence] of positions)
      this.#cursors
        .get(stream)
        ?.advance(sequence, (stored) => this.#service.apply(this.#state, datedBy(stored, atMs)));
    this.#service.advanceTime(this.#state, atMs);
    for (let more = true; more && this.unsent.length < EVENTS_PER_PART;) {
      const output = this.#service.decide(this.#state);
      this.unsent.push(...output.events);
      more = output.more;
    }
  }

  /** The first unsent event was found on the log: the service reads it there. */
  confirm({ stream, sequence, atMs }: StoredEvent): void {
    const event = this.unsent.shift();
    if (event !== undefined) this.#service.apply(this.#state, { ...event, stream, sequence, atMs });
  }
}

export class Comparison<State, Input, Action> {
  readonly findings: Finding[] = [];
  /** How many runs of the service wrote something. */
  runs = 0;
  readonly #service: Service<State, Input, Action>;
  readonly #cursors: Cursors;
  readonly #encode: Encode;
  #replay: Replay<State, Input, Action> | undefined = undefined;
  /** The last event of the service before its run started; distinguishes runs. */
  #start = -1;
  #cycle = '';
  /** The run is replayed from its start, so that everything it knew is known. */
  #isSure = true;

  constructor(service: Service<State, Input, Action>, cursors: Cursors, encode: Encode) {
    this.#service = service;
    this.#cursors = cursors;
    this.#encode = encode;
  }

  /** Compares the next event; `missing` = so many before it are not on the log. */
  compare(stored: StoredEvent, positions: readonly Cause[], missing: number): void {
    const unread = stored.causes.find((cause) => !wasRead(cause, positions, stored));
    if (unread !== undefined)
      this.refuse(stored, `its cause ${unread.stream} ${unread.sequence} had not been read yet`);
    const replay = this.#follow(stored, missing);
    this.#skipMissing(replay.unsent, stored, missing);
    const [first] = replay.unsent;
    if (first !== undefined && objectOf(first.event) === objectOf(stored.event)) {
      if (!isSame(first, stored, this.#encode))
        this.#report('changed', stored, describeChange(stored.summary, first.summary));
      return replay.confirm(stored);
    }
    this.refuse(stored, 'the rules lead to no such decision from the events read by then');
    this.#replay = undefined;
  }

  refuse(stored: StoredEvent, what: string): void {
    this.#report('unexplained', stored, `says "${stored.summary}"; ${what}`);
  }

  /**
   * False if the cursors have passed this cycle already: a replay can begin in the middle of a run.
   */
  isAhead(positions: Positions): boolean {
    const positionOf = (stream: ServiceName): number => this.#cursors.get(stream)?.position ?? 0;
    return positions
      .entries()
      .every(([stream, to]) => stream === this.#service.name || to >= positionOf(stream));
  }

  #report(kind: FindingKind, stored: StoredEvent, what: string): void {
    this.findings.push(findingOn(this.#isSure ? kind : 'unsure', stored, what));
  }

  /** The replay of the run that wrote this event, after the cycle that decided it. */
  #follow(stored: StoredEvent, missing: number): Replay<State, Input, Action> {
    const start = positionsOf(stored).get(this.#service.name) ?? 0;
    const ownIsNew = this.#cursors.get(this.#service.name)?.isBeginning(stored.sequence) === true;
    const isSameRun = start === this.#start && missing === 0 && !ownIsNew;
    const replay = isSameRun ? this.#replay : undefined;
    if (replay === undefined) return this.#begin(stored, start, ownIsNew);
    if (replay.unsent.length > 0 && cycleOf(stored) === this.#cycle) return replay;
    this.#decide(replay, stored);
    return replay;
  }

  #begin(stored: StoredEvent, start: number, ownIsNew: boolean): Replay<State, Input, Action> {
    if (start !== this.#start || ownIsNew) {
      this.runs++;
      // The beginning of the first run may be lost: then events are missing before this one.
      const isFirstEvent: boolean = start === stored.sequence - 1 || stored.sequence === 1;
      const hasFirstCycle: boolean = this.#repeatableCycles(stored)[0] === stored.emptyCycles?.[0];
      this.#isSure = this.runs > 1 || (isFirstEvent && hasFirstCycle);
    }
    this.#start = start;
    const [first] = this.#repeatableCycles(stored);
    const from = this.#startOf(stored, first);
    const replay = new Replay(this.#service, this.#cursors, from, ownIsNew, (first ?? stored).atMs);
    this.#replay = replay;
    this.#decide(replay, stored);
    return replay;
  }

  /** Up to there, the service had read only the last event of each subject. */
  #startOf(stored: StoredEvent, first: EmptyCycle | undefined): Positions {
    const positions = positionsOf(stored);
    const start = stored.startPositions && withSequences(positions, stored.startPositions);
    if (start !== undefined && (this.runs > 1 || this.isAhead(start))) return start;
    return first === undefined ? positions : withSequences(positions, first.positions);
  }

  #decide(replay: Replay<State, Input, Action>, stored: StoredEvent): void {
    this.#cycle = cycleOf(stored);
    const positions = positionsOf(stored);
    for (const { atMs, positions: sequences } of this.#repeatableCycles(stored)) {
      this.#reportUnsent(replay, stored);
      replay.decide(withSequences(positions, sequences), atMs);
    }
    this.#reportUnsent(replay, stored);
    replay.decide(positions, stored.atMs);
  }

  /** The empty cycles before an event, without those from before the replay begins. */
  #repeatableCycles(stored: StoredEvent): readonly EmptyCycle[] {
    const cycles: readonly EmptyCycle[] = stored.emptyCycles ?? [];
    if (this.runs > 1) return cycles;
    const streams: Positions = positionsOf(stored);
    return cycles.filter(({ positions }) => this.isAhead(withSequences(streams, positions)));
  }

  /** A service that goes on has written everything that it decided before. */
  #reportUnsent(replay: Replay<State, Input, Action>, before: StoredEvent): void {
    for (const { event, summary } of replay.unsent.splice(0)) {
      const object = objectOf(event);
      const what = `the rules lead to "${summary}" for ${object}, but that event is missing`;
      this.#report('missing', before, what);
    }
  }

  /** Drops decisions whose events are known to be missing from the log. */
  #skipMissing(unsent: NewEvent[], stored: StoredEvent, missing: number): void {
    const at = unsent.findIndex((event) => isSame(event, stored, this.#encode));
    if (at > 0 && at <= missing) unsent.splice(0, at);
  }
}

/** A service knows its own events as soon as it writes them. */
function wasRead(
  cause: Cause,
  positions: readonly Cause[],
  { stream, sequence }: StoredEvent,
): boolean {
  if (cause.stream === stream) return cause.sequence < sequence;
  return positions.some((read) => read.stream === cause.stream && cause.sequence <= read.sequence);
}

function describeChange(summary: string, replayed: string): string {
  if (summary === replayed) return `its data differ from what the rules lead to ("${summary}")`;
  return `says "${summary}"; the rules lead to "${replayed}"`;
}

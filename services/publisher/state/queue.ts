/** The work queue. Each item has a class, which limits the requests in flight, and a due time. */
import { Timers } from '../../../core/collections/timers.ts';
import type { EventSubject } from './event-subject.ts';
import type { Target, WriteClass } from './target.ts';

/** What waits in each class. */
type Items = Readonly<Record<WriteClass | 'read', Target>> & { readonly record: EventSubject };

export type WorkClass = keyof Items;

export type Work = { [C in WorkClass]: { readonly class: C; readonly item: Items[C] } }[WorkClass];

interface Limit {
  /** How many of the class may be in flight. */
  readonly most: number;
  /** They count against `WRITES`, too. */
  readonly isShared?: boolean;
  /** A slow one leaves its place to others. */
  readonly yields?: boolean;
  /** It begins none while so many that yield are in flight, with or without a place. */
  readonly ceiling?: number;
}

/** Enough to keep an API server busy, not to flood it. */
const WRITES = 16;
/** With those that have left their places. */
const WRITES_WITH_SLOW = 1_024;
/** About half of the requests that a default API server serves at once for ServiceAccounts. */
const FAIR_SHARE = 128;

/** In the order of their priority. */
const limits: Readonly<Record<WorkClass, Limit>> = {
  routing: { most: WRITES, isShared: true, yields: true },
  /** Their conditions report on the class before. */
  routingStatus: { most: WRITES, isShared: true, yields: true },
  /** The last write failed. Nothing else waits behind these, however many and slow they are. */
  retry: { most: 8 },
  move: { most: WRITES, isShared: true, yields: true },
  /** Moves of objects whose last write was slow, the least slow first, in places of their own. */
  slow: { most: WRITES, yields: true, ceiling: FAIR_SHARE },
  /** First statuses: no traffic depends on them yet, and moves must not wait for them. */
  first: { most: 6, isShared: true, yields: true },
  cloud: { most: 12, yields: true },
  /** Kubernetes Events. */
  record: { most: 4 },
  /** Written, and not yet observed. */
  read: { most: 4 },
};

type Item = Items[WorkClass];

interface Lane extends Limit {
  /** Longest waiting first. */
  readonly due: Set<Item>;
  readonly later: Timers<Item>;
  /** When each request began, in that order. */
  readonly inFlight: Map<Item, number>;
}

const classes = Object.keys(limits) as readonly WorkClass[];

export class WorkQueue {
  readonly #lanes = Object.fromEntries(
    classes.map((name): [WorkClass, Lane] => [
      name,
      { ...limits[name], due: new Set(), later: new Timers(), inFlight: new Map() },
    ]),
  ) as Readonly<Record<WorkClass, Lane>>;
  readonly #all = Object.values(this.#lanes);
  /** Writes in flight that have left their places. */
  readonly #slow = new Set<Item>();
  /** Until then, each slow write also adds a place. */
  #widenedMs = 0;
  #isSlowSorted = true;
  #wakeMs = Infinity;
  #nowMs = 0;

  /** When the next item is due; Infinity = none is. */
  get nextMs(): number {
    return this.#all.reduce((least, { later }) => Math.min(least, later.nextMs), this.#wakeMs);
  }

  /** How many of the writes that share `WRITES` are in flight. */
  get writing(): number {
    return this.#all.reduce((sum, lane) => sum + (lane.isShared ? lane.inFlight.size : 0), 0);
  }

  /** Without a time, it is due now. A time replaces the one that the item had in this class. */
  add<C extends WorkClass>(name: C, item: Items[C], dueMs = 0): void {
    if (name === 'slow') this.#isSlowSorted = false;
    if (dueMs === 0) this.#lanes[name].due.add(item);
    else this.#lanes[name].later.set(item, dueMs);
  }

  /** Whether it waits in the class, now or for a time. */
  has<C extends WorkClass>(name: C, item: Items[C]): boolean {
    const { due, later } = this.#lanes[name];
    return due.has(item) || later.timeOf(item) !== Infinity;
  }

  /** The service decides again at that time, whatever is in the queue. */
  wakeBy(atMs: number): void {
    this.#wakeMs = Math.min(this.#wakeMs, atMs);
  }

  /** With `isPutBack`, no time means anything: everything is due now. */
  advance(nowMs: number, isPutBack = false): void {
    const dueMs = isPutBack ? Infinity : nowMs;
    this.#nowMs = nowMs;
    if (isPutBack) this.#widenedMs = 0;
    if (this.#wakeMs <= dueMs) this.#wakeMs = Infinity;
    for (const { due, later } of this.#all)
      if (later.nextMs <= dueMs) for (const item of later.due(dueMs)) due.add(item);
  }

  /** Removes the next item that is due, of the first class that has a place and is open. */
  take(isOpen: (name: WorkClass) => boolean): Work | undefined {
    for (const name of classes) {
      const lane = this.#lanes[name];
      if (lane.due.size === 0 || !this.#hasPlace(lane) || !isOpen(name)) continue;
      if (name === 'slow') this.#sortSlow();
      const [item] = lane.due;
      lane.due.delete(item as Item);
      return { class: name, item } as Work;
    }
    return undefined;
  }

  /** Its requests are sent: it has a place until `end`. */
  begin(work: Work): void {
    this.#lanes[work.class].inFlight.set(work.item, this.#nowMs);
  }

  end<C extends WorkClass>(name: C, item: Items[C]): void {
    if (!this.#lanes[name].inFlight.delete(item) && limits[name].yields) this.#slow.delete(item);
  }

  /** The oldest write that has a place, if other writes wait for one. */
  get oldestInTheWay(): { readonly target: Target; readonly begunMs: number } | undefined {
    const waits = ({ yields, due, ceiling = Infinity }: Lane): boolean =>
      yields === true && due.size > 0 && this.#yielding < ceiling;
    if (!this.#all.some(waits)) return undefined;
    let oldest: { readonly target: Target; readonly begunMs: number } | undefined;
    for (const { yields, inFlight } of this.#all) {
      const [first] = yields ? inFlight : [];
      if (first !== undefined && first[1] < (oldest?.begunMs ?? Infinity))
        oldest = { target: first[0] as Target, begunMs: first[1] };
    }
    return oldest;
  }

  /**
   * The writes that began by `begunMs` leave their places. Until `untilMs`, each slow write also
   * adds one: their number doubles with each call, so a write behind n slow ones waits log n calls.
   * The first call makes room for `FAIR_SHARE` at once, as each costs a pause and a read.
   */
  vacate(begunMs: number, untilMs: number): void {
    for (const { yields, inFlight } of this.#all)
      for (const [item, atMs] of yields ? inFlight : []) {
        if (atMs > begunMs) break;
        inFlight.delete(item);
        this.#slow.add(item);
        this.#widenedMs = untilMs;
      }
  }

  /** A healthy object may have been slow, too, while the server was busy with the others. */
  #sortSlow(): void {
    if (this.#isSlowSorted) return;
    this.#isSlowSorted = true;
    const { due } = this.#lanes.slow;
    const sorted = ([...due] as Target[]).toSorted((a, b) => a.writes.tookMs - b.writes.tookMs);
    due.clear();
    for (const target of sorted) due.add(target);
  }

  /** How many writes of the classes that yield are in flight, with or without a place. */
  get #yielding(): number {
    const count = (sum: number, { yields, inFlight }: Lane): number =>
      sum + (yields ? inFlight.size : 0);
    return this.#all.reduce(count, this.#slow.size);
  }

  #hasPlace({ most, isShared, yields, ceiling = WRITES_WITH_SLOW, inFlight }: Lane): boolean {
    if (!yields) return inFlight.size < most;
    if (this.#yielding >= ceiling) return false;
    const slow = this.#slow.size;
    const isWidened = slow > 0 && this.#nowMs < this.#widenedMs;
    const added = isWidened ? Math.max(slow, FAIR_SHARE - WRITES - slow) : 0;
    return inFlight.size < most + added && (!isShared || this.writing < WRITES + added);
  }
}

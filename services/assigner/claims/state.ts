/** What the assigner knows of ranges and claims, and what it has to look at again. */
import { canonicalAddress } from '../../../core/address.ts';
import { Heap } from '../../../core/collections/heap.ts';
import { MultiMap } from '../../../core/collections/multimap.ts';
import { Timers } from '../../../core/collections/timers.ts';
import type {
  Allocation,
  Claim,
  ClaimDecided,
  Hold,
  Range,
  RangeDecided,
  Tenant,
} from '../../../core/events/claims.ts';
import type { Cause } from '../../../core/events/event.ts';
import type { EgressIP } from '../../../core/events/fact.ts';
import type { Block } from './blocks.ts';
import { type GroupLayout, Layout } from './layout.ts';
import type { Rivals } from './rivals.ts';

/** The tenant of an EgressIP that an administrator has made. */
export const NOBODY: Tenant = { claim: '', namespaceUid: '' };

/** `refused` = by the cloud, so it is skipped. */
export const tenancyStates = ['held', 'used', 'refused'] as const;

/** Who has or had an address. `sinceMs` is 0 unless it is held. */
export interface Tenancy extends Hold, Tenant {
  readonly state: (typeof tenancyStates)[number];
  readonly range: string;
}

/** A claim, or what is left of one. */
export interface Entry {
  readonly key: string;
  observed?: Claim | undefined;
  egressIP?: EgressIP | undefined;
  decided?: ClaimDecided | undefined;
  /** The event that leads to its next decision. */
  cause?: Cause | undefined;
  /** As it stands in `Claims.allocated`. */
  addresses: readonly string[];
  /** As it stands in `Claims.asked`. */
  asked: readonly string[];
  /** The nodes that its EgressIP will need, as it stands in `Claims.expected`. */
  nodes: readonly string[];
}

export const addressesIn = (egressIP: EgressIP | undefined): readonly string[] =>
  egressIP?.addresses.map(canonicalAddress) ?? [];

export type Release = Pick<Allocation, 'range' | 'addresses'>;

/** A range, or the holds that are left of one. */
export interface RangeEntry {
  observed?: Range | undefined;
  decided?: RangeDecided | undefined;
  cause?: Cause | undefined;
}

interface Turn {
  readonly entry: Entry;
  readonly rank: number;
}

/** For so many claims, the decisions on ranges are one second further apart. */
const CLAIMS_PER_SECOND = 2_000;
/** How long the start of such a period lasts; a busy assigner is late. */
const START_MS = 300;

/** Later than any creation. */
const LATE_MS = 2 ** 52;

/** Deleted claims come first, then those that ask for addresses; of each, the oldest. */
function rankOf({ observed }: Entry): number {
  if (observed === undefined) return 0;
  const { addresses, receipt, createdMs } = observed;
  return addresses.length + (receipt?.addresses.length ?? 0) > 0 ? createdMs : LATE_MS + createdMs;
}

/** What the nodes offer to a range. */
export interface Hosts {
  /** How many nodes it selects, whether they work or not. */
  readonly size: number;
  /** The networks of the nodes that it selects, each with those that work, by name. */
  readonly networks: readonly (Block & { readonly nodes: readonly string[] })[];
  /** The addresses of all these networks, and of those with a node that works. */
  readonly reachable: readonly Block[];
  readonly working: readonly Block[];
  /** Addresses at the ends of these networks that no host may have. */
  readonly reserved: ReadonlySet<string>;
}

export class Claims {
  /** All ranges, claims and EgressIPs are known. */
  listed = false;
  readonly ranges = new Map<string, RangeEntry>();
  readonly entries = new Map<string, Entry>();
  readonly byNamespace = new MultiMap<Entry>();
  /** By namespace: the claims that have addresses or wait for some, and so count for its limit. */
  readonly seated = new MultiMap<Entry>();
  /** Address → the claims whose decision or status has it. */
  readonly allocated = new MultiMap<Entry>();
  /** Address → the waiting claims that ask for it. */
  readonly asked = new MultiMap<Entry>();
  /** Those that wait for an address or a node. */
  readonly waiting = new Set<Entry>();
  /** Those that give up these addresses, once their holds are recorded. */
  readonly releasing = new Map<Entry, Release>();
  /** When claims stopped using addresses, until the ledger knows it. No hold begins earlier. */
  readonly usedUntilMs = new Map<string, number>();
  /** Those that were releasing at the last decision on the ranges. */
  counted = new Set<Entry>();
  /** As of that decision: by address, holds by claim or seal, all but uses by `namespaceUid`. */
  ledger: ReadonlyMap<string, Tenancy> = new Map();
  heldFor: ReadonlyMap<string, readonly Tenancy[]> = new Map();
  leftBy: ReadonlyMap<string, readonly Tenancy[]> = new Map();
  /** Node → the addresses that a status gives it, but that its own list lacks. */
  readonly notTakenUp = new Map<string, readonly string[]>();
  /** Node → how many addresses are on their way to it. */
  readonly expected = new Map<string, number>();
  /** By the text of a selector, until a node changes. */
  readonly hosts = new Map<string, Hosts>();
  /** The ranges whose claims get the line for assist, as of the last decision on the ranges. */
  withLine: readonly string[] = [];
  /** The keys of the claims that go without that line during a drain (`pinned.ts`). */
  pinned: ReadonlySet<string> = new Set();
  /** No address of the group below this one is free, until something is released. */
  readonly lowest = new Map<GroupLayout, bigint>();
  /** Undefined until the first claim needs it. */
  rivals: Rivals | undefined;
  /** By the key of a claim. */
  readonly timers = new Timers<string>();
  /** When the ranges must be decided again, and when they were last. */
  rangesDueMs = 0;
  rangesDecidedMs = -Infinity;
  #layout: Layout | undefined;
  readonly #queued = new Map<Entry, number>();
  readonly #queue = new Heap<Turn>(
    (a, b) => (a.rank - b.rank || (a.entry.key < b.entry.key ? -1 : 1)) < 0,
  );
  /** Many events may concern many claims, so these are gathered when a claim is needed. */
  #wide: 'none' | 'waiting' | 'all' = 'none';

  get layout(): Layout {
    this.#layout ??= new Layout(
      this.ranges.values().flatMap(({ observed }) => (observed ? [observed] : [])),
    );
    return this.#layout;
  }

  /** The spec of a range has changed. */
  changeLayout(): void {
    this.#layout = undefined;
    this.rangesDueMs = 0;
    this.reconsider('all');
  }

  /** The counts of a range may have changed. Its status is written at most once a second. */
  recount(): void {
    // Never 0, which is kept for a change of a spec.
    this.rangesDueMs = Math.min(this.rangesDueMs, Math.max(1, this.rangesDecidedMs + 1_000));
  }

  /**
   * When the ranges are decided next. That visits all claims, so among many it waits for the start
   * of a period, unless a spec has changed. A replay knows the clock, but no decision without news.
   */
  nextRangesMs(nowMs: number): number {
    const { rangesDueMs: dueMs } = this;
    const periodMs = 1_000 * Math.floor(this.entries.size / CLAIMS_PER_SECOND);
    if (periodMs <= 1_000 || dueMs === 0 || dueMs === Infinity) return dueMs;
    const atMs = Math.max(dueMs, nowMs);
    return atMs % periodMs < START_MS ? atMs : Math.ceil(atMs / periodMs) * periodMs;
  }

  endUse(addresses: readonly string[], atMs: number): void {
    for (const address of addresses) this.usedUntilMs.set(address, atMs);
  }

  /** An address or a node may have become free. */
  reconsider(which: 'waiting' | 'all'): void {
    if (this.#wide !== 'all') this.#wide = which;
    this.lowest.clear();
  }

  enqueue(entry: Entry): void {
    const rank = rankOf(entry);
    if (this.#queued.get(entry) === rank) return;
    this.#queued.set(entry, rank);
    this.#queue.push({ entry, rank });
  }

  wake(key: string, atMs: number): void {
    this.timers.set(key, Math.min(atMs, this.timers.timeOf(key)));
  }

  /** The next claim that needs a decision. */
  take(): Entry | undefined {
    const many = { none: [], waiting: this.waiting, all: this.entries.values() }[this.#wide];
    for (const entry of many) this.enqueue(entry);
    this.#wide = 'none';
    for (let turn = this.#queue.pop(); turn !== undefined; turn = this.#queue.pop()) {
      const { entry, rank } = turn;
      if (this.#queued.get(entry) !== rank) continue;
      this.#queued.delete(entry);
      return entry;
    }
    return undefined;
  }
}

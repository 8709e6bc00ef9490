/**
 * Reports ranges and claims. Tenants can make many, so they come after all other facts, and one
 * slice in each cycle.
 */
import {
  claimKey,
  claimOfKey,
  MAX_DELAYED_NAMES,
  type Range,
} from '../../../core/events/claims.ts';
import type { Fact } from '../../../core/events/fact.ts';
import type { Namespace } from '../../../core/events/selection.ts';
import { CLAIMS, NAMESPACES, RANGES } from '../../../core/kinds.ts';
import type { WatchEvent } from '../../../core/ports.ts';
import { count, list } from '../../../core/sentences.ts';
import { RETRY_MS } from './budget.ts';
import { type Change, ObjectCache, sliceOf } from './cache.ts';
import { ClaimBudget } from './claim-budget.ts';
import { claimKindIn, type Keyed, rangeKind } from './claim-kinds.ts';
import type { ObservedObject } from './kinds.ts';

const SLICE = 200;
const PAUSE_MS = 5;

type List = ObjectCache<ObservedObject>;

export class Claims {
  readonly #isOn: boolean;
  readonly #ranges: ObjectCache<Range> = new ObjectCache(rangeKind);
  readonly #claims: ObjectCache<Keyed>;
  /** All that must be complete. */
  readonly #lists: readonly List[];
  readonly #keysByNamespace = new Map<string, Set<string>>();
  readonly #dirtyRanges = new Set<string>();
  readonly #dirtyClaims = new Set<string>();
  readonly budget: ClaimBudget;
  #namedMs = -Infinity;
  /** When `next` has work again; Infinity = after a change. */
  wakeAtMs = Infinity;

  constructor(isOn: boolean, namespaces: ObjectCache<Namespace>, egressIPs: List) {
    this.#isOn = isOn;
    this.#claims = new ObjectCache(claimKindIn(namespaces.objects));
    this.budget = new ClaimBudget(this.#claims, egressIPs.objects);
    this.#lists = [this.#ranges, this.#claims, namespaces, egressIPs];
  }

  /** A fact on the log may be about an object that is gone. */
  apply(fact: Fact): void {
    if (fact.kind === 'RangeObserved') this.#dirtyRanges.add(fact.range.name);
    if (fact.kind === 'ClaimDeleted') this.budget.record(fact.name, undefined);
    if (fact.kind !== 'ClaimObserved') return;
    this.#dirtyClaims.add(claimKey(fact.claim));
    this.budget.record(claimKey(fact.claim), fact.claim);
  }

  observe(event: WatchEvent): void {
    if (event.collection === RANGES)
      for (const name of this.#ranges.observe(event)) this.#dirtyRanges.add(name);
    if (event.collection === CLAIMS) for (const key of this.#claims.observe(event)) this.#note(key);
    if (event.collection !== NAMESPACES) return;
    if (event.kind === 'Replaced') this.#markDirty(this.#claims.objects.keys());
    if (event.kind === 'Upserted')
      this.#markDirty(this.#keysByNamespace.get(event.object.metadata.name) ?? []);
  }

  #markDirty(keys: Iterable<string>): void {
    for (const key of keys) this.#dirtyClaims.add(key);
  }

  #note(key: string): void {
    const { namespace } = claimOfKey(key);
    const keys = this.#keysByNamespace.get(namespace) ?? new Set();
    if (this.#claims.objects.has(key)) keys.add(key);
    else keys.delete(key);
    if (keys.size === 0) this.#keysByNamespace.delete(namespace);
    else this.#keysByNamespace.set(namespace, keys);
    this.#dirtyClaims.add(key);
  }

  /** The facts of the next slice. Call it only when those of all EgressIPs are reported. */
  next(reported: ReadonlyMap<string, Fact>, nowMs: number): readonly Change[] {
    this.wakeAtMs = Infinity;
    const fact = reported.get('claimlist/cluster');
    const wasListed = fact?.kind === 'ClaimListObserved' && fact.listed;
    const missing = this.#lists.find(({ missed }) => missed > 0)?.kind.plural;
    if (!this.#isOn || missing !== undefined) {
      const why = this.#isOn ? `${missing} cannot be listed` : 'SLUICE_CLAIMS is off';
      return wasListed ? [listChange(false, `${why}: claims keep what they have`)] : [];
    }
    if (!this.#lists.every(({ listed }) => listed)) return [];
    const { edits, labels } = this.budget;
    this.#markDirty([...edits.refill(nowMs), ...labels.refill(nowMs)]);
    const changes = [
      ...sliceOf(this.#dirtyRanges, SLICE, (name) =>
        this.#ranges.change(name, reported.get(`egressiprange/${name}`)),
      ),
      ...sliceOf(this.#dirtyClaims, SLICE, (key) =>
        this.budget.change(key, reported.get(`egressipclaim/${key}`), wasListed),
      ),
    ];
    const isDirty = this.#dirtyRanges.size + this.#dirtyClaims.size > 0;
    this.wakeAtMs = isDirty ? nowMs + PAUSE_MS : Math.min(edits.wakeAtMs, labels.wakeAtMs);
    if (wasListed) return [...changes, ...this.#delayChange(fact.delayed ?? '', nowMs)];
    if (isDirty) return changes;
    const [ranges, claims] = [this.#ranges.objects.size, this.#claims.objects.size];
    const summary = `listed ${count(ranges, 'range')} and ${count(claims, 'claim')}`;
    return [...changes, listChange(true, summary)];
  }

  /** Rarely, because the other components look at all claims after this fact. */
  #delayChange(reported: string, nowMs: number): readonly Change[] {
    const names = this.budget.edits.delayed.values().take(MAX_DELAYED_NAMES).toArray().sort();
    const delayed = names.join();
    if (delayed === reported) return [];
    if (nowMs >= this.#namedMs && nowMs < this.#namedMs + RETRY_MS) {
      this.wakeAtMs = Math.min(this.wakeAtMs, this.#namedMs + RETRY_MS);
      return [];
    }
    this.#namedMs = nowMs;
    if (delayed === '') return [listChange(true, 'no claim waits for its budget any longer')];
    const summary = `claims in ${list(names)} wait: the budget on the log is used up`;
    return [{ event: { kind: 'ClaimListObserved', listed: true, delayed }, summary }];
  }
}

const listChange = (listed: boolean, summary: string): Change => ({
  event: { kind: 'ClaimListObserved', listed },
  summary,
});

/**
 * Reports ranges and claims. Tenants can make many, so they come after all other facts, and one
 * slice in each cycle.
 */
import { claimKey, claimOfKey, type Range } from '../../../core/events/claims.ts';
import type { Fact } from '../../../core/events/fact.ts';
import type { Namespace } from '../../../core/events/selection.ts';
import { CLAIMS, NAMESPACES, RANGES } from '../../../core/kinds.ts';
import type { WatchEvent } from '../../../core/ports.ts';
import { count } from '../../../core/sentences.ts';
import { type Change, ObjectCache } from './cache.ts';
import { claimKindIn, type Keyed, rangeKind } from './claim-kinds.ts';
import type { ObservedObject } from './kinds.ts';

const SLICE = 200;
const PAUSE_MS = 5;

type List = Pick<ObjectCache<ObservedObject>, 'listed' | 'missed'> & {
  readonly kind: { readonly plural: string };
};

export class Claims {
  readonly #isOn: boolean;
  readonly #ranges: ObjectCache<Range> = new ObjectCache(rangeKind);
  readonly #claims: ObjectCache<Keyed>;
  /** All that must be complete. */
  readonly #lists: readonly List[];
  readonly #keysByNamespace = new Map<string, Set<string>>();
  readonly #dirtyRanges = new Set<string>();
  readonly #dirtyClaims = new Set<string>();
  /** When `next` has work again; Infinity = after a change. */
  wakeAtMs = Infinity;

  constructor(isOn: boolean, namespaces: ObjectCache<Namespace>, egressIPs: List) {
    this.#isOn = isOn;
    this.#claims = new ObjectCache(claimKindIn(namespaces.objects));
    this.#lists = [this.#ranges, this.#claims, namespaces, egressIPs];
  }

  /** A fact on the log may be about an object that is gone. */
  apply(fact: Fact): void {
    if (fact.kind === 'RangeObserved') this.#dirtyRanges.add(fact.range.name);
    if (fact.kind === 'ClaimObserved') this.#dirtyClaims.add(claimKey(fact.claim));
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
    const changes = [
      ...sliceOf(this.#ranges, this.#dirtyRanges, reported),
      ...sliceOf(this.#claims, this.#dirtyClaims, reported),
    ];
    if (this.#dirtyRanges.size + this.#dirtyClaims.size > 0) this.wakeAtMs = nowMs + PAUSE_MS;
    if (wasListed || this.wakeAtMs !== Infinity) return changes;
    const [ranges, claims] = [this.#ranges.objects.size, this.#claims.objects.size];
    const summary = `listed ${count(ranges, 'range')} and ${count(claims, 'claim')}`;
    return [...changes, listChange(true, summary)];
  }
}

const listChange = (listed: boolean, summary: string): Change => ({
  event: { kind: 'ClaimListObserved', listed },
  summary,
});

function sliceOf<T extends ObservedObject>(
  cache: ObjectCache<T>,
  dirty: Set<string>,
  reported: ReadonlyMap<string, Fact>,
): readonly Change[] {
  const changes: Change[] = [];
  for (const name of dirty) {
    dirty.delete(name);
    const change = cache.change(name, reported.get(`${cache.kind.topic}/${name}`));
    if (change !== undefined && changes.push(change) === SLICE) break;
  }
  return changes;
}

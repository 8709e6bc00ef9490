/** The assigner beside a cluster that carries out its decisions on ranges and claims. */
import {
  type Claim,
  type ClaimDecided,
  claimKey,
  claimOfKey,
  egressIPNameOf,
  type Range,
} from '../../../core/events/claims.ts';
import type { Decision } from '../../../core/events/decision.ts';
import type { EgressIP, Fact } from '../../../core/events/fact.ts';
import { same } from '../../../core/json.ts';
import { egressIP, itemsOf, node, seen, where } from '../../facts.ts';
import { Bench } from './bench.ts';

export const HOUR = 3_600_000;
const NAME = 'kubernetes.io/metadata.name';

export class ClaimBench {
  readonly bench: Bench;
  readonly ranges = new Map<string, Range>();
  readonly claims = new Map<string, Claim>();
  readonly egressIPs = new Map<string, EgressIP>();
  /** The statuses of ranges are not written. */
  isRangeStuck = false;
  /** While this is a list, it gets the writes for claims, which are not carried out. */
  delayed: Fact[] | undefined;
  #serial = 0;

  constructor(nodes = [node('a', 1), node('b', 2)], platform: '' | 'AWS' = '') {
    this.bench = new Bench('off', platform);
    this.see(...nodes.map(seen), { kind: 'ClaimListObserved', listed: true });
  }

  range(addresses: string[][], more: Partial<Range> = {}): this {
    const name = more.name ?? 'dmz';
    const groups = addresses.map((own, at) => ({ name: `g${at}`, addresses: own }));
    const usual = {
      namespaceSelector: where({}),
      maxPerNamespace: 1,
      holdForMs: HOUR,
      endHolds: [],
    };
    const known = this.ranges.get(name) ?? { name, ...this.#born(), ...usual };
    return this.see({ kind: 'RangeObserved', range: { ...known, groups, ...more } });
  }

  claimFact(key: string, more: Partial<Claim> = {}): Fact {
    const named = claimOfKey(key);
    const { namespace } = named;
    const place = { namespaceUid: `uid-${namespace}`, namespaceLabels: { [NAME]: namespace } };
    const usual = { ...named, ...place, range: 'dmz', addresses: [] };
    return {
      kind: 'ClaimObserved',
      claim: { ...(this.claims.get(key) ?? { ...usual, ...this.#born() }), ...more },
    };
  }

  claim(key: string, more: Partial<Claim> = {}): this {
    return this.see(this.claimFact(key, more));
  }

  drop(kind: 'Claim' | 'Range' | 'EgressIP', name: string): this {
    return this.see({ kind: `${kind}Deleted`, name, uid: '' });
  }

  /** An EgressIP of an administrator. */
  handMade(name: string, address: string, namespace = 'admin'): this {
    const namespaceSelector = where({ [NAME]: namespace });
    return this.see(egressIP(name, [address], { ...this.#born(), namespaceSelector }));
  }

  /** `Assigned 10.0.0.100`, from the status. */
  state(key: string): string {
    const { conditions = [], addresses = [] } = this.claims.get(key)?.status ?? {};
    return [...conditions.map(({ reason }) => reason), ...addresses].join(' ');
  }

  /** `Available 1 2 3`: used, held and free. */
  counts(name = 'dmz'): string {
    const { conditions = [], used, held, free } = this.ranges.get(name)?.status ?? {};
    return [conditions[0]?.reason, used, held, free].join(' ');
  }

  see(...facts: readonly Fact[]): this {
    this.seeAtOnce(...facts);
    return this.pass(1_000).pass(1_000).pass(1_000);
  }

  /** No time passes, so the ranges are decided at most once. */
  seeAtOnce(...facts: readonly Fact[]): this {
    this.#follow(this.#observe(facts));
    return this;
  }

  restart(): this {
    this.#follow(this.bench.replay());
    return this;
  }

  /** The assigner is down for this time, at whose end the delayed writes are carried out. */
  restartAfter(ms: number): this {
    const facts = this.delayed ?? [];
    this.delayed = undefined;
    this.#store(facts);
    this.bench.miss(ms, facts);
    return this.restart();
  }

  pass(ms: number): this {
    this.#follow(this.bench.advance(ms));
    return this;
  }

  #born(): { uid: string; createdMs: number; generation: number } {
    return {
      uid: `uid-${++this.#serial}`,
      createdMs: this.bench.nowMs + this.#serial,
      generation: 1,
    };
  }

  #observe(facts: readonly Fact[]): readonly Decision[] {
    this.#store(facts);
    return this.bench.observe(facts);
  }

  #store(facts: readonly Fact[]): void {
    for (const fact of facts) {
      if (fact.kind === 'RangeObserved') this.ranges.set(fact.range.name, fact.range);
      if (fact.kind === 'ClaimObserved') this.claims.set(claimKey(fact.claim), fact.claim);
      if (fact.kind === 'EgressIPObserved') this.egressIPs.set(fact.egressIP.name, fact.egressIP);
      if (fact.kind === 'RangeDeleted') this.ranges.delete(fact.name);
      if (fact.kind === 'ClaimDeleted') this.claims.delete(fact.name);
      if (fact.kind === 'EgressIPDeleted') this.egressIPs.delete(fact.name);
    }
  }

  #follow(first: readonly Decision[]): void {
    for (let decisions = first; decisions.length > 0;) {
      const keyOf = (one: Decision): string => `${one.kind} ${'name' in one ? one.name : ''}`;
      const last = new Map(decisions.map((one) => [keyOf(one), one]));
      decisions = this.#observe([...last.values()].flatMap((one) => this.#resultOf(one)));
    }
  }

  #resultOf(decision: Decision): readonly Fact[] {
    if (decision.kind === 'ClaimDecided') {
      const facts = this.#written(decision);
      this.delayed?.push(...facts);
      return this.delayed ? [] : facts;
    }
    if (decision.kind === 'RangeDecided') {
      const range = this.isRangeStuck ? undefined : this.ranges.get(decision.name);
      return range ? [{ kind: 'RangeObserved', range: { ...range, status: decision.status } }] : [];
    }
    if (decision.kind !== 'EgressIPDecided') return [];
    const known = this.egressIPs.get(decision.name);
    const items = itemsOf(decision.placements);
    if (known === undefined || same(known.items, items)) return [];
    return [{ kind: 'EgressIPObserved', egressIP: { ...known, items } }];
  }

  #written({ name: key, uid, allocation, write, status }: ClaimDecided): readonly Fact[] {
    const named = claimOfKey(key);
    const name = egressIPNameOf(named);
    const [claim, known] = [this.claims.get(key), this.egressIPs.get(name)];
    const facts: Fact[] = status && claim?.uid === uid ? [this.claimFact(key, { status })] : [];
    if (write === 'delete') return [...facts, { kind: 'EgressIPDeleted', name, uid: '' }];
    if (!allocation || write === 'nothing' || (write === 'update' && !known)) return facts;
    const { range, namespaceUid, addresses, podSelector, nodeSelector } = allocation;
    const made = known ?? { name, ...this.#born(), items: [], annotations: {} };
    const selectors = {
      namespaceSelector: where({ [NAME]: named.namespace }),
      podSelector,
      nodeSelector,
    };
    const next = { ...made, ...selectors, addresses, claim: { ...named, range, namespaceUid } };
    return same(known, next) ? facts : [...facts, { kind: 'EgressIPObserved', egressIP: next }];
  }
}

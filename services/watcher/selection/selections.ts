/**
 * Reports the labels of namespaces, and what is wrong with the selectors of EgressIPs. It works in
 * small slices with pauses between them, so that no fact about a node waits behind it.
 */
import type { Fact } from '../../../core/events/fact.ts';
import {
  type Namespace,
  type Selection,
  type SelectionFact,
  warningOf,
} from '../../../core/events/selection.ts';
import { same } from '../../../core/json.ts';
import type { WatchEvent } from '../../../core/ports.ts';
import { count } from '../../../core/sentences.ts';
import { Budget } from '../objects/budget.ts';
import { type Change, ObjectCache, sliceOf } from '../objects/cache.ts';
import { namespaceLabelsKind } from '../objects/kinds.ts';
import { compareSelections, MOST_COST, type Steps } from './compare.ts';
import type { Selecting } from './selectors.ts';

const PAUSE_MS = 20;
const FACTS_PER_SLICE = 100;
const COST_PER_SLICE = 5_000;
/** A namespace and its EgressIP are often applied together, so a comparison waits for quiet. */
const QUIET_MS = 2_000;
const LONGEST_WAIT_MS = 30_000;

interface Comparison {
  readonly steps: Steps;
  readonly found: Map<string, Selection>;
  cost: number;
}

type List = Extract<SelectionFact, { readonly kind: 'NamespaceListObserved' }>;

export class Selections {
  readonly #namespaces = new ObjectCache(namespaceLabelsKind);
  readonly budget = new Budget(512);
  readonly #egressIPs = new Map<string, Selecting>();
  readonly #reportedNamespaces = new Map<string, Fact>();
  readonly #reported = new Map<string, Selection>();
  #reportedList: List | undefined;
  /** Names whose facts may be out of date. */
  readonly #dirtyNamespaces = new Set<string>();
  readonly #dirtySelections = new Set<string>();
  #comparison: Comparison | undefined;
  #found: ReadonlyMap<string, Selection> = new Map();
  /** Undefined until the first comparison has ended. */
  #tooComplex: boolean | undefined;
  #hasChanged = false;
  /** When the first and the last change since the last comparison were noticed. */
  #changedMs: { readonly first: number; readonly last: number } | undefined;
  /** The last call has worked. The pause begins with the next one, when its facts are stored. */
  #hasWorked = false;
  #pausedMs = -Infinity;
  /** When `next` has work again; Infinity = after a change. */
  wakeAtMs = Infinity;

  /** False = the fact is about something else. */
  record(fact: Fact): boolean {
    if (fact.kind === 'NamespaceListObserved') this.#reportedList = fact;
    else if (fact.kind === 'NamespaceLabelsDeleted') this.#reportedNamespaces.delete(fact.name);
    else if (fact.kind === 'SelectionForgotten') this.#reported.delete(fact.name);
    else if (fact.kind === 'SelectionObserved')
      this.#reported.set(fact.selection.name, fact.selection);
    else if (fact.kind === 'NamespaceLabelsObserved')
      this.#reportedNamespaces.set(fact.namespace.name, fact);
    else return false;
    return true;
  }

  /** The same for a fact from the log, which may come after the list. */
  apply(fact: Fact): boolean {
    if (fact.kind === 'NamespaceLabelsObserved') this.#dirtyNamespaces.add(fact.namespace.name);
    return this.record(fact);
  }

  observe(event: WatchEvent): void {
    if (event.collection !== namespaceLabelsKind.collection) return;
    this.#hasChanged ||= event.kind === 'Replaced' && !this.#namespaces.listed;
    for (const name of this.#namespaces.observe(event)) this.#dirtyNamespaces.add(name);
  }

  get namespaces(): ObjectCache<Namespace> {
    return this.#namespaces;
  }

  /** Undefined = it does not exist. */
  observeEgressIP(name: string, now: Selecting | undefined): void {
    const { uid = '', namespaceSelector, podSelector, trafficSelector } = now ?? {};
    const selecting = now && { name, uid, namespaceSelector, podSelector, trafficSelector };
    if (same(this.#egressIPs.get(name), selecting)) return;
    if (selecting === undefined) this.#egressIPs.delete(name);
    else this.#egressIPs.set(name, selecting);
    this.#hasChanged = true;
  }

  /** The facts of the next slice. Call it only when all EgressIPs are listed and observed. */
  next(nowMs: number): readonly Change[] {
    for (const name of this.budget.refill(nowMs)) this.#dirtyNamespaces.add(name);
    if (this.#hasWorked) this.#pausedMs = nowMs;
    this.#hasWorked = false;
    // Also if the clock was put back.
    const isPausing = nowMs >= this.#pausedMs && nowMs < this.#pausedMs + PAUSE_MS;
    const changes = isPausing ? [] : this.#work(nowMs);
    for (const { event } of changes) this.record(event);
    this.#hasWorked = changes.length > 0;
    this.wakeAtMs = Math.max(Math.min(this.#dueMs(nowMs), this.budget.wakeAtMs), nowMs + PAUSE_MS);
    return changes;
  }

  #work(nowMs: number): readonly Change[] {
    if (!this.#namespaces.listed) return this.#listChange();
    if (this.#dirtyNamespaces.size > 0) {
      const changes = sliceOf(this.#dirtyNamespaces, FACTS_PER_SLICE, (name) =>
        this.budget.namespaceChange(this.#namespaces, name, this.#reportedNamespaces.get(name)),
      );
      this.#hasChanged ||= changes.length > 0;
      if (changes.length > 0 || this.#dirtyNamespaces.size > 0) return changes;
    }
    if (this.#dirtySelections.size > 0)
      return sliceOf(this.#dirtySelections, FACTS_PER_SLICE, (name) => this.#selectionChange(name));
    const changes = this.#listChange();
    if (changes.length === 0 && this.#dueMs(nowMs) <= nowMs) this.#compare(nowMs);
    return changes;
  }

  #dueMs(nowMs: number): number {
    if (this.#listChange().length > 0) return nowMs;
    if (!this.#namespaces.listed) return Infinity;
    if (this.#hasChanged) this.#changedMs = { first: this.#changedMs?.first ?? nowMs, last: nowMs };
    this.#hasChanged = false;
    const dirty = this.#dirtyNamespaces.size + this.#dirtySelections.size;
    if (dirty > 0 || this.#comparison !== undefined) return nowMs;
    if (this.#changedMs === undefined) return Infinity;
    const { first, last } = this.#changedMs;
    return nowMs < last ? nowMs : Math.min(last + QUIET_MS, first + LONGEST_WAIT_MS);
  }

  #compare(nowMs: number): void {
    const comparison = (this.#comparison ??= this.#begin());
    this.#pausedMs = nowMs;
    for (const until = comparison.cost + COST_PER_SLICE; comparison.cost < until;) {
      const step = comparison.steps.next();
      if (step.done === true || comparison.cost > MOST_COST)
        return this.#end(comparison, step.done !== true);
      comparison.cost += step.value;
    }
  }

  #begin(): Comparison {
    this.#changedMs = undefined;
    const found = new Map<string, Selection>();
    const namespaces = [...this.#namespaces.objects.values()];
    const steps = compareSelections([...this.#egressIPs.values()], namespaces, found);
    return { steps, found, cost: 0 };
  }

  #end({ found }: Comparison, tooComplex: boolean): void {
    this.#comparison = undefined;
    this.#found = found;
    this.#tooComplex = tooComplex;
    for (const name of [...this.#reported.keys(), ...found.keys()]) this.#dirtySelections.add(name);
  }

  #selectionChange(name: string): Change | undefined {
    const [found, egressIP] = [this.#found.get(name), this.#egressIPs.get(name)];
    const selection = found?.uid === egressIP?.uid ? found : undefined;
    if (same(selection, this.#reported.get(name))) return undefined;
    if (selection !== undefined)
      return {
        event: { kind: 'SelectionObserved', selection },
        summary: warningOf(selection).note,
      };
    const summary = egressIP === undefined ? 'is gone' : 'the warning no longer applies';
    return { event: { kind: 'SelectionForgotten', name }, summary };
  }

  /** A cluster whose namespaces were never listed has no such fact. */
  #listChange(): readonly Change[] {
    const { listed, missed, objects } = this.#namespaces;
    const before = this.#reportedList;
    if (!listed && (missed === 0 || before === undefined)) return [];
    const tooComplex = this.#tooComplex ?? before?.tooComplex ?? false;
    const event: List = { kind: 'NamespaceListObserved', listed, tooComplex };
    if (same(before, event)) return [];
    const all = `listed ${count(objects.size, 'namespace')}`;
    const limit = tooComplex ? '; the selectors of the EgressIPs are too many to compare' : '';
    return [{ event, summary: listed ? `${all}${limit}` : 'cannot list the namespaces' }];
  }
}

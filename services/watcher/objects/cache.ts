/** The observed objects of one kind, and how they differ from the facts on the log. */
import type { Fact } from '../../../core/events/fact.ts';
import { same } from '../../../core/json.ts';
import { managerOf } from '../../../core/kube-object.ts';
import type { KubeObject, WatchEvent } from '../../../core/ports.ts';
import { count } from '../../../core/sentences.ts';
import type { ObservedObject, WatchedKind } from './kinds.ts';

/** A served kind counts as removed when it is missing for the second time. */
const MISSES = 2;

export interface Change {
  readonly event: Fact;
  readonly summary: string;
}

/** Each method that changes it returns the names of the objects concerned. */
export class ObjectCache<T extends ObservedObject> {
  readonly kind: WatchedKind<T>;
  readonly objects = new Map<string, T>();
  /** Written objects that have changed since the last fact, perhaps back and forth. */
  readonly #changed = new Set<string>();
  /** Name → uid of written objects that were deleted since the last fact. */
  readonly #deleted = new Map<string, string>();
  /** Who made the last change, where Kubernetes knows. */
  readonly #editors = new Map<string, string>();
  /** Uid → key, for a kind with `keyOf`: the event of a deletion names no namespace. */
  readonly #keys = new Map<string, string>();
  /** The first complete list has come; before it no object counts as deleted. */
  listed = false;
  /** How often in a row the server did not serve the kind. */
  missed = 0;

  constructor(kind: WatchedKind<T>) {
    this.kind = kind;
  }

  observe(event: WatchEvent): readonly string[] {
    if (event.kind === 'Replaced') return this.replace(event.objects);
    if (event.kind === 'Upserted') return this.upsert(event.object);
    if (event.kind === 'NotServed') return this.markNotServed();
    return this.delete(this.#keys.get(event.uid) ?? event.name, event.uid);
  }

  /** A complete list: objects that are not in it do not exist. */
  replace(objects: readonly KubeObject[]): readonly string[] {
    const now = new Set(objects.map((one) => this.kind.keyOf?.(one) ?? one.metadata.name));
    const lost = [...this.objects.keys()].filter((name) => !now.has(name));
    for (const name of lost) this.#remove(name);
    this.listed = true;
    this.missed = 0;
    return [...lost, ...objects.flatMap((object) => this.upsert(object))];
  }

  upsert(object: KubeObject): readonly string[] {
    const shown = this.kind.project(object);
    if (shown === undefined) {
      this.objects.delete(object.metadata.name);
      return [object.metadata.name];
    }
    const before = this.objects.get(shown.name);
    const projected = this.kind.recall?.(before, shown) ?? shown;
    this.#noteEditor(object, before, projected);
    if (this.kind.written === true && before !== undefined && !same(before, projected))
      this.#changed.add(projected.name);
    this.objects.set(projected.name, projected);
    if (before !== undefined) this.#keys.delete(before.uid);
    if (this.kind.keyOf !== undefined) this.#keys.set(projected.uid, projected.name);
    return [projected.name];
  }

  #noteEditor(object: KubeObject, before: T | undefined, now: T): void {
    const [path] = (before && this.kind.edited?.(before, now)) ?? [];
    const editor = path === undefined ? '' : managerOf(object, path);
    if (editor !== '') this.#editors.set(now.name, editor);
  }

  /**
   * The server does not serve the kind. A starting server answers so for a while, so an announced
   * kind and its objects count as removed only at the second time.
   */
  markNotServed(): readonly string[] {
    this.missed++;
    if (this.kind.announced !== true || this.missed < MISSES) return [];
    const lost = [...this.objects.keys()];
    this.objects.clear();
    this.listed = true;
    return lost;
  }

  #remove(name: string): void {
    const known = this.objects.get(name);
    if (this.kind.written === true && known !== undefined) this.#deleted.set(name, known.uid);
    if (known !== undefined) this.#keys.delete(known.uid);
    this.objects.delete(name);
  }

  /** A late event about an object that was replaced since does not concern the new one. */
  delete(name: string, uid: string): readonly string[] {
    const known = this.objects.get(name);
    if (known === undefined || known.uid !== uid) return [];
    this.#remove(name);
    return [name];
  }

  /** The object, completed with the last fact: after a restart, only the log remembers. */
  recalled(name: string, reported: Fact | undefined): T | undefined {
    const known = this.objects.get(name);
    if (known === undefined || this.kind.recall === undefined) return known;
    const now = this.kind.recall(this.kind.fromFact(reported), known);
    this.objects.set(name, now);
    return now;
  }

  /** The object exists, and `change` has a fact about it. */
  hasNews(name: string, reported: Fact | undefined): boolean {
    const now = this.recalled(name, reported);
    if (now === undefined) return false;
    return this.#changed.has(name) || !same(this.kind.fromFact(reported), now);
  }

  /** The fact that brings the log up to date; undefined = it is. */
  change(name: string, reported: Fact | undefined): Change | undefined {
    if (!this.listed) return undefined;
    const { kind } = this;
    const before = kind.fromFact(reported);
    const now = this.recalled(name, reported);
    const hasChanged = this.#changed.delete(name);
    const editor = this.#editors.get(name);
    this.#editors.delete(name);
    const deletedUid = this.#deleted.get(name);
    this.#deleted.delete(name);
    if (now === undefined) {
      const uid = before?.uid ?? deletedUid;
      const deletion = uid === undefined ? undefined : kind.toDeletion(name, uid);
      // An outdated list showed the object again after its deletion was reported.
      if (deletion === undefined || same(reported, deletion)) return undefined;
      return { event: deletion, summary: 'is gone' };
    }
    if (same(before, now))
      return hasChanged
        ? { event: kind.toFact(now, reported), summary: 'changed back' }
        : undefined;
    const by = before === undefined || editor === undefined ? '' : ` (by ${editor})`;
    return { event: kind.toFact(now, reported), summary: `${kind.describe(before, now)}${by}` };
  }
}

const NAMES_PER_SLICE = 2_000;

/** Takes names from the set until a slice is full. */
export function sliceOf(
  dirty: Set<string>,
  most: number,
  changeOf: (name: string) => Change | undefined,
): Change[] {
  const changes: Change[] = [];
  for (const name of dirty.values().take(NAMES_PER_SLICE)) {
    dirty.delete(name);
    const change = changeOf(name);
    if (change !== undefined && changes.push(change) === most) break;
  }
  return changes;
}

/** The fact that reports whether the server serves the kind; undefined = it is on the log. */
export function servedChange(
  cache: ObjectCache<ObservedObject>,
  reported: Fact | undefined,
): Change | undefined {
  const { kind, listed, missed } = cache;
  const before = reported?.kind === 'KindObserved' ? reported.served : undefined;
  if (!listed && missed === 0) return undefined;
  const served = missed === 0;
  if (served === before || (before === true && missed < MISSES)) return undefined;
  const summary = served
    ? `is served, ${count(cache.objects.size, 'object')}`
    : before === true
      ? 'is no longer served'
      : 'is not served';
  return { event: { kind: 'KindObserved', plural: kind.plural, served }, summary };
}

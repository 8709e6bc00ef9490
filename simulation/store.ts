/** The objects of a simulated cluster, with their versions. */
import { isDeepStrictEqual } from 'node:util';
import { isObject, type JsonObject, property, textOf } from '../core/json.ts';
import { CLAIMS } from '../core/kinds.ts';
import type { Clock, Collection, KubeObject, WatchEvent } from '../core/ports.ts';
import { isSame, withDefaults } from './admission.ts';
import { hasGeneration } from './kinds.ts';

/** `version` is the resource version after the event. */
type Notify = (event: WatchEvent, version: number) => void;

/** The name of an object in the store. That of a claim is `NAMESPACE/NAME`. */
const keyOf = (collection: Collection, { metadata }: KubeObject): string =>
  collection === CLAIMS
    ? `${textOf(property(metadata, 'namespace'))}/${metadata.name}`
    : metadata.name;

export class Store {
  readonly #clock: Pick<Clock, 'nowMs'>;
  readonly #notify: Notify;
  readonly #complete: typeof withDefaults;
  readonly #objects = new Map<Collection, Map<string, KubeObject>>();
  #version = 0;
  #uids = 0;

  /** `complete` = what the server itself changes in an object before it stores it. */
  constructor(clock: Pick<Clock, 'nowMs'>, notify: Notify, complete = withDefaults) {
    this.#clock = clock;
    this.#notify = notify;
    this.#complete = complete;
  }

  get(collection: Collection, name: string): KubeObject | undefined {
    return this.#objects.get(collection)?.get(name);
  }

  /** Sorted by name, as etcd keeps them. */
  list(collection: Collection): readonly KubeObject[] {
    const objects = [...(this.#objects.get(collection)?.values() ?? [])];
    return objects.sort((a, b) => (keyOf(collection, a) < keyOf(collection, b) ? -1 : 1));
  }

  create(collection: Collection, name: string, given: JsonObject): KubeObject {
    const [namespace, local] = name.split('/');
    const created = {
      creationTimestamp: new Date(this.#clock.nowMs()).toISOString().replace(/\.\d+Z$/, 'Z'),
      ...metadataOf(given),
      ...(hasGeneration(collection) && { generation: 1 }),
      ...(collection === CLAIMS ? { namespace, name: local } : { name }),
      uid: `00000000-0000-4000-8000-${String(++this.#uids).padStart(12, '0')}`,
    };
    return this.#put(collection, { ...given, metadata: created });
  }

  /** Stores the next version of an object, unless nothing has changed. */
  update(collection: Collection, before: KubeObject, after: JsonObject): KubeObject {
    const { uid, name } = before.metadata;
    const metadata = {
      ...metadataOf(after),
      ...generationOf(collection, before, after),
      ...(collection === CLAIMS && { namespace: property(before.metadata, 'namespace') }),
      uid,
      name,
    };
    const next = this.#complete(collection, { ...after, metadata });
    if (isSame(before, next)) return before;
    if (isBeingDeleted(next) && finalizersOf(next).length === 0)
      return this.#remove(collection, before);
    return this.#put(collection, next);
  }

  /** Removes the object, or marks it as being deleted while it has finalizers. */
  delete(collection: Collection, object: KubeObject): KubeObject {
    if (finalizersOf(object).length === 0) return this.#remove(collection, object);
    const deletionTimestamp = new Date(this.#clock.nowMs()).toISOString();
    const metadata = { deletionTimestamp, ...object.metadata };
    return this.update(collection, object, { ...object, metadata });
  }

  /** As after a restore of etcd, these objects return with their uids and generations. */
  restore(collection: Collection, objects: readonly KubeObject[]): void {
    const kept = new Set(objects.map(({ metadata }) => metadata.uid));
    for (const object of this.list(collection))
      if (!kept.has(object.metadata.uid)) this.#remove(collection, object);
    for (const object of objects)
      if (this.get(collection, keyOf(collection, object)) !== object) this.#put(collection, object);
  }

  #put(collection: Collection, given: JsonObject): KubeObject {
    const resourceVersion = String(++this.#version);
    const filled = this.#complete(collection, given);
    const { finalizers, ...known } = metadataOf(filled);
    // The API server does not store an empty list.
    const held = finalizersOf(filled).length === 0 ? {} : { finalizers };
    const metadata = { ...known, ...held, resourceVersion };
    const object = freeze({ ...filled, metadata } as unknown as KubeObject);
    const all = this.#objects.get(collection) ?? new Map<string, KubeObject>();
    this.#objects.set(collection, all.set(keyOf(collection, object), object));
    this.#notify({ kind: 'Upserted', collection, object }, this.#version);
    return object;
  }

  #remove(collection: Collection, object: KubeObject): KubeObject {
    const { name, uid } = object.metadata;
    this.#version++;
    this.#objects.get(collection)?.delete(keyOf(collection, object));
    this.#notify({ kind: 'Deleted', collection, name, uid }, this.#version);
    return object;
  }
}

function metadataOf(object: JsonObject): JsonObject {
  const metadata = property(object, 'metadata');
  return isObject(metadata) ? metadata : {};
}

/** Each change of the spec and the start of a deletion increase the generation. */
function generationOf(collection: Collection, before: KubeObject, after: JsonObject): object {
  if (!hasGeneration(collection)) return {};
  const is = Number(property(before.metadata, 'generation') ?? 1);
  const startsDeleting = isBeingDeleted(after) && !isBeingDeleted(before);
  const same = !startsDeleting && isDeepStrictEqual(before['spec'], after['spec']);
  return { generation: same ? is : is + 1 };
}

const isBeingDeleted = (object: JsonObject): boolean =>
  textOf(metadataOf(object)['deletionTimestamp']) !== '';

function finalizersOf(object: JsonObject): readonly unknown[] {
  const finalizers = metadataOf(object)['finalizers'];
  return Array.isArray(finalizers) ? (finalizers as readonly unknown[]) : [];
}

/** Services share these objects, so nothing may change them. */
function freeze<T>(value: T): T {
  if (typeof value !== 'object' || value === null || Object.isFrozen(value)) return value;
  for (const part of Object.values(value)) freeze(part);
  return Object.freeze(value);
}

/** The API server of the simulation: objects with versions, and their whole history. */
import { type JsonObject, property } from '../../core/json.ts';
import {
  CLAIMS,
  CLOUD_PRIVATE_IP_CONFIGS,
  EGRESSIPS,
  EVENTS,
  INFRASTRUCTURES,
  isDryRun,
  NODES,
} from '../../core/kinds.ts';
import type { Clock, Collection, KubeAnswer, KubeObject, KubeRequest } from '../../core/ports.ts';
import { failure, placeOf, type Review, serve } from '../../simulation/api-server.ts';
import { MARK } from './objects.ts';
import { MutatingStore, type Mutation } from './mutating-store.ts';
import { isBuiltIn, type PoolsAdmission } from './pools-admission.ts';

/** One version of the cluster: what became of which object, and by whom. */
export interface Change {
  readonly version: number;
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED';
  readonly collection: Collection;
  readonly object: KubeObject;
  readonly before: KubeObject | undefined;
  readonly atMs: number;
  /** A process, or `user`, `cloud`, … */
  readonly by: string;
}

export interface Refusal {
  /** How the path begins. */
  readonly collection: string;
  readonly status: number;
  readonly why: string;
  readonly untilMs: number;
}

/** What a list answers: the objects, and the version that they are of. */
export interface Snapshot {
  readonly objects: readonly KubeObject[];
  readonly version: number;
}

/** The `by` of the changes that a restore of etcd makes. */
export const RESTORER: string = 'etcd';

export class ApiServer {
  readonly history: Change[] = [];
  readonly #clock: Clock;
  readonly #store: MutatingStore;
  readonly #served = new Set<Collection>([NODES, EGRESSIPS, EVENTS]);
  readonly #seen = new Map<string, KubeObject>();
  statusSubresource: boolean;
  /** Watches cannot start from versions up to this one. */
  compacted = 0;
  /** Nobody is answered before. */
  awayUntilMs = 0;
  /** What it does with each request for now; undefined = it serves them. */
  trouble: 'throttles' | 'stalls' | 'resets connections' | undefined;
  /** The watches and lists of the past show the cluster as it was at this version. */
  frozen: { readonly version: number; readonly untilMs: number } | undefined;
  /** After a restore of etcd, each collection can be listed again only from its own time on. */
  readonly unlistedUntilMs = new Map<Collection, number>();
  /** What the services write there is refused. */
  refusal: Refusal | undefined;
  #by = 'user';
  /** The admission webhook. */
  review: Review = () => undefined;
  pools: PoolsAdmission | undefined;
  /** Called for each change. */
  onChange: (change: Change) => void = () => undefined;

  constructor(clock: Clock, cloud: boolean, statusSubresource: boolean) {
    this.#clock = clock;
    this.statusSubresource = statusSubresource;
    if (cloud) for (const one of [CLOUD_PRIVATE_IP_CONFIGS, INFRASTRUCTURES]) this.#served.add(one);
    this.#store = new MutatingStore(clock, (event, version) => {
      if (event.kind === 'Upserted') this.#record(event.object, event.collection, version);
      else if (event.kind === 'Deleted') this.#bury(event.collection, event.name, version);
    });
  }

  get version(): number {
    return this.history.at(-1)?.version ?? 0;
  }

  isServed(collection: Collection): boolean {
    return this.#served.has(collection);
  }

  setServed(collection: Collection, served: boolean): void {
    if (served) this.#served.add(collection);
    else this.#served.delete(collection);
  }

  get(collection: Collection, name: string): KubeObject | undefined {
    return this.#store.get(collection, name);
  }

  list(collection: Collection): readonly KubeObject[] {
    return this.#store.list(collection);
  }

  /** The collection as it was at a version. */
  listAt(collection: Collection, version: number): Snapshot {
    const objects = new Map<string, KubeObject>();
    for (const change of this.history) {
      if (change.version > version) break;
      if (change.collection !== collection) continue;
      if (change.type === 'DELETED') objects.delete(change.object.metadata.name);
      else objects.set(change.object.metadata.name, change.object);
    }
    const sorted = [...objects.values()].sort((a, b) =>
      a.metadata.name < b.metadata.name ? -1 : 1,
    );
    return { objects: sorted, version };
  }

  /** Puts the collections back to a version, as a restore of etcd that raises the revision does. */
  restore(collections: readonly Collection[], version: number): void {
    this.#by = RESTORER;
    for (const one of collections) this.#store.restore(one, this.listAt(one, version).objects);
    this.compacted = this.version;
  }

  /** It applies to the writes of all clients. */
  mutate(mutation: Mutation): void {
    this.#store.mutation = mutation;
  }

  get served(): readonly Collection[] {
    return [...this.#served];
  }

  isListable(collection: Collection): boolean {
    return (this.unlistedUntilMs.get(collection) ?? 0) <= this.#clock.nowMs();
  }

  /** Serves one request of `by`. */
  serve(request: KubeRequest, by: string): KubeAnswer {
    const path = request.path.includes('/egressipclaims') ? CLAIMS : request.path;
    const collection = [...this.#served].find((one) => path.startsWith(one));
    if (collection === undefined)
      return failure(404, 'the server could not find the requested resource');
    const denied = deniedMark(request, this.#store.get(EGRESSIPS, nameIn(request)));
    if (denied !== undefined) return denied;
    this.#by = by;
    const store = (admitted: KubeRequest): KubeAnswer =>
      serve(this.#store, this.statusSubresource, admitted, this.review);
    if (this.pools === undefined) return store(request);
    const stored = this.get(collection, placeOf(request.path)?.name ?? '');
    const isProbe = isDryRun(request) && collection.endsWith('/configmaps');
    if (stored !== undefined && isProbe) return this.pools.probe(stored);
    return isBuiltIn(by) ? this.pools.keep(request, stored, store) : store(request);
  }

  /** Writes the object as given, status included. Only admission in pools can interfere. */
  set(collection: Collection, name: string, object: JsonObject, by = 'user'): void {
    this.#by = by;
    const known = this.#store.get(collection, name);
    if (known !== undefined) return void this.#store.update(collection, known, object);
    const admitted = collection === EGRESSIPS && this.pools ? this.pools.create(object) : object;
    if (admitted !== undefined) this.#store.create(collection, name, admitted);
  }

  #record(object: KubeObject, collection: Collection, version: number): void {
    const key = `${collection}/${object.metadata.name}`;
    const before = this.#seen.get(key);
    this.#seen.set(key, object);
    const type = before === undefined ? 'ADDED' : 'MODIFIED';
    this.#notify({ version, type, collection, object, before });
  }

  #bury(collection: Collection, name: string, version: number): void {
    const key = `${collection}/${name}`;
    const before = this.#seen.get(key);
    this.#seen.delete(key);
    if (before === undefined) return;
    const metadata = { ...before.metadata, resourceVersion: String(version) };
    this.#notify({ version, type: 'DELETED', collection, object: { ...before, metadata }, before });
  }

  #notify(change: Omit<Change, 'atMs' | 'by'>): void {
    const dated: Change = { ...change, atMs: this.#clock.nowMs(), by: this.#by };
    this.history.push(dated);
    this.onChange(dated);
  }
}

const nameIn = ({ path }: KubeRequest): string =>
  path
    .split('?')[0]
    ?.slice(EGRESSIPS.length + 1)
    .split('/')[0] ?? '';

/** The admission policy beside the CRD: a mark, once set, stays (rule E7). */
function deniedMark(request: KubeRequest, known: KubeObject | undefined): KubeAnswer | undefined {
  const had = property(property(known?.metadata, 'annotations'), MARK);
  const annotations = property(property(request.body, 'metadata'), 'annotations');
  const given = property(annotations, MARK);
  if (had === undefined || given === undefined || had === given) return undefined;
  const policy = "ValidatingAdmissionPolicy 'egressip-mark-annotation-validation'";
  return failure(422, `egressips is forbidden: ${policy} denied request: it is managed`);
}

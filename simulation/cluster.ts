/** A Kubernetes API in memory that answers like the real one. */
import type { JsonObject } from '../core/json.ts';
import { EGRESSIPS, EVENTS, NODES } from '../core/kinds.ts';
import type {
  Clock,
  Cluster,
  Collection,
  KubeAnswer,
  KubeObject,
  KubeRequest,
  WatchEvent,
} from '../core/ports.ts';
import { type Activity, Notifier, round } from './activity.ts';
import { noAnswer, serve } from './api-server.ts';
import { Store } from './store.ts';

export interface Served {
  readonly request: KubeRequest;
  readonly answer: KubeAnswer;
}

interface Watch {
  readonly collection: Collection;
  waiting: WatchEvent[];
  relist: boolean;
}

export class SimulatedCluster implements Cluster {
  readonly #activity: Activity;
  readonly #store: Store;
  readonly #notifier = new Notifier();
  readonly #watches = new Set<Watch>();
  readonly #held = new Set<Collection>();
  readonly #served = new Set<Collection>([NODES, EGRESSIPS, EVENTS]);
  /** Whether EgressIP has a status subresource; upstream's has none. */
  readonly statusSubresource: boolean;
  /** All calls to `request`, in order. */
  readonly requests: Served[] = [];
  /** Tests can answer requests with a failure here. */
  fault: (request: KubeRequest) => KubeAnswer | undefined = () => undefined;
  /** Called after every request. */
  onServed: (served: Served) => void = () => undefined;

  constructor(activity: Activity, clock: Clock, statusSubresource = false) {
    this.#activity = activity;
    this.statusSubresource = statusSubresource;
    this.#store = new Store(clock, (event) => this.#notify(event));
  }

  get(collection: Collection, name: string): KubeObject | undefined {
    return this.#store.get(collection, name);
  }

  list(collection: Collection): readonly KubeObject[] {
    return this.#store.list(collection);
  }

  /** A request of an administrator: served at once, and not in `requests`. */
  action(request: KubeRequest): KubeAnswer {
    return serve(this.#store, this.statusSubresource, request);
  }

  /** Stores the object as it is given, its status included. */
  set(collection: Collection, name: string, object: JsonObject): void {
    const known = this.#store.get(collection, name);
    if (known === undefined) this.#store.create(collection, name, object);
    else this.#store.update(collection, known, object);
  }

  async *watch(collection: Collection, signal: AbortSignal): AsyncGenerator<readonly WatchEvent[]> {
    const watch: Watch = { collection, waiting: [], relist: true };
    this.#watches.add(watch);
    try {
      await this.#activity.during(round);
      while (!signal.aborted) {
        const events = this.#held.has(collection) ? [] : this.#take(watch);
        if (events.length > 0) {
          this.#activity.note();
          yield events;
          continue;
        }
        await this.#notifier.wait(signal);
        await this.#activity.during(round);
      }
    } finally {
      this.#watches.delete(watch);
    }
  }

  #take(watch: Watch): readonly WatchEvent[] {
    const { collection } = watch;
    if (!watch.relist) return watch.waiting.splice(0);
    watch.relist = false;
    watch.waiting = [];
    if (!this.#served.has(collection)) return [{ kind: 'NotServed', collection }];
    return [{ kind: 'Replaced', collection, objects: this.list(collection) }];
  }

  /** A request of another program, such as the cloud controller: it is not in `requests`. */
  async serveOther(request: KubeRequest, signal: AbortSignal): Promise<KubeAnswer> {
    await this.#activity.during(round);
    return signal.aborted ? noAnswer('cut off') : this.action(request);
  }

  /** Holds back watch events until `release`. */
  hold(collection: Collection): void {
    this.#held.add(collection);
  }

  /**
   * Delivers the events that were held back; with `relist` only the current list, as after a 410.
   */
  release(collection: Collection, relist = false): void {
    this.#held.delete(collection);
    for (const watch of this.#watches)
      if (relist && watch.collection === collection) watch.relist = true;
    this.#notifier.notify();
  }

  /** Puts back what `list` once gave. The watches show nothing of it until `release`. */
  restore(collection: Collection, objects: readonly KubeObject[]): void {
    this.hold(collection);
    this.#store.restore(collection, objects);
  }

  /** Whether the API server serves the kind. */
  setServed(collection: Collection, served: boolean): void {
    if (served) this.#served.add(collection);
    else this.#served.delete(collection);
    this.release(collection, true);
  }

  async request(request: KubeRequest, signal: AbortSignal): Promise<KubeAnswer> {
    return await this.#activity.during(async () => {
      await round();
      if (signal.aborted) return noAnswer('the request was cut off');
      const answer = this.fault(request) ?? serve(this.#store, this.statusSubresource, request);
      this.requests.push({ request, answer });
      this.onServed({ request, answer });
      await round();
      return answer;
    });
  }

  async hasStatusSubresource(collection: Collection, signal: AbortSignal): Promise<boolean> {
    while (!this.#served.has(collection) && !signal.aborted) await this.#notifier.wait(signal);
    const split = collection === EGRESSIPS ? this.statusSubresource : collection !== EVENTS;
    return await this.#activity.during(() => round().then(() => split));
  }

  #notify(event: WatchEvent): void {
    for (const watch of this.#watches)
      if (watch.collection === event.collection) watch.waiting.push(event);
    this.#notifier.notify();
  }
}

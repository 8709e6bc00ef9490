/** The cluster at one time, as the page shows it, and what changes from there. */
import { isolationOf } from '../../analysis/account.ts';
import { EgressMap } from '../../analysis/map.ts';
import { type Settings, Snapshot } from '../../analysis/snapshot.ts';
import type { StoredEvent } from '../../core/events/event.ts';
import { bgpReportOf } from '../status/bgp.ts';
import type { BgpReport, Update } from './wire.ts';

export class View {
  readonly #map: EgressMap;
  readonly #snapshot: Snapshot;
  #routing: BgpReport | null = null;
  /** An event has come that may change the routing. */
  #isRoutingOld = true;
  #isolation = '';

  /** `events` in the order of time. */
  constructor(settings: Settings, events: readonly StoredEvent[]) {
    this.#map = new EgressMap(settings, events);
    this.#snapshot = new Snapshot(settings, events);
    this.changes(0, true);
  }

  add(stored: StoredEvent): void {
    this.#map.add(stored);
    this.#snapshot.add(stored);
    this.#isRoutingOld ||= !/^(EgressIP|Reachability|CloudPrivateIP|NamespaceL|Selection)/.test(
      stored.event.kind,
    );
  }

  /** Why results of probes are ignored, or ''. */
  get isolation(): string {
    return isolationOf(this.#snapshot);
  }

  /** What has changed since the last call, or undefined. */
  changes(atMs: number, live: boolean): Update | undefined {
    const changes = this.#map.changes();
    const routing = this.#isRoutingOld ? (bgpReportOf(this.#snapshot) ?? null) : this.#routing;
    this.#isRoutingOld = false;
    const isRerouted = JSON.stringify(routing) !== JSON.stringify(this.#routing);
    this.#routing = routing;
    const isSame = !isRerouted && this.isolation === this.#isolation;
    this.#isolation = this.isolation;
    const isEmpty = isSame && Object.values(changes).every(({ length }) => length === 0);
    if (isEmpty) return undefined;
    return {
      atMs,
      complete: false,
      live,
      ...changes,
      ...(isRerouted && { routing }),
      ...this.#doubt,
    };
  }

  /** Everything, as of the last call of `changes`. */
  all(atMs: number, live: boolean): Update {
    return { atMs, complete: true, live, ...this.#map.all, routing: this.#routing, ...this.#doubt };
  }

  get #doubt(): Pick<Update, 'isolated'> {
    return this.isolation === '' ? {} : { isolated: this.isolation };
  }
}

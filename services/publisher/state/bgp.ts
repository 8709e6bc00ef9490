/** What the publisher remembers of BGP routing: the objects, and the two custom resources. */
import type { ManagedKind, Resource } from '../../../core/events/bgp.ts';
import { MultiMap } from '../../../core/collections/multimap.ts';
import { BgpObjectTarget } from './bgp-object.ts';
import { BgpStatusTarget } from './bgp-status.ts';
import { BgpCounters } from './counters.ts';

/** The owner of the objects that all CUDNBgpRoutings share. */
export const EVERY_ROUTING = 'cudnbgprouting/*';

export class Routing {
  readonly #objects = new Map<string, BgpObjectTarget>();
  readonly #resources = new Map<string, BgpStatusTarget>();
  /** By `cudnbgpconfig/cluster`, whose conditions say when an object cannot be written. */
  readonly #byOwner = new MultiMap<BgpObjectTarget>();
  /** By plural, as `KindObserved` says. */
  readonly served = new Map<string, boolean>();
  /** Objects that may differ from what is desired. */
  readonly objectsToWrite = new Set<BgpObjectTarget>();
  /** Custom resources whose finalizer or status may differ from what is desired. */
  readonly statusesToWrite = new Set<BgpStatusTarget>();
  readonly counters = new BgpCounters();

  get objects(): Iterable<BgpObjectTarget> {
    return this.#objects.values();
  }

  get resources(): Iterable<BgpStatusTarget> {
    return this.#resources.values();
  }

  object(kind: ManagedKind, name: string): BgpObjectTarget {
    const key = `${kind}/${name}`;
    const known = this.#objects.get(key);
    if (known !== undefined) return known;
    const target = new BgpObjectTarget(kind, name);
    this.#objects.set(key, target);
    return target;
  }

  resource(kind: Resource, name: string): BgpStatusTarget {
    const key = `${kind}/${name}`;
    const known = this.#resources.get(key);
    if (known !== undefined) return known;
    const resource = new BgpStatusTarget(kind, name);
    this.#resources.set(key, resource);
    return resource;
  }

  ownedBy(owner: string): readonly BgpObjectTarget[] {
    return [...this.#byOwner.of(owner)];
  }

  setDesired(target: BgpObjectTarget, desired: BgpObjectTarget['desired']): void {
    const before = target.desired?.decision.owner;
    if (before !== undefined) this.#byOwner.delete(before, target);
    target.desired = desired;
    if (desired !== undefined) this.#byOwner.add(desired.decision.owner, target);
    for (const owner of new Set([before, desired?.decision.owner]))
      if (owner !== undefined) this.enqueueOwner(owner);
  }

  /** The object may need a write, and its owner other conditions. */
  enqueue(target: BgpObjectTarget): void {
    this.objectsToWrite.add(target);
    if (target.desired !== undefined) this.enqueueOwner(target.desired.decision.owner);
  }

  enqueueOwner(owner: string): void {
    if (owner === EVERY_ROUTING)
      for (const resource of this.resources)
        if (resource.kind === 'cudnbgprouting') this.statusesToWrite.add(resource);
    const resource = this.#resources.get(owner);
    if (resource !== undefined) this.statusesToWrite.add(resource);
  }

  /**
   * Whether objects of the resource may still be in the cluster. The service that decides does not
   * know of those that no fact shows, and withdraws some before it deletes them.
   */
  hasLeftovers({ title }: BgpStatusTarget): boolean {
    return this.ownedBy(title).some(({ object, desired, observed, writes, unconfirmed }) => {
      const goes = object !== 'Network' && desired?.decision.desired !== 'unmanaged';
      return goes && (observed !== undefined || writes.inFlight !== undefined || unconfirmed);
    });
  }

  /** Forgets an object that is neither in the cluster nor desired. */
  forget(target: BgpObjectTarget): void {
    const { observed, writes, unconfirmed, desired, title } = target;
    if (observed !== undefined || writes.inFlight !== undefined || unconfirmed) return;
    if (desired?.decision.desired === 'present') return;
    // A decision to delete an object may arrive before the fact that it exists.
    const uid = desired?.decision.desired === 'absent' ? desired.decision.uid : '';
    if (uid !== '' && uid !== target.goneUid) return;
    this.setDesired(target, undefined);
    if (this.#objects.get(title) === target) this.#objects.delete(title);
    this.objectsToWrite.delete(target);
  }

  forgetResource(resource: BgpStatusTarget): void {
    const { observed, conclusion, writes, recording, title } = resource;
    if (observed !== undefined || conclusion !== undefined) return;
    if (writes.inFlight !== undefined || recording !== undefined) return;
    if (this.#resources.get(title) === resource) this.#resources.delete(title);
    this.statusesToWrite.delete(resource);
  }
}

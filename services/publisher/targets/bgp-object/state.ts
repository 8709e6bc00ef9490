/** All objects of BGP routing: by kind and name, and by the resource that owns them. */
import { MultiMap } from '../../../../core/collections/multimap.ts';
import type { ManagedKind } from '../../../../core/events/bgp.ts';
import type { EventSubject } from '../../state/event-subject.ts';
import type { SharedState } from '../../state/state.ts';
import type { Target } from '../../state/target.ts';
import { BgpCounters } from './counters.ts';
import { BgpObjectTarget, type DesiredObject } from './target.ts';

/** The owner of the objects that all CUDNBgpRoutings share. */
export const EVERY_ROUTING = 'cudnbgprouting/*';

const MAX_DELETIONS: number = 5_000;

export class BgpObjects {
  readonly #byTitle = new Map<string, BgpObjectTarget>();
  /** By `cudnbgpconfig/cluster`, whose conditions say when an object cannot be written. */
  readonly #byOwner = new MultiMap<BgpObjectTarget>();
  /** By uid, the decisions to delete objects that are gone. The oldest come first. */
  readonly #deletions = new Map<string, DesiredObject>();
  /** By plural, as `KindObserved` says. */
  readonly served = new Map<string, boolean>();
  readonly counters = new BgpCounters();
  /** From the publisher's own settings: no event can direct a write to another namespace. */
  readonly #frrNamespace: string | undefined;

  constructor(frrNamespace?: string) {
    this.#frrNamespace = frrNamespace;
  }

  all(): Iterable<BgpObjectTarget> {
    return this.#byTitle.values();
  }

  of(kind: ManagedKind, name: string): BgpObjectTarget {
    const target =
      this.#byTitle.get(`${kind}/${name}`) ?? new BgpObjectTarget(kind, name, this.#frrNamespace);
    this.#byTitle.set(target.title, target);
    return target;
  }

  ownedBy(owner: string): readonly BgpObjectTarget[] {
    return [...this.#byOwner.of(owner)];
  }

  setDesired(target: BgpObjectTarget, desired: DesiredObject | undefined): void {
    if (target.desired !== undefined) this.#byOwner.delete(target.desired.decision.owner, target);
    target.desired = desired;
    if (desired !== undefined) this.#byOwner.add(desired.decision.owner, target);
  }

  /** A restore of etcd can bring the object back, and bgp does not repeat a decision. */
  takeDeletion(uid: string): DesiredObject | undefined {
    const desired: DesiredObject | undefined = this.#deletions.get(uid);
    this.#deletions.delete(uid);
    return desired;
  }

  delete(target: BgpObjectTarget): void {
    const { desired } = target;
    if (desired?.decision.desired === 'absent') this.#deletions.set(desired.decision.uid, desired);
    const [oldest = ''] = this.#deletions.keys();
    if (this.#deletions.size > MAX_DELETIONS) this.#deletions.delete(oldest);
    this.setDesired(target, undefined);
    if (this.#byTitle.get(target.title) === target) this.#byTitle.delete(target.title);
  }

  /**
   * Whether objects of the resource may still be in the cluster. The service that decides does not
   * know of those that no fact shows, and withdraws some before it deletes them.
   */
  hasLeftovers(owner: string): boolean {
    return this.ownedBy(owner).some(
      ({ object, desired, mayExist }) =>
        mayExist && object !== 'Network' && desired?.decision.desired !== 'unmanaged',
    );
  }
}

export interface OwnBgpObjectState {
  readonly bgpObjects: BgpObjects;
}

interface Owner extends Target, EventSubject {
  readonly observed: { readonly deleting: boolean } | undefined;
}

export interface BgpObjectState extends SharedState, OwnBgpObjectState {
  /** The resources whose conditions and Kubernetes Events report on the objects of an owner. */
  readonly bgpStatuses: { owners(owner: string): readonly Owner[] };
}

/** The owner may need other conditions. */
export function enqueueOwner(state: BgpObjectState, desired: DesiredObject | undefined): void {
  if (desired === undefined) return;
  for (const owner of state.bgpStatuses.owners(desired.decision.owner)) state.enqueue(owner);
}

/** The object may need a write, and its owner other conditions. */
export function enqueueObject(state: BgpObjectState, target: BgpObjectTarget): void {
  state.enqueue(target);
  enqueueOwner(state, target.desired);
}

/** Forgets an object that is neither in the cluster nor desired. */
export function forgetObject(state: BgpObjectState, target: BgpObjectTarget): void {
  const { desired } = target;
  if (target.mayExist || desired?.decision.desired === 'present') return;
  // A decision to delete an object may arrive before the fact that it exists.
  const uid = desired?.decision.desired === 'absent' ? desired.decision.uid : '';
  if (uid !== '' && uid !== target.goneUid) return;
  state.bgpObjects.delete(target);
  enqueueOwner(state, desired);
}

/** All CloudPrivateIPConfigs: by address, by owner, and by the EgressIP that requests them. */
import { MultiMap } from '../../../../core/collections/multimap.ts';
import type { CloudPrivateIPConfig } from '../../../../core/events/fact.ts';
import type { EgressIPState } from '../egressip/state.ts';
import type { EgressIPTarget } from '../egressip/target.ts';
import { CloudConfigTarget } from './target.ts';

export class CloudConfigs {
  readonly #byAddress = new Map<string, CloudConfigTarget>();
  readonly #byOwner = new MultiMap<CloudConfigTarget>();
  readonly #byRequester = new MultiMap<CloudConfigTarget>();
  /** The platform is a cloud. */
  isCloud = false;
  /** The facts are complete: an object that is not known does not exist. */
  isSynced = false;
  /** The cloud could not assign these: the loss of a node may free them. */
  readonly failed = new Set<CloudConfigTarget>();

  all(): Iterable<CloudConfigTarget> {
    return this.#byAddress.values();
  }

  known(address: string): CloudConfigTarget | undefined {
    return this.#byAddress.get(address);
  }

  of(address: string): CloudConfigTarget {
    const known = this.#byAddress.get(address);
    if (known !== undefined) return known;
    const target = new CloudConfigTarget(address);
    this.#byAddress.set(address, target);
    return target;
  }

  ownedBy(name: string): readonly CloudConfigTarget[] {
    return [...this.#byOwner.of(name)];
  }

  requestedBy(name: string): readonly CloudConfigTarget[] {
    return [...this.#byRequester.of(name)];
  }

  request(target: CloudConfigTarget, requester: EgressIPTarget | undefined): void {
    if (target.requester !== undefined) this.#byRequester.delete(target.requester.name, target);
    target.requester = requester;
    if (requester !== undefined) this.#byRequester.add(requester.name, target);
  }

  observe(target: CloudConfigTarget, observed: CloudPrivateIPConfig | undefined): void {
    if (target.observed !== undefined) this.#byOwner.delete(target.observed.owner, target);
    target.observed = observed;
    if (observed === undefined) target.writes.unobserved = undefined;
    else this.#byOwner.add(observed.owner, target);
    if (observed?.assigned === 'False') this.failed.add(target);
    else this.failed.delete(target);
  }

  /** Forgets one that is neither in the cluster nor requested. */
  forget(target: CloudConfigTarget): void {
    const { address, observed, requester, writes } = target;
    if (observed !== undefined || requester !== undefined || writes.inFlight !== undefined) return;
    if (target.isObserved && this.known(address) === target) this.#byAddress.delete(address);
  }
}

export interface OwnCloudState {
  readonly cloudConfigs: CloudConfigs;
}

export interface CloudState extends EgressIPState {
  readonly cloudConfigs: CloudConfigs;
}

/** The object has changed: the EgressIPs with its address may need a write. */
export function enqueueEgressIPs(state: CloudState, target: CloudConfigTarget): void {
  if (target.requester !== undefined) state.enqueue(target.requester);
  for (const holder of state.holders.get(target.address) ?? []) state.enqueue(holder);
}

/** CloudPrivateIPConfigs by address: what is observed of each, and which EgressIP requests it. */
import { parseAddress } from '../../../core/address.ts';
import { cloudName } from '../../../core/cloud-private-ip.ts';
import type { CloudPrivateIPConfig } from '../../../core/events/fact.ts';
import { MultiMap } from '../../../core/collections/multimap.ts';
import type { EgressIPTarget } from './egressip.ts';
import { type Step, Writes } from './writes.ts';

/** The EgressIP to which something was reported before a restart. No object can have this name. */
export const SOMEBODY = '*';

export interface CloudStep extends Step {
  readonly verb: 'create' | 'move' | 'delete';
  readonly node: string;
  readonly owner: string;
  /** It failed on a node that is gone, and is deleted to be created again. */
  readonly recreates: boolean;
  /** The sequence of the decision that it follows: there may be another when the answer comes. */
  readonly decision: number | undefined;
}

export class CloudConfigTarget {
  /** Canonical. */
  readonly address: string;
  /** Of the object: rule C2. */
  readonly name: string;
  readonly writes = new Writes<CloudStep>();
  observed: CloudPrivateIPConfig | undefined = undefined;
  /** The object in the last fact about it. */
  confirmed: CloudPrivateIPConfig | undefined = undefined;
  /** The EgressIP whose last decision places the address. */
  requester: EgressIPTarget | undefined = undefined;
  /** The uid of an object that we deleted; late facts may still show it. */
  deletedUid = '';
  /** When an object that we created, and no fact shows, is created again; 0 = none. */
  expectedMs = 0;
  /**
   * To which EgressIP it was reported that this object has no owner: the one that requests the
   * address, '' = none requests it, SOMEBODY = one before a restart; undefined = not reported.
   */
  reportedTo: string | undefined = undefined;

  constructor(address: string) {
    const parsed = parseAddress(address);
    this.address = address;
    this.name = parsed === undefined ? address : cloudName(parsed);
  }

  get title(): string {
    return `cloudprivateipconfig/${this.name}`;
  }

  /** The node that should have the address; undefined when no existing EgressIP requests it. */
  get desiredNode(): string | undefined {
    const items = this.requester?.current?.items ?? [];
    return items.find(({ egressIP }) => egressIP === this.address)?.node;
  }

  get isDeleting(): boolean {
    return (
      this.observed !== undefined &&
      (this.observed.deleting || this.observed.uid === this.deletedUid)
    );
  }
}

export class CloudConfigs {
  readonly #byAddress = new Map<string, CloudConfigTarget>();
  readonly #byOwner = new MultiMap<CloudConfigTarget>();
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

  observe(target: CloudConfigTarget, observed: CloudPrivateIPConfig | undefined): void {
    if (target.observed !== undefined) this.#byOwner.delete(target.observed.owner, target);
    target.observed = observed;
    if (observed !== undefined) this.#byOwner.add(observed.owner, target);
    if (observed?.assigned === 'False') this.failed.add(target);
    else this.failed.delete(target);
  }

  /** Forgets one that is neither in the cluster nor requested. */
  forget(target: CloudConfigTarget): void {
    const { address, observed, requester, writes, expectedMs } = target;
    if (observed !== undefined || requester !== undefined || writes.inFlight !== undefined) return;
    if (expectedMs === 0 && this.known(address) === target) this.#byAddress.delete(address);
  }
}

/** The CloudPrivateIPConfig of an address: what is observed, and which EgressIP requests it. */
import { parseAddress } from '../../../../core/address.ts';
import { CLOUD_OWNER } from '../../../../core/annotations.ts';
import { cloudName } from '../../../../core/cloud-private-ip.ts';
import type { CloudPrivateIPConfig, Item } from '../../../../core/events/fact.ts';
import { listOf, property } from '../../../../core/json.ts';
import { CLOUD_PRIVATE_IP_CONFIGS } from '../../../../core/kinds.ts';
import type { Precondition } from '../../reconcile/actions.ts';
import { objectPath } from '../../reconcile/requests.ts';
import type { Retry } from '../../state/retry.ts';
import { type Step, Writes } from '../../state/target.ts';
import { hasItem } from '../egressip/items.ts';
import type { CloudAddress } from '../egressip/state.ts';
import type { EgressIPTarget } from '../egressip/target.ts';

/** The EgressIP to which something was reported before a restart. No object can have this name. */
export const SOMEBODY = '*';

export interface CloudStep extends Step {
  readonly verb: 'create' | 'move' | 'delete';
  readonly node: string;
  readonly owner: string;
  /** Why it is deleted to be created again, and the object at that time. */
  readonly recreates?: {
    readonly because: 'nodeGone' | 'givenUp';
    readonly observed: CloudPrivateIPConfig;
  };
  /** It is being deleted already, and only the finalizer of the cloud controller is removed. */
  readonly unblocks?: boolean;
  /** The sequence of the decision that it follows: there may be another when the answer comes. */
  readonly decision: number | undefined;
}

export class CloudConfigTarget implements CloudAddress {
  readonly kind = 'cloudprivateipconfig';
  readonly writeClass = 'cloud';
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
  /** The uid of an object that was being deleted, and from which we removed the finalizer. */
  unblockedUid = '';
  /** When the object last changed. */
  changedMs = 0;
  /** How often it was given up and deleted, since the cloud last confirmed it or it was moved. */
  recreations = 0;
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

  get path(): string {
    return objectPath(CLOUD_PRIVATE_IP_CONFIGS, this.name);
  }

  get isObserved(): boolean {
    const { observed, confirmed, deletedUid, unblockedUid } = this;
    const awaitsDeletion =
      observed?.uid === deletedUid && (!observed.deleting || deletedUid === unblockedUid);
    return !awaitsDeletion && this.writes.isShown(observed, confirmed);
  }

  get retries(): readonly Retry[] {
    return [this.writes.retry];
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

  /**
   * Whether the cloud has the address on the desired node, for this EgressIP (rule C5). Where the
   * object has no owner, what is in the status stays, and nothing is added.
   */
  grants({ name, items }: EgressIPTarget, desired: Item): boolean {
    const { observed } = this;
    const { node } = desired;
    if (observed === undefined || this.isDeleting || this.writes.inFlight !== undefined)
      return false;
    if (observed.owner === '') return hasItem(items, desired);
    if (observed.owner !== name || observed.assigned !== 'True') return false;
    return observed.node === node && observed.statusNode === node;
  }

  confirms({ name }: EgressIPTarget, { node }: Item): Precondition {
    return { path: this.path, isMet: (object) => isConfirmed(object, name, node) };
  }
}

/** Whether the object is the owner's, and the cloud has its address on the node. */
export function isConfirmed(config: unknown, owner: string, node: string): boolean {
  const metadata = property(config, 'metadata');
  const status = property(config, 'status');
  const assigned = listOf(property(status, 'conditions')).find(
    (condition) => property(condition, 'type') === 'Assigned',
  );
  return (
    property(metadata, 'deletionTimestamp') === undefined &&
    property(metadata, 'annotations', CLOUD_OWNER) === owner &&
    property(config, 'spec', 'node') === node &&
    property(status, 'node') === node &&
    property(assigned, 'status') === 'True'
  );
}

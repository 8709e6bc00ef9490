/** What the publisher remembers: each object, who holds which address, what may need a write. */
import { canonicalAddress } from '../../../core/address.ts';
import type { NewEvent } from '../../../core/events/event.ts';
import type { Item } from '../../../core/events/fact.ts';
import type { BgpObjectTarget } from './bgp-object.ts';
import type { BgpStatusTarget } from './bgp-status.ts';
import { Routing } from './bgp.ts';
import { type CloudConfigTarget, CloudConfigs } from './cloud-config.ts';
import { Counters } from './counters.ts';
import { EgressIPTarget } from './egressip.ts';
import type { EventSubject } from './event-subject.ts';
import { Schedule } from './schedule.ts';
import type { Step, Writes } from './writes.ts';

/**
 * `shadow` writes nothing and reports what it would have written; `routing` does so for egress IPs
 * alone, and writes what BGP routing needs.
 */
export type Mode = 'enforce' | 'shadow' | 'routing';

/** Whatever is written in the cluster, except Kubernetes Events. */
export type Target = EgressIPTarget | CloudConfigTarget | BgpObjectTarget | BgpStatusTarget;

/**
 * Actions in flight are counted by kind: moves do not wait behind first statuses, and nothing waits
 * behind objects whose last write failed, however many and slow these are.
 */
export type Slot = 'write' | 'first' | 'cloud' | 'retry' | 'record';

/** The longest wait of any target: for the next attempt, or for the end of a conflict. */
const LONGEST_WAIT_MS = 60_000;

/** A clock that differs by less was corrected, not put back. */
const PUT_BACK_MS = 1_000;

export class State {
  readonly mode: Mode;
  /** How long nothing must have been written before Kubernetes Events are recorded. */
  readonly quietMs: number;
  /** When the last write was done. */
  wroteMs = 0;
  readonly egressIPs = new Map<string, EgressIPTarget>();
  readonly nodes = new Map<string, EgressIPTarget>();
  readonly cloudConfigs = new CloudConfigs();
  /** Nodes that answered their last probe. */
  readonly reachable = new Set<string>();
  readonly counters = new Counters();
  readonly routing = new Routing();
  /** Whether EgressIPs have one. Undefined until the API server has answered. */
  statusSubresource: boolean | undefined = undefined;
  /** Whether the CRD of EgressIP has conditions. If not, the API server would drop them. */
  keepsConditions = false;
  /** The facts are complete: an object that is not known does not exist. */
  synced = false;
  cloud = false;
  nowMs = 0;
  /** Canonical address → the EgressIPs whose status has it, or will once a write is accepted. */
  readonly holders = new Map<string, Set<EgressIPTarget>>();
  /**
   * Address → the EgressIPs that had it, as far as facts say. A late fact can hide what we wrote
   * since, so their statuses are read before another EgressIP gets the address.
   */
  readonly formerHolders = new Map<string, Set<EgressIPTarget>>();
  /** Address → the EgressIPs that may have it as soon as its holder has released it. */
  readonly waitingFor = new Map<string, Set<EgressIPTarget>>();
  /** EgressIPs whose status may differ from what is desired, longest waiting first. */
  readonly egressIPsToWrite = new Set<EgressIPTarget>();
  /** EgressIPs whose first status waits until others are written. */
  readonly firstStatuses = new Set<EgressIPTarget>();
  readonly cloudConfigsToWrite = new Set<CloudConfigTarget>();
  /** Objects with Kubernetes Events to record; these come after all writes. */
  readonly toRecord = new Set<EventSubject>();
  /** Objects whose last write failed, and whose next attempt is due. */
  readonly toRetry = new Set<Target>();
  /** When each object is put into one of these queues. */
  readonly schedule = new Schedule();
  /** What we wrote and no fact has shown yet: when it is read, and how often it was. */
  readonly unconfirmed = new Map<Target, { readonly dueMs: number; readonly reads: number }>();
  readonly toRead = new Set<Target>();
  readonly reading = new Set<Target>();
  /** Shadow mode: how many places differ, by object. */
  readonly differences = new Map<Target, number>();
  readonly events: NewEvent[] = [];
  /** Actions in flight. */
  readonly slots: Record<Slot, number> = { write: 0, first: 0, cloud: 0, retry: 0, record: 0 };
  /** When each write in the slots `write` and `first` began, in that order. */
  readonly begunMs = new Map<Target, number>();
  /** When the API server last answered 429. */
  throttledMs = -Infinity;
  #serial = 0;

  constructor(mode: Mode = 'enforce', quietMs = 0) {
    this.mode = mode;
    this.quietMs = quietMs;
  }

  target(kind: 'egressip' | 'node', name: string): EgressIPTarget {
    const map = kind === 'egressip' ? this.egressIPs : this.nodes;
    const known = map.get(name);
    if (known !== undefined) return known;
    const target = new EgressIPTarget(kind, name);
    map.set(name, target);
    return target;
  }

  /** An unknown node, or one that no fact shows yet, does not exist. */
  nodeExists(name: string): boolean {
    return (this.nodes.get(name)?.uid ?? '') !== '';
  }

  advanceTime(nowMs: number): void {
    // Where the clock was put back, no date means anything: everything is due now.
    const isPutBack = nowMs < this.nowMs - PUT_BACK_MS;
    this.nowMs = nowMs;
    this.schedule.advance(isPutBack ? Infinity : nowMs);
  }

  /** Forgets an EgressIP or node that neither the cluster nor a decision has. */
  forgetEgressIP(target: EgressIPTarget): void {
    const { kind, name, uid, desired, writes, recording } = target;
    if (uid !== '' || desired !== undefined) return;
    if (writes.inFlight !== undefined || recording !== undefined) return;
    const known = kind === 'egressip' ? this.egressIPs : this.nodes;
    if (known.get(name) === target) known.delete(name);
    this.egressIPsToWrite.delete(target);
    this.firstStatuses.delete(target);
    this.toRecord.delete(target);
    this.toRetry.delete(target);
    this.differences.delete(target);
  }

  /** Distinguishes Kubernetes Events of our own that are of the same millisecond. */
  nextSerial(): string {
    return `p${(++this.#serial).toString(16)}`;
  }

  /**
   * Whether it is too early; then `target` is put into `queue` in time. A time further away than
   * any wait comes from a clock that was put back, and means nothing.
   */
  mustWait<T extends object>(queue: Set<T>, target: T, untilMs: number): boolean {
    const waitMs = untilMs - this.nowMs;
    if (waitMs <= 0 || waitMs > LONGEST_WAIT_MS) return false;
    this.schedule.set(queue, target, untilMs);
    return true;
  }

  /** The object is read at that time, unless a fact has shown by then what we wrote. */
  readLater(target: Target, dueMs: number, reads: number): void {
    this.unconfirmed.set(target, { dueMs, reads });
    this.schedule.set(this.toRead, target, dueMs);
  }

  /** The CloudPrivateIPConfig may need a write, and so may the EgressIPs with its address. */
  enqueueCloudConfig(target: CloudConfigTarget): void {
    this.cloudConfigsToWrite.add(target);
    if (target.requester !== undefined) this.egressIPsToWrite.add(target.requester);
    for (const holder of this.holders.get(target.address) ?? []) this.egressIPsToWrite.add(holder);
  }

  setInFlight(target: Target, step: Step | undefined): void {
    const writes: Writes<Step> = target.writes;
    writes.inFlight = step;
    if (target instanceof EgressIPTarget) this.updateHolders(target);
  }

  /** The cluster has these items in the status now. */
  setItems(egressIP: EgressIPTarget, items: readonly Item[]): void {
    egressIP.items = items;
    this.updateHolders(egressIP);
  }

  /** An EgressIP holds the addresses of its status, and those that a write in flight adds. */
  updateHolders(egressIP: EgressIPTarget): void {
    const items = [...egressIP.items, ...(egressIP.writes.inFlight?.items ?? [])];
    const before = egressIP.held;
    const after = new Set(items.map(({ egressIP: address }) => canonicalAddress(address)));
    egressIP.held = after;
    for (const address of after) {
      const holders = this.holders.get(address) ?? new Set();
      this.holders.set(address, holders.add(egressIP));
    }
    for (const address of before.difference(after)) this.#release(egressIP, address);
  }

  #release(egressIP: EgressIPTarget, address: string): void {
    const holders = this.holders.get(address);
    holders?.delete(egressIP);
    if (holders?.size === 0) this.holders.delete(address);
    const former = this.formerHolders.get(address) ?? new Set();
    if (egressIP.uid !== '') this.formerHolders.set(address, former.add(egressIP));
    const target = this.cloudConfigs.known(address);
    if (target !== undefined) this.cloudConfigsToWrite.add(target);
    for (const waiter of this.waitingFor.get(address) ?? []) this.egressIPsToWrite.add(waiter);
    this.waitingFor.delete(address);
  }
}

/** An EgressIP as the publisher knows it: desired, observed and in flight. */
import type { ObservedCondition } from '../../../../core/events/bgp.ts';
import type { Refusal, Transition } from '../../../../core/events/decision.ts';
import type { NewEvent } from '../../../../core/events/event.ts';
import type { Item, LabelSelector } from '../../../../core/events/fact.ts';
import type { Outcome } from '../../../../core/events/outcome.ts';
import { EGRESSIPS, kinds } from '../../../../core/kinds.ts';
import type { TimedCondition } from '../../reconcile/conditions.ts';
import { becauseOf } from '../../reconcile/outcome.ts';
import { objectPath } from '../../reconcile/requests.ts';
import { EventSubject, type PendingEvent, type PendingEvents } from '../../state/event-subject.ts';
import type { Retry } from '../../state/retry.ts';
import { type Step, type Target, type WriteClass, Writes } from '../../state/target.ts';
import { nodeOf, sameItems } from './items.ts';
import { MarkAttempts } from './mark.ts';

/** The last decision on the object. */
export interface DesiredEgressIP {
  readonly sequence: number;
  readonly atMs: number;
  readonly uid: string;
  readonly items: readonly Item[];
  readonly mark: number;
  /** The cloud must have the addresses first; they enter the status as it confirms them. */
  readonly cloud: boolean;
  readonly refusals: readonly Refusal[];
  /** It repeats the status that the built-in controller wrote, and asks for nothing. */
  readonly followed?: boolean;
}

/** A write to the status, to the annotation with the packet mark, or to both. */
export interface EgressIPStep extends Step {
  /** The items of the status after it. */
  readonly items: readonly Item[];
  /** How many placeholders it has instead. */
  readonly placeholders: number;
  /** The value of the annotation that makes the cluster manager try again; '' = it stays. */
  readonly reminder: string;
  readonly writesStatus: boolean;
  /** The conditions to write; undefined = they stay. */
  readonly conditions: readonly TimedCondition[] | undefined;
  /** The packet mark to write; 0 = none. */
  readonly mark: number;
  /** The sequence of the decision that is carried out. */
  readonly decision: number;
}

/** `Assigned`, `Moved` or `Released`. */
export interface TransitionEvent extends PendingEvent {
  /** What it reports; empty if the decision has only the sentence. */
  transitions: readonly Transition[];
  /** It is true when the status has these addresses as desired; undefined = all addresses. */
  awaited: readonly string[] | undefined;
}

export const isTransition = (one: PendingEvent): one is TransitionEvent => 'awaited' in one;

interface Published {
  readonly wrote?: string;
  readonly shadow?: boolean;
  readonly items?: readonly Item[];
  readonly decision: number | undefined;
}

const { apiVersion } = kinds.EgressIP;
const regarding = { apiVersion, kind: 'EgressIP', action: 'PlaceAddresses' };
const CONFLICT_LIMITS = { most: 50, windowMs: 10_000 };

export class EgressIPTarget extends EventSubject implements Target {
  readonly kind = 'egressip';
  readonly regarding = regarding;
  readonly writes = new Writes<EgressIPStep>(CONFLICT_LIMITS);
  readonly markAttempts = new MarkAttempts(this.writes);
  /** The status in the cluster, as far as we know: last observed, or accepted from us since. */
  items: readonly Item[] = [];
  marked = false;
  /** Like `items`, for the conditions. */
  conditions: readonly ObservedCondition[] = [];
  /** `spec.egressIPs`. */
  addresses: readonly string[] = [];
  /** Like `items`, for the number of placeholders. */
  placeholders = 0;
  /** The reminder that is due while it waits for its mark, or ''. */
  reminder = '';
  /** `stored`: the spec has a selector of its own. `hidden`: a write would erase it. */
  selector: 'none' | 'stored' | 'hidden' = 'none';
  nodeSelector: LabelSelector | undefined = undefined;
  /** Its addresses then keep their nodes, even dead ones. */
  hasInvalidSelector = false;
  /** The status and the mark in the last fact. */
  confirmedItems: readonly Item[] = [];
  confirmedMark = false;
  desired: DesiredEgressIP | undefined = undefined;
  /** The addresses that `state.holders` has for it. */
  occupied: ReadonlySet<string> = new Set();
  /** Shadow mode: the decision that was last reported. */
  shadowed = 0;

  get path(): string {
    return objectPath(EGRESSIPS, this.name);
  }

  get writeClass(): WriteClass {
    return this.items.length === 0 ? 'first' : 'move';
  }

  get isObserved(): boolean {
    const { uid, items, confirmedItems, marked, confirmedMark } = this;
    return uid === '' || (marked === confirmedMark && sameItems(items, confirmedItems));
  }

  get retries(): readonly Retry[] {
    return this.current === undefined ? [] : [this.writes.retry, this.markAttempts.retry];
  }

  /** The decision, if it is on the object that is in the cluster now. */
  get current(): DesiredEgressIP | undefined {
    const { uid, desired } = this;
    return uid !== '' && desired?.uid === uid && desired.followed !== true ? desired : undefined;
  }

  confirm(items: readonly Item[], marked: boolean): void {
    this.confirmedItems = items;
    this.confirmedMark = marked;
    this.marked = marked;
  }

  isAsDesired(address: string): boolean {
    return nodeOf(this.items, address) === nodeOf(this.desired?.items ?? [], address);
  }

  override isTrue(one: PendingEvent): boolean {
    if (!isTransition(one)) return true;
    if (one.awaited === undefined) return sameItems(this.items, this.desired?.items ?? []);
    return one.awaited.every((address) => this.isAsDesired(address));
  }

  recorded({ decision }: PendingEvents, summary: string, shadow: boolean): NewEvent {
    // One that became true late may be older than others.
    this.recordedDecision = Math.max(this.recordedDecision, decision);
    if (shadow) this.shadowed = decision;
    return this.published({ wrote: shadow ? '' : 'events', shadow, decision }, summary);
  }

  /** An outcome, with what still fails, if anything does: the latest one says all. */
  published(
    { wrote = '', shadow = false, items = this.items, decision }: Published,
    summary: string,
  ): NewEvent {
    const { name, uid, recordedDecision, writes, markAttempts } = this;
    const event: Outcome = {
      kind: 'EgressIPPublished',
      name,
      uid,
      recordedDecision,
      items,
      wrote,
      shadow,
      conflictingWriter: writes.conflict.writer,
      ...(writes.retry.failing === '' ? markAttempts : writes).retry.outcome,
    };
    return { event, causes: becauseOf('assigner', decision), summary };
  }
}

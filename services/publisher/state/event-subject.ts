/** An object on which Kubernetes Events are recorded, and the Events that wait for it. */
import type { NewEvent, ServiceName } from '../../../core/events/event.ts';
import type { KubeEvent } from '../../../core/events/kube-event.ts';
import { EventHistory } from './event-history.ts';
import { Retry } from './retry.ts';

export interface PendingEvent {
  kubeEvent: KubeEvent;
  /** It is recorded, or will never be true. */
  isDone: boolean;
}

export const pendingEvent = (kubeEvent: KubeEvent): PendingEvent => ({ kubeEvent, isDone: false });

/** The Kubernetes Events of one decision that are still to be recorded. */
export interface PendingEvents {
  /** The sequence of the decision; 0 = they are our own. */
  readonly decision: number;
  /** Who decided, where two services decide on one object. */
  readonly stream?: ServiceName;
  /** Makes the names of its Events unique together with the time. */
  readonly serial: string;
  readonly atMs: number;
  readonly uid: string;
  readonly events: readonly PendingEvent[];
}

/** Kubernetes Events in flight. */
export interface Recording {
  readonly of: PendingEvents;
  readonly events: readonly PendingEvent[];
  /** The history of the object once this has succeeded. */
  readonly after: EventHistory;
}

/** What each Event says about the kind of its object. */
export interface Regarding {
  readonly apiVersion: string;
  readonly kind: string;
  /** The field `action` of the Event. */
  readonly action: string;
}

export abstract class EventSubject {
  /** As on the log: `egressip`. */
  abstract readonly kind: string;
  abstract readonly regarding: Regarding;
  readonly name: string;
  /** Of the object in the cluster; '' = it does not exist. */
  uid = '';
  /** The sequence of the decision whose Events were last recorded; 0 = none. */
  recordedDecision = 0;
  /** Oldest first. */
  pendingEvents: PendingEvents[] = [];
  history = new EventHistory();
  recording: Recording | undefined = undefined;
  readonly recordRetry = new Retry();

  constructor(name: string) {
    this.name = name;
  }

  /** `cudnbgpconfig/cluster`: as decisions name an owner. */
  get title(): string {
    return `${this.kind}/${this.name}`;
  }

  /** An Event that is not true yet waits. */
  isTrue(_event: PendingEvent): boolean {
    return true;
  }

  /** The log says that these Events were recorded before a restart. */
  recall(recordedDecision: number): void {
    if (recordedDecision === 0) return;
    this.recordedDecision = recordedDecision;
    this.pendingEvents = this.pendingEvents.filter(({ decision }) => decision !== recordedDecision);
  }

  /** All Events of a decision are recorded, or dropped in shadow mode. Returns the outcome. */
  abstract recorded(of: PendingEvents, summary: string, shadow: boolean): NewEvent | undefined;
}

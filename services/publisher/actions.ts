/** What the publisher does in the cluster, and what comes back. */
import type { Item } from '../../core/events/fact.ts';
import type { Failing } from '../../core/events/write-failure.ts';
import type { KubeObject, KubeRequest } from '../../core/ports.ts';
import type { Result } from './reconcile/answer.ts';
import type { Precondition } from './reconcile/precondition.ts';
import type { EventSubject } from './state/event-subject.ts';
import type { Slot, Target } from './state/state.ts';

/** Requests on one object, in order; the first that fails ends the action. */
interface RequestsAction {
  readonly requests: readonly KubeRequest[];
  /** How many attempts failed before this one: the wait before the next grows with it. */
  readonly failed: number;
  readonly slot: Slot;
}

export interface WriteAction extends RequestsAction {
  readonly kind: 'Write';
  readonly target: Target;
  /** What must be true before anything is written. */
  readonly preconditions: readonly Precondition[];
  /**
   * The write restores what another client has changed. The object is read just before, since the
   * write removes the trace of that client.
   */
  readonly readFirst: KubeRequest | undefined;
  /** Reads what exists under the name of an object to be created: no fact may show it yet. */
  readonly readExisting?: KubeRequest;
  /** What the server's answer to the last request must have as the status. */
  readonly expected?: { readonly items: readonly Item[]; readonly statusSubresource: boolean };
}

/** Records Kubernetes Events. */
export interface RecordAction extends RequestsAction {
  readonly kind: 'Record';
  readonly target: EventSubject;
}

/** Reads what was written, and no fact has shown since. */
export interface ReadAction {
  readonly kind: 'Read';
  readonly target: Target;
  readonly request: KubeRequest;
  /** When it was due. */
  readonly dueMs: number;
}

export type Action = WriteAction | RecordAction | ReadAction;

/** The result of an action's requests; reported at once, as the service schedules the retry. */
export interface RequestsDone {
  readonly kind: 'RequestsDone';
  readonly action: WriteAction | RecordAction;
  readonly result: Result;
  /** '' = it succeeded, or came too early or too late. */
  readonly failing: Failing;
  /** The server answered 429: it works, but has too many requests. */
  readonly throttled?: boolean;
  /** The server's words, '' when it succeeded. */
  readonly message: string;
  readonly atMs: number;
  /** How long the requests took. */
  readonly tookMs: number;
  /** How long to wait before the next attempt. */
  readonly againMs: number;
  /** `metadata.resourceVersion` of the object after the last request, or ''. */
  readonly version: string;
  /** What the server has now: after the write, or in the place of what was to be created. */
  readonly stored?: KubeObject;
  /** What the server says of the CRD now, where it was asked. */
  readonly statusSubresource?: boolean;
  /** The field manager whose change was undone; '' = none, or it is not known. */
  readonly otherWriter: string;
}

export interface ReadDone {
  readonly kind: 'ReadDone';
  readonly action: ReadAction;
  /** 404 = it does not exist; 0 = no answer. */
  readonly status: number;
  readonly stored?: KubeObject;
  readonly atMs: number;
}

export type Input =
  /** Whether EgressIPs have a status subresource; none is written before that is known. */
  | {
      readonly kind: 'CrdRead';
      readonly statusSubresource: boolean;
      /** Whether it keeps conditions in the status; absent = no. */
      readonly keepsConditions?: boolean;
      readonly atMs: number;
    }
  | RequestsDone
  | ReadDone;

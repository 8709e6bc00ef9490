/** What the publisher needs to know about a kind of object. Each has a folder in `targets/`. */
import type { StoredEvent } from '../../../core/events/event.ts';
import type { KubeObject } from '../../../core/ports.ts';
import type { Metric } from '../../../core/service.ts';
import type { Retry } from '../state/retry.ts';
import type { Step, Target } from '../state/target.ts';
import type { RequestsDone, WriteRequests } from './actions.ts';

/** Enough for a kind that only has Kubernetes Events. `Own` = what it adds to the state. */
export interface Kind<Own, State> {
  /** The `kind` of its objects. */
  readonly names: readonly string[];
  initialState(frrNamespace?: string): Own;
  /** Gets every event of the log. */
  apply(state: State, stored: StoredEvent): void;
  metrics?(state: State): Iterable<Metric>;
}

/** A kind whose objects are written. */
export interface TargetKind<Own, State, T extends Target, S extends Step> extends Kind<Own, State> {
  targets(state: State): Iterable<T>;
  /** The smallest write; undefined = the object is as desired, or something must happen first. */
  next(state: State, target: T): S | undefined;
  /** The step is in flight from now on. */
  begin(state: State, target: T, step: S): WriteRequests;
  /** The server has accepted the step. The engine then judges whether it was stored. */
  learn(state: State, target: T, step: S, done: RequestsDone): void;
  /** Reports an attempt, and learns from one that has failed. */
  finish(state: State, target: T, step: S, attempt: Accepted | Failed): void;
  /** The object was read, which counts more than any fact; undefined = it does not exist. */
  found(state: State, target: T, stored: KubeObject | undefined): void;
  /** Without a write: for shadow mode and `sluice diff`. */
  compare(state: State, target: T): Comparison;
}

export type AnyTargetKind<State> = TargetKind<unknown, State, Target, Step>;

export interface Accepted {
  readonly isAccepted: true;
  readonly done: RequestsDone;
  /** False = a late fact made the publisher write what the object had already. */
  readonly isNew: boolean;
  /** Another client had undone the same write. */
  readonly restores: boolean;
  /** With this restoration, `writes.conflict` has become a conflict. */
  readonly isConflict: boolean;
}

export interface Failed {
  readonly isAccepted: false;
  /** Undefined = the objection of the step forbids the write. */
  readonly done: RequestsDone | undefined;
  /** It fails for another reason than before. */
  readonly isNew: boolean;
  readonly retry: Retry;
}

export interface Comparison {
  /** Empty without a decision on the object that exists. */
  readonly differences: readonly Difference[];
  /** Shadow mode calls this in place of the write. */
  readonly report?: () => void;
}

export interface Difference {
  /** `egressip`, `cloudprivateipconfig`, `frrconfiguration`, `cudnbgprouting`, …. */
  readonly kind: string;
  readonly name: string;
  /** The address, or `mark`; of BGP routing a path in the object, or `object` for all of it. */
  readonly what: string;
  /** The node, or the mark, in the cluster; '' = none. */
  readonly cluster: string;
  /** The same as Sluice would write it; '' = none. */
  readonly sluice: string;
}

/** The values of a difference about a whole object or a finalizer. Scripts read them. */
export const TO_CREATE = 'made';
export const TO_DELETE = 'there';

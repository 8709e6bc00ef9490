/**
 * Outcomes: what became of a decision in the cluster. Each has the complete state of its object.
 */
import type { BuiltIn, WayName } from '../ways.ts';
import type { AwsOutcome } from './aws.ts';
import type { BgpOutcome } from './bgp.ts';
import type { Item } from './fact.ts';
import type { ClaimOutcome } from './claims.ts';
import type { SelectionOutcome } from './selection.ts';
import type { Failing, WriteFailure } from './write-failure.ts';

export type Outcome =
  EgressOutcome | BgpOutcome | AwsOutcome | SelectionOutcome | WayReported | ClaimOutcome;

/** What has become of the way in this cluster. */
export interface WayReported {
  readonly kind: 'WayReported';
  readonly way: WayName;
  readonly mode: 'enforce' | 'shadow';
  /** The cluster lacks what the way needs, so only BGP routing is written. */
  readonly held: boolean;
  readonly builtIn: BuiltIn;
  /** Absent = the way has no webhook, or it was not probed yet. */
  readonly webhook?: WebhookHealth;
  /**
   * When the leading cluster manager took its Lease, if that leader has run beside pools. It then
   * does not know where the addresses are.
   */
  readonly poolsLeaderMs?: number;
  /** The object for which the dry run of a failover fails, and why; absent = none fails. */
  readonly failoverRefusal?: string;
}

/** The webhook of pools, as the API server reaches it. */
export interface WebhookHealth {
  /** '' = it answers. */
  readonly failure: string;
  /** When its certificate expires. It is 0 with a failure. */
  readonly expiresMs: number;
}

/** What a write of an EgressIP consists of. */
export type WrittenPart = 'status' | 'mark' | 'conditions' | 'events';

/** Decodes `wrote` of `EgressIPPublished`, which all releases store in this form. */
export const writtenParts = (wrote: string): readonly WrittenPart[] =>
  wrote === '' ? [] : (wrote.split('+') as WrittenPart[]);

/** Assist: what became of the decision on the label of a node. */
export interface LabelOutcome {
  /** '' = nothing was written. */
  readonly wrote: 'add' | 'remove' | 'restore' | '';
  readonly failing: Failing;
  /** The field manager that has put the label back, or ''. */
  readonly conflictingWriter: string;
}

/** Outcomes of the assigner's decisions. */
export type EgressOutcome =
  | (WriteFailure & {
      readonly kind: 'EgressIPPublished';
      readonly name: string;
      readonly uid: string;
      /** The sequence of the last decision whose Kubernetes Events are recorded; 0 = none. */
      readonly recordedDecision: number;
      /** The items last written by us, or that would have been written in shadow mode. */
      readonly items: readonly Item[];
      /** Each `WrittenPart`, joined by '+'; '' when the write failed. */
      readonly wrote: string;
      /** Shadow mode: nothing was written, this is what would have been. */
      readonly shadow: boolean;
      /** The field manager that keeps changing what Sluice writes, or ''. */
      readonly conflictingWriter: string;
    })
  /** `wrote` is '' if the write failed. */
  | (WriteFailure & {
      readonly kind: 'CloudPrivateIPConfigPublished';
      readonly name: string;
      readonly owner: string;
      readonly node: string;
      readonly wrote: 'create' | 'move' | 'delete' | '';
      /** The field manager that keeps changing it; absent = none does. */
      readonly conflictingWriter?: string;
    })
  | {
      readonly kind: 'NodePublished';
      readonly name: string;
      readonly uid: string;
      readonly recordedDecision: number;
      readonly failure: string;
      readonly label?: LabelOutcome;
      /** Shadow mode: the label would have been written. */
      readonly shadow?: true;
    };

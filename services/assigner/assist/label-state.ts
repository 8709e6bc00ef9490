/** Assist: what is known of the label `egress-assignable` of a node. */
import { DRAIN_FAILED, EGRESS_ASSIGNABLE, REMOVED_LABEL } from '../../../core/annotations.ts';
import type { LabelDecision } from '../../../core/events/decision.ts';
import type { Cause } from '../../../core/events/event.ts';
import type { Node } from '../../../core/events/fact.ts';
import type { NodeCondition } from '../../../core/node-conditions.ts';

export interface LabelState {
  /** Why the node's addresses should leave it; '' = they need not. */
  trouble: '' | NodeCondition | 'drained';
  /** The fact that last changed `trouble`, or has made the label due. */
  cause: Cause | undefined;
  /** By address that may no longer stay on the node, the fact on the node that has made it so. */
  displacedBy: ReadonlyMap<string, Cause> | undefined;
  /** When `trouble` last changed. */
  sinceMs: number;
  /** It has answered since its probes began. */
  hasAnswered: boolean;
  /** When it last stopped being unreachable or not ready, or was made an egress node. */
  recoveredMs: number;
  /** The time of the fact that last changed a label of the node. */
  changedMs: number;
  /** In the last decision on the node. */
  decided: LabelDecision | undefined;
  decidedUid: string;
  decidedFailure: string;
  /** For the next one. */
  next: LabelDecision | undefined;
  nextFailure: string;
}

export const newLabelState = (): LabelState => ({
  trouble: '',
  cause: undefined,
  displacedBy: undefined,
  sinceMs: 0,
  hasAnswered: false,
  recoveredMs: 0,
  changedMs: 0,
  decided: undefined,
  decidedUid: '',
  decidedFailure: '',
  next: undefined,
  nextFailure: '',
});

interface Observed {
  readonly observed: Node | undefined;
}

export const hasLabel = ({ observed }: Observed): boolean =>
  observed?.labels[EGRESS_ASSIGNABLE] !== undefined;

export const hasRecord = ({ observed }: Observed): boolean =>
  observed?.annotations[REMOVED_LABEL] !== undefined;

export const hasFailedDrain = ({ observed }: Observed): boolean =>
  observed?.annotations[DRAIN_FAILED] !== undefined;

/** `need` = why the label must stay, or ''. */
export const removal = (because: string, need: string): LabelDecision =>
  need === ''
    ? { action: 'remove', because }
    : { action: 'keep', because: `${because}, but ${need}` };

export const restoration = (
  node: Observed & { readonly label: LabelState },
  because: string,
): LabelDecision | undefined =>
  hasRecord(node) || hasFailedDrain(node) || node.label.decided !== undefined
    ? { action: 'restore', because }
    : undefined;

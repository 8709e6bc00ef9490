/** Assist: what is known of the label `egress-assignable` of a node. */
import type { LabelDecision } from '../../../core/events/decision.ts';
import type { Cause } from '../../../core/events/event.ts';

export interface LabelState {
  /** Why the node's addresses should leave it; '' = they need not. */
  trouble: '' | 'unreachable' | 'not ready' | 'drained';
  /** The fact that last changed `trouble`, and its time. */
  cause: Cause | undefined;
  sinceMs: number;
  /** In the last decision on the node. */
  decided: LabelDecision | undefined;
  decidedUid: string;
  /** For the next one. */
  next: LabelDecision | undefined;
}

export const newLabelState = (): LabelState => ({
  trouble: '',
  cause: undefined,
  sinceMs: 0,
  decided: undefined,
  decidedUid: '',
  next: undefined,
});

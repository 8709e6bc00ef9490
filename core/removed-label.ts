/** What a Node alone shows about the probes of an installed Sluice (ADR 79). */
import { EGRESS_ASSIGNABLE, REMOVED_LABEL } from './annotations.ts';
import type { Node } from './events/fact.ts';
import { drainReasonOf } from './node-annotations.ts';

/** Sluice removes the label only from a node that is drained, or that has failed its probes. */
export function showsFailure(node: Node | undefined): boolean {
  if (node?.annotations[REMOVED_LABEL] === undefined) return false;
  const drainReason = drainReasonOf(node.annotations, undefined, []) || (node.drainReason ?? '');
  return node.labels[EGRESS_ASSIGNABLE] === undefined && drainReason === '';
}

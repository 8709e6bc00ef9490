/** What the publisher reports about the label of a Node: on the log, and on the Node. */
import { DRAIN_FAILED, EGRESS_ASSIGNABLE } from '../../../../core/annotations.ts';
import { recordWarning } from '../../events/recorder.ts';
import type { Accepted, Comparison, Failed } from '../../reconcile/kind.ts';
import { AGAIN } from '../../reconcile/outcome.ts';
import type { NodeState } from './state.ts';
import { labelStep } from './step.ts';
import type { LabelStep, NodeTarget } from './target.ts';

const THE_LABEL = `the label ${EGRESS_ASSIGNABLE}`;

export function reportAccepted(
  state: NodeState,
  node: NodeTarget,
  { verb, decision }: LabelStep,
  { done, restores }: Accepted,
): void {
  if (verb === 'annotate')
    return void state.events.push(node.published('', decision, `updated ${DRAIN_FAILED}`));
  if (verb === 'add')
    return void state.events.push(node.published(verb, decision, `added ${THE_LABEL}`));
  if (!restores)
    return void state.events.push(node.published(verb, decision, `${verb}d ${THE_LABEL}`));
  node.otherWriter = done.otherWriter || node.otherWriter || 'somebody';
  const summary = `${node.otherWriter} put ${THE_LABEL} back; removed it again`;
  const note = `${summary}. Make that tool ignore the label, or addresses return to this node`;
  recordWarning(state, node, 'ConflictingWriter', note, done.atMs);
  state.events.push(node.published(verb, decision, summary));
}

export function reportFailed(
  state: NodeState,
  node: NodeTarget,
  { verb, decision }: LabelStep,
  { retry: { failing, failure } }: Failed,
): void {
  const what = verb === 'annotate' ? `update ${DRAIN_FAILED}` : `${verb} ${THE_LABEL}`;
  const summary = `could not ${what}: ${failure}; ${AGAIN}`;
  state.events.push(node.published('', decision, summary));
  if (failing === 'denied' || failing === 'invalid')
    recordWarning(state, node, 'WriteRefused', summary, state.nowMs);
}

/** The label is as decided, without a write of ours. */
export function reportUpToDate(state: NodeState, node: NodeTarget): void {
  if (!node.writes.retry.clear()) return;
  state.events.push(node.published('', node.desired?.sequence ?? 0, 'is up to date'));
}

export function compareNode(state: NodeState, node: NodeTarget): Comparison {
  const step = labelStep(node);
  if (step === undefined) return { differences: [] };
  const { verb, decision } = step;
  const [cluster, sluice] = verb === 'remove' ? ['assignable', ''] : ['', 'assignable'];
  const report = (): void => {
    if (node.shadowed >= decision) return;
    node.shadowed = decision;
    state.events.push(node.published('', decision, `would ${verb} ${THE_LABEL}`, true));
  };
  const { kind, name } = node;
  return { differences: [{ kind, name, what: 'label', cluster, sluice }], report };
}

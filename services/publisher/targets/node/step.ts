/** The write that adds, removes or restores the label `egress-assignable` of a node (ADR 51). */
import { DRAIN_FAILED, EGRESS_ASSIGNABLE, REMOVED_LABEL } from '../../../../core/annotations.ts';
import { property } from '../../../../core/json.ts';
import type { KubeRequest } from '../../../../core/ports.ts';
import type { WriteRequests } from '../../reconcile/actions.ts';
import { jsonPatch, mergePatch, type Operation } from '../../reconcile/requests.ts';
import type { NodeState } from './state.ts';
import type { LabelStep, NodeTarget } from './target.ts';

/** Without a decision nothing is written: after the loss of the log, the node may still be dead. */
export function labelStep(target: NodeTarget): LabelStep | undefined {
  const { uid, desired, known } = target;
  if (uid === '' || desired?.uid !== uid) return undefined;
  const { action, sequence: decision } = desired;
  if (action === 'add') {
    if (known.label !== undefined || known.record !== undefined) return undefined;
    return { uid, content: String(decision), verb: 'add', value: '', decision };
  }
  const verb = action === 'remove' ? 'remove' : 'restore';
  // A borrowed label that is put back stays, even if the assigner is late or down.
  if (verb === 'remove' && desired.untilMs !== undefined && target.wasRemoved) return undefined;
  const value = verb === 'remove' ? known.label : known.record;
  if (value === undefined) return undefined;
  // A restoration never counts as undone by another client.
  const content = verb === 'remove' ? String(decision) : '';
  return { uid, content, verb, value, decision };
}

/** This is a write of its own, so that a policy of an earlier release cannot refuse the label. */
export function annotationStep({ uid, desired, known }: NodeTarget): LabelStep | undefined {
  if (desired?.uid !== uid || desired.hasFailedDrain === known.hasFailedDrain) return undefined;
  const value = desired.hasFailedDrain ? 'true' : '';
  return { uid, content: '', verb: 'annotate', value, decision: desired.sequence };
}

const NO_RIGHT =
  'outside of assist it has no right on nodes; ' +
  `set the label yourself, and remove the annotation ${REMOVED_LABEL}`;

/** The publisher's own rules. */
export function objectionTo(state: NodeState, target: NodeTarget, { verb }: LabelStep): string {
  if (verb === 'add' && !state.mayWrite('labels')) return 'labels are added only in assist';
  if (verb === 'add') return target.isSelected ? '' : 'it does not match SLUICE_EGRESS_NODES';
  if (verb !== 'remove') return state.mayWrite('labels') || state.restoresAlways ? '' : NO_RIGHT;
  if (!state.mayWrite('labels')) return 'labels are removed only with SLUICE_TAKE_OVER=assist';
  const keepsLabel = (other: NodeTarget): boolean =>
    other !== target && other.known.label !== undefined && other.writes.inFlight?.verb !== 'remove';
  return state.nodes.values().some(keepsLabel) ? '' : 'no other node has the label';
}

const pointer = (map: string, key: string): string => `/metadata/${map}/${key.replace('/', '~1')}`;
const LABEL = pointer('labels', EGRESS_ASSIGNABLE);
const RECORD = pointer('annotations', REMOVED_LABEL);

export const labelWrite = (target: NodeTarget, step: LabelStep): WriteRequests => ({
  requests: [patchOf(target, step)],
  overlaps: (fields) =>
    property(fields, 'f:metadata', 'f:labels', `f:${EGRESS_ASSIGNABLE}`) !== undefined,
});

/** Label and record change in one patch, and only if they are still as known. */
function patchOf(target: NodeTarget, { verb, uid, value }: LabelStep): KubeRequest {
  const { path, known, hasLabels } = target;
  if (verb === 'annotate')
    return mergePatch(path, { metadata: { uid, annotations: { [DRAIN_FAILED]: value || null } } });
  const test = (at: string, is: string | null): Operation => ({ op: 'test', path: at, value: is });
  const take = (from: string): Operation[] => [test(from, value), { op: 'remove', path: from }];
  const put = (to: string): Operation => ({ op: 'add', path: to, value });
  const patch = (...operations: readonly Operation[]): KubeRequest =>
    jsonPatch(path, [test('/metadata/uid', uid), ...operations]);
  if (verb === 'add') return patch(test(LABEL, null), test(RECORD, null), put(LABEL));
  if (verb === 'remove') return patch(...take(LABEL), put(RECORD));
  if (known.label !== undefined) return patch(test(LABEL, known.label), ...take(RECORD));
  if (hasLabels) return patch(test(LABEL, null), ...take(RECORD), put(LABEL));
  // The API server drops an empty map, and a JSON patch cannot add to a missing one.
  const [labels, annotations] = [{ [EGRESS_ASSIGNABLE]: value }, { [REMOVED_LABEL]: null }];
  return mergePatch(path, { metadata: { uid, labels, annotations } });
}

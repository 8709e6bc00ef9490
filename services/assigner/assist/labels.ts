/**
 * Assist: which nodes lose the label `egress-assignable`, so that the built-in controller moves
 * their addresses at once, and which get it back (ADR 51).
 */
import { EGRESS_ASSIGNABLE, REMOVED_LABEL } from '../../../core/annotations.ts';
import type { LabelDecision } from '../../../core/events/decision.ts';
import type { Cause } from '../../../core/events/event.ts';
import { byName } from '../../../core/names.ts';
import { describeDrain } from '../../../core/node-annotations.ts';
import { conditionTexts } from '../placement/node-condition.ts';
import type { NodeState } from '../state/entities.ts';
import type { State } from '../state/state.ts';
import type { LabelState } from './label-state.ts';
import { OtherNodes } from './other-nodes.ts';

/**
 * A dead node waits this long for the verdict on nodes that failed with it. Otherwise the built-in
 * controller would move its addresses to one of those.
 */
const TOGETHER_MS = 1_000;

/** When all nodes were unreachable and one answers again, the others get this long to answer. */
const RECOVERY_MS = 3_000;

const hasLabel = ({ observed }: NodeState): boolean =>
  observed?.labels[EGRESS_ASSIGNABLE] !== undefined;

const hasRecord = ({ observed }: NodeState): boolean =>
  observed?.annotations[REMOVED_LABEL] !== undefined;

/** To be called after each change of a node. */
export function trackLabel(state: State, node: NodeState, cause: Cause | undefined): void {
  const { label } = node;
  const trouble = troubleOf(node);
  if (trouble !== label.trouble) Object.assign(label, { trouble, cause, sinceMs: state.nowMs });
  const isTroubled = state.roles.chooses === 'built-in' && trouble !== '' && hasLabel(node);
  if (isTroubled || hasRecord(node) || isOpen(label.decided)) state.steered.add(node);
}

const isOpen = (decision: LabelDecision | undefined): boolean =>
  decision !== undefined && decision.action !== 'restore';

/** Another reason for the same action is no news. */
export function hasLabelNews(node: NodeState): boolean {
  const { next, decided, decidedUid } = node.label;
  if (next?.action !== decided?.action) return true;
  return decidedUid !== node.uid && (isOpen(next) || (next !== undefined && hasRecord(node)));
}

function troubleOf({ exists, ready, reachable, draining }: NodeState): LabelState['trouble'] {
  if (!exists) return '';
  if (!ready) return 'not ready';
  if (reachable === false) return 'unreachable';
  return draining ? 'drained' : '';
}

/** Decides on the labels. Returns when that is due again; Infinity = after the next change. */
export function steerLabels(state: State): number {
  if (state.steered.size === 0 || state.predicts) return Infinity;
  const others = new OtherNodes(state, hasLabel);
  const nodes = [...state.steered].sort(byName);
  let wakeAtMs = Infinity;
  // Drained nodes come first: one that keeps its label can take the addresses of a dead one.
  const [drained, rest] = [nodes.filter(isDrainable), nodes.filter((node) => !isDrainable(node))];
  const isOff = (node: NodeState): number => Number(node.label.decided?.action === 'remove');
  for (const node of [...drained.sort((a, b) => isOff(b) - isOff(a)), ...rest]) {
    const { label } = node;
    const next = decisionOn(state, node, others);
    const isNewRemoval = next?.action === 'remove' && !isOff(node) && hasLabel(node);
    const untilMs = isNewRemoval ? earliestRemovalMs(label, others) : 0;
    if (untilMs > state.nowMs) wakeAtMs = Math.min(wakeAtMs, untilMs);
    else label.next = next;
    if (hasLabelNews(node)) state.cycle.nodesToEmit.add(node);
    if (!isOpen(next) && !hasRecord(node) && (label.trouble === '' || !hasLabel(node)))
      state.steered.delete(node);
  }
  return wakeAtMs;
}

function earliestRemovalMs({ trouble, sinceMs }: LabelState, others: OtherNodes): number {
  const { hasSuspects, goodSinceMs } = others;
  if (trouble === 'unreachable' && goodSinceMs > sinceMs) return goodSinceMs + RECOVERY_MS;
  return hasSuspects ? sinceMs + TOGETHER_MS : 0;
}

/** It works, and has no reason to lose its addresses but the drain. */
const isDrainable = (node: NodeState): boolean => node.draining && node.usable;

/** Undefined = the label is none of Sluice's business. */
function decisionOn(state: State, node: NodeState, others: OtherNodes): LabelDecision | undefined {
  if (!hasLabel(node) && !hasRecord(node)) return undefined;
  const { condition, label } = node;
  if (state.roles.chooses === 'sluice') return restoration(node, 'is no longer steered by Sluice');
  if (isDrainable(node)) {
    const because = `is drained: ${describeDrain(node.drainReason)}`;
    return removal(because, others.needOfDrained(node));
  }
  if (condition === 'available' || condition === 'excluded')
    return restoration(node, 'can host addresses again');
  const because =
    condition === 'unreachable'
      ? `is unreachable (${node.reachableBecause})`
      : conditionTexts[condition].predicate;
  // Only a good probe brings the label back.
  if (!hasLabel(node)) return { action: 'remove', because };
  if (condition === 'unreachable') return removal(because, others.needOfDead(node));
  // The built-in controller sees by itself that a node is not ready.
  return condition === 'not answering' ? label.decided : restoration(node, because);
}

/** `need` = why the label must stay, or ''. */
const removal = (because: string, need: string): LabelDecision =>
  need === ''
    ? { action: 'remove', because }
    : { action: 'keep', because: `${because}, but ${need}` };

const restoration = (node: NodeState, because: string): LabelDecision | undefined =>
  hasRecord(node) || node.label.decided !== undefined ? { action: 'restore', because } : undefined;

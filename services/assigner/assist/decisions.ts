/**
 * Assist: what becomes of the label of a node in each state. The probes may be wrong, so Sluice
 * only borrows the label of a dead node: once for each failure, and for a limited time while the
 * node is Ready (ADR 51).
 */
import type { LabelDecision } from '../../../core/events/decision.ts';
import { describeDrain } from '../../../core/node-annotations.ts';
import { BUILT_IN } from '../../../core/sentences.ts';
import { conditionTexts } from '../placement/node-condition.ts';
import type { NodeState } from '../state/entities.ts';
import type { State } from '../state/state.ts';
import { Arrivals, failedDrain } from './arrivals.ts';
import type { Deadlines } from './deadlines.ts';
import { isOffered, isWithheld, removal, restoration } from './label-state.ts';
import { type AssistState, assistStateOf, decidedOn, isHeld } from './node-states.ts';
import { OtherNodes } from './other-nodes.ts';
import type { Displaced } from './room.ts';
import { Stranded } from './stranded.ts';

/** Kubernetes marks a dead node as NotReady within a minute. */
const MAX_LOAN_MS: number = 90_000;

/** After this time the built-in controller has its own verdict, so a removal gains nothing. */
const HEAD_START_MS: number = 10_000;

/** One pass over the nodes. The decision on a node can use up room that later nodes then lack. */
export interface Pass {
  readonly state: State;
  readonly others: OtherNodes;
  readonly deadlines: Deadlines;
  readonly arrivals: Arrivals;
  readonly stranded: Stranded;
}

export function beginPass(state: State, deadlines: Deadlines): Pass {
  const others = new OtherNodes(state);
  const arrivals = new Arrivals(state, others, deadlines);
  return { state, others, deadlines, arrivals, stranded: new Stranded(state, others, deadlines) };
}

/** Undefined = the label is none of Sluice's business. */
type Decide = (node: NodeState, pass: Pass) => LabelDecision | undefined;

const decisions: Readonly<Record<AssistState, Decide>> = {
  new: onNew,
  untouched: () => undefined,
  released: (node) => restoration(node, 'is no longer steered by Sluice'),
  working: (node) => restoration(node, 'can host addresses again'),
  drained: onDrained,
  'drain failed': (node) => decidedOn(node) ?? failedDrain(describeDrained(node), 'an address'),
  undecided: decidedOn,
  'not usable yet': (node) => restoration(node, describeFailure(node)),
  'not ready': onNotReady,
  // The command does not know when the label was borrowed, so it cannot tell when the loan ends.
  'presumed dead': (node) => removal(describeFailure(node), ''),
  'dead unnoticed': onDeadUnnoticed,
  'dead and drained': onDeadAndDrained,
  dead: onDead,
  borrowed: onBorrowed,
  'handed back': decidedOn,
};

export const decisionOn: Decide = (node, pass) =>
  decisions[assistStateOf(pass.state, node)](node, pass);

function onNew(_: NodeState, { state }: Pass): LabelDecision {
  const because = `matches ${state.egressNodes?.description} and can host addresses`;
  return { action: 'add', because };
}

function onDrained(node: NodeState, { others, arrivals }: Pass): LabelDecision {
  const because = describeDrained(node);
  const need = others.reserveRoomFor(node);
  if (need !== '') return removal(because, need);
  return arrivals.missed(node, because) ?? removal(because, '');
}

/** The built-in controller avoids this node by itself, but it knows nothing of drains. */
function onNotReady(node: NodeState, pass: Pass): LabelDecision | undefined {
  const because = describeFailure(node);
  if (node.draining && !isOffered(node)) return removal(because, '');
  if (isAwaited(node, pass)) return removal(`${because}, and an address waits for it`, '');
  return restoration(node, `${because}, so ${BUILT_IN} avoids it even with the label`);
}

/**
 * Whether an address waits for the node while its EgressIP works elsewhere. The controller has
 * not seen the node die, and would use it as soon as it is Ready, before `ovnkube-node` runs.
 */
function isAwaited(node: NodeState, pass: Pass): boolean {
  if (!isHeld(node) || pass.others.unassignedFor(node).length === 0) return false;
  return needOfHeld(node, pass) === '';
}

/** Nothing else keeps addresses off the node, so its label stays off while it can be spared. */
function onDeadUnnoticed(node: NodeState, { others, stranded }: Pass): LabelDecision {
  const need = isOffered(node) ? others.needOfDead(node) : '';
  return removal(describeFailure(node), need || describeStranded(stranded.withoutCandidate(node)));
}

/** A drain has no time limit. A label that had to return stays until the node answers. */
function onDeadAndDrained(node: NodeState, pass: Pass): LabelDecision {
  const decided = decidedOn(node);
  if (decided?.awaits === 'assignment' || decided?.awaits === 'end of drain') return decided;
  const because = describeFailure(node);
  if (isHeld(node)) {
    const need = needOfHeld(node, pass);
    return { ...removal(because, need), ...(need !== '' && { awaits: 'assignment' }) };
  }
  const mayWork = node.host !== undefined;
  const need = mayWork ? pass.others.reserveRoomFor(node) : pass.others.needOfDead(node);
  return removal(because, need);
}

function onDead(node: NodeState, { state, others, deadlines }: Pass): LabelDecision {
  const { sinceMs, untilMs } = loanOf(state, node);
  if (deadlines.isPast(untilMs)) return handBack(node, STILL_READY);
  if (isPutBack(node, sinceMs)) return handBack(node, 'its label was put back');
  if (node.host !== undefined) return handBack(node, 'it is not known to be dead');
  const isLate = decidedOn(node)?.action === 'keep' && state.nowMs >= sinceMs + HEAD_START_MS;
  const need = others.needOfDead(node) || (isLate ? `${BUILT_IN} has had time to probe it` : '');
  return { ...removal(describeFailure(node), need), untilMs };
}

function onBorrowed(node: NodeState, pass: Pass): LabelDecision {
  const { untilMs } = loanOf(pass.state, node);
  if (pass.deadlines.isPast(untilMs)) return handBack(node, STILL_READY);
  const need = needOfHeld(node, pass);
  if (need !== '') return handBack(node, need);
  return { action: 'remove', because: describeFailure(node), untilMs };
}

interface Loan {
  readonly sinceMs: number;
  readonly untilMs: number;
}

/** The loan that runs, or one that begins now. A decision stores only its end. */
function loanOf({ nowMs }: State, node: NodeState): Loan {
  const untilMs = decidedOn(node)?.untilMs ?? nowMs + MAX_LOAN_MS;
  return { sinceMs: untilMs - MAX_LOAN_MS, untilMs };
}

const STILL_READY: string = `it is still Ready after ${MAX_LOAN_MS / 1_000} s`;

/** The node has its label for the rest of this failure. */
const handBack = (node: NodeState, why: string): LabelDecision => ({
  ...removal(describeFailure(node), `${why}, so it is left to ${BUILT_IN}`),
  awaits: 'answer',
});

/** Why a label that Sluice holds must return, or ''. */
const needOfHeld = (node: NodeState, { stranded }: Pass): string =>
  describeStranded(stranded.withoutCandidate(node) ?? stranded.leftUnassigned(node));

/** A client that writes the whole node also deletes the record, and only the time shows that. */
function isPutBack(node: NodeState, borrowedMs: number): boolean {
  const isAfterRemoval = decidedOn(node)?.action === 'remove' && node.label.changedMs > borrowedMs;
  return isOffered(node) && (isWithheld(node) || isAfterRemoval);
}

const describeDrained = ({ drainReason }: NodeState): string =>
  `is drained: ${describeDrain(drainReason)}`;

const describeFailure = ({ condition, reachableBecause }: NodeState): string =>
  condition === 'unreachable'
    ? `is unreachable (${reachableBecause})`
    : conditionTexts[condition].predicate;

const describeStranded = (stranded: Displaced | undefined): string =>
  stranded === undefined ? '' : `EgressIP ${stranded.egressIP.name} has no other node that works`;

/** Emits what changed: the decision on an EgressIP, with its reasons. */
import { EGRESSIP_MARK, readMark } from '../../../core/annotations.ts';
import type { Decision, Placement, ProblemReason, Refusal } from '../../../core/events/decision.ts';
import type { NewEvent } from '../../../core/events/event.ts';
import { same } from '../../../core/json.ts';
import { brief, sentences } from '../../../core/sentences.ts';
import { summarize } from '../../../core/events/transitions.ts';
import { describeInvalidSelector } from '../placement/eligibility.ts';
import { describeHostConflicts, describeOtherRequesters } from '../placement/ownership.ts';
import { describeReserved } from '../placement/taken.ts';
import { observeUnanswered } from '../state/cloud.ts';
import type { Decided, EgressIPState } from '../state/entities.ts';
import { describeHiddenSelector } from '../state/policy.ts';
import type { State } from '../state/state.ts';
import {
  areFailuresReported,
  cooldownsOf,
  describeRecovered,
  failureEvents,
  failuresOf,
} from './cloud-failures.ts';
import { kubeEventsOf } from './kube-events.ts';
import { describeDecision, describeMatchingNodes } from './sentences.ts';
import { staysOf } from './stays.ts';
import { ifFitting, transitionsOf } from './transitions.ts';

const none: readonly never[] = [];

/**
 * The new decision on an EgressIP, or undefined when nothing has changed. The state learns it here
 * and not in `apply`: `decide` goes on before the event is on the log, and may decide on the same
 * EgressIP again.
 */
export function emitDecision(state: State, egressIP: EgressIPState): NewEvent | undefined {
  if (egressIP.observed === undefined) return emitDeletion(state, egressIP);
  if (isUndecided(egressIP)) return undefined;
  if (!state.follows) observeUnanswered(state, egressIP);
  const decision = decisionOn(state, egressIP, egressIP.observed.uid);
  const event = isKnown(egressIP, decision) ? undefined : eventOf(state, egressIP, decision);
  if (event !== undefined) {
    egressIP.decided = event.event;
    egressIP.adopted = undefined;
  }
  egressIP.evictions.clear();
  egressIP.justAssigned.clear();
  egressIP.causes = none;
  return event;
}

/** All addresses of a new EgressIP wait for first probes. */
const isUndecided = ({ decided, awaitingProbe, requested }: EgressIPState): boolean =>
  decided === undefined && requested.size > 0 && awaitingProbe.size === requested.size;

function decisionOn(state: State, egressIP: EgressIPState, uid: string): Decided {
  const { name } = egressIP;
  const { mark, serial } = markFor(state, egressIP);
  const problems = problemsOf(state, egressIP);
  return {
    kind: 'EgressIPDecided',
    name,
    uid,
    placements: placementsOf(egressIP),
    refusals: refusalsOf(state, egressIP),
    mark,
    markSerial: serial,
    cloud: state.cloud && !state.follows,
    cooldowns: cooldownsOf(state, egressIP),
    cloudFailures: failuresOf(egressIP),
    problems: problems.length === 0 ? none : problems.map(({ note }) => note),
    problemReasons: problems.length === 0 ? none : problems.map(({ reason }) => reason),
    kubeEvents: [],
    ...(state.follows && { followed: true }),
  };
}

function isKnown(egressIP: EgressIPState, decision: Decided): boolean {
  const { decided } = egressIP;
  return (
    decided !== undefined &&
    decided.mark === decision.mark &&
    decided.cloud === decision.cloud &&
    decided.followed === decision.followed &&
    same(decided.placements, decision.placements) &&
    same(decided.refusals, decision.refusals) &&
    same(decided.problems ?? none, decision.problems) &&
    areFailuresReported(egressIP)
  );
}

function eventOf(
  state: State,
  egressIP: EgressIPState,
  decision: Decided,
): NewEvent & { readonly event: Decided } {
  const pool = describeMatchingNodes(state, egressIP);
  const failures = failureEvents(state, egressIP);
  const transitions = transitionsOf(egressIP, decision);
  const news = kubeEventsOf(egressIP, decision, transitions, pool);
  // The controller that assigns also records the Events.
  const kubeEvents = state.follows ? [] : summarize([...news, ...failures]);
  const cloudNews = [...failures.map(({ note }) => note), ...describeRecovered(egressIP)];
  const stays = staysOf(egressIP.decided, decision, state.cycleMs);
  return {
    event: { ...decision, kubeEvents, transitions: ifFitting(transitions), stays },
    causes: egressIP.causes,
    summary: brief(describeDecision(egressIP, decision, pool, cloudNews)),
  };
}

interface Problem {
  readonly reason: ProblemReason;
  readonly note: string;
}

const withReason = (reason: ProblemReason, notes: readonly string[]): readonly Problem[] =>
  notes.length === 0 ? none : notes.map((note) => ({ reason, note }));

function problemsOf(state: State, egressIP: EgressIPState): readonly Problem[] {
  return [
    ...withReason('InvalidAnnotation', egressIP.problems),
    ...withReason(
      'SelectorHidden',
      state.follows ? none : describeHiddenSelector(egressIP.observed),
    ),
    ...withReason('InvalidSelector', describeInvalidSelector(state, egressIP)),
    ...withReason('UnsupportedRequest', describeOtherRequesters(state, egressIP)),
    ...withReason('EgressIPConflict', describeHostConflicts(state, egressIP)),
    ...withReason('EgressIPConflict', describeReserved(state, egressIP)),
  ];
}

function placementsOf({ requested, assignments }: EgressIPState): readonly Placement[] {
  const assigned = [...requested.keys()].filter((address) => assignments.has(address));
  return assigned.map((address) => {
    const { node = '', previous = '' } = assignments.get(address) ?? {};
    return { address, node, previous };
  });
}

function refusalsOf(state: State, egressIP: EgressIPState): readonly Refusal[] {
  const { requested, assignments, refusals, invalid, duplicates } = egressIP;
  if (refusals.size + invalid.length + duplicates.length === 0) return none;
  const about =
    (reason: 'DuplicateAddress' | 'InvalidAddress') =>
    (address: string): Refusal => ({ address, reason, node: '', egressIP: '', previous: '' });
  const refused = [...requested.keys()].flatMap((address) => {
    const refusal = refusals.get(address);
    if (refusal === undefined || assignments.has(address)) return [];
    if (refusal.reason !== 'AddressInUse') return [refusal];
    // The owner may have got its node after this refusal.
    const owner = state.egressIPs.get(refusal.egressIP);
    return [{ ...refusal, node: owner?.assignments.get(address)?.node ?? '' }];
  });
  return [
    ...refused,
    ...invalid.map(about('InvalidAddress')),
    ...duplicates.map(about('DuplicateAddress')),
  ];
}

/** The mark of the object, the one given before, or a new one; 0 = none is valid or left. */
function markFor(
  state: State,
  { name, observed, decided }: EgressIPState,
): { readonly mark: number; readonly serial: number } {
  // The cluster manager gives the marks: a decision only repeats the one on the object.
  if (state.roles.marks === 'built-in')
    return { mark: readMark(observed?.annotations[EGRESSIP_MARK] ?? '') ?? 0, serial: 0 };
  const isWritten = observed?.annotations[EGRESSIP_MARK] !== undefined;
  if (!isWritten && state.marks.sharerOf(name) !== undefined) state.marks.release(name);
  const known = state.marks.markOf(name);
  if (known !== undefined)
    return { mark: known, serial: decided?.mark === known ? decided.markSerial : 0 };
  return (isWritten ? undefined : state.marks.give(name)) ?? { mark: 0, serial: 0 };
}

// Emitted before the other decisions of a cycle: if the process stops after any of the events, no
// address is on two nodes.

/**
 * Releases what other EgressIPs take over while this one gets other addresses, or ends the decision
 * on a deleted object of the same name.
 */
export function emitRelease(state: State, egressIP: EgressIPState): NewEvent | undefined {
  const { decided, staleDecision, causes } = egressIP;
  if (decided === undefined || !losesAddresses(state, egressIP) || !getsAddresses(egressIP)) {
    egressIP.staleDecision = undefined;
    return staleDecision && forgottenEvent(egressIP, staleDecision);
  }
  const placements = decided.placements.filter(
    ({ address }) => (state.assigneeOf(address) ?? egressIP) === egressIP,
  );
  const released: Decided = { ...decided, placements, kubeEvents: [], transitions: [] };
  const event = { ...released, stays: staysOf(decided, released, state.cycleMs) };
  egressIP.decided = event;
  return { event, causes, summary: 'releases addresses that other EgressIPs take over' };
}

/** Whether another EgressIP has by now what the last decision gave to this one. */
export function losesAddresses(state: State, egressIP: EgressIPState): boolean {
  const placements = egressIP.decided?.placements ?? none;
  return placements.some(
    ({ address }) =>
      !egressIP.assignments.has(address) && (state.assigneeOf(address) ?? egressIP) !== egressIP,
  );
}

/**
 * Whether the EgressIP has all its addresses, as in its last decision, and only their nodes differ:
 * then no other decision has to come before this one, and nothing else in the cycle changes it.
 */
export function onlyChangesNodes(state: State, egressIP: EgressIPState): boolean {
  const { decided, staleDecision, requested, assignments, awaitingBetterNode } = egressIP;
  return (
    staleDecision === undefined &&
    decided?.uid === egressIP.observed?.uid &&
    decided?.placements.length === requested.size &&
    decided.placements.every(({ address }) => assignments.has(address)) &&
    awaitingBetterNode.size === 0 &&
    !state.rebalancers.has(egressIP)
  );
}

function getsAddresses({ decided, assignments }: EgressIPState): boolean {
  const before = new Set(decided?.placements.map(({ address }) => address));
  return [...assignments.keys()].some((address) => !before.has(address));
}

/** The EgressIP was deleted, and its addresses are released. */
function emitDeletion(state: State, egressIP: EgressIPState): NewEvent | undefined {
  const { name, decided } = egressIP;
  state.egressIPs.delete(name);
  state.marks.release(name);
  return decided && forgottenEvent(egressIP, decided);
}

function forgottenEvent(
  { name, causes }: EgressIPState,
  { uid, mark, markSerial }: Decided,
): NewEvent {
  const event: Decision = { kind: 'EgressIPForgotten', name, uid, mark, markSerial };
  return { event, causes, summary: sentences.deleted() };
}

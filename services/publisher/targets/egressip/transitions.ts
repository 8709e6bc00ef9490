/**
 * Kubernetes Events that say where an address is (`Assigned`, `Moved`, `Released`) are recorded
 * when the status says so, and name the node that the status had, not the one that was decided.
 */
import {
  isTransitionEvent,
  summarize,
  transitionEvent,
} from '../../../../core/events/transitions.ts';
import { brief } from '../../../../core/sentences.ts';
import type { EgressDecision, Transition } from '../../../../core/events/decision.ts';
import type { Item } from '../../../../core/events/fact.ts';
import type { KubeEvent } from '../../../../core/events/kube-event.ts';
import { pendingEvent, type PendingEvent } from '../../state/event-subject.ts';
import { nodeOf, sameItems } from './items.ts';
import { type EgressIPTarget, isTransition, type TransitionEvent } from './target.ts';

export type EgressIPDecided = Extract<EgressDecision, { kind: 'EgressIPDecided' }>;

/** The Events of a decision on these items. Called while the last decision is still desired. */
export function pendingEventsOf(
  egressIP: EgressIPTarget,
  { kubeEvents, transitions = [] }: EgressIPDecided,
  items: readonly Item[],
): readonly PendingEvent[] {
  const superseded = supersede(egressIP, items);
  const lacksData = transitions.length === 0 && kubeEvents.some(isTransitionEvent);
  if (lacksData && superseded.size === 0)
    return kubeEvents.map((one) => (isTransitionEvent(one) ? reporting(one) : pendingEvent(one)));
  const decided = lacksData ? changes(egressIP.desired?.items ?? [], items) : transitions;
  const all = [
    ...decided.flatMap((one) => corrected(egressIP, one, superseded.get(one.address))),
    ...[...superseded.values()].filter(({ address, to }) => nodeOf(items, address) === to),
  ];
  const others = kubeEvents.filter((one) => !isTransitionEvent(one));
  return [...eventsOn(all), ...others.map(pendingEvent)];
}

const reporting = (kubeEvent: KubeEvent, transitions?: readonly Transition[]): TransitionEvent => ({
  kubeEvent,
  isDone: false,
  transitions: transitions ?? [],
  awaited: transitions?.map(({ address }) => address),
});

/** One Event for each transition, or one for many with the same reason. */
function eventsOn(transitions: readonly Transition[]): readonly TransitionEvent[] {
  const singles = new Map(transitions.map((one) => [transitionEvent(one), one]));
  return summarize([...singles.keys()]).map((kubeEvent) => {
    const single = singles.get(kubeEvent);
    if (single !== undefined) return reporting(kubeEvent, [single]);
    const many = [...singles].flatMap(([{ reason }, one]) =>
      reason === kubeEvent.reason ? one : [],
    );
    return reporting(kubeEvent, many);
  });
}

/** Without reasons. */
function changes(before: readonly Item[], after: readonly Item[]): readonly Transition[] {
  return [...new Set([...after, ...before].map(({ egressIP }) => egressIP))]
    .map((address) => {
      return { address, from: nodeOf(before, address), to: nodeOf(after, address), because: '' };
    })
    .filter(({ from, to }) => from !== to);
}

const waitingEvents = ({ pendingEvents }: EgressIPTarget): readonly TransitionEvent[] =>
  pendingEvents.flatMap(({ events }) => events.filter(isTransition)).filter((one) => !one.isDone);

/**
 * Other items are desired: what has become true will be recorded, and what is decided differently
 * now never will. Returns the latter, by address.
 */
function supersede(
  egressIP: EgressIPTarget,
  items: readonly Item[],
): ReadonlyMap<string, Transition> {
  const before = egressIP.desired?.items ?? [];
  const lost: Transition[] = [];
  for (const waiting of waitingEvents(egressIP)) {
    const { transitions, awaited } = waiting;
    if (egressIP.isTrue(waiting)) waiting.awaited = [];
    else if (awaited !== undefined) {
      const open = awaited.filter((address) => !egressIP.isAsDesired(address));
      const gone = new Set(open.filter((one) => nodeOf(items, one) !== nodeOf(before, one)));
      waiting.awaited = open.filter((address) => !gone.has(address));
      lost.push(...transitions.filter(({ address }) => gone.has(address)));
      const kept = transitions.filter(({ address }) => !gone.has(address));
      if (gone.size > 0) reword(waiting, kept);
    } else if (!sameItems(items, before)) {
      waiting.isDone = true;
      lost.push(...changes(egressIP.items, before));
    }
  }
  egressIP.pendingEvents = egressIP.pendingEvents.filter(({ events }) =>
    events.some(({ isDone }) => !isDone),
  );
  return new Map(lost.map((one) => [one.address, one]));
}

/** The Event keeps its name, so it stays one, and its reason. */
function reword(waiting: TransitionEvent, transitions: readonly Transition[]): void {
  const notes = transitions.map((one) => transitionEvent(one).note);
  const note = notes.length === 1 ? notes.join('') : brief(notes, 3);
  waiting.transitions = transitions;
  if (notes.length === 0) waiting.isDone = true;
  else waiting.kubeEvent = { ...waiting.kubeEvent, note };
}

/** `lost` = the transition before it, which never reached the status. */
function corrected(
  egressIP: EgressIPTarget,
  decided: Transition,
  lost: Transition | undefined,
): readonly Transition[] {
  if (lost === undefined) return [decided];
  const from = nodeOf(egressIP.items, decided.address);
  if (from === decided.to) return [];
  // It was requested there from the cloud, and the Event says why it could not stay.
  if (from === '' && egressIP.desired?.cloud === true) return [decided];
  // The address leaves the node of the status, and the lost transition has the reason for that.
  const reasons = from === lost.from ? [lost.because, decided.because] : [decided.because];
  return [{ ...decided, from, because: reasons.find(Boolean) ?? lost.because }];
}

/**
 * Before the first write after a restart. The log has only the last decision, and the one before it
 * may never have reached the status.
 */
export function correctOrigins(egressIP: EgressIPTarget): void {
  for (const waiting of waitingEvents(egressIP)) {
    const real = waiting.transitions.map((one) => {
      const from = nodeOf(egressIP.items, one.address);
      return one.from === '' || ['', one.from, one.to].includes(from) ? one : { ...one, from };
    });
    if (real.some((one, index) => one !== waiting.transitions[index])) reword(waiting, real);
  }
}

/** Kubernetes Events: each recorded once, over restarts, and equal ones counted as a series. */
import type { KubeRequest } from '../../../core/ports.ts';
import { list } from '../../../core/sentences.ts';
import type { RecordAction, RequestsDone } from '../reconcile/actions.ts';
import {
  type EventSubject,
  pendingEvent,
  type PendingEvents,
  type Recording,
} from '../state/event-subject.ts';
import type { SharedState } from '../state/state.ts';
import { eventName, eventRequest } from './event.ts';

/** Decisions on one object whose Events wait. While none can be recorded, the oldest are lost. */
const MOST = 50;

export function recordLater(state: SharedState, target: EventSubject, of: PendingEvents): void {
  if (of.events.length === 0) return;
  target.pendingEvents.push(of);
  state.lanes.record.queue.add(target);
}

/** The object has changed: Events that wait for it may be true now. */
export function recordPending(state: SharedState, target: EventSubject): void {
  if (target.pendingEvents.length > 0) state.lanes.record.queue.add(target);
}

/** An Event of our own: what happened to the object on the way to the cluster. */
export function recordWarning(
  state: SharedState,
  target: EventSubject,
  reason: string,
  note: string,
  atMs: number,
): void {
  const { uid } = target;
  if (uid === '') return;
  const events = [pendingEvent({ reason, type: 'Warning', note })];
  recordLater(state, target, { decision: 0, serial: state.nextSerial(), atMs, uid, events });
}

export function startRecording(state: SharedState, target: EventSubject): RecordAction | undefined {
  const { uid, recordRetry } = target;
  if (target.recording !== undefined || uid === '') return undefined;
  const next = nextEvents(target);
  if (next === undefined) return undefined;
  if (state.isBefore(recordRetry.atMs)) {
    state.lanes.record.queue.add(target, recordRetry.atMs);
    return undefined;
  }
  const { of, events } = next;
  const requests: KubeRequest[] = [];
  let after = target.history;
  for (const one of events) {
    const name = eventName(target, of, of.events.indexOf(one));
    const planned = after.plan(one.kubeEvent, name, of.atMs);
    requests.push(eventRequest(target, planned.entry, of.atMs));
    after = planned.after;
  }
  target.recording = { of, events, after };
  return { kind: 'Record', target, requests, failed: recordRetry.failed };
}

/**
 * Events about an object that was replaced since are dropped. Those about one that no fact shows
 * yet wait for it, and those that are not true yet until they are.
 */
function nextEvents(target: EventSubject): Omit<Recording, 'after'> | undefined {
  const { pendingEvents } = target;
  const at = pendingEvents.findIndex(({ uid }) => uid === target.uid);
  if (at < 0) return undefined;
  pendingEvents.splice(0, Math.max(at, pendingEvents.length - MOST));
  for (const of of pendingEvents) {
    const events = of.events.filter((one) => !one.isDone && target.isTrue(one));
    if (of.uid === target.uid && events.length > 0) return { of, events };
  }
  return undefined;
}

export function finishRecording(
  state: SharedState,
  target: EventSubject,
  done: RequestsDone,
): void {
  const { recording, recordRetry } = target;
  const { result, failing, message } = done;
  target.recording = undefined;
  if (recording === undefined) return;
  recordPending(state, target);
  if (result === 'gone') target.history = target.history.forgotten();
  // What is invalid stays so; everything else may work later.
  if (result !== 'done' && failing !== 'invalid') return void recordRetry.miss(done);
  recordRetry.clear();
  if (result === 'done') target.history = recording.after;
  const { of, events } = recording;
  for (const one of events) one.isDone = true;
  // The others of this decision are not true yet.
  if (of.events.some(({ isDone }) => !isDone)) return;
  target.pendingEvents = target.pendingEvents.filter((one) => one !== of);
  if (of.decision === 0) return;
  const reasons = list(reasonsOf(of), 5);
  const isRefused = result === 'refused';
  const summary = isRefused ? `could not record ${reasons}: ${message}` : `recorded ${reasons}`;
  const outcome = target.recorded(of, summary, false);
  if (outcome !== undefined) state.events.push(outcome);
}

/** Shadow mode: Kubernetes Events are not recorded, not even later when the mode changes. */
export function dropEvents(state: SharedState, target: EventSubject): void {
  const last = target.pendingEvents.at(-1);
  target.pendingEvents = [];
  if (last === undefined || target.recordedDecision === last.decision) return;
  const outcome = target.recorded(last, `would record ${reasonsOf(last).join(', ')}`, true);
  if (outcome !== undefined) state.events.push(outcome);
}

const reasonsOf = ({ events }: PendingEvents): readonly string[] => [
  ...new Set(events.map(({ kubeEvent }) => kubeEvent.reason)),
];

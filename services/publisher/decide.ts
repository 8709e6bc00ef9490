/** Starts the next writes: one queue after the other, with a limit on requests in flight. */
import type { Output } from '../../core/service.ts';
import type { Action } from './actions.ts';
import { startRecording } from './events/recorder.ts';
import { startRead } from './reconcile/confirmation.ts';
import { startWrite } from './reconcile/engine.ts';
import { compareAll, compareEgressIPs } from './report/shadow.ts';
import type { Slot, State, Target } from './state/state.ts';

/** Enough to keep an API server busy, not to flood it. */
const WRITES = 16;
/** A write that takes longer, mostly because of a webhook, leaves its place to another one. */
const SLOW_MS = 1_000;
const SLOW_WRITES = 160;
/** For this long after a 429, slow writes keep their places: they wait in the server's queue. */
const THROTTLED_MS = 30_000;
/** Of these, first statuses: no traffic depends on them yet, and moves must not wait for them. */
const FIRST_STATUSES = 6;
const CLOUD_WRITES = 12;
/** Objects whose last write failed. */
const RETRIES = 8;
/** Objects whose Kubernetes Events are being recorded. */
const RECORDINGS = 4;
/** Objects that are read because no fact has shown what was written. */
const READS = 4;
/** Objects looked at in one cycle: some milliseconds at most. */
const SLICE = 200;

export function decide(state: State): Output<Action> {
  if (state.mode === 'shadow') {
    const more = compareAll(state);
    return { events: state.events.splice(0), actions: [], more, wakeAtMs: Infinity };
  }
  const comparesMore = state.mode === 'routing' && compareEgressIPs(state);
  const { actions, more } = startWrites(state);
  if (!more) actions.push(...startRecordings(state), ...startReads(state));
  return {
    events: state.events.splice(0),
    actions,
    more: more || comparesMore,
    wakeAtMs: state.schedule.nextMs,
  };
}

function startWrites(state: State): { actions: Action[]; more: boolean } {
  const actions: Action[] = [];
  for (let count = 0; count < SLICE; count++) {
    const next = nextTarget(state);
    if (next === undefined) return { actions, more: false };
    const action = startWrite(state, next.target, next.slot);
    if (action !== undefined) actions.push(action);
  }
  return { actions, more: true };
}

interface Next {
  readonly target: Target;
  readonly slot: Slot;
}

/** The next object that may need a write, and for which there is a slot. */
function nextTarget(state: State): Next | undefined {
  const { routing, slots } = state;
  const mayWrite = hasRoom(state);
  if (mayWrite && routing.objectsToWrite.size > 0)
    return { target: takeFirst(routing.objectsToWrite), slot: 'write' };
  if (mayWrite && routing.statusesToWrite.size > 0)
    return { target: takeFirst(routing.statusesToWrite), slot: 'write' };
  if (slots.retry < RETRIES && state.toRetry.size > 0)
    return { target: takeFirst(state.toRetry), slot: 'retry' };
  if (!writesEgressIPs(state)) return undefined;
  const egressIP = mayWrite ? nextEgressIP(state) : undefined;
  if (egressIP !== undefined) return egressIP;
  if (slots.cloud < CLOUD_WRITES && state.cloudConfigsToWrite.size > 0)
    return { target: takeFirst(state.cloudConfigsToWrite), slot: 'cloud' };
  return undefined;
}

/** Whether one more write may begin now; otherwise the publisher wakes up when one becomes slow. */
function hasRoom({ slots, begunMs, throttledMs, nowMs, schedule }: State): boolean {
  const inFlight = slots.write + slots.first;
  if (inFlight < WRITES) return true;
  if (inFlight >= WRITES + SLOW_WRITES) return false;
  if (nowMs < throttledMs + THROTTLED_MS) {
    schedule.wakeBy(throttledMs + THROTTLED_MS);
    return false;
  }
  let slow = 0;
  for (const atMs of begunMs.values()) {
    if (atMs + SLOW_MS > nowMs) {
      schedule.wakeBy(atMs + SLOW_MS);
      break;
    }
    slow++;
  }
  return inFlight - slow < WRITES;
}

/** Not before it is known where their status is, nor beside another controller that writes them. */
const writesEgressIPs = ({ mode, statusSubresource }: State): boolean =>
  mode === 'enforce' && statusSubresource !== undefined;

/** First statuses wait where many of them are in flight. */
function nextEgressIP(state: State): Next | undefined {
  const { slots, egressIPsToWrite, firstStatuses } = state;
  const mayStart = slots.first < FIRST_STATUSES;
  while (egressIPsToWrite.size > 0) {
    const target = takeFirst(egressIPsToWrite);
    const isFirst = target.items.length === 0;
    if (!isFirst || mayStart || target.writes.inFlight !== undefined)
      return { target, slot: isFirst ? 'first' : 'write' };
    firstStatuses.add(target);
  }
  if (!mayStart || firstStatuses.size === 0) return undefined;
  const target = takeFirst(firstStatuses);
  return { target, slot: target.items.length === 0 ? 'first' : 'write' };
}

/** Kubernetes Events come after all writes, except those that keep failing. */
function startRecordings(state: State): readonly Action[] {
  const { slots, toRecord, egressIPsToWrite, firstStatuses } = state;
  const waiting = writesEgressIPs(state) ? egressIPsToWrite.size : 0;
  const isBusy = slots.write + slots.first + waiting + firstStatuses.size > 0;
  if (isBusy || toRecord.size === 0) return [];
  const quietMs = state.wroteMs + state.quietMs - state.nowMs;
  if (quietMs > 0 && quietMs <= state.quietMs) {
    state.schedule.wakeBy(state.nowMs + quietMs);
    return [];
  }
  const actions: Action[] = [];
  while (slots.record < RECORDINGS && toRecord.size > 0) {
    const action = startRecording(state, takeFirst(toRecord));
    if (action !== undefined) actions.push(action);
  }
  return actions;
}

function startReads(state: State): readonly Action[] {
  const actions: Action[] = [];
  while (state.reading.size < READS && state.toRead.size > 0) {
    const action = startRead(state, takeFirst(state.toRead));
    if (action !== undefined) actions.push(action);
  }
  return actions;
}

/** Of a set that is not empty. */
function takeFirst<T>(set: Set<T>): T {
  const [first] = set as Set<T> & Iterable<T>;
  set.delete(first as T);
  return first as T;
}

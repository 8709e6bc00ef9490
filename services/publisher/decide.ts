/** Takes work from the queue, as long as there is a place for its requests. */
import type { Output } from '../../core/service.ts';
import { dropEvents, startRecording } from './events/recorder.ts';
import type { Action } from './reconcile/actions.ts';
import { startWrite } from './reconcile/engine.ts';
import { startLoadCheck } from './reconcile/load-check.ts';
import { startRead } from './reconcile/unobserved.ts';
import type { Work, WorkClass } from './state/queue.ts';
import { isShadowed, isSwitchedOff, kindOf, type State } from './targets/kinds.ts';

/** Objects looked at in one cycle: some milliseconds at most. */
const SLICE = 200;

export function decide(state: State): Output<Action> {
  const { queue, events } = state;
  const actions: Action[] = [];
  const mayTake = (name: WorkClass): boolean => isOpen(state, name);
  let taken = 0;
  for (; taken < SLICE; taken++) {
    const work = queue.take(mayTake);
    if (work === undefined) break;
    if (isShadowed(state, work.item.kind)) {
      shadow(state, work);
      continue;
    }
    const action = start(state, work);
    if (action === undefined) continue;
    queue.begin(work);
    actions.push(action);
  }
  const more = taken === SLICE;
  const check = more ? undefined : startLoadCheck(state);
  if (check !== undefined) actions.push(check);
  return { events: events.splice(0), actions, more, wakeAtMs: queue.nextMs };
}

function start(state: State, work: Work): Action | undefined {
  if (work.class === 'record') return startRecording(state, work.item);
  if (work.class === 'read') return startRead(state, work.item);
  return startWrite(state, kindOf(work.item), work.item, work.class);
}

/** Shadow mode: nothing is written; what would have been is reported once for each decision. */
function shadow(state: State, work: Work): void {
  if (work.class === 'record') return dropEvents(state, work.item);
  if (work.class === 'read' || isSwitchedOff(state, work.item.kind)) return;
  const { differences, report } = kindOf(work.item).compare(state, work.item);
  work.item.writes.differences = differences.length;
  report?.();
}

function isOpen(state: State, name: WorkClass): boolean {
  if (name === 'record') return isQuiet(state);
  const isEgress = name === 'move' || name === 'first' || name === 'cloud';
  // Not before it is known where the status of an EgressIP is.
  return !isEgress || state.mode !== 'enforce' || state.statusSubresource !== undefined;
}

/** Kubernetes Events come after all writes, except those that are slow or keep failing. */
function isQuiet({ queue, wroteMs, quietMs, nowMs }: State): boolean {
  if (queue.writing > 0) return false;
  const waitMs = wroteMs + quietMs - nowMs;
  if (waitMs <= 0 || waitMs > quietMs) return true;
  queue.wakeBy(nowMs + waitMs);
  return false;
}

/** What the publisher learns from its own requests. */
import { finishRecording } from './events/recorder.ts';
import type { Input, ReadDone, RequestsDone } from './reconcile/actions.ts';
import { finishWrite } from './reconcile/engine.ts';
import { finishLoadCheck } from './reconcile/load-check.ts';
import { finishRead } from './reconcile/unobserved.ts';
import type { EventSubject } from './state/event-subject.ts';
import type { Target } from './state/target.ts';
import { observeCrd } from './targets/egressip/apply.ts';
import { kindOf, type State } from './targets/kinds.ts';
import { finishDryRuns } from './way/dry-run.ts';
import { finishLook, finishSave } from './way/look.ts';
import { finishProbe } from './way/webhook.ts';

export function observe(state: State, input: Input): void {
  state.advanceTime(input.atMs);
  if (input.kind === 'CrdRead') {
    state.keepsConditions = input.keepsConditions === true;
    state.claims.secret = input.secret;
    for (const target of state.claims.targets()) state.enqueue(target);
    observeCrd(state, input.statusSubresource);
  } else if (input.kind === 'ReadDone') observeRead(state, input);
  else if (input.kind === 'Looked') finishLook(state, input);
  else if (input.kind === 'Probed') finishProbe(state, input);
  else if (input.kind === 'DryRunsDone') finishDryRuns(state, input);
  else if (input.kind === 'Saved') finishSave(state, input);
  else observeRequests(state, input);
}

function observeRead(state: State, done: ReadDone): void {
  const { target, unobserved } = done.action;
  if (unobserved === undefined) return finishLoadCheck(state, done);
  state.lanes.read.limit.end(target);
  finishRead(state, kindOf(target), done);
}

function observeRequests(state: State, done: RequestsDone): void {
  const { action, atMs, result, tookMs } = done;
  if (done.throttled === true) state.throttledMs = atMs;
  if (action.kind === 'Record') {
    const { target } = action;
    state.lanes.record.limit.end(target);
    finishRecording(state, target, done);
    // It was deleted meanwhile, and can be forgotten now.
    if (target.uid === '' && isTarget(target)) state.enqueue(target);
    return;
  }
  state.lanes[action.lane].limit.end(action.target);
  state.counters.wrote(result, tookMs);
  if (done.failing !== '') state.failedMs = atMs;
  if (action.lane === 'write') state.wroteMs = atMs;
  finishWrite(state, kindOf(action.target), action, done);
}

const isTarget = (subject: EventSubject): subject is EventSubject & Target => 'writes' in subject;

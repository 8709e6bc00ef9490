/** What the publisher learns from its own requests. */
import type { Input, RequestsDone } from './actions.ts';
import { finishRecording } from './events/recorder.ts';
import { finishRead } from './reconcile/confirmation.ts';
import { finishWrite } from './reconcile/engine.ts';
import { BgpStatusTarget } from './state/bgp-status.ts';
import { EgressIPTarget } from './state/egressip.ts';
import type { State } from './state/state.ts';

export function observe(state: State, input: Input): void {
  state.advanceTime(input.atMs);
  if (input.kind === 'CrdRead') {
    state.keepsConditions = input.keepsConditions === true;
    observeCrd(state, input.statusSubresource);
  } else if (input.kind === 'ReadDone') finishRead(state, input);
  else observeRequests(state, input);
}

function observeRequests(state: State, done: RequestsDone): void {
  const { action, atMs, result, tookMs, statusSubresource } = done;
  const { slot } = action;
  state.slots[slot]--;
  if (done.throttled === true) state.throttledMs = atMs;
  if (statusSubresource !== undefined) observeCrd(state, statusSubresource);
  if (action.kind === 'Write') {
    state.counters.wrote(result, tookMs);
    if (slot === 'write' || slot === 'first') {
      state.wroteMs = atMs;
      state.begunMs.delete(action.target);
    }
    return finishWrite(state, action, done);
  }
  const { target } = action;
  finishRecording(state, target, done);
  if (target instanceof EgressIPTarget) state.forgetEgressIP(target);
  else if (target instanceof BgpStatusTarget) state.routing.forgetResource(target);
}

function observeCrd(state: State, statusSubresource: boolean): void {
  if (state.statusSubresource === statusSubresource) return;
  state.statusSubresource = statusSubresource;
  for (const egressIP of state.egressIPs.values()) state.egressIPsToWrite.add(egressIP);
}

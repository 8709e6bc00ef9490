/** How the results of discoveries and changes change the state. */
import type { CloudPeer, Failure } from '../../core/cloud-port.ts';
import type { CallResult, PeerChange } from '../../core/events/aws.ts';
import type { Applied, Discovered, Input } from './actions.ts';
import { failureText, streakAfter } from './plan/retries.ts';
import { type ChangeRecord, placeOf, type State } from './state.ts';
import { interfaceChangeSummary, peerChangeSummary } from './status/sentences.ts';

export function observe(state: State, input: Input): void {
  state.advanceTime(input.nowMs);
  state.dirty = true;
  state.counters.count(input.answer);
  if (input.kind === 'Discovered') observeDiscovery(state, input);
  else observeChange(state, input);
}

function observeDiscovery(state: State, { action, answer, startedMs, nowMs }: Discovered): void {
  const region = state.region(action.region);
  region.isDiscovering = false;
  region.discoveredMs = nowMs;
  if (region.firstDiscoveryMs === 0) region.firstDiscoveryMs = startedMs;
  if ('failure' in answer) {
    region.failure = answer.failure;
    region.failures++;
    if (credentialFailures.has(answer.failure.failureClass)) region.hasValidCredentials = false;
    return;
  }
  region.failure = undefined;
  region.failures = 0;
  region.hasValidCredentials = true;
  const { value } = answer;
  if (value.what === 'all') region.update(value.snapshot, action.instances, startedMs);
  else region.peers.replace(value.peers, startedMs);
}

const credentialFailures: ReadonlySet<string> = new Set(['identity', 'environment']);

/** After these the change may have happened or not: the next list shows it. */
const uncertainFailures: ReadonlySet<string> = new Set(['network', 'server']);

function observeChange(state: State, { action, answer, nowMs }: Applied): void {
  const failure = 'failure' in answer ? answer.failure : undefined;
  if (failure !== undefined && credentialFailures.has(failure.failureClass))
    state.region(action.change.region).discoveredMs = 0;
  if (action.kind === 'ApplyInterface') {
    endFlight(state, state.interfaceChanges, action.change.node);
    const result = resultOf(
      failure,
      'check',
      state.interfaceChanges.get(action.change.node),
      nowMs,
    );
    const event = { kind: 'InterfaceChanged' as const, ...action.change, ...result };
    state.outcomes.push({ event, causes: [], summary: interfaceChangeSummary(event) });
    return;
  }
  endFlight(state, state.peerChanges, placeOf(action.change));
  const { change } = action.change;
  const peer = 'value' in answer ? answer.value : null;
  const isGone = peer?.state === 'deleted' && change === 'delete';
  const last = state.peerChanges.get(placeOf(action.change));
  const result = {
    ...resultOf(failure, change, last, nowMs),
    ...(isGone && { result: 'gone' as const }),
  };
  const { otherWriters } = answer;
  const event = {
    kind: 'PeerChanged' as const,
    ...afterChange(action.change, peer),
    ...result,
    ...(otherWriters && { otherWriters }),
  };
  state.outcomes.push({ event, causes: [], summary: peerChangeSummary(event) });
}

/** Until the outcome is on the log, no list from the time of the call may stand in for it. */
function endFlight<Change>(
  state: State,
  records: Map<string, ChangeRecord<Change>>,
  place: string,
): void {
  state.inFlight.delete(place);
  const record = records.get(place);
  if (record?.result === 'open') records.set(place, { ...record, atMs: state.nowMs });
}

/** A created peer has an ID now, and is ours even before its tags are listed. */
function afterChange(change: PeerChange, peer: CloudPeer | null): PeerChange {
  if (peer === null || peer.id === '') return change;
  return { ...change, id: peer.id, isOurs: change.isOurs || change.change === 'create' };
}

function resultOf(
  failure: Failure | undefined,
  change: PeerChange['change'] | 'check',
  last: ChangeRecord<unknown> | undefined,
  nowMs: number,
): CallResult {
  if (failure === undefined) return { result: 'done', failureClass: '', code: '', message: '' };
  const { failureClass, code } = failure;
  const isGone = failureClass === 'gone' && change !== 'create';
  const result = uncertainFailures.has(failureClass) ? 'unknown' : isGone ? 'gone' : 'refused';
  const streak = streakAfter(last, failure, nowMs);
  return { result, failureClass, code, message: failureText(failure), streak };
}

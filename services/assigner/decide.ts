/** Decides which node hosts which egress IP: check, place, rebalance, emit. */
import type { NewEvent } from '../../core/events/event.ts';
import { type Output, unfinished } from '../../core/service.ts';
import { follow, predictBlocked } from './assist/follow.ts';
import { steerLabels } from './assist/labels.ts';
import { obstacleTo } from './assist/obstacles.ts';
import { decideClaims } from './claims/decide.ts';
import { emitDecision, emitRelease, losesAddresses, onlyChangesNodes } from './emit/decision.ts';
import { emitNodeDecisions } from './emit/node-decision.ts';
import { isDisplaced, place } from './placement/place.ts';
import { rebalance } from './placement/rebalance.ts';
import { hasUnassigned, release } from './placement/release.ts';
import type { Step } from './state/cycle.ts';
import type { EgressIPState } from './state/entities.ts';
import type { State } from './state/state.ts';

/** The steps of a cycle. Except for plain moves, each ends for all EgressIPs before the next. */
const steps: Readonly<Record<Step, (state: State) => readonly NewEvent[]>> = {
  check: (state) => forNext(state, check),
  place: (state) => forNext(state, placeOrMove),
  rebalance: (state) => forNext(state, rebalance),
  'emit releases': emitReleases,
  'emit decisions': emitDecisions,
};

/** EgressIPs that one call of `decide` processes, so that it takes some milliseconds at most. */
const SLICE = 25;
/** Most EgressIPs release nothing for others, and that is quickly seen. */
const RELEASE_SLICE = 500;
/** Checking more EgressIPs than this would delay the first move by many milliseconds. */
const MANY = 200;

export function decide(state: State): Output<never> {
  if (!isComplete(state)) return { events: [], actions: [], more: false, wakeAtMs: Infinity };
  state.hasDecided = true;
  const [uncounted] = state.groups.toCount;
  if (uncounted !== undefined) {
    state.recount(uncounted);
    return unfinished();
  }
  const { cycle } = state;
  if (cycle.moved.length > 0) return unfinished(emitMoves(state));
  if (cycle.step === undefined) beginStep(state);
  if (cycle.isSorting) {
    cycle.sort((egressIP) => isUrgent(state, egressIP));
    return unfinished();
  }
  const { step } = cycle;
  const steeredCount = state.steered.size;
  const nodeCount = state.nodes.size;
  const labelsMs = step === undefined ? steerLabels(state) : Infinity;
  const events = step === undefined ? emitNodeDecisions(state) : steps[step](state);
  state.hasEmitted ||= events.length > 0;
  if (step !== undefined || cycle.nodesToEmit.size > 0) return unfinished(events);
  const claimed = decideClaims(state);
  state.hasEmitted ||= claimed.events.length > 0;
  const wakeAtMs = Math.min(state.timers.nextMs, labelsMs, claimed.wakeAtMs);
  // A replay without this call would still know or steer the nodes that it has let go.
  const hasLetGo = state.steered.size < steeredCount || state.nodes.size < nodeCount;
  const dependsOnTime = claimed.dependsOnTime === true || hasLetGo;
  return { ...claimed, events: [...events, ...claimed.events], wakeAtMs, dependsOnTime };
}

/** Whether the watcher has listed the whole cluster, with all CloudPrivateIPConfigs on a cloud. */
export function isComplete({ probing, cloud, cloudSynced }: State): boolean {
  return probing !== undefined && (!cloud || cloudSynced);
}

function beginStep({ cycle, rebalancers, follows }: State): void {
  const { toCheck, toPlace, toRebalance, toEmit, toReconsider } = cycle;
  if (toCheck.size + toPlace.size + toEmit.size === 0) {
    for (const egressIP of toReconsider) toCheck.add(egressIP);
    toReconsider.clear();
  }
  if (toCheck.size > 0) {
    if (!follows) for (const egressIP of rebalancers) toRebalance.add(egressIP);
    cycle.begin('check', toCheck);
  } else if (toPlace.size > 0) cycle.begin('place', toPlace);
  else if (toEmit.size > 0 && toRebalance.size > 0) cycle.begin('rebalance', toRebalance);
  else if (toEmit.size > 0) cycle.begin('emit releases', toEmit);
}

/**
 * Addresses that lost their node are placed first. Releases come before what they make possible.
 */
function isUrgent(state: State, egressIP: EgressIPState): boolean {
  const { step } = state.cycle;
  if (step === 'place') return isDisplaced(egressIP);
  if (step !== 'emit releases') return false;
  return egressIP.observed === undefined || losesAddresses(state, egressIP);
}

/** Runs a step for the next EgressIPs. A new pool reads all nodes, and ends the slice. */
function forNext(
  state: State,
  run: (state: State, egressIP: EgressIPState) => void,
): readonly NewEvent[] {
  const { cycle, pools } = state;
  const { made } = pools;
  for (let done = 0; done < SLICE && pools.made === made; done++) {
    const egressIP = cycle.take();
    if (egressIP === undefined) break;
    run(state, egressIP);
  }
  if (cycle.remaining === 0) cycle.step = undefined;
  return [];
}

/**
 * While many EgressIPs are still to be checked, one that needs nothing but another node is placed
 * at once. Without a cloud no node is ever full, so it need not wait for what the others release.
 */
function check(state: State, egressIP: EgressIPState): void {
  const { cycle, cloud } = state;
  if (state.follows && egressIP.observed !== undefined) return follow(state, egressIP);
  if (state.predicts && egressIP.observed !== undefined && obstacleTo(state, egressIP) !== '')
    return predictBlocked(state, egressIP);
  const hadAllNodes = egressIP.decided !== undefined && !hasUnassigned(egressIP);
  release(state, egressIP);
  if (cloud || cycle.remaining < MANY || !hadAllNodes || !isDisplaced(egressIP)) return;
  cycle.toPlace.delete(egressIP);
  placeOrMove(state, egressIP);
}

/**
 * Decisions that only name another node are emitted next, so that the first of many addresses that
 * lose their node need not wait for the last. On a cloud, `makeRoom` may still change them.
 */
function placeOrMove(state: State, egressIP: EgressIPState): void {
  const isMove = !state.cloud && isDisplaced(egressIP);
  place(state, egressIP);
  if (isMove && onlyChangesNodes(state, egressIP)) state.cycle.moved.push(egressIP);
}

function emitMoves(state: State): readonly NewEvent[] {
  const moved = state.cycle.moved.splice(0);
  for (const egressIP of moved) state.cycle.toEmit.delete(egressIP);
  const events = moved.flatMap((egressIP) => emitDecision(state, egressIP) ?? []);
  state.hasEmitted ||= events.length > 0;
  return events;
}

function emitReleases(state: State): readonly NewEvent[] {
  const { cycle } = state;
  const events: NewEvent[] = [];
  for (let done = 0; done < RELEASE_SLICE && events.length < SLICE; done++) {
    const egressIP = cycle.take();
    if (egressIP === undefined) break;
    cycle.released.push(egressIP);
    const event = emitRelease(state, egressIP);
    if (event !== undefined) events.push(event);
  }
  if (cycle.remaining === 0) cycle.step = 'emit decisions';
  return events;
}

function emitDecisions(state: State): readonly NewEvent[] {
  const { released } = state.cycle;
  const decisions = released.splice(0, SLICE).map((egressIP) => emitDecision(state, egressIP));
  if (released.length === 0) state.cycle.step = undefined;
  return decisions.filter((event) => event !== undefined);
}

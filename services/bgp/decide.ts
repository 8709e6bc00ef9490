/** Decides in slices: first the CUDNBgpConfig, then the CUDNBgpRoutings, then what they share. */
import { idOf } from '../../core/events/apis.ts';
import type { BgpConfig, BgpRouting } from '../../core/events/bgp.ts';
import type { NewEvent } from '../../core/events/event.ts';
import { byName } from '../../core/names.ts';
import { list } from '../../core/sentences.ts';
import { type Output, unfinished } from '../../core/service.ts';
import { configConclusion, wrongNameConclusion } from './conditions/config.ts';
import { deletionConclusion, routingConclusion } from './conditions/routing.ts';
import { orphans } from './desired/cudn.ts';
import type { DesiredObject } from './desired/object.ts';
import { desiredRouteAdvertisements } from './desired/route-advertisements.ts';
import {
  configDecisionEvents,
  forgetResources,
  objectDecisionEvents,
  objectsWithoutConfig,
  routingDecisionEvents,
} from './emit/decisions.ts';
import { needed } from './kinds.ts';
import { noteDesired, takeSnapshot } from './snapshot.ts';
import type { Snapshot, State } from './state.ts';

/** CUDNBgpRoutings per slice: it takes a few milliseconds. */
const SLICE = 50;

export function decide(state: State): Output<never> {
  const { snapshot, wakeAtMs } = state;
  if (notReadyReason(state) !== '') return atRest(Infinity);
  if (snapshot === undefined) return state.dirty ? unfinished(startCycle(state)) : atRest(wakeAtMs);
  if (snapshot.queue.length > 0) return unfinished(decideRoutings(state, snapshot));
  return unfinished(finishCycle(state, snapshot));
}

const atRest = (wakeAtMs: number): Output<never> => ({
  events: [],
  actions: [],
  more: false,
  wakeAtMs,
});

/** Why bgp cannot decide yet, as half a sentence; '' = it can. */
export function notReadyReason(state: State): string {
  const missing: string[] = needed.filter((plural) => !state.kinds.has(plural));
  if (!state.synced) missing.unshift('nodes');
  return missing.length === 0 ? '' : `the watcher to list ${list(missing)}`;
}

function startCycle(state: State): readonly NewEvent[] {
  state.dirty = false;
  state.forgetReminders();
  // Not in `apply`: there the time depends on the order of the streams, which a replay cannot know.
  for (const former of state.formerLabels.values())
    former.untilMs = Math.min(former.untilMs, state.nowMs);
  const snapshot = takeSnapshot(state);
  state.snapshot = snapshot;
  const configs = [...state.configs.values()].toSorted(byName);
  const events = configs.flatMap((config) => decideConfig(state, snapshot, config));
  if (snapshot.config !== undefined) return events;
  return [...decideObjects(state, snapshot, objectsWithoutConfig(state)), ...events];
}

function decideRoutings(state: State, snapshot: Snapshot): readonly NewEvent[] {
  const next = snapshot.queue.splice(-SLICE).toReversed();
  return next.flatMap((routing) => decideRouting(state, snapshot, routing));
}

function finishCycle(state: State, snapshot: Snapshot): readonly NewEvent[] {
  state.snapshot = undefined;
  const shared = desiredRouteAdvertisements(state, snapshot);
  const desired = [...orphans(state, snapshot), ...(shared === undefined ? [] : [shared])];
  return [...decideObjects(state, snapshot, desired), ...forgetResources(state, snapshot.causes)];
}

function decideConfig(state: State, snapshot: Snapshot, config: BgpConfig): readonly NewEvent[] {
  const previous = ofSameObject(state.configsDecided.get(idOf(config)), config);
  const isUsed = config === snapshot.config;
  const conclusion = isUsed
    ? configConclusion(state, config, previous)
    : wrongNameConclusion(state, config);
  if (isUsed) {
    snapshot.acceptsRoutings = conclusion.wasReady && !config.deleting;
    snapshot.isIsolated = conclusion.isIsolated;
  }
  return [
    ...decideObjects(state, snapshot, conclusion.desired),
    ...configDecisionEvents(state, config, previous, conclusion, snapshot.causes),
  ];
}

function decideRouting(state: State, snapshot: Snapshot, routing: BgpRouting): readonly NewEvent[] {
  const previous = ofSameObject(state.routingsDecided.get(idOf(routing)), routing);
  const conclusion = routing.deleting
    ? deletionConclusion(state, snapshot, routing)
    : routingConclusion(state, snapshot, routing, previous);
  const { desired } = conclusion;
  if (desired?.desired === 'present' && !routing.deleting) snapshot.needsAdvertisements = true;
  const ownsNetwork = snapshot.owners.get(routing.network) === routing;
  return [
    ...decideObjects(state, snapshot, desired === undefined ? [] : [desired]),
    ...routingDecisionEvents(state, routing, previous, conclusion, ownsNetwork, snapshot.causes),
  ];
}

/** The last decision, unless it was about another object of the same name. */
const ofSameObject = <T extends { readonly uid: string }>(
  previous: T | undefined,
  { uid }: BgpConfig | BgpRouting,
): T | undefined => (previous?.uid === uid ? previous : undefined);

function decideObjects(
  state: State,
  snapshot: Snapshot,
  objects: readonly DesiredObject[],
): readonly NewEvent[] {
  for (const desired of objects) noteDesired(snapshot, desired);
  return objects.flatMap((desired) => objectDecisionEvents(state, desired, snapshot.causes));
}

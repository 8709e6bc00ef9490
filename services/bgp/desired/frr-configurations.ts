/**
 * The FRRConfigurations, one per zone. A change that restarts sessions is made in one zone after
 * the other, and new objects are created before old ones are deleted.
 */
import { ADVERTISED, ROLLOUT } from '../../../core/annotations.ts';
import { drainedNameOf, isDrainedName } from '../../../core/copies.ts';
import { type BgpConfig, failureReasons, type ManagedObject } from '../../../core/events/bgp.ts';
import { traitsOf } from '../../../core/events/clouds.ts';
import { byName } from '../../../core/names.ts';
import { withSessionsClosed } from '../../../core/routing/node-choice.ts';
import { decidedOn, forWholeZone, ownFrrConfigurations } from '../../../core/routing/ownership.ts';
import { count, list } from '../../../core/sentences.ts';
import {
  type ConditionResult,
  failed,
  inProgress,
  type PendingTimes,
  succeeded,
  waiting,
} from '../conditions/condition.ts';
import { notServed } from '../kinds.ts';
import { moveCondition, rolloutCondition } from '../rollout/condition.ts';
import type { Moves } from '../rollout/moves.ts';
import { type ZoneTurn, zoneTurnsOf } from '../rollout/turns.ts';
import { type Objects, zoneEditsOf } from '../rollout/zones.ts';
import type { State } from '../state.ts';
import type { KeptZone } from './kept-zones.ts';
import {
  absent,
  configOwner,
  type DesiredObject,
  drainedObjectNames,
  frrLabels,
  ownLabels,
  ownReferenceObjects,
  present,
  sharedName,
  unmanaged,
} from './object.ts';
import { type ZoneObject, zoneObjectsOf } from './zone-objects.ts';
import type { Group, Named } from './zones.ts';

const TYPE = 'FRRConfigurationApplied';
const object = 'FRRConfiguration';
const FAILED = failureReasons[object];
const owner = configOwner(TYPE);
/** A message names this many objects at most. */
const MAX_NAMED = 10;

interface Circumstances {
  /** Before FRR runs somewhere nothing is created, but existing objects are kept. */
  readonly mayCreate: boolean;
  readonly pendingTimes: PendingTimes;
  /** What is wrong with the spec. */
  readonly problem: string | undefined;
  /** The spec has changed since the last decision. */
  readonly isEdited: boolean;
  /** Objects of zones without a node, by name: they stay as they are for a while. */
  readonly kept: ReadonlyMap<string, KeptZone>;
}

interface FrrPlan {
  readonly desired: readonly DesiredObject[];
  readonly result: ConditionResult;
  /** Sessions are interrupted, so the condition must show at once. */
  readonly isRollingOut?: boolean;
}

export function planFrrConfigurations(
  state: State,
  config: BgpConfig,
  moves: Moves,
  { mayCreate, pendingTimes, problem, isEdited, kept }: Circumstances,
): FrrPlan {
  if (!state.isServed('frrconfigurations'))
    return { desired: [], result: inProgress(TYPE, FAILED, notServed(object)) };
  if (problem !== undefined)
    return { desired: keepRunning(state, isEdited), result: failed(TYPE, FAILED, problem) };
  const { groups } = moves;
  if (groups.length === 0) {
    const why =
      config.aws === undefined
        ? 'the spec names no zone'
        : `${traitsOf(config.aws.region).name} has not reported any neighbors yet`;
    return {
      desired: keepRunning(state, isEdited),
      result: waiting(TYPE, 'WaitingForNeighbors', why),
    };
  }
  const own = ownFrrConfigurations(state);
  if (!mayCreate && own.length === 0) {
    const result = waiting(TYPE, 'WaitingForFRR', 'FRR is not ready on any node');
    return { desired: keepRunning(state, isEdited), result };
  }
  const { objects, unused } = objectsOf(state, config, groups, kept);
  const edits = zoneEditsOf(state, config, objects, pendingTimes);
  const turns = zoneTurnsOf(state, config, edits, pendingTimes);
  const delayed = turns.flatMap((turn) => (turn.state === 'Changing' ? [] : turn.outdated));
  const deleted = unused.filter(({ name }) => !delayed.some((other) => other.name === name));
  // An old object may have been withdrawn, or due for deletion, before the last edit.
  const staying = objects.former.filter(
    ({ name, deleting }) => !deleting && !deleted.some((other) => other.name === name),
  );
  const desired = [
    ...turns.flatMap((turn) => updateOf(state, turn)).toSorted(byName),
    ...[...kept.values()].map(keep),
    ...staying
      .filter((old) => isLeaving(state, old))
      .map((old) => asItIs(old, 'it is deleted later')),
    ...deleted.map(({ name }) => deletion(state, name, 'no zone uses it')),
  ];
  const move = moveCondition(config, moves, pendingTimes);
  const rollout = rolloutCondition(state, config, turns) ?? move;
  const result = conditionOf(objects.targets, [...kept.keys()], rollout);
  return { desired, result, isRollingOut: rollout !== undefined };
}

/** The objects that a rollout deals with, and all that can be deleted, created or not. */
export function objectsOf(
  state: State,
  config: BgpConfig,
  groups: readonly Group[],
  kept: ReadonlyMap<string, KeptZone>,
): { readonly objects: Objects; readonly unused: readonly Named[] } {
  const own = ownFrrConfigurations(state);
  const existing = [...own, ...notCreatedYet(state)];
  const zoneObjects = zoneObjectsOf(state, config, groups, existing);
  const isFree = ({ name }: Named): boolean => !kept.has(name);
  const used = new Set(zoneObjects.map(({ name }) => name));
  const unused = unusedOf(state, zoneObjects, existing.filter(isFree));
  const objects = {
    targets: zoneObjects.filter(isFree),
    former: own.filter((old) => isFree(old) && !used.has(old.name)),
    due: new Set(unused.map(({ name }) => name)),
  };
  return { objects, unused };
}

/** Whether the object lacks its routes, or would lose them by an earlier decision. */
const isLeaving = (state: State, { name, labels }: ManagedObject): boolean =>
  (decidedOn(state, object, name)?.labels ?? labels)[ADVERTISED] !== 'true';

function updateOf(state: State, turn: ZoneTurn): readonly DesiredObject[] {
  const { target, label } = turn;
  const desired = target && contentOf(state, target, turn);
  if (desired?.desired !== 'present') return desired === undefined ? [] : [desired];
  if (label !== undefined) return [{ ...desired, labels: { ...desired.labels, [ROLLOUT]: label } }];
  if (target?.observed?.labels[ROLLOUT] === undefined) return [desired];
  return [{ ...desired, removedLabels: [...desired.removedLabels, ROLLOUT] }];
}

function contentOf(state: State, target: ZoneObject, turn: ZoneTurn): DesiredObject | undefined {
  const { observed } = target;
  if (target.state === 'blocked')
    return observed && isLeaving(state, observed) ? asItIs(observed, target.text) : undefined;
  const isOutdated = turn.outdated.some(({ name }) => name === target.name);
  const mustWait = turn.blockedBy !== '' || (isOutdated && turn.state !== 'Changing');
  if (mustWait && observed !== undefined)
    return asItIs(observed, `zone ${turn.name}, changes after others`);
  if (turn.mustClose && observed !== undefined) return closed(target, observed);
  return target.state === 'incompatible' ? staged(state, target) : direct(target);
}

const asItIs = ({ name, uid, spec }: ManagedObject, because: string): DesiredObject =>
  present({ object, name, uid, ...owner, because }, { labels: frrLabels, spec });

function about({ name, observed }: ZoneObject, because: string) {
  return { object, name, uid: observed?.uid ?? '', ...owner, because } as const;
}

function direct(zone: ZoneObject): DesiredObject {
  const { group, spec, state } = zone;
  if (state === 'foreign') return unmanaged(about(zone, 'Sluice does not own it'));
  return present(about(zone, `zone ${group.title}`), { labels: frrLabels, spec });
}

/**
 * While OVN-Kubernetes has copies of the object, frr-k8s refuses other settings of its sessions.
 * Without our label the copies are deleted; then the new spec is accepted (rule B6).
 */
function staged(state: State, zone: ZoneObject): DesiredObject {
  const { group, spec, observed } = zone;
  const title = `zone ${group.title}`;
  const current = observed?.spec ?? spec;
  if (!mayHaveCopies(state, zone)) return present(about(zone, title), { labels: frrLabels, spec });
  return present(about(zone, `${title}, changes when its copies are gone`), {
    labels: ownLabels,
    removedLabels: [ADVERTISED],
    spec: current,
  });
}

function closed(zone: ZoneObject, { spec }: ManagedObject): DesiredObject {
  const because = `zone ${zone.group.title}, closes its sessions for a new hold time`;
  return present(about(zone, because), {
    labels: ownLabels,
    removedLabels: [ADVERTISED],
    spec: withSessionsClosed(spec),
  });
}

/** A copy may exist before we know of it, as long as OVN-Kubernetes selects the object. */
function mayHaveCopies(state: State, { name, observed }: ZoneObject): boolean {
  const sources = [observed, state.object(object, drainedNameOf(name))];
  const isSelected =
    sources.some((source) => source?.labels[ADVERTISED] === 'true') &&
    (state.object('RouteAdvertisements', sharedName(state)) !== undefined ||
      ownReferenceObjects(state).length > 0);
  return isSelected || state.copies.has(name);
}

/** Objects that are decided on, but do not exist yet. */
function notCreatedYet(state: State): readonly Named[] {
  return decidedZones(state).filter(({ name }) => !state.object(object, name));
}

const decidedZones = (state: State): readonly DesiredObject[] =>
  [...state.objectsDecided.values()]
    .filter((decided) => decided.object === object && decided.desired === 'present')
    .filter(({ name }) => !isDrainedName(name))
    .map(forWholeZone);

/**
 * The new spec cannot be applied yet. Existing objects stay, with their sessions and their routes,
 * and unfinished creations are cancelled.
 */
function keepRunning(state: State, isEdited: boolean): readonly DesiredObject[] {
  const own = ownFrrConfigurations(state);
  // After the loss of the log, only the label shows that a zone was in its turn.
  const forgotten = own
    .filter(({ labels, deleting }) => labels[ROLLOUT] !== undefined && !deleting)
    .filter(({ name }) => decidedOn(state, object, name) === undefined);
  const zones = [...decidedZones(state), ...forgotten];
  // An invalid annotation is an edit without a new generation, and must end a withdrawal too.
  const isWithdrawing = zones.some(({ labels }) => labels[ADVERTISED] !== 'true');
  if (!isEdited && !isWithdrawing) return [];
  const because = 'the new spec cannot replace it yet';
  return zones.map(({ name }) => {
    const observed = own.find((other) => other.name === name);
    return observed === undefined ? deletion(state, name, because) : asItIs(observed, because);
  });
}

/** Old objects can be deleted when all new ones are applied, or when they block a new one. */
function unusedOf(
  state: State,
  zoneObjects: readonly ZoneObject[],
  existing: readonly Named[],
): readonly Named[] {
  const used = new Set(zoneObjects.map(({ name }) => name));
  const areAllApplied = zoneObjects.every((one) => one.state === 'applied');
  return existing
    .filter(({ name }) => !used.has(name))
    .filter(
      ({ name }) =>
        areAllApplied ||
        state.object(object, name) === undefined ||
        zoneObjects.some(({ blocker }) => blocker === name),
    );
}

function deletion(state: State, name: string, because: string): DesiredObject {
  const uid = state.object(object, name)?.uid ?? '';
  return absent({ object, name, uid, ...owner, because });
}

export function deleteFrrConfigurations(state: State): readonly DesiredObject[] {
  const zones = [...ownFrrConfigurations(state), ...notCreatedYet(state)].map(({ name }) => name);
  return [...zones, ...drainedObjectNames(state)].map((name) =>
    deletion(state, name, 'the config is deleted'),
  );
}

function keep({ observed: { name, uid }, group, spec }: KeptZone): DesiredObject {
  const because = `no node is left in zone ${group.title}: it is kept`;
  return present({ object, name, uid, ...owner, because }, { labels: frrLabels, spec });
}

function conditionOf(
  zoneObjects: readonly ZoneObject[],
  kept: readonly string[],
  rollout: ConditionResult | undefined,
): ConditionResult {
  const inState = (state: ZoneObject['state']): readonly ZoneObject[] =>
    zoneObjects.filter((one) => one.state === state);
  const foreign = inState('foreign').map(({ text }) => text);
  if (foreign.length > 0) return failed(TYPE, FAILED, list(foreign, MAX_NAMED));
  if (kept.length > 0) {
    const message = 'the old version is kept, no node matches the new one';
    return waiting(TYPE, 'KeepingSessions', `${list(kept, MAX_NAMED)}: ${message}`);
  }
  if (rollout !== undefined) return rollout;
  const replaced = [
    ...inState('blocked').map(({ text }) => text),
    ...inState('incompatible').map(
      ({ name }) => `${name} is updated once OVN-Kubernetes has deleted its copies`,
    ),
  ];
  if (replaced.length > 0) return inProgress(TYPE, 'ReplacingSessions', replaced.join('; '));
  const pending = inState('pending').map(({ name }) => name);
  if (pending.length > 0)
    return inProgress(TYPE, 'Applying', `waiting for ${list(pending, MAX_NAMED)} to be updated`);
  return succeeded(TYPE, 'Applied', `${count(zoneObjects.length, 'FRRConfiguration')} applied`);
}

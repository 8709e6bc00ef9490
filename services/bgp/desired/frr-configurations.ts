/**
 * The FRRConfigurations, one per zone. A change that restarts sessions is made in one zone after
 * the other, and new objects are created before old ones are deleted.
 */
import { ADVERTISED } from '../../../core/annotations.ts';
import { type BgpConfig, failureReasons, type ManagedObject } from '../../../core/events/bgp.ts';
import { traitsOf } from '../../../core/events/clouds.ts';
import { byName } from '../../../core/names.ts';
import { count, list } from '../../../core/sentences.ts';
import {
  type ConditionResult,
  failed,
  inProgress,
  succeeded,
  waiting,
} from '../conditions/condition.ts';
import { notServed } from '../kinds.ts';
import type { State } from '../state.ts';
import { areIncompatible, frrSpecOf } from './frr-spec.ts';
import type { KeptZone } from './kept-zones.ts';
import {
  absent,
  configOwner,
  type DesiredObject,
  decidedOn,
  FRR_PREFIX,
  frrLabels,
  isAsDesired,
  notOursText,
  ownershipOf,
  ownFrrConfigurations,
  ownLabels,
  ownReferenceObjects,
  present,
  sharedName,
  unmanaged,
} from './object.ts';
import {
  closesSessions,
  nextOf,
  runningOf,
  sharesNode,
  type Step,
  successorOf,
} from './rollout.ts';
import { type Group, isTakenOver, type Named, namesOf, nodesOf, sameNodes } from './zones.ts';

const TYPE = 'FRRConfigurationApplied';
const object = 'FRRConfiguration';
const FAILED = failureReasons[object];
const owner = configOwner(TYPE);
/** A message names this many objects at most. */
const MAX_NAMED = 10;

interface Circumstances {
  /** Before FRR runs somewhere nothing is created, but existing objects are kept. */
  readonly mayCreate: boolean;
  /** The zones whose sessions are not up again, and still have time. */
  readonly busy: readonly string[];
  /** Some zone has an established session. */
  readonly hasSession: boolean;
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
  /** The zone whose turn it is. */
  readonly changing?: string | undefined;
}

export function planFrrConfigurations(
  state: State,
  config: BgpConfig,
  groups: readonly Group[] | undefined,
  { mayCreate, busy, hasSession, problem, isEdited, kept }: Circumstances,
): FrrPlan {
  if (!state.isServed('frrconfigurations'))
    return { desired: [], result: inProgress(TYPE, FAILED, notServed(object)) };
  const unchanged = isEdited ? keepRunning(state) : [];
  if (problem !== undefined) return { desired: unchanged, result: failed(TYPE, FAILED, problem) };
  if (groups === undefined || groups.length === 0) {
    const why =
      config.aws === undefined
        ? 'the spec names no zone'
        : `${traitsOf(config.aws.region).name} has not reported any neighbors yet`;
    return { desired: unchanged, result: waiting(TYPE, 'WaitingForNeighbors', why) };
  }
  const own = ownFrrConfigurations(state);
  if (!mayCreate && own.length === 0) {
    const result = waiting(TYPE, 'WaitingForFRR', 'FRR is not ready on any node');
    return { desired: unchanged, result };
  }
  const existing = [...own, ...notCreatedYet(state)];
  const zoneObjects = zoneObjectsOf(state, config, groups, existing);
  const isKept = ({ name }: Named): boolean => kept.has(name);
  const free = zoneObjects.filter((one) => !isKept(one));
  const unused = unusedOf(
    state,
    zoneObjects,
    existing.filter((one) => !isKept(one)),
  );
  const closings = unused.flatMap((one) => deletionStep(state, config, one, groups));
  const creating = free.filter((one) => isCreating(one)).map(({ group }) => group.title);
  const next = nextOf(
    [...free.flatMap((one) => updateStep(state, one)), ...closings],
    [...busy, ...creating],
  );
  // A zone that is gone may carry all traffic until a new one is up.
  const isNeeded = (one: Named): boolean =>
    !hasSession &&
    busy.length > 0 &&
    !isDeleted(state, one) &&
    !successorOf(state, one, groups) &&
    runningOf(state, one.spec).length > 0;
  const mustWait = ({ name }: Named): boolean =>
    closings.some((step) => step.name === name && step !== next && !step.isStarted);
  const delayed = unused.filter((one) => mustWait(one) || isNeeded(one));
  const desired = [
    ...free.flatMap((one) => updateOf(state, one, one.name === next?.name)),
    ...[...kept.values()].map(keep),
    ...unused
      .filter((one) => !delayed.includes(one))
      .map(({ name }) => deletion(state, name, 'no zone uses it')),
  ];
  return { desired, result: conditionOf(free, [...kept.keys()], delayed), changing: next?.zone };
}

/** The FRRConfiguration of a zone. */
interface ZoneObject {
  readonly group: Group;
  readonly name: string;
  /** The spec that it will have in the end. */
  readonly spec: string;
  readonly observed: ManagedObject | undefined;
  /**
   * `incompatible`: frr-k8s refuses the new spec while copies of the old one exist; `closing`: it
   * keeps none of the sessions; `blocked`: it cannot be created yet; `foreign`: an object of that
   * name is not ours.
   */
  readonly state: 'applied' | 'pending' | 'incompatible' | 'closing' | 'blocked' | 'foreign';
  /** Why it is blocked or foreign. */
  readonly text: string;
  /** The old object that must be deleted first. */
  readonly blocker?: string;
}

/** `existing` are our objects as observed, and those that are decided but not created yet. */
function zoneObjectsOf(
  state: State,
  config: BgpConfig,
  groups: readonly Group[],
  existing: readonly Named[],
): readonly ZoneObject[] {
  const names = namesOf(groups, existing);
  const specs = new Map(existing.map(({ name, spec }) => [name, spec]));
  const used = new Set(names.values());
  const old = existing.filter(({ name }) => !used.has(name) && state.object(object, name));
  const all = groups.map((group) => {
    const name = names.get(group) ?? '';
    const spec = specs.get(name) ?? '';
    const takenOver = isTakenOver(group, { name, spec }) ? spec : '';
    const one = zoneObjectOf(state, group, name, frrSpecOf(config, group, takenOver), old);
    return config.aws === undefined ? one : afterOthers(state, one, old);
  });
  return all.toSorted(byName);
}

/** A node that gets other settings leaves its former object, and that one's copy, first. */
function afterOthers(state: State, one: ZoneObject, old: readonly Named[]): ZoneObject {
  if (['applied', 'blocked', 'foreign'].includes(one.state)) return one;
  const nodes = new Set(nodesOf(state, one.group));
  const copies = [...state.copies.all()].filter(({ node }) => nodes.has(node));
  const other = ownFrrConfigurations(state).find(
    (own) =>
      own.name !== one.name &&
      areIncompatible(own.spec, one.spec) &&
      (sharesNode(state, own, one.group) || copies.some(({ source }) => source === own.name)),
  );
  const orphan = copies.find(
    ({ source }) =>
      source !== one.name && source.startsWith(FRR_PREFIX) && !state.object(object, source),
  );
  const former = other?.name ?? orphan?.source;
  if (former === undefined) return one;
  const text = `${one.name} gets its nodes once they have left ${former}`;
  const isOld = old.some(({ name }) => name === former);
  return { ...one, state: 'blocked', text, ...(isOld && { blocker: former }) };
}

function zoneObjectOf(
  state: State,
  group: Group,
  name: string,
  spec: string,
  old: readonly Named[],
): ZoneObject {
  const { ours, foreign } = ownershipOf(state, object, name);
  const zone = { group, name, spec, observed: ours ?? foreign, text: '' };
  if (foreign !== undefined) return { ...zone, state: 'foreign', text: notOursText(object, name) };
  if (ours !== undefined) {
    if (areIncompatible(ours.spec, spec)) return { ...zone, state: 'incompatible' };
    // The server may add fields, but one more term in the selector selects other nodes.
    const isApplied =
      isAsDesired({ labels: frrLabels, removedLabels: [], spec }, ours) && sameNodes(group, ours);
    if (isApplied) return { ...zone, state: 'applied' };
    return { ...zone, state: closesSessions(state, ours.spec, group) ? 'closing' : 'pending' };
  }
  const other = old.find((one) => areIncompatible(one.spec, spec) && sharesNode(state, one, group));
  if (other !== undefined) {
    const text = `${name} is created once ${other.name} is deleted`;
    return { ...zone, state: 'blocked', text, blocker: other.name };
  }
  const previous = decidedOn(state, object, name);
  const isReplaced = previous?.desired === 'present' && areIncompatible(previous.spec, spec);
  if (!isReplaced || !state.copies.has(name)) return { ...zone, state: 'pending' };
  const text = `${name} is created once OVN-Kubernetes has deleted its copies`;
  return { ...zone, state: 'blocked', text };
}

/** Nothing keeps it from being created, so reports on its sessions are about an older object. */
const isCreating = ({ observed, blocker }: ZoneObject): boolean =>
  observed === undefined && blocker === undefined;

function updateStep(state: State, one: ZoneObject): readonly Step[] {
  const step = { name: one.name, zone: one.group.title };
  if (one.state === 'incompatible') return [{ ...step, isStarted: isStarted(state, one) }];
  return one.state === 'closing' ? [{ ...step, isStarted: isDecided(state, one) }] : [];
}

/** An old object interrupts its zone, unless the new one continues some of its sessions. */
function deletionStep(
  state: State,
  config: BgpConfig,
  old: Named,
  groups: readonly Group[],
): readonly Step[] {
  const { name, spec } = old;
  const group = state.object(object, name)?.deleting === false && successorOf(state, old, groups);
  if (!group) return [];
  const restarts = areIncompatible(spec, frrSpecOf(config, group, ''));
  if (!restarts && !closesSessions(state, spec, group)) return [];
  return [{ name, zone: group.title, isStarted: isDeleted(state, old) }];
}

const isDecided = (state: State, { name, spec }: Named): boolean =>
  decidedOn(state, object, name)?.spec === spec;

const isDeleted = (state: State, { name }: Named): boolean =>
  decidedOn(state, object, name)?.desired === 'absent';

function updateOf(state: State, one: ZoneObject, isNext: boolean): readonly DesiredObject[] {
  if (one.state === 'blocked') return [];
  if (one.state === 'incompatible') return [staged(state, one, isNext)];
  const mustWait = one.state === 'closing' && !isNext && !isDecided(state, one);
  return [mustWait ? staged(state, one, false) : direct(one)];
}

/** A decision counts before it is observed, or a session that goes down would revert it. */
function isStarted(state: State, { name, observed }: ZoneObject): boolean {
  const previous = decidedOn(state, object, name);
  const isWithdrawn =
    previous?.desired === 'present' && previous.removedLabels.includes(ADVERTISED);
  return isWithdrawn || observed?.labels[ADVERTISED] !== 'true';
}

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
function staged(state: State, zone: ZoneObject, isNext: boolean): DesiredObject {
  const { group, spec, observed } = zone;
  const title = `zone ${group.title}`;
  const current = observed?.spec ?? spec;
  if (!isNext)
    return present(about(zone, `${title}, changes after others`), {
      labels: frrLabels,
      spec: current,
    });
  if (!mayHaveCopies(state, zone)) return present(about(zone, title), { labels: frrLabels, spec });
  return present(about(zone, `${title}, changes when its copies are gone`), {
    labels: ownLabels,
    removedLabels: [ADVERTISED],
    spec: current,
  });
}

/** A copy may exist before we know of it, as long as OVN-Kubernetes selects the object. */
function mayHaveCopies(state: State, { name, observed }: ZoneObject): boolean {
  const isSelected =
    observed?.labels[ADVERTISED] === 'true' &&
    (state.object('RouteAdvertisements', sharedName(state)) !== undefined ||
      ownReferenceObjects(state).length > 0);
  return isSelected || state.copies.has(name);
}

/** Objects that are decided on, but do not exist yet. */
function notCreatedYet(state: State): readonly Named[] {
  return [...state.objectsDecided.values()].filter(
    (one) => one.object === object && one.desired === 'present' && !state.object(object, one.name),
  );
}

/** The new spec cannot be applied yet: running objects stay, unfinished creations are cancelled. */
function keepRunning(state: State): readonly DesiredObject[] {
  const decided = [...state.objectsDecided.values()].filter(
    (one) => one.object === object && one.desired === 'present',
  );
  return decided.map(({ name }) => {
    const because = 'the new spec cannot replace it yet';
    const { ours } = ownershipOf(state, object, name);
    if (ours === undefined) return deletion(state, name, because);
    const { uid, spec } = ours;
    return present({ object, name, uid, ...owner, because }, { labels: frrLabels, spec });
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
  return [...ownFrrConfigurations(state), ...notCreatedYet(state)].map(({ name }) =>
    deletion(state, name, 'the CUDNBgpConfig is deleted'),
  );
}

function keep({ observed: { name, uid }, group, spec }: KeptZone): DesiredObject {
  const because = `no node is left in zone ${group.title}: it is kept`;
  return present({ object, name, uid, ...owner, because }, { labels: frrLabels, spec });
}

function conditionOf(
  zoneObjects: readonly ZoneObject[],
  kept: readonly string[],
  delayed: readonly Named[],
): ConditionResult {
  const inState = (state: ZoneObject['state']): readonly ZoneObject[] =>
    zoneObjects.filter((one) => one.state === state);
  const foreign = inState('foreign').map(({ text }) => text);
  if (foreign.length > 0) return failed(TYPE, FAILED, list(foreign, MAX_NAMED));
  if (kept.length > 0) {
    const message = 'the old version is kept, no node matches the new one';
    return waiting(TYPE, 'KeepingSessions', `${list(kept, MAX_NAMED)}: ${message}`);
  }
  const replaced = [
    ...inState('blocked').map(({ text }) => text),
    ...inState('incompatible').map(
      ({ name }) =>
        `${name} is updated, one zone at a time, once OVN-Kubernetes has deleted its copies`,
    ),
    ...inState('closing').map(({ name }) => `${name} is updated, one zone at a time`),
    ...delayed.map(({ name }) => `${name} is deleted, one zone at a time`),
  ];
  if (replaced.length > 0) return inProgress(TYPE, 'ReplacingSessions', replaced.join('; '));
  const pending = inState('pending').map(({ name }) => name);
  if (pending.length > 0)
    return inProgress(TYPE, 'Applying', `waiting for ${list(pending, MAX_NAMED)} to be updated`);
  return succeeded(TYPE, 'Applied', `${count(zoneObjects.length, 'FRRConfiguration')} applied`);
}

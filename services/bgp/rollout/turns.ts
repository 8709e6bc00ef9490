/**
 * The state of each zone in a rollout. `core/rollout.ts` has the rule, and this gives it the facts.
 */
import { ADVERTISED, ROLLOUT } from '../../../core/annotations.ts';
import type { BgpConfig } from '../../../core/events/bgp.ts';
import {
  consentOf,
  MAX_REPORT_DELAY_MS,
  type Outcome,
  type Participant,
  ROUTES_DELAY_MS,
  type Turn,
  turnsOf,
} from '../../../core/rollout.ts';
import { wholeZone } from '../../../core/routing/node-choice.ts';
import { decidedOn } from '../../../core/routing/ownership.ts';
import { covers, type Path, stayingPaths } from '../../../core/routing/paths.ts';
import type { PendingTimes } from '../conditions/condition.ts';
import type { ZoneObject } from '../desired/zone-objects.ts';
import type { State } from '../state.ts';
import { type Marker, markerText, revisionOf } from './marker.ts';
import { changesHoldTime, isZoneClosed, mayReopen } from './reopening.ts';
import { obstacleOf } from './withdrawal.ts';
import { turnPrefix, type ZoneEdit } from './zones.ts';

export interface ZoneTurn extends ZoneEdit, Participant, Turn {
  /** The value of the label `ROLLOUT` on its object; undefined = it has none. */
  readonly label: string | undefined;
  /** Its sessions must end before it gets the new settings. */
  readonly mustClose: boolean;
}

/** A zone with the result of its turn; that is `Current` outside of one. */
interface Judged extends ZoneEdit {
  readonly outcome: Outcome;
}

export function zoneTurnsOf(
  state: State,
  config: BgpConfig,
  edits: readonly ZoneEdit[],
  times: PendingTimes,
): readonly ZoneTurn[] {
  const consent = consentOf(config);
  const isUnfinished = edits.some(({ interrupted }) => interrupted.length > 0);
  // Without reports only a person can tell whether the first zone works.
  const needsPerson = !state.isServed('bgpsessionstates') && isUnfinished && consent === 'none';
  const zones = edits.map((edit) => ({
    ...edit,
    outcome: outcomeOf(state, edit, times, { needsPerson, isUnfinished }),
  }));
  const participants = zones.map((zone) => ({
    ...zone,
    progress: progressOf(zone),
    needsTurn:
      (zone.interrupted.length > 0 || mayBeBack(state, zone)) &&
      !isUndo(zone) &&
      !isBeingWritten(state, zone),
    backup: backupOf(state, zone, zones),
    blockedBy: zone.target === undefined ? '' : obstacleOf(state, config, zone.target, times),
  }));
  // An earlier release marked a turn only by withdrawing the zone.
  const ordered = participants.toSorted((a, b) => Number(lacksRoutes(b)) - Number(lacksRoutes(a)));
  return [...turnsOf(ordered, consent)].map(([zone, turn]) => {
    const marker = markerAfter(zone, turn);
    const text = marker && markerText(marker);
    if (text !== undefined && zone.target !== undefined) times.note(turnPrefix(zone.target) + text);
    const label = zone.outcome === 'Settling' ? undefined : text;
    return { ...zone, ...turn, marker, label, mustClose: mustClose(state, config, zone, times) };
  });
}

function mustClose(state: State, config: BgpConfig, zone: ZoneEdit, times: PendingTimes): boolean {
  const { target } = zone;
  if (target?.observed === undefined || !changesHoldTime(config, target)) return false;
  if (target.state !== 'incompatible' || mayReopen(state, target.observed, times)) return false;
  // The neighbor has refused the hold time, so the undo has no session to wait for.
  const isOpen = !isZoneClosed(state, target.name);
  return !(isUndo(zone) && isOpen && zone.interrupted.length === 0 && !isRecent(state, target));
}

const hadSession = ({ marker }: ZoneEdit): boolean => (marker?.families.length ?? 0) > 0;

export const isUndo = (zone: ZoneEdit): boolean =>
  hadSession(zone) && zone.marker?.revision === revisionOf(zone.target?.spec ?? '');

/** An undo has just restored settings that worked, so the zone may have an unreported session. */
function mayBeBack(state: State, zone: ZoneEdit): boolean {
  const { target, marker, interrupted } = zone;
  if (target?.observed === undefined || interrupted.length > 0 || !hadSession(zone)) return false;
  return marker?.revision === revisionOf(target.observed.spec) && isRecent(state, target);
}

const lacksRoutes = ({ outdated }: ZoneEdit): boolean =>
  outdated.some(({ labels }) => labels[ADVERTISED] !== 'true');

/** The write may have happened, so to take the decision back would interrupt the zone again. */
const isBeingWritten = (state: State, { outdated, target }: ZoneEdit): boolean =>
  outdated.every(({ object, name }) => {
    const decided = decidedOn(state, object, name);
    if (name !== target?.name) return decided?.desired === 'absent';
    const isInTurn = decided?.labels[ROLLOUT] !== undefined;
    return isInTurn && wholeZone(decided.spec) === target.spec;
  });

/** A zone that had no session delays no other. */
function progressOf(zone: Judged): Participant['progress'] {
  if (zone.outdated.length > 0) return hadSession(zone) ? 'Begun' : 'Outdated';
  return hadSession(zone) ? zone.outcome : 'Current';
}

function outcomeOf(
  state: State,
  zone: ZoneEdit,
  times: PendingTimes,
  { needsPerson, isUnfinished }: Readonly<Record<'needsPerson' | 'isUnfinished', boolean>>,
): Outcome {
  const { marker, target, outdated, families } = zone;
  if (target === undefined) return 'Current';
  // Reports have the watcher's time, so the waits also run on bgp's own clock.
  const written = `written/${target.name}`;
  // A zone that gets another name has its new object before its turn.
  if (outdated.length > 0 && target.state === 'applied') times.note(written);
  if (marker === undefined) return 'Current';
  const isWritten = outdated.length === 0 && target.state === 'applied';
  // A stop belongs to the edit. It outlasts the last node of its zone, but not the next edit.
  if (families.size === 0 && (!isWritten || !isUnfinished || isUndo(zone))) return 'Current';
  if (!isWritten) return 'Verifying';
  const settling = `settling/${target.name}`;
  // A router that goes down after the verification says nothing about the new settings.
  if (!times.has(settling)) {
    const isOverdue = times.isOver(written, MAX_REPORT_DELAY_MS);
    if (!hasSessionsAgain(state, zone, target, times.sinceMs(written))) {
      if (!isOverdue || isRecent(state, target)) return 'Verifying';
      return hadSession(zone) ? 'Stopped' : 'Current';
    }
    if (needsPerson && hadSession(zone) && !isUndo(zone)) return 'Stopped';
    // The removal of the label comes back through the watcher, which shows that it is not silent.
    if (target.observed?.labels[ROLLOUT] !== undefined) return 'Settling';
  }
  if (state.hasReached(times.sinceMs(settling) + ROUTES_DELAY_MS)) return 'Current';
  times.note(settling);
  return 'Settling';
}

/** frr-k8s may not have reported on the present settings yet. */
const isRecent = (state: State, { name, observed }: ZoneObject): boolean =>
  observed === undefined || !state.hasReached(state.reports.changedMs(name) + MAX_REPORT_DELAY_MS);

function hasSessionsAgain(
  state: State,
  zone: ZoneEdit,
  { name }: ZoneObject,
  writtenMs: number,
): boolean {
  const isConfirmed = (atMs: number): boolean => {
    const waitMs = Math.min(atMs - state.reports.changedMs(name), MAX_REPORT_DELAY_MS);
    return state.hasReached(Math.max(atMs, writtenMs + waitMs));
  };
  // The settings of an undo have worked before, so any later report ends the turn.
  const counts = ({ confirmedMs, peer, session }: Path): boolean =>
    isConfirmed(confirmedMs) || (isUndo(zone) && state.reports.cameUp(name, peer, session));
  const paths = zone.paths.filter((path) => path.source === name && counts(path));
  const needed = new Set(zone.marker?.families).intersection(zone.families);
  return paths.length > 0 && needed.isSubsetOf(new Set(paths.map(({ family }) => family)));
}

/** The interrupted paths of the zone for which another zone could stand in. */
function replaceablePaths(zone: ZoneEdit, zones: readonly ZoneEdit[]): readonly Path[] {
  if (zone.needsBackup) return zone.interrupted;
  const others = zones.filter((other) => other !== zone);
  return zone.interrupted.filter(({ family }) =>
    others.some(({ families }) => families.has(family)),
  );
}

/** The paths of `other` that go on while the zone is changed. */
const pathsBeside = (zone: ZoneEdit, other: ZoneEdit): readonly Path[] =>
  stayingPaths(other.paths).filter(
    ({ source }) => !zone.outdated.some(({ name }) => name === source),
  );

function backupOf(state: State, zone: Judged, zones: readonly Judged[]): Participant['backup'] {
  const needed = replaceablePaths(zone, zones);
  const hasOthers = zones.some((other) => other !== zone && other.families.size > 0);
  const isUnreported = hasOthers && mayBeBack(state, zone);
  if (needed.length === 0 && !isUnreported) return 'confirmed';
  const confirmed = zones
    .filter((other) => other === zone || isAtRest(state, zone, other))
    .flatMap((other) => pathsBeside(zone, other))
    .filter(({ carriesMs }) => state.hasReached(carriesMs));
  if (isUnreported) return confirmed.length > 0 ? 'confirmed' : 'expected';
  if (covers(confirmed, needed)) return 'confirmed';
  const reported = zones.flatMap((other) => pathsBeside(zone, other));
  const isComingUp = (other: Judged): boolean =>
    other !== zone && other.target !== undefined && isRecent(state, other.target);
  return covers(reported, needed) || zones.some(isComingUp) ? 'expected' : 'none';
}

/** Whether `other` keeps its paths. Of two zones that have begun, the later name waits. */
function isAtRest(state: State, zone: Judged, other: Judged): boolean {
  if (other.outdated.length === 0) return ['Current', 'Stopped'].includes(other.outcome);
  if (isUndo(other) || isBeingWritten(state, other)) return false;
  // No other zone relies on a drained one, so that need not wait.
  if (zone.paths.every(({ isDrained }) => isDrained)) return true;
  return !hadSession(other) || !hadSession(zone) || zone.name < other.name;
}

function markerAfter(zone: Judged, { state }: Turn): Marker | undefined {
  const [first] = zone.outdated;
  if (first !== undefined && state === 'Changing' && !hadSession(zone)) {
    // A zone whose new selector matches no node cannot get its sessions back.
    const paths = zone.families.size === 0 ? [] : zone.paths;
    const working = paths.filter(({ source }) => source === first.name);
    const families = [4, 6].filter((family) => working.some((path) => path.family === family));
    return { families, revision: revisionOf(first.spec) };
  }
  const isAccepted = zone.outcome === 'Stopped' && state === 'Current';
  return zone.outcome === 'Current' || isAccepted ? undefined : zone.marker;
}

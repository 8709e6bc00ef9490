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
import type { PendingTimes } from '../conditions/condition.ts';
import { withoutExclusion } from '../desired/exclusion.ts';
import { decidedOn } from '../desired/object.ts';
import type { ZoneObject } from '../desired/zone-objects.ts';
import { covers, type Path } from '../paths.ts';
import type { State } from '../state.ts';
import { type Marker, markerText, revisionOf } from './marker.ts';
import { obstacleOf } from './withdrawal.ts';
import { turnPrefix, type ZoneEdit } from './zones.ts';

export interface ZoneTurn extends ZoneEdit, Participant, Turn {
  /** The value of the label `ROLLOUT` on its object; undefined = it has none. */
  readonly label: string | undefined;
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
    outcome: outcomeOf(state, edit, times, needsPerson),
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
    return { ...zone, ...turn, marker, label: zone.outcome === 'Settling' ? undefined : text };
  });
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
    return isInTurn && withoutExclusion(decided.spec) === target.spec;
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
  needsPerson: boolean,
): Outcome {
  const { marker, target, outdated, families } = zone;
  if (marker === undefined || target === undefined) return 'Current';
  if (outdated.length > 0 || target.state !== 'applied') return 'Verifying';
  if (families.size === 0) return 'Current';
  if (!hasSessionsAgain(state, zone, target)) {
    if (isRecent(state, target)) return 'Verifying';
    return hadSession(zone) ? 'Stopped' : 'Current';
  }
  if (needsPerson && hadSession(zone) && !isUndo(zone)) return 'Stopped';
  // The removal of the label comes back through the watcher, which shows that it is not silent.
  if (target.observed?.labels[ROLLOUT] !== undefined) return 'Settling';
  const wait = `settling/${target.name}`;
  if (state.hasReached(times.sinceMs(wait) + ROUTES_DELAY_MS)) return 'Current';
  times.note(wait);
  return 'Settling';
}

/** frr-k8s may not have reported on the present settings yet. */
const isRecent = (state: State, { name, observed }: ZoneObject): boolean =>
  observed === undefined || !state.hasReached(state.reports.changedMs(name) + MAX_REPORT_DELAY_MS);

function hasSessionsAgain(state: State, zone: ZoneEdit, { name }: ZoneObject): boolean {
  // The settings of an undo have worked before, so any later report ends the turn.
  const counts = ({ confirmedMs, peer, session }: Path): boolean =>
    state.hasReached(confirmedMs) || (isUndo(zone) && state.reports.cameUp(name, peer, session));
  const paths = zone.paths.filter((path) => path.source === name && counts(path));
  const needed = new Set(zone.marker?.families).intersection(zone.families);
  return paths.length > 0 && needed.isSubsetOf(new Set(paths.map(({ family }) => family)));
}

/** The interrupted paths of the zone for which another zone could stand in. */
function replaceablePaths(zone: ZoneEdit, zones: readonly ZoneEdit[]): readonly Path[] {
  const others = zones.filter((other) => other !== zone);
  return zone.interrupted.filter(({ family }) =>
    others.some(({ families }) => families.has(family)),
  );
}

/** The paths of `other` that go on while the zone is changed. */
const pathsBeside = (zone: ZoneEdit, other: ZoneEdit): readonly Path[] =>
  other.paths.filter(
    ({ source, isDrained, isWithdrawn }) =>
      !isDrained && !isWithdrawn && !zone.outdated.some(({ name }) => name === source),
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
    const working = zone.paths.filter(({ source }) => source === first.name);
    const families = [4, 6].filter((family) => working.some((path) => path.family === family));
    return { families, revision: revisionOf(first.spec) };
  }
  const isAccepted = zone.outcome === 'Stopped' && state === 'Current';
  return zone.outcome === 'Current' || isAccepted ? undefined : zone.marker;
}

/**
 * What an edit means for each zone: the objects that change, and the paths that this interrupts.
 */
import { familyOf } from '../../../core/address.ts';
import { ROLLOUT } from '../../../core/annotations.ts';
import type { BgpConfig, ManagedObject } from '../../../core/events/bgp.ts';
import { parseFrrSpec } from '../../../core/routing/frr-spec.ts';
import { nodesOf } from '../../../core/routing/node-choice.ts';
import { covers, type Path, pathsOf, reportedPaths } from '../../../core/routing/paths.ts';
import type { PendingTimes } from '../conditions/condition.ts';
import { areIncompatible } from '../desired/frr-spec.ts';
import { keeperOf, successorOf } from '../desired/running.ts';
import type { ZoneObject } from '../desired/zone-objects.ts';
import { awaitsNewPeers, type Group, hasSettings } from '../desired/zones.ts';
import type { State } from '../state.ts';
import { type Marker, parseMarker, revisionOf } from './marker.ts';

export interface ZoneEdit {
  readonly name: string;
  /** Its object in the end; undefined = the edit removes the zone. */
  readonly target: ZoneObject | undefined;
  /** The objects whose update or deletion needs the zone's turn. */
  readonly outdated: readonly ManagedObject[];
  /** The reported paths of these objects. */
  readonly interrupted: readonly Path[];
  /** The working paths that its objects keep until the turn, or have got in it. */
  readonly paths: readonly Path[];
  /** The address families in which it can have sessions in the end. */
  readonly families: ReadonlySet<number>;
  /** Undefined = it is not in its turn. */
  readonly marker: Marker | undefined;
  /** It is a move in a cloud, which must wait even if no other zone could ever stand in. */
  readonly needsBackup: boolean;
}

export interface Objects {
  readonly targets: readonly ZoneObject[];
  /** The existing objects that no zone uses in the end. */
  readonly former: readonly ManagedObject[];
  /** The names of those that nothing but the rollout keeps from being deleted. */
  readonly due: ReadonlySet<string>;
}

/**
 * The marker is also a pending time, because a zone that gets another name has no object a while.
 */
export const turnPrefix = ({ name }: ZoneObject): string => `turn/${name}/`;

export function zoneEditsOf(
  state: State,
  config: BgpConfig,
  { targets, former, due }: Objects,
  times: PendingTimes,
): readonly ZoneEdit[] {
  const working = Map.groupBy(pathsOf(state), ({ source }) => source);
  const reported = Map.groupBy(reportedPaths(state), ({ source }) => source);
  const groups = targets.map(({ group }) => group);
  const predecessors = Map.groupBy(former, (old) => successorOf(state, old, groups));
  const isDue = ({ name, deleting }: ManagedObject): boolean => due.has(name) && !deleting;
  const pathsIn = (bySource: typeof working, objects: readonly ManagedObject[]): readonly Path[] =>
    objects.flatMap(({ name }) => bySource.get(name) ?? []);

  const isWanted = keeperOf(state, groups);
  const abandonsPaths = (object: ManagedObject): boolean =>
    config.aws !== undefined && !pathsIn(reported, [object]).every(isWanted);

  const edited = targets.map((target): ZoneEdit => {
    const { group, observed } = target;
    const old = predecessors.get(group) ?? [];
    const own = observed === undefined || target.state === 'foreign' ? [] : [observed];
    const objects = [...own, ...old];
    const label = objects.map(({ labels }) => labels[ROLLOUT]).find((text) => text !== undefined);
    const marker = parseMarker(times.find(turnPrefix(target)) ?? label);
    const isDifferent = target.state === 'incompatible' || target.state === 'pending';
    const isKept = keeperOf(state, [group]);
    const interrupts = (object: ManagedObject): boolean =>
      areIncompatible(object.spec, target.spec) ||
      // After an undo, a session may be back before it is reported.
      (marker?.revision === revisionOf(object.spec) && dropsNeighbor(object.spec, target.spec)) ||
      closesPaths(state, group, pathsIn(reported, [object]), pathsIn(working, [object]));
    const changing = [...(isDifferent ? own : []), ...old.filter(isDue)];
    const outdated = changing.filter(
      (object) =>
        (abandonsPaths(object) || !followsCloud(config, groups, group, object)) &&
        interrupts(object),
    );
    const atOnce = new Set(changing.filter((object) => !outdated.includes(object)));
    const neighbors = nodesOf(state, group).length === 0 ? [] : group.neighbors;
    return {
      name: group.title,
      target,
      outdated,
      interrupted: pathsIn(reported, outdated),
      paths: objects.flatMap((object) =>
        pathsIn(working, [object]).filter((path) => !atOnce.has(object) || isKept(path)),
      ),
      families: new Set(neighbors.map(({ address }) => familyOf(address))),
      marker,
      needsBackup: outdated.some(abandonsPaths),
    };
  });
  const removed = (predecessors.get(undefined) ?? []).map((old): ZoneEdit => {
    const outdated = isDue(old) ? [old] : [];
    return {
      name: old.name,
      target: undefined,
      outdated,
      interrupted: pathsIn(reported, outdated),
      paths: pathsIn(working, [old]),
      families: new Set(),
      marker: parseMarker(old.labels[ROLLOUT]),
      needsBackup: outdated.some(abandonsPaths),
    };
  });
  return [...edited, ...removed];
}

/**
 * aws-sync has given a node its turn and replaced a peer, so FRR must follow without another wait.
 */
const followsCloud = (
  config: BgpConfig,
  groups: readonly Group[],
  group: Group,
  object: ManagedObject,
): boolean =>
  config.aws !== undefined &&
  (!hasSettings(group, object) || groups.some((other) => awaitsNewPeers(config, other)));

const peersIn = (spec: string): ReadonlySet<string> =>
  new Set(parseFrrSpec(spec).neighbors.map(({ peer }) => peer));

const dropsNeighbor = (before: string, after: string): boolean =>
  !peersIn(before).isSubsetOf(peersIn(after));

/** Whether the group closes paths that the ones which it keeps do not make up for. */
function closesPaths(
  state: State,
  group: Group,
  reported: readonly Path[],
  working: readonly Path[],
): boolean {
  // `kept-zones.ts` has delayed the end of a zone without nodes.
  if (nodesOf(state, group).length === 0) return false;
  const isKept = keeperOf(state, [group]);
  const closed = reported.filter((path) => !isKept(path));
  if (closed.length === 0) return false;
  const kept = working.filter((path) => isKept(path) && state.hasReached(path.confirmedMs));
  // A drained router stands in only for itself.
  return !closed.every((path) =>
    covers(
      kept.filter(({ node, isDrained }) => !isDrained || node === path.node),
      [path],
    ),
  );
}

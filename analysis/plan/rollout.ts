/** What the rollout of an edit would cost: whether it can begin, and whether a path remains. */
import type { BgpConfig } from '../../core/events/bgp.ts';
import { same } from '../../core/json.ts';
import { blockedText } from '../../core/rollout.ts';
import { list } from '../../core/sentences.ts';
import { PendingTimes } from '../../services/bgp/conditions/condition.ts';
import { configSpecProblem } from '../../services/bgp/conditions/spec.ts';
import { objectsOf } from '../../services/bgp/desired/frr-configurations.ts';
import { areIncompatible } from '../../services/bgp/desired/frr-spec.ts';
import { keptOf } from '../../services/bgp/desired/kept-zones.ts';
import { ownFrrConfigurations } from '../../services/bgp/desired/object.ts';
import { awaitsNewPeers, groupsOf } from '../../services/bgp/desired/zones.ts';
import { covers, ownCopies, type Path, pathsOf } from '../../services/bgp/paths.ts';
import { isUndo } from '../../services/bgp/rollout/turns.ts';
import { blockersOf } from '../../services/bgp/rollout/withdrawal.ts';
import { type ZoneEdit, zoneEditsOf } from '../../services/bgp/rollout/zones.ts';
import { layer3NetworksOf } from '../../services/bgp/router-drain.ts';
import type { State } from '../../services/bgp/state.ts';

/** Sessions end, and begin again with other settings. */
export interface Reset {
  readonly because: string;
  /** A network would be without a path for some time, or the edit would not be applied. */
  readonly isCutOff: boolean;
  /** Absent = choose a time at which traffic may be interrupted. */
  readonly remedy?: string;
}

const settingsOf = (config: BgpConfig | undefined): unknown =>
  config && { ...config, generation: 0, status: undefined, finalizers: [] };

/** Undefined = no zone is interrupted, or only by sessions that the plan lists as closed. */
export function rolloutCostOf(before: State, after: State): Reset | undefined {
  const { config } = after;
  if (config === undefined || configSpecProblem(config) !== undefined) return undefined;
  if (same(settingsOf(before.config), settingsOf(config))) return undefined;
  const groups = groupsOf(after, config) ?? [];
  if (groups.some((group) => awaitsNewPeers(config, group))) {
    const blockers = ownFrrConfigurations(after).flatMap((source) => blockersOf(after, source));
    return blocked(blockers) ?? layer3Cost(before, pathsOf(before));
  }
  const { objects } = objectsOf(after, config, groups, keptOf(after, groups));
  const due = new Set(objects.former.map(({ name }) => name));
  const zones = zoneEditsOf(after, config, { ...objects, due }, new PendingTimes(after, undefined));
  const blockers = objects.targets.flatMap(({ state, observed }) =>
    state === 'incompatible' && observed !== undefined ? blockersOf(after, observed) : [],
  );
  return blocked(blockers) ?? costOfTurns(before, zones);
}

function blocked(blockers: readonly string[]): Reset | undefined {
  if (blockers.length === 0) return undefined;
  const because = `the edit would not begin: ${blockedText([...new Set(blockers)])}`;
  return { because, isCutOff: true, remedy: 'change that selector first' };
}

function costOfTurns(before: State, zones: readonly ZoneEdit[]): Reset | undefined {
  const restarted = zones.filter((zone) => restarts(zone) && !isUndo(zone));
  if (restarted.length === 0) return undefined;
  const ends = 'the new settings end all BGP sessions';
  const last = restarted.find((zone) => !hasBackup(zone, zones));
  if (last !== undefined)
    return { because: `${ends} in ${last.name}, and no other zone has a path`, isCutOff: true };
  const paths = restarted.flatMap(({ interrupted }) => interrupted);
  const because = `${ends} in ${list(restarted.map(({ name }) => name))}, one zone at a time`;
  return layer3Cost(before, paths) ?? { because, isCutOff: false };
}

const restarts = ({ target, outdated, interrupted }: ZoneEdit): boolean =>
  target !== undefined &&
  interrupted.length > 0 &&
  outdated.some(({ spec }) => areIncompatible(spec, target.spec));

function hasBackup(zone: ZoneEdit, zones: readonly ZoneEdit[]): boolean {
  const others = zones.filter((other) => other !== zone).flatMap(({ paths }) => paths);
  const staying = others.filter(({ isDrained }) => !isDrained);
  return covers(staying, zone.interrupted);
}

/** In a Layer3 network a router is the only path to its own pods. */
function layer3Cost(state: State, interrupted: readonly Path[]): Reset | undefined {
  const nodes = new Set(interrupted.map(({ node }) => node));
  const copies = ownCopies(state).filter(({ node }) => nodes.has(node));
  const owners = new Set(copies.map(({ advertisements }) => advertisements));
  const networks = [...owners].flatMap((owner) => layer3NetworksOf(state, owner)).toSorted();
  if (networks.length === 0) return undefined;
  const pods = `its pods in the Layer3 network ${list(networks)}`;
  const because = `while a router is changed, ${pods} have no route`;
  return { because, isCutOff: true };
}

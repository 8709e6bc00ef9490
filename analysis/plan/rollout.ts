/** What the rollout of an edit would cost: whether it can begin, and whether a path remains. */
import type { BgpConfig } from '../../core/events/bgp.ts';
import { traitsOf } from '../../core/events/clouds.ts';
import { same } from '../../core/json.ts';
import { blockedText } from '../../core/rollout.ts';
import { nodesOf } from '../../core/routing/node-choice.ts';
import { blockersOf, ownCopies, ownFrrConfigurations } from '../../core/routing/ownership.ts';
import { covers, hasSession, type Path, pathsOf } from '../../core/routing/paths.ts';
import { list } from '../../core/sentences.ts';
import { PendingTimes } from '../../services/bgp/conditions/condition.ts';
import { configSpecProblem } from '../../services/bgp/conditions/spec.ts';
import { objectsOf } from '../../services/bgp/desired/frr-configurations.ts';
import { areIncompatible, frrSpecOf } from '../../services/bgp/desired/frr-spec.ts';
import { keptOf } from '../../services/bgp/desired/kept-zones.ts';
import {
  awaitsNewPeers,
  type Group,
  groupsOf,
  hasSettings,
  isTakenOver,
} from '../../services/bgp/desired/zones.ts';
import { isUndo } from '../../services/bgp/rollout/turns.ts';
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
  const costs = [
    costOfPeers(before, after, config),
    costOfZones(before, after, config),
    costOfServers(before, config),
  ].filter((cost) => cost !== undefined);
  // What blocks the edit has a remedy, and comes before what the edit would cost.
  const cutOffs = costs.filter(({ isCutOff }) => isCutOff);
  return cutOffs.find(({ remedy }) => remedy) ?? cutOffs[0] ?? costs[0];
}

/** Whether routers that are not drained carry all that these paths do. */
const haveBackup = (interrupted: readonly Path[], others: readonly Path[]): boolean =>
  covers(
    others.filter(({ isDrained }) => !isDrained),
    interrupted,
  );

/** In a cloud the nodes change one after the other, so a second one keeps a session (rule A3). */
function costOfPeers(before: State, after: State, now: BgpConfig): Reset | undefined {
  const old = before.config;
  const paths = pathsOf(before);
  if (old === undefined || paths.length === 0) return undefined;
  const cloud = now.aws && traitsOf(now.aws.region);
  const isNewAsn = old.localASN !== now.localASN;
  if (!isNewAsn && (!cloud?.hasBfd || old.livenessDetection === now.livenessDetection))
    return undefined;
  const what = isNewAsn ? `the new localASN ${now.localASN}` : 'a new livenessDetection';
  const ends = `${what} ends all BGP sessions`;
  if (cloud === undefined)
    return { because: `${ends}, until their neighbors expect it`, isCutOff: true };
  const selected = new Set(nodesOf(after, { matchLabels: now.routerNodeSelector, hosts: [] }));
  const staying = pathsOf(after).filter(({ node }) => selected.has(node));
  if (
    paths.every((path) =>
      haveBackup(
        [path],
        staying.filter(({ node }) => node !== path.node),
      ),
    )
  )
    return { because: `${ends}, one node at a time`, isCutOff: false };
  const until = `until their peers in ${cloud.name} are replaced`;
  return { because: `${ends}, ${until}: no second node has a session`, isCutOff: true };
}

/** Only aws-sync can read the endpoints of a new server, and only after the edit. */
function costOfServers({ config: old }: State, { aws }: BgpConfig): Reset | undefined {
  if (old?.aws === undefined || aws === undefined) return undefined;
  const keepsServers = old.aws.routeServerIDs.every((id) => aws.routeServerIDs.includes(id));
  if (old.aws.region === aws.region && keepsServers) return undefined;
  const servers = `${traitsOf(aws.region).server} ${list(aws.routeServerIDs)}`;
  return {
    because: `it is unknown whether all routers get sessions with the ${servers}`,
    isCutOff: false,
    remedy: 'check its endpoints and route tables first; the old sessions stay until new ones work',
  };
}

function costOfZones(before: State, after: State, config: BgpConfig): Reset | undefined {
  const groups = groupsOf(after, config) ?? [];
  if (groups.some((group) => awaitsNewPeers(config, group))) {
    const blockers = ownFrrConfigurations(after).flatMap((source) => blockersOf(after, source));
    return (
      blocked(blockers) ??
      costOfLaterTimers(before, config, groups) ??
      layer3Cost(before, pathsOf(before))
    );
  }
  const { objects } = objectsOf(after, config, groups, keptOf(after, groups));
  const due = new Set(objects.former.map(({ name }) => name));
  const zones = zoneEditsOf(after, config, { ...objects, due }, new PendingTimes(after, undefined));
  const blockers = objects.targets.flatMap(({ state, observed }) =>
    state === 'incompatible' && observed !== undefined ? blockersOf(after, observed) : [],
  );
  return blocked(blockers) ?? costOfLostFamily(before, zones) ?? costOfTurns(before, zones);
}

/** New timers wait for the new peers. A node that keeps its ASN then gets them with its zone. */
function costOfLaterTimers(
  before: State,
  now: BgpConfig,
  groups: readonly Group[],
): Reset | undefined {
  const old = before.config;
  // The timers of an earlier edit may still be waiting, too.
  const arePending = groups.some((group) =>
    ownFrrConfigurations(before).some(
      (own) =>
        hasSettings(group, own) &&
        areIncompatible(own.spec, frrSpecOf(now, group, isTakenOver(group, own) ? own.spec : '')),
    ),
  );
  const areEdited = old?.holdTime !== now.holdTime || old?.connectTime !== now.connectTime;
  if (!areEdited && !arePending) return undefined;
  if (!groups.some(({ localASN }) => localASN === now.localASN)) return undefined;
  const served = groups.filter((group) => nodesOf(before, group).length > 0);
  if (new Set(served.map(({ title }) => title)).size > 1) return undefined;
  return {
    because: 'the new timers end all BGP sessions, and no other zone has a path',
    isCutOff: true,
  };
}

function blocked(blockers: readonly string[]): Reset | undefined {
  if (blockers.length === 0) return undefined;
  const because = `the edit would not begin: ${blockedText([...new Set(blockers)])}`;
  return { because, isCutOff: true, remedy: 'change that selector first' };
}

/** A zone keeps some sessions, but loses the last ones of an address family. */
function costOfLostFamily(before: State, zones: readonly ZoneEdit[]): Reset | undefined {
  const keptBy = ({ target, paths }: ZoneEdit): readonly Path[] =>
    paths.filter(({ node, peer }) => target && hasSession(before, target.spec, node, peer));
  const kept = zones.flatMap(keptBy);
  const lost = zones
    .filter((zone) => keptBy(zone).length > 0)
    .flatMap(({ interrupted }) => interrupted)
    .find((path) => !kept.some(({ family }) => family === path.family));
  if (lost === undefined) return undefined;
  return {
    because: `the edit closes every BGP session for IPv${lost.family}`,
    isCutOff: true,
    remedy: 'add the new neighbors first, and remove the old ones afterwards',
  };
}

function costOfTurns(before: State, zones: readonly ZoneEdit[]): Reset | undefined {
  const restarted = zones.filter((zone) => restarts(zone) && !isUndo(zone));
  if (restarted.length === 0) return undefined;
  const ends = 'the new settings end all BGP sessions';
  const pathsBeside = (zone: ZoneEdit): readonly Path[] =>
    zones.filter((other) => other !== zone).flatMap(({ paths }) => paths);
  const last = restarted.find((zone) => !haveBackup(zone.interrupted, pathsBeside(zone)));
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

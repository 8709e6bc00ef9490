/** The expected BGP sessions of each zone, and how many of them are established. */
import { canonicalAddress } from '../../../core/address.ts';
import type { BgpConfig, Neighbor } from '../../../core/events/bgp.ts';
import { waysOut } from '../../../core/rollout.ts';
import { nodesOf } from '../../../core/routing/node-choice.ts';
import { DEFAULT_VRF, SessionLookup } from '../../../core/routing/sessions.ts';
import { count, list } from '../../../core/sentences.ts';
import { type KeptZone, keptOf } from '../groups/kept-zones.ts';
import { runningByGroup } from '../groups/running.ts';
import { type Group, missingLabels } from '../groups/zones.ts';
import type { State } from '../state/state.ts';
import {
  type ConditionResult,
  failed,
  inProgress,
  succeeded,
  unknown,
} from '../state/condition.ts';

const TYPE = 'SessionsEstablished';

/** A message names this many sessions at most. */
const MAX_NAMED = 50;

export interface SessionState {
  /** '' = the zone has no router node. */
  readonly node: string;
  readonly address: string;
  /** As the node has it now; that of the config if the node lacks this neighbor. */
  readonly remoteASN: number;
  /** The config has this other ASN, which the node has not got yet. */
  readonly pendingASN?: number;
  /** `stale`: last reported as established, but the node is down or its FRR is not ready. */
  readonly state: 'established' | 'down' | 'missing' | 'stale' | 'no-node';
  /** As FRR reports it, or ''. */
  readonly bgp: string;
  readonly bfd: string;
  /** The spec no longer has it, but it is up until its zone is changed. */
  readonly former?: true;
}

export interface ZoneSessions {
  readonly title: string;
  readonly nodes: readonly string[];
  readonly sessions: readonly SessionState[];
  /** `bgp-router=true`: labels that no node has; '' = the zone has a router node. */
  readonly missing: string;
  /** No node is selected any longer, but the sessions are kept for a while. */
  readonly kept: boolean;
}

const pairOf = (node: string, peer: string): string => `${node} ${peer}`;

/** `ready` are the nodes with a ready FRR: the last report of a dead one stays forever. */
export function sessionsOf(
  state: State,
  groups: readonly Group[],
  ready: ReadonlySet<string>,
  kept: ReadonlyMap<string, KeptZone> = keptOf(state, groups),
): readonly ZoneSessions[] {
  const lookup = new SessionLookup(state, { running: ready });
  const isExpected = needsRouters(state, groups);
  const running = runningByGroup(state, groups);
  return groups.map((group): ZoneSessions => {
    const own = nodesOf(state, group);
    const last = [...kept.values()].filter((one) => one.group === group);
    const nodes = own.length > 0 ? own : last.flatMap((one) => one.nodes);
    const missing =
      own.length === 0 && (isExpected || last.length > 0) ? missingLabels(state, group) : '';
    const sessions = nodes.flatMap((node) =>
      group.neighbors.map((one) => lineOf(lookup, node, one)),
    );
    const listed = new Set(
      sessions.map(({ node, address }) => pairOf(node, canonicalAddress(address))),
    );
    for (const one of own.length === 0 ? [] : (running.get(group) ?? [])) {
      const pair = pairOf(one.node, one.address);
      if (!listed.has(pair)) sessions.push({ ...lineOf(lookup, one.node, one), former: true });
      listed.add(pair);
    }
    const { title } = group;
    if (nodes.length > 0 || !isExpected)
      return { title, nodes, sessions, missing, kept: last.length > 0 };
    return { title, nodes, sessions: group.neighbors.map(nodeless), missing, kept: false };
  });
}

/**
 * Whether every zone needs a router node. A zone that was found in AWS may belong to other
 * clusters, unless no zone at all has a router node.
 */
const needsRouters = (state: State, groups: readonly Group[]): boolean =>
  state.config?.aws === undefined || groups.every((group) => nodesOf(state, group).length === 0);

const nodeless = ({ address, remoteASN }: Neighbor): SessionState => ({
  node: '',
  address,
  remoteASN,
  state: 'no-node',
  bgp: '',
  bfd: '',
});

function lineOf(lookup: SessionLookup, node: string, neighbor: Neighbor): SessionState {
  const peer = canonicalAddress(neighbor.address);
  const { state, report } = lookup.get(node, DEFAULT_VRF, peer);
  const remoteASN = lookup.remoteASN(node, DEFAULT_VRF, peer) ?? neighbor.remoteASN;
  return {
    node,
    address: neighbor.address,
    remoteASN,
    ...(remoteASN !== neighbor.remoteASN && { pendingASN: neighbor.remoteASN }),
    state: state === 'unknown' ? 'missing' : state,
    bgp: report?.bgpStatus ?? '',
    bfd: report?.bfdStatus ?? '',
  };
}

const isUp = ({ state }: SessionState): boolean => state === 'established';

/** It has nodes and neighbors, but no session is established. */
export const isDown = ({ sessions }: ZoneSessions): boolean =>
  sessions.length > 0 && !sessions.some(isUp);

export interface Routers {
  /** How many nodes are selected in all zones. */
  readonly number: number;
  /** The labels of `routerNodeSelector` that no node has. */
  readonly missing: string;
  /** When the kept sessions will be closed; Infinity = none will be. */
  readonly untilMs: number;
}

export function sessionsCondition(
  state: State,
  zones: readonly ZoneSessions[],
  long: readonly string[],
  routers: Routers,
): ConditionResult {
  const isKept = zones.some(({ kept }) => kept);
  if (isKept || routers.number === 0) return withoutRouters(state, zones, long, routers);
  if (!state.isServed('bgpsessionstates'))
    return unknown(TYPE, 'NotServed', 'this frr-k8s does not report its sessions');
  // Only with AWS: without it the spec names at least one zone.
  if (zones.length === 0) return unknown(TYPE, 'WaitingForNeighbors', 'no neighbor is known yet');
  const lines = zones.flatMap((zone) => zone.sessions);
  const downs = lines.filter((line) => !isUp(line));
  const sum = count(lines.length, 'session');
  if (downs.length === 0) return succeeded(TYPE, 'Established', `${sum} established`);
  const names = list([...missingLabelsOf(zones), ...downs.flatMap(problemOf)], MAX_NAMED);
  const message = `${lines.length - downs.length} of ${sum} established; ${names}`;
  if (long.length === 0) return { ...failed(TYPE, 'SessionsDown', message), phase: 'Ready' };
  return failed(
    TYPE,
    'ZoneDown',
    `no session for a minute in ${list(long, MAX_NAMED)}; ${message}`,
  );
}

/** No router node is selected. Kept sessions are mentioned first, as they will be closed soon. */
function withoutRouters(
  { config }: State,
  zones: readonly ZoneSessions[],
  long: readonly string[],
  { missing, untilMs }: Routers,
): ConditionResult {
  const texts = missingLabelsOf(zones);
  const what = texts.length > 0 ? list(texts, MAX_NAMED) : `no node has ${missing}`;
  const kept = zones.filter((zone) => zone.kept).flatMap(({ sessions }) => sessions);
  if (kept.length === 0) {
    const result = failed(TYPE, 'NoRouterNodes', `${what}: there is no BGP session`);
    return long.length > 0 ? result : { ...result, phase: 'Ready' };
  }
  const nodes = [...new Set(kept.map(({ node }) => node))];
  const sessions = `${count(kept.length, 'session')} of ${list(nodes, MAX_NAMED)}`;
  if (untilMs === Infinity && config !== undefined)
    return failed(TYPE, 'NoRouterNodes', `${what}: keeping ${sessions}; ${waysOut(config, true)}`);
  const end = `${new Date(untilMs).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
  return failed(TYPE, 'NoRouterNodes', `${what}: ${sessions} will be closed at ${end}`);
}

/** `no node has bgp-router=true (us-east-1a, us-east-1b)`. */
function missingLabelsOf(zones: readonly ZoneSessions[]): readonly string[] {
  const without = Map.groupBy(
    zones.filter(({ missing }) => missing !== ''),
    ({ missing }) => missing,
  );
  return [...without].map(
    ([missing, of]) =>
      `no node has ${missing} (${list(
        of.map(({ title }) => title),
        MAX_NAMED,
      )})`,
  );
}

/** Idle and Active are both `down`: FRR alternates between them until the neighbor answers. */
function problemOf({ node, address, state }: SessionState): readonly string[] {
  const texts = {
    down: 'is down',
    missing: 'has not been reported by frr-k8s yet',
    stale: 'is unknown: the node is down, or its FRR is not ready',
    established: 'is established',
  };
  return state === 'no-node' ? [] : [`${node} to ${address} ${texts[state]}`];
}

export const establishedIn = (zones: readonly ZoneSessions[]): number =>
  zones.reduce((sum, { sessions }) => sum + sessions.filter(isUp).length, 0);

// FRR must be ready on at least one router node (`docs/reference/api.md`).

const READINESS = 'FRRNamespaceReady';
const MAX_NODES = 10;

/** The nodes of all groups; until these are known, all that `routerNodeSelector` selects. */
export function routerNodes(
  state: State,
  { routerNodeSelector: matchLabels, localASN, livenessDetection }: BgpConfig,
  groups: readonly Group[] | undefined,
): readonly string[] {
  const all: Group = {
    title: '',
    zone: '',
    identity: '',
    matchLabels,
    hosts: [],
    neighbors: [],
    localASN,
    livenessDetection,
  };
  const known = groups === undefined || groups.length === 0 ? [all] : groups;
  const names = known.flatMap((group) => nodesOf(state, group));
  return [...new Set(names)].toSorted();
}

/** Without router nodes any ready pod counts, as the first router node may come later. */
export function readinessCondition(
  routers: readonly string[],
  ready: ReadonlySet<string>,
  namespace: string,
): ConditionResult {
  if (routers.length === 0)
    return ready.size === 0
      ? inProgress(READINESS, 'WaitingForFRR', `no pod of frr-k8s is ready in ${namespace}`)
      : succeeded(READINESS, 'Ready', 'FRR is ready, but no node is selected as a router');
  const without = routers.filter((node) => !ready.has(node));
  const nodes = routers.length === 1 ? 'the router node' : `${routers.length} router nodes`;
  const all = routers.length === 1 ? nodes : `any of ${nodes}`;
  if (without.length === routers.length)
    return inProgress(READINESS, 'WaitingForFRR', `FRR is not ready on ${all}`);
  const rest = without.length === 0 ? '' : `, but not on ${list(without, MAX_NODES)}`;
  const some = `${routers.length - without.length} of ${nodes}`;
  return succeeded(
    READINESS,
    'Ready',
    `FRR is ready on ${routers.length === 1 ? nodes : some}${rest}`,
  );
}

/** Whether aws-sync manages AWS resources, deletes them, or leaves them alone. */
import { ORPHAN_AWS } from '../../../core/annotations.ts';
import { configTopic } from '../../../core/events/apis.ts';
import type { AwsScope, BgpConfig } from '../../../core/events/bgp.ts';
import { endsSessions } from '../../../core/kube-object.ts';
import { ownFrrConfigurations } from '../../../core/routing/ownership.ts';
import type { State } from '../state.ts';
import type { Region } from './region.ts';
import { unrestoredChanges } from './routers.ts';

export type Mode =
  /** The watcher has not reported everything yet, so nothing may be changed. */
  | { readonly kind: 'unknown'; readonly because: string }
  /** AWS is not used: no calls are made and no credentials are needed. */
  | { readonly kind: 'none' }
  | { readonly kind: 'keep'; readonly config: BgpConfig; readonly scope: AwsScope }
  /** All our resources are deleted, as soon as `waitingFor` is ''. */
  | {
      readonly kind: 'clean';
      readonly config: BgpConfig;
      readonly waitingFor: string;
      /** The config is deleted, and no routing needs its sessions. */
      readonly isFinal?: true;
    }
  /** An annotation asks to leave all resources in AWS. */
  | { readonly kind: 'orphan'; readonly config: BgpConfig };

export function modeOf(state: State): Mode {
  const { config } = state;
  if (config === undefined) return { kind: 'none' };
  const lacksPlace = config.problem !== undefined && config.problemScope === undefined;
  if (lacksPlace && config.aws !== undefined) return invalidMode(state, config);
  if (config.deleting) return deletionOf(state, config);
  if (config.aws === undefined)
    return recordedPeers(state).length > 0
      ? { kind: 'clean', config, waitingFor: '' }
      : { kind: 'none' };
  const because = missingInput(state, ['cudnbgpconfigs']);
  if (because !== '') return { kind: 'unknown', because };
  return { kind: 'keep', config, scope: config.aws };
}

/** The place in such a spec is never called. A deletion removes the peers that are on the log. */
function invalidMode(state: State, config: BgpConfig): Mode {
  const isNeeded = state.routings.size > 0 && !endsSessions(config.status.conditions);
  if (!config.deleting || isNeeded) return { kind: 'unknown', because: 'a valid spec' };
  const mode = deletionOf(state, { ...config, aws: undefined });
  if (mode.kind !== 'none') return mode;
  // After the loss of the log, only the status shows that the config has had peers.
  const knowsCloud = state.reported.values().some(({ kind }) => kind === 'RouteServersObserved');
  const mayLeak = config.status.aws !== '' && !knowsCloud;
  if (!mayLeak || config.annotations[ORPHAN_AWS] === 'true') return { kind: 'orphan', config };
  return { kind: 'unknown', because: `a valid spec, or the annotation ${ORPHAN_AWS}: "true"` };
}

function missingInput(state: State, plurals: readonly string[]): string {
  if (!state.nodesKnown) return 'the nodes of the cluster';
  if (state.infrastructureName === '') return 'status.infrastructureName of Infrastructure/cluster';
  const plural = plurals.find((one) => !state.routing.kinds.has(one));
  return plural === undefined ? '' : `the list of ${plural}`;
}

/**
 * While CUDNBgpRoutings exist, everything is kept, until bgp begins to close the sessions. The
 * FRRConfigurations are deleted first, so that sessions end in order, but one that cannot be
 * deleted does not block the rest forever (`docs/reference/clouds.md`).
 */
function deletionOf(state: State, config: BgpConfig): Mode {
  const had = config.aws !== undefined || recordedPeers(state).length > 0;
  if (!had) return { kind: 'none' };
  const because = missingInput(state, ['cudnbgproutings', 'frrconfigurations']);
  if (config.annotations[ORPHAN_AWS] === 'true') return { kind: 'orphan', config };
  if (because !== '') return { kind: 'unknown', because };
  if (
    state.routings.size > 0 &&
    !endsSessions(config.status.conditions) &&
    !hasCleaned(state, config)
  )
    return config.aws === undefined
      ? { kind: 'clean', config, waitingFor: '' }
      : { kind: 'keep', config, scope: config.aws };
  const count = ownFrrConfigurations(state.routing).length;
  if (count === 0) return { kind: 'clean', config, waitingFor: '' };
  if (state.withdrawingSinceMs === 0) state.withdrawingSinceMs = state.nowMs;
  const isLate = state.nowMs - state.withdrawingSinceMs >= state.settings.times.withdrawMs;
  const waitingFor = isLate ? '' : 'the FRRConfigurations to be deleted';
  return { kind: 'clean', config, waitingFor, isFinal: true };
}

/**
 * Cleanup is final: the config may already be gone, so a new peer would leak. An empty `status.aws`
 * still shows this if a later AWS call fails.
 */
function hasCleaned(state: State, config: BgpConfig): boolean {
  const { name, uid, generation } = config;
  const last = state.lastReported('AwsDecided', `${configTopic(config)}/${name}`);
  if (last?.uid !== uid || last.generation !== generation) return false;
  return last.status === '' && last.conditions.some(({ type }) => type === 'CleanupBlocked');
}

/** A peer of ours that is on the log. */
interface RecordedPeer {
  readonly region: string;
  readonly server: string;
  readonly endpoint: string;
  readonly id: string;
  readonly address: string;
}

/**
 * Our peers according to the log: those last observed, and creations without a known result. They
 * are kept when the spec changes (rule A5).
 */
export function recordedPeers(state: State): readonly RecordedPeer[] {
  const all: RecordedPeer[] = [];
  const places = new Set<string>();
  for (const event of state.reported.values()) {
    if (event.kind !== 'PeersObserved') continue;
    const { region, server, endpoint, peers } = event;
    for (const { id, address, ours } of peers) {
      if (ours) all.push({ region, server, endpoint, id, address });
      places.add(`${endpoint}:${address}`);
    }
  }
  for (const [place, { change, result, atMs }] of state.peerChanges) {
    const { region, server, endpoint, id, address } = change;
    if (change.change !== 'create' || places.has(place)) continue;
    const listedMs = state.regions.get(region)?.peers.listedMs ?? 0;
    const isOpen = result === 'open' || result === 'unknown' || result === 'done';
    if (isOpen && (state.inFlight.has(place) || listedMs < atMs + state.settings.times.lagMs))
      all.push({ region, server, endpoint, id, address });
  }
  return all;
}

/** The region of the spec, and those that still have resources of ours, sorted. */
export function regionsOf(state: State, mode: Mode): readonly string[] {
  if (mode.kind !== 'keep' && mode.kind !== 'clean') return [];
  const recorded = recordedPeers(state).map(({ region }) => region);
  const own = mode.config.aws?.region ?? '';
  const restores = mode.kind === 'clean' && mode.config.aws?.restoreSourceDestCheck === true;
  const restored = restores ? unrestoredChanges(state) : [];
  const all = [own, ...recorded, ...restored.map(({ region }) => region)];
  return [...new Set(all)].filter((name) => name !== '').sort();
}

/** The configured Route Servers that AWS does not list. */
export const missingServers = (scope: AwsScope, region: Region): readonly string[] =>
  scope.routeServerIDs.filter((id) => !region.servers.has(id)).toSorted();

export const isConfigured = (mode: Mode, region: string, server: string): boolean =>
  mode.kind === 'keep' &&
  mode.scope.region === region &&
  mode.scope.routeServerIDs.includes(server);

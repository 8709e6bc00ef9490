/** When a region is discovered again, and how much of it. */
import { backoffMs } from '../../../core/backoff.ts';
import type { BgpConfig } from '../../../core/events/bgp.ts';
import type { Discovery } from '../actions.ts';
import type { Plan } from '../plan/draft.ts';
import { LONGEST_MS } from '../plan/retries.ts';
import type { State } from '../state.ts';
import { awaitsPropagations, serversToCompare } from './move.ts';
import type { Region } from './region.ts';
import { instancesToDiscover } from './routers.ts';

/** New nodes come in groups: one discovery serves them all. */
const GROUP_MS = 1_000;

/** These failures usually need a person. */
const persistent: ReadonlySet<string> = new Set([
  'identity',
  'environment',
  'permission',
  'configuration',
  'refused',
]);

interface NextDiscovery {
  readonly atMs: number;
  readonly what: Discovery['what'];
}

/** Infinity = a discovery is running. */
export function nextDiscoveryOf(
  state: State,
  region: Region,
  config: BgpConfig,
  plan: Plan | undefined,
): NextDiscovery {
  const { times } = state.settings;
  const { discoveredMs, failure, failures, snapshotMs } = region;
  if (region.isDiscovering) return { atMs: Infinity, what: 'all' };
  if (discoveredMs === 0 || region.generation !== config.generation)
    return { atMs: 0, what: 'all' };
  if (failure !== undefined || snapshotMs === 0) {
    const isPersistent = failure !== undefined && persistent.has(failure.failureClass);
    const firstMs = isPersistent ? times.retryMs : times.pendingMs;
    const waitMs = backoffMs({ firstMs, longestMs: LONGEST_MS }, Math.max(0, failures - 1));
    return { atMs: discoveredMs + waitMs, what: 'all' };
  }
  // Changes wait for discoveries: one that outlasts the interval must leave them some time.
  const dueMs = snapshotMs + times.refreshMs;
  const fullMs = dueMs > discoveredMs ? dueMs : discoveredMs + times.pendingMs;
  const isNew = instancesToDiscover(state, config, region).some(
    (id) => !region.requestedInstances.has(id),
  );
  const isIncomplete = isNew || awaitsPropagations(state, config, region);
  const allMs = isIncomplete ? Math.min(fullMs, discoveredMs + GROUP_MS) : fullMs;
  const pendingMs = plan?.pending === true ? discoveredMs + times.pendingMs : Infinity;
  if (allMs <= pendingMs) return { atMs: allMs, what: 'all' };
  return { atMs: pendingMs, what: hasPendingResources(region) ? 'all' : 'peers' };
}

/** Then a list of the peers alone is not enough. */
function hasPendingResources({ endpoints, instances }: Region): boolean {
  return [...endpoints.values(), ...instances.values()].some(({ state }) => state === 'pending');
}

export function startDiscovery(
  state: State,
  region: Region,
  config: BgpConfig,
  what: Discovery['what'],
): Discovery {
  region.isDiscovering = true;
  region.generation = config.generation;
  const identify = !region.hasValidCredentials;
  const instances = what === 'all' ? instancesToDiscover(state, config, region) : [];
  const comparedServers = serversToCompare(state, config, region);
  return {
    kind: 'Discover',
    region: region.name,
    what,
    identify,
    instances,
    owner: state.owner,
    comparedServers,
  };
}

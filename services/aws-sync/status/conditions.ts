/** The conditions that aws-sync reports on the CUDNBgpConfig. */
import type { Labels } from '../../../core/annotations.ts';
import type { Failure } from '../../../core/cloud-port.ts';
import type { AwsScope, Condition } from '../../../core/events/bgp.ts';
import { count, list } from '../../../core/sentences.ts';
import { placeText, type Traits } from '../../../core/events/clouds.ts';
import type { Region } from '../discovery/region.ts';
import type { RouterStatus } from '../discovery/routers.ts';
import { missingServers } from '../discovery/scope.ts';
import type { Item, Plan } from '../plan/draft.ts';
import { failureText } from '../plan/retries.ts';
import type { State } from '../state.ts';

/** A resource that is pending for longer than this is stuck. */
const STUCK_MS = 600_000;

/** The original operator has one reason for all failures, and dashboards match it. */
export const FAILED = 'AWSReconcileFailed';

const RECONCILED = 'AWSResourcesReconciled';

/** `was` = it was True before. Then pending resources do not make it False until they are stuck. */
export function reconciled(state: State, items: readonly Item[], was: boolean): Condition {
  const of = (state: Item['state']): readonly Item[] =>
    items.filter((item) => item.state === state);
  const failed = of('failed');
  const pending = of('pending');
  const counts = [
    `${of('ok').length} of ${items.length} peers and interfaces ready`,
    ...(pending.length > 0 ? [`${pending.length} pending`] : []),
    ...(failed.length > 0 ? [`${failed.length} failed`] : []),
  ].join(', ');
  notePending(state, pending.length > 0);
  if (failed.length > 0) {
    const message = `${counts}: ${which(failed)}`;
    return { type: RECONCILED, status: 'False', reason: FAILED, message };
  }
  if (pending.length === 0)
    return { type: RECONCILED, status: 'True', reason: 'Reconciled', message: counts };
  const isStuck = state.nowMs - state.pendingSinceMs >= STUCK_MS;
  if (was && !isStuck && !pending.some(({ interrupts }) => interrupts))
    return { type: RECONCILED, status: 'True', reason: 'Reconciled', message: counts };
  const message = `${counts}: ${which(pending)}`;
  return { type: RECONCILED, status: 'False', reason: 'Reconciling', message };
}

/** When the pending resources count as stuck; Infinity = none is pending. */
export const stuckAtMs = ({ pendingSinceMs }: State): number =>
  pendingSinceMs === 0 ? Infinity : pendingSinceMs + STUCK_MS;

function notePending(state: State, isPending: boolean): void {
  if (!isPending) state.pendingSinceMs = 0;
  else if (state.pendingSinceMs === 0) state.pendingSinceMs = state.nowMs;
}

const which = (items: readonly Item[]): string =>
  list(
    items.map(({ what, because }) => `${what}: ${because}`),
    5,
  );

const condition = (type: string, isTrue: boolean, reason: string, message: string): Condition => ({
  type,
  status: isTrue ? 'True' : 'False',
  reason,
  message,
});

const labelsText = (selector: Labels): string =>
  Object.entries(selector)
    .map(([key, value]) => `${key}=${value}`)
    .join(',');

/** Lists the nodes that are frozen or terminated. */
export function inventory({ routers }: Plan, selector: Labels): Condition {
  const type = 'NodeInventoryComplete';
  if (routers.length === 0)
    return condition(type, false, 'NoRouterNode', `no node has ${labelsText(selector)}`);
  const bad = routers.filter(({ state }) => state === 'frozen' || state === 'gone');
  if (bad.length === 0)
    return condition(type, true, 'Complete', count(routers.length, 'router node'));
  const texts = bad.map(({ node, state, because }) =>
    state === 'gone'
      ? `${node.name}: ${because || 'its instance is terminated'}`
      : `${node.name} ${because}`,
  );
  return condition(type, false, 'NodesIncomplete', list(texts, 10));
}

/** Lists the router nodes without an endpoint in their subnet. */
export function coverage({ uncovered }: Plan, traits: Traits, discovery: Condition): Condition {
  const type = 'ZonesCovered';
  const { isZonal, server } = traits;
  // Without zones, the discovery says why there are no endpoints.
  if (!isZonal && discovery.status !== 'True') {
    const message = `no address of the ${server} is known`;
    return { type, status: 'Unknown', reason: 'NotDiscovered', message };
  }
  if (!isZonal && uncovered.length === 0)
    return condition(type, true, 'Covered', `the ${server} serves all zones`);
  if (uncovered.length === 0)
    return condition(type, true, 'Covered', 'every router node has an endpoint in its subnet');
  return condition(type, false, 'ZonesUncovered', list(uncovered.map(uncoveredText), 10));
}

const uncoveredText = ({ node, zone, subnet }: RouterStatus): string =>
  `${node.name} in ${zone || 'no zone'} has no endpoint in ${subnet || 'its zone'}`;

const TYPE = 'AWSEndpointsDiscovered';
/** The reason of the original operator for all failures except credentials. */
const DISCOVERY_FAILED = 'AWSDiscoveryFailed';

/** v1beta1 does not count missing credentials as a failure. */
export const NO_CREDENTIALS = 'WaitingForCloudCredentials';

/** Failures that often pass in a moment are reported late, so that the status does not flap. */
const transient: ReadonlySet<string> = new Set(['throttled', 'network', 'server']);

/** The failure to report now, or when it must be reported. */
export function failureToReport(
  state: State,
  region: Region,
): { readonly failure: Failure | undefined; readonly nextMs: number } {
  const { failure, snapshotMs, firstDiscoveryMs } = region;
  if (failure === undefined) return { failure: undefined, nextMs: Infinity };
  if (!transient.has(failure.failureClass)) return { failure, nextMs: Infinity };
  const nextMs = (snapshotMs || firstDiscoveryMs) + state.settings.times.patienceMs;
  return nextMs <= state.nowMs ? { failure, nextMs: Infinity } : { failure: undefined, nextMs };
}

export function conditionForFailure(
  failure: Failure,
  { name, login }: Traits,
): {
  readonly reason: string;
  readonly message: string;
} {
  const { failureClass, action, code, message } = failure;
  switch (failureClass) {
    case 'environment':
      return {
        reason: 'AWSCredentialsInvalid',
        message: `there are no ${name} credentials: ${login}`,
      };
    case 'identity':
      return {
        reason: 'AWSCredentialsInvalid',
        message: `${name} refuses the credentials, ${code}: ${message}`,
      };
    case 'permission':
      return { reason: DISCOVERY_FAILED, message: failureText(failure) };
    case 'throttled':
      return { reason: DISCOVERY_FAILED, message: `${name} throttles ${action}: ${message}` };
    default:
      return { reason: DISCOVERY_FAILED, message: `${action}, ${code}: ${message}` };
  }
}

/** AWS cannot be read yet: without the name of the cluster our peers cannot be recognized. */
export function notDiscovered(state: State, missing: string): Condition {
  const message = `waiting for ${missing}`;
  if (state.nodesKnown && state.infrastructureName === '')
    return { type: TYPE, status: 'False', reason: DISCOVERY_FAILED, message };
  return { type: TYPE, status: 'Unknown', reason: 'Discovering', message };
}

const placeWords: Readonly<Record<Traits['cloud'], string>> = {
  aws: 'the region and the account',
  azure: 'the name, the resource group and the subscription',
  gcp: 'the name, the region and the project',
};

export function discovered(
  state: State,
  scope: AwsScope,
  region: Region,
  plan: Plan | undefined,
): Condition {
  const { failure } = failureToReport(state, region);
  if (failure !== undefined) {
    const { reason, message } = conditionForFailure(failure, region.traits);
    const waits = failure.failureClass === 'environment' && state.config?.api !== undefined;
    return { type: TYPE, status: 'False', reason: waits ? NO_CREDENTIALS : reason, message };
  }
  if (plan === undefined || region.snapshotMs === 0)
    return {
      type: TYPE,
      status: 'Unknown',
      reason: 'Discovering',
      message: `${placeText(scope.region)} has not been read yet`,
    };
  const missing = missingServers(scope, region);
  const isAws = region.traits.cloud === 'aws';
  if (missing.length > 0)
    return {
      type: TYPE,
      status: 'False',
      reason: state.config?.api !== undefined && isAws ? 'RouteServerNotFound' : DISCOVERY_FAILED,
      message:
        `not found in ${placeText(scope.region)}: ${list(missing, 10)}; ` +
        `check ${placeWords[region.traits.cloud]} of the ${region.traits.server}`,
    };
  return found(scope, region, plan, state.config?.livenessDetection === 'bfd');
}

function found(scope: AwsScope, region: Region, plan: Plan, wantsBfd: boolean): Condition {
  const { isZonal, hasBfd, name, server: noun } = region.traits;
  const own = [...region.endpoints.values()].filter(
    ({ server, state, isMembership }) =>
      scope.routeServerIDs.includes(server) && state !== 'deleted' && !isMembership,
  );
  const good = own.filter(
    ({ id, state, subnet }) =>
      state === 'available' &&
      region.usableEndpoints.has(id) &&
      (!isZonal || region.subnets.has(subnet)),
  );
  const bad = own.filter((endpoint) => !good.includes(endpoint)).map(endpointText);
  const zones = new Set(plan.groups.map(({ zone }) => zone)).size;
  const servers = [...region.servers.values()].filter(({ id }) =>
    scope.routeServerIDs.includes(id),
  );
  const persistent = servers.filter(({ persistRoutes }) => persistRoutes).map(({ id }) => id);
  const parts = [
    `${count(scope.routeServerIDs.length, noun)}, ` +
      `${count(good.length, 'endpoint')}${isZonal ? ` in ${count(zones, 'zone')}` : ''}`,
    ...(wantsBfd && !hasBfd ? [`${name} has no BFD: the sessions use keepalives`] : []),
    ...bad.toSorted().slice(0, 5),
    ...servers.flatMap(({ id, problem }) => (problem === undefined ? [] : [`${id} ${problem}`])),
    ...(hasOtherTransfer(scope, region) ? [OTHER_TRANSFER] : []),
    ...persistent
      .toSorted()
      .map((id) => `${id} has persistRoutes on: AWS keeps routes to failed nodes`),
  ];
  const isTrue = good.length > 0;
  const reason = isTrue ? 'Discovered' : DISCOVERY_FAILED;
  return { type: TYPE, status: isTrue ? 'True' : 'False', reason, message: parts.join('; ') };
}

const OTHER_TRANSFER =
  'a spoke has another siteToSiteDataTransfer, which is fixed: to change it, the spoke must be ' +
  'deleted and made anew';

const hasOtherTransfer = (
  { siteToSiteDataTransfer = false }: AwsScope,
  { peers }: Region,
): boolean =>
  [...peers.values()].some((peer) => peer.siteToSiteDataTransfer === !siteToSiteDataTransfer);

function endpointText({
  id,
  state,
  because,
}: {
  id: string;
  state: string;
  because: string;
}): string {
  const is = state === 'available' ? 'in an unknown zone' : state;
  return `${id} is ${is}${because === '' ? '' : ` (${because})`}`;
}

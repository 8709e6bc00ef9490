/** The decision of aws-sync on the CUDNBgpConfig: phase, conditions, `status.aws`. */
import { ORPHAN_AWS, ZONE } from '../../../core/annotations.ts';
import { isProblemWhenTrue, worstPhase } from '../../../core/conditions.ts';
import { apiOf, configTopic } from '../../../core/events/apis.ts';
import type { AwsScope, BgpConfig, Condition, Phase } from '../../../core/events/bgp.ts';
import type { KubeEvent } from '../../../core/events/kube-event.ts';
import { canonicalJson, same } from '../../../core/json.ts';
import { count, list } from '../../../core/sentences.ts';
import { type Traits, traitsOf } from '../../../core/events/clouds.ts';
import type { Region } from '../discovery/region.ts';
import { type Mode, recordedPeers } from '../discovery/scope.ts';
import type { OutputDraft } from '../output.ts';
import { mayHaveUnknownPeers } from '../plan/change-history.ts';
import type { Plan } from '../plan/draft.ts';
import type { AwsDecided, State } from '../state.ts';
import {
  conditionForFailure,
  coverage,
  discovered,
  FAILED,
  failureToReport,
  inventory,
  NO_CREDENTIALS,
  notDiscovered,
  reconciled,
  stuckAtMs,
} from './conditions.ts';
import { neighborGroupsOf } from './facts.ts';
import { pendingOf } from './paused.ts';
import { undoneText } from './sentences.ts';

type Plans = ReadonlyMap<Region, Plan>;

export function decideStatus(
  state: State,
  mode: Mode,
  regions: readonly Region[],
  plans: Plans,
  output: OutputDraft,
): void {
  const { config } = state;
  if (config === undefined) return;
  const last = state.lastReported('AwsDecided', `${configTopic(config)}/${config.name}`);
  const previous = last?.uid === config.uid ? last : undefined;
  const decision = decisionOf(state, mode, regions, plans, config, previous);
  const held = pendingOf(state, plans.values());
  if (decision !== undefined)
    emit({ ...decision, ...held }, previous, traitsIn(state, regions), plans, output);
  for (const region of regions) output.wakeBy(failureToReport(state, region).nextMs);
  const atMs = stuckAtMs(state);
  if (atMs > state.nowMs) output.wakeBy(atMs);
}

const traitsIn = ({ config }: State, regions: readonly Region[]): Traits =>
  traitsOf(config?.aws?.region ?? regions[0]?.name ?? '');

/** Undefined = the previous decision still holds. One on an earlier spec does not. */
function decisionOf(
  state: State,
  mode: Mode,
  regions: readonly Region[],
  plans: Plans,
  config: BgpConfig,
  previous: AwsDecided | undefined,
): AwsDecided | undefined {
  const { name, uid, generation } = config;
  const base = {
    kind: 'AwsDecided',
    ...apiOf(config),
    name,
    uid,
    generation,
    kubeEvents: [],
  } as const;
  const isCurrent = previous?.generation === generation;
  const status = previous?.status ?? '';
  switch (mode.kind) {
    case 'none':
      if (previous === undefined) return undefined;
      return { ...base, phase: 'Ready', conditions: [], status: '', released: true };
    case 'unknown': {
      // After a restart earlier results hold, but the reason for waiting may have changed.
      if (isCurrent && previous.phase !== 'Pending' && config.problem === undefined)
        return previous;
      const conditions = [notDiscovered(state, mode.because)];
      const known = config.problem === undefined ? '' : status || config.status.aws;
      return { ...base, phase: 'Pending', conditions, status: known, released: false };
    }
    case 'orphan':
      return { ...base, phase: 'Ready', conditions: [], status, released: true };
    case 'keep': {
      const region = state.region(mode.scope.region);
      const plan = plans.get(region);
      const hasResult = plan !== undefined || failureToReport(state, region).failure !== undefined;
      const awaitsOther = regions.some(
        (other) => other !== region && other.discoveredMs === 0 && !plans.has(other),
      );
      if ((!hasResult || awaitsOther) && isCurrent) return undefined;
      const conditions = conditionsOf(state, mode.scope, region, plans, plan, previous);
      const aws = (plan && statusOf(config, mode.scope, region, plan)) ?? status;
      return { ...base, phase: phaseOf(conditions), conditions, status: aws, released: false };
    }
    case 'clean': {
      const { condition, isBlocked, isDone } = cleanupOf(state, mode.waitingFor, regions, plans);
      if (!isDone && !isBlocked && plans.size === 0 && isCurrent) return undefined;
      const phase = isBlocked ? 'Degraded' : 'Configuring';
      const conditions = [condition];
      return { ...base, phase, conditions, status: isDone ? '' : status, released: isDone };
    }
  }
}

function conditionsOf(
  state: State,
  scope: AwsScope,
  region: Region,
  plans: Plans,
  plan: Plan | undefined,
  previous: AwsDecided | undefined,
): readonly Condition[] {
  const first = discovered(state, scope, region, plan);
  if (plan === undefined || failureToReport(state, region).failure !== undefined) {
    const others = previous?.conditions.filter(({ type }) => type !== first.type) ?? [];
    return [first, ...others.map((one) => unknown(one, region.traits))];
  }
  // Without endpoints there were no peers to make, so their first ones are no small change.
  const wasReconciled = previous !== undefined && phaseOf(previous.conditions) === 'Ready';
  const items = [...plans.values()].flatMap((one) => one.items);
  const selector = state.config?.routerNodeSelector ?? {};
  return [
    first,
    withWarnings(reconciled(state, items, wasReconciled), plan),
    inventory(plan, selector),
    coverage(plan, region.traits, first),
  ];
}

const withWarnings = (condition: Condition, { warnings }: Plan): Condition => ({
  ...condition,
  message: [condition.message, ...warnings.map(({ note }) => note)].join('; '),
});

/** Without a discovery the condition is neither true nor false (rule B14). */
const unknown = ({ type }: Condition, { name }: Traits): Condition => ({
  type,
  status: 'Unknown',
  reason: 'NotDiscovered',
  message: `${name} could not be read`,
});

/** Incomplete nodes and uncovered zones do not affect the phase (`docs/reference/api.md`). */
const phaseOf = (conditions: readonly Condition[]): Phase =>
  worstPhase(
    ['AWSEndpointsDiscovered', 'AWSResourcesReconciled'].map((type) => {
      const condition = conditions.find((one) => one.type === type);
      if (condition?.status === 'True') return 'Ready';
      return condition !== undefined && isProblem(condition) ? 'Degraded' : 'Configuring';
    }),
  );

const inProgress: ReadonlySet<string> = new Set(['Reconciling', NO_CREDENTIALS]);

const isProblem = (condition: Condition): boolean =>
  isProblemWhenTrue(condition)
    ? condition.status === 'True'
    : condition.status === 'False' && !inProgress.has(condition.reason);

const allDeleted = ({ name }: Traits): string =>
  `all ${name} resources managed by Sluice are deleted`;

function emit(
  decision: AwsDecided,
  previous: AwsDecided | undefined,
  traits: Traits,
  plans: Plans,
  output: OutputDraft,
): void {
  const warnings = otherWritersIn(output);
  const isSame = previous !== undefined && same({ ...previous, kubeEvents: [] }, decision);
  if (isSame && warnings.length === 0) return;
  const { conditions, phase, released } = decision;
  const problems = conditions.filter(({ status }) => status !== 'True');
  const why = problems.map(({ message }) => message).join('; ');
  const summary = problems.length === 0 ? phase : `${phase}: ${why}`;
  const fresh = [...plans.values()]
    .flatMap((plan) => plan.warnings)
    .filter(({ note }) => says(decision, note) && !says(previous, note));
  const kubeEvents = [...kubeEventsOf(decision, previous), ...warnings, ...fresh];
  output.emit({ ...decision, kubeEvents }, released ? allDeleted(traits) : summary);
}

const says = (decision: AwsDecided | undefined, text: string): boolean =>
  decision?.conditions.some(({ message }) => message.includes(text)) === true;

/** One for each write that has just ended, and may have undone another's. */
const otherWritersIn = ({ events }: OutputDraft): readonly KubeEvent[] =>
  events.flatMap(({ event }): KubeEvent[] =>
    event.kind === 'PeerChanged' && event.otherWriters?.length
      ? [{ reason: 'ConflictingWriter', type: 'Warning', note: undoneText(event) }]
      : [],
  );

/** One for each condition that begins or ceases to report a problem. */
const kubeEventsOf = (
  { conditions }: AwsDecided,
  previous: AwsDecided | undefined,
): readonly KubeEvent[] =>
  conditions.flatMap((condition): KubeEvent[] => {
    const { type, status, reason, message: note } = condition;
    const before = previous?.conditions.find((one) => one.type === type);
    if (before?.status === status && before.reason === reason) return [];
    if (isProblem(condition)) return [{ reason, type: 'Warning', note }];
    const wasProblem = before?.status === (isProblemWhenTrue(condition) ? 'True' : 'False');
    return wasProblem && status !== 'Unknown' ? [{ reason, type: 'Normal', note }] : [];
  });

/** `status.aws` as the original operator defines it (rule B3), as canonical JSON. */
function statusOf(
  config: BgpConfig,
  { routeServerIDs }: AwsScope,
  region: Region,
  plan: Plan,
): string {
  if (config.api !== undefined) return peerGroupsOf(config, region, plan);
  const servers = routeServerIDs.toSorted().flatMap((id) => region.servers.get(id) ?? []);
  const routeServers = servers.map(({ id, asn }) => ({
    routeServerID: id,
    remoteASN: asn,
    endpoints: [...region.usableEndpoints.values()]
      .filter(({ endpoint }) => endpoint.server === id && region.endpoints.has(endpoint.id))
      .toSorted((a, b) => (a.endpoint.id < b.endpoint.id ? -1 : 1))
      .map(({ endpoint, zone }) => ({
        endpointID: endpoint.id,
        availabilityZone: zone,
        address: endpoint.address,
      })),
  }));
  return canonicalJson({ routeServers });
}

/** The limits of the schema. */
const MAX_GROUPS = 16;
const MAX_NEIGHBORS = 8;

/** What v1beta1 has in its place. */
function peerGroupsOf(config: BgpConfig, region: Region, plan: Plan): string {
  const peerGroups = neighborGroupsOf(config, region, plan)
    .slice(0, MAX_GROUPS)
    .map(({ key, zone, neighbors }) => ({
      key,
      ...(zone !== '' && { nodeSelector: { [ZONE]: zone } }),
      neighbors: neighbors.slice(0, MAX_NEIGHBORS),
    }));
  return canonicalJson({ peerGroups });
}

// The deletion of all our resources.

interface Cleanup {
  readonly condition: Condition;
  readonly isBlocked: boolean;
  /** A complete list shows that none of our resources is left. */
  readonly isDone: boolean;
}

function cleanupOf(
  state: State,
  waitingFor: string,
  regions: readonly Region[],
  plans: Plans,
): Cleanup {
  const remaining = remainingPeers(state, plans);
  const traits = traitsIn(state, regions);
  const failure = regions
    .map((region) => failureToReport(state, region).failure)
    .find((one) => one);
  if (failure !== undefined) {
    const { reason, message } = conditionForFailure(failure, traits);
    return blocked(reason, message, remaining, traits);
  }
  const items = [...plans.values()].flatMap((plan) => plan.items);
  const failed = items.find((item) => item.state === 'failed');
  if (failed !== undefined)
    return blocked(FAILED, `${failed.what}: ${failed.because}`, remaining, traits);
  const isKnown = regions.every((region) => region.isUpToDate && plans.has(region));
  const isAtRest = state.inFlight.size === 0 && items.length === 0;
  const needsList =
    remaining.length === 0 && regions.some((one) => mayHaveUnknownPeers(state, one));
  const awaited = waitingFor || (needsList ? `${traits.name} to list the latest peers` : '');
  const isDone = awaited === '' && isKnown && isAtRest && remaining.length === 0;
  const next =
    awaited === ''
      ? `${count(remaining.length, 'peer')} still to delete`
      : `waiting for ${awaited}`;
  const reason = isDone ? 'Cleaned' : 'Cleaning';
  const message = isDone ? allDeleted(traits) : next;
  const condition: Condition = { type: 'CleanupBlocked', status: 'False', reason, message };
  return { condition, isBlocked: false, isDone };
}

/** `ID (address)`, or `address at endpoint` until the ID is known. */
function remainingPeers(state: State, plans: Plans): readonly string[] {
  const listed = [...plans.values()].flatMap((plan) => plan.ownPeers);
  const planned = new Set([...plans.keys()].map(({ name }) => name));
  const recorded = recordedPeers(state)
    .filter(({ region, id }) => !planned.has(region) || id === '')
    .map(({ id, endpoint, address }) =>
      id === '' ? `${address} at ${endpoint}` : `${id} (${address})`,
    );
  return [...new Set([...listed, ...recorded])].toSorted();
}

function blocked(
  reason: string,
  problem: string,
  remaining: readonly string[],
  { name }: Traits,
): Cleanup {
  const ids =
    remaining.length === 0
      ? 'the remaining resources are not known'
      : `remaining: ${list(remaining, 40)}`;
  const hint = `to keep them in ${name}, set the annotation ${ORPHAN_AWS}: "true"`;
  const message = `${problem}; ${ids}; ${hint}`;
  const condition: Condition = { type: 'CleanupBlocked', status: 'True', reason, message };
  return { condition, isBlocked: true, isDone: false };
}

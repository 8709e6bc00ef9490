/** How events about CUDNBgpConfigs and CUDNBgpRoutings change the state. */
import { configTopic, routingTopic } from '../../../../core/events/apis.ts';
import type { BgpDecision, BgpOutcome, Resource } from '../../../../core/events/bgp.ts';
import type { StoredEvent } from '../../../../core/events/event.ts';
import { detailsOf } from '../../../../core/kube-object.ts';
import { recordLater, recordPending } from '../../events/recorder.ts';
import { pendingEvent } from '../../state/event-subject.ts';
import type { BgpStatusState } from './state.ts';
import type { AwsDecided, BgpConclusion, BgpStatusTarget, ObservedResource } from './target.ts';

export function applyToBgpStatuses(state: BgpStatusState, stored: StoredEvent): void {
  const { event } = stored;
  const { bgpStatuses } = state;
  switch (event.kind) {
    case 'BgpConfigObserved':
      return observeResource(
        state,
        configTopic(event.config),
        event.config,
        event.config.aws !== undefined,
      );
    case 'BgpRoutingObserved':
      return observeResource(state, routingTopic(event.routing), event.routing, false);
    case 'BgpConfigDeleted':
      return deleteResource(state, bgpStatuses.of(configTopic(event), event.name), event.uid);
    case 'BgpRoutingDeleted':
      return deleteResource(state, bgpStatuses.of(routingTopic(event), event.name), event.uid);
    case 'BgpConfigDecided':
    case 'BgpRoutingDecided':
    case 'AwsDecided':
      return decideResource(state, stored, event);
    case 'ResourceForgotten':
      return forgetDecision(state, event);
    case 'ResourcePublished':
      return recallResource(state, stored, event);
    default:
      return undefined;
  }
}

/** How long a decision on an edited spec waits for the other service's: one write has both. */
const PATIENCE_MS = 1_000;

type Observed = Omit<ObservedResource, 'aws'> & { readonly name: string };

function observeResource(
  state: BgpStatusState,
  kind: Resource,
  observed: Observed,
  aws: boolean,
): void {
  const resource = state.bgpStatuses.of(kind, observed.name);
  state.enqueue(resource);
  if (resource.uid !== observed.uid) {
    if (resource.uid !== '') resource.writes.retry.clear();
    resource.uid = observed.uid;
    resource.written = undefined;
    resource.pruned = undefined;
  }
  const { uid, generation, deleting, finalizers, status } = observed;
  resource.observed = { uid, generation, deleting, finalizers, status, aws };
  resource.confirmed = resource.observed;
  recordPending(state, resource);
}

export function deleteResource(
  state: BgpStatusState,
  resource: BgpStatusTarget,
  uid: string,
): void {
  state.enqueue(resource);
  if (resource.observed !== undefined && resource.observed.uid !== uid) return;
  resource.observed = undefined;
  resource.confirmed = undefined;
  resource.uid = '';
  state.bgpStatuses.forget(resource);
}

function forgetDecision(
  state: BgpStatusState,
  { resource: kind, name, uid }: Extract<BgpDecision, { kind: 'ResourceForgotten' }>,
): void {
  const resource = state.bgpStatuses.of(kind, name);
  if (resource.conclusion?.uid === uid) resource.conclusion = undefined;
  resource.pendingEvents = [];
  state.bgpStatuses.forget(resource);
}

type Decided =
  Extract<BgpDecision, { kind: 'BgpConfigDecided' | 'BgpRoutingDecided' }> | AwsDecided;

function decideResource(state: BgpStatusState, stored: StoredEvent, decided: Decided): void {
  const { stream, sequence, atMs } = stored;
  const kind = decided.kind === 'BgpRoutingDecided' ? routingTopic(decided) : configTopic(decided);
  const resource = state.bgpStatuses.of(kind, decided.name);
  const { uid, generation, phase, conditions, kubeEvents } = decided;
  const conclusion = { sequence, atMs, uid, generation, phase, conditions };
  resource.writes.retry.atMs = awaitsAws(resource, decided) ? atMs + PATIENCE_MS : 0;
  let recorded = resource.recordedDecision;
  if (decided.kind === 'AwsDecided') {
    const { status, released } = decided;
    resource.awsConclusion = { ...conclusion, status, released };
    recorded = resource.recordedAwsDecision;
  } else
    resource.conclusion = { ...conclusion, finalizer: decided.finalizer, ...extrasOf(decided) };
  // Two services may decide in the same millisecond, each with the same sequence on its stream.
  const serial = stream === 'aws-sync' ? `a${sequence.toString(16)}` : '';
  const events = sequence > recorded ? kubeEvents.map(pendingEvent) : [];
  recordLater(state, resource, { decision: sequence, stream, serial, atMs, uid, events });
  state.enqueue(resource);
}

function extrasOf(
  decided: Exclude<Decided, AwsDecided>,
): Pick<BgpConclusion, 'follows' | 'details'> {
  if (decided.kind === 'BgpConfigDecided') return { follows: decided.follows === true };
  const { networkRef, routeAdvertisementsRef: name } = decided;
  const routeAdvertisementsRef = name === undefined ? undefined : { name };
  return { details: detailsOf({ networkRef, routeAdvertisementsRef }) };
}

/** aws-sync had conditions for the last spec, and has not decided on this one. */
function awaitsAws({ awsConclusion }: BgpStatusTarget, decided: Decided): boolean {
  const { kind, uid, generation } = decided;
  if (kind !== 'BgpConfigDecided' || decided.follows || awsConclusion?.uid !== uid) return false;
  return awsConclusion.conditions.length > 0 && awsConclusion.generation < generation;
}

/** What was recorded before a restart is not recorded again. */
function recallResource(
  state: BgpStatusState,
  { summary, atMs }: StoredEvent,
  outcome: Extract<BgpOutcome, { kind: 'ResourcePublished' }>,
): void {
  const resource = state.bgpStatuses.of(outcome.resource, outcome.name);
  resource.writes.retry.recall(outcome, atMs);
  if (outcome.shadow) resource.shadowed = summary;
  const ofBgp = Math.max(resource.recordedDecision, outcome.recordedDecision);
  const ofAws = Math.max(resource.recordedAwsDecision, outcome.recordedAwsDecision);
  resource.recordedDecision = ofBgp;
  resource.recordedAwsDecision = ofAws;
  resource.pendingEvents = resource.pendingEvents.filter(
    ({ decision, stream }) => decision === 0 || decision > (stream === 'aws-sync' ? ofAws : ofBgp),
  );
}

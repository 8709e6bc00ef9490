/** How events about CloudPrivateIPConfigs, and about what they depend on, change the state. */
import { addressOfCloudName, isCloud } from '../../../../core/cloud-private-ip.ts';
import type { StoredEvent } from '../../../../core/events/event.ts';
import type { CloudPrivateIPConfig } from '../../../../core/events/fact.ts';
import type { EgressOutcome } from '../../../../core/events/outcome.ts';
import { doubtFact } from '../../reconcile/unobserved.ts';
import { type CloudState, enqueueEgressIPs } from './state.ts';
import { SOMEBODY } from './target.ts';

export function applyToCloudConfigs(state: CloudState, stored: StoredEvent): void {
  const { event } = stored;
  const { cloudConfigs } = state;
  switch (event.kind) {
    case 'CloudPrivateIPConfigObserved':
      return observeCloudConfig(state, event.config.name, event.config, stored.atMs);
    case 'CloudPrivateIPConfigDeleted':
      return observeCloudConfig(state, event.name, undefined, stored.atMs);
    case 'CloudPrivateIPConfigPublished':
      return recallCloudConfig(state, stored, event);
    case 'EgressIPObserved':
      return enqueueConfigsOf(state, event.egressIP.name);
    case 'EgressIPDeleted':
      return enqueueConfigsOf(state, event.name);
    case 'EgressIPDecided':
    case 'EgressIPForgotten':
      return requestAddresses(state, event.name);
    case 'NodeDeleted':
      for (const target of cloudConfigs.failed)
        if (target.observed?.statusNode === event.name) state.enqueue(target);
      return;
    case 'PlatformObserved':
    case 'Synced':
      if (event.kind === 'Synced') cloudConfigs.isSynced = true;
      else cloudConfigs.isCloud = isCloud(event.platform);
      for (const target of cloudConfigs.all()) state.enqueue(target);
      return;
    default:
      return undefined;
  }
}

/** Those that the EgressIP requests or owns. */
function enqueueConfigsOf(state: CloudState, name: string): void {
  for (const target of state.cloudConfigs.requestedBy(name)) state.enqueue(target);
  for (const target of state.cloudConfigs.ownedBy(name)) state.enqueue(target);
}

/** In a cloud, the CloudPrivateIPConfigs learn which EgressIP requests their addresses now. */
function requestAddresses(state: CloudState, name: string): void {
  const { cloudConfigs } = state;
  const egressIP = state.egressIPs.get(name);
  for (const target of cloudConfigs.requestedBy(name)) {
    cloudConfigs.request(target, undefined);
    state.enqueue(target);
  }
  for (const item of egressIP?.desired?.cloud === true ? egressIP.desired.items : [])
    cloudConfigs.request(cloudConfigs.of(item.egressIP), egressIP);
  enqueueConfigsOf(state, name);
}

/** An object that is not named after an address is not ours. */
function observeCloudConfig(
  state: CloudState,
  name: string,
  observed: CloudPrivateIPConfig | undefined,
  atMs: number,
): void {
  const address = addressOfCloudName(name)?.text;
  if (address === undefined) return;
  const target = state.cloudConfigs.of(address);
  target.confirmed = observed;
  target.changedMs = atMs;
  if (observed?.assigned === 'True' && observed.statusNode === observed.node)
    target.recreations = 0;
  if (target.observed !== undefined && target.observed.uid !== observed?.uid)
    target.writes.retry.clear();
  if (observed?.owner !== '') target.reportedTo = undefined;
  state.cloudConfigs.observe(target, observed);
  doubtFact(state, target);
  state.enqueue(target);
  enqueueEgressIPs(state, target);
}

/** What was reported before a restart is not repeated. */
function recallCloudConfig(
  state: CloudState,
  { causes, atMs }: StoredEvent,
  outcome: Extract<EgressOutcome, { kind: 'CloudPrivateIPConfigPublished' }>,
): void {
  const { name, owner, wrote } = outcome;
  const address = addressOfCloudName(name)?.text;
  if (address === undefined) return;
  const target = state.cloudConfigs.of(address);
  target.writes.retry.recall(outcome, atMs);
  const reportsOwnerless = owner === '' && wrote === '';
  target.reportedTo = reportsOwnerless ? (causes.length > 0 ? SOMEBODY : '') : undefined;
  state.enqueue(target);
}

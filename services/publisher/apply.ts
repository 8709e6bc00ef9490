/** Decisions say what is desired, facts what exists, outcomes what was written before a restart. */
import { isCloud } from '../../core/cloud-private-ip.ts';
import type { StoredEvent } from '../../core/events/event.ts';
import {
  decideObject,
  deleteObject,
  observeObject,
  recallObject,
  serveKind,
} from './apply/bgp-object.ts';
import {
  decideResource,
  deleteResource,
  forgetDecision,
  observeResource,
  recallResource,
} from './apply/bgp-status.ts';
import { observeCloudConfig, recallCloudConfig } from './apply/cloudprivateipconfig.ts';
import {
  decideEgressIP,
  deleteEgressIP,
  observeEgressIP,
  observeNode,
  recallEgressIP,
} from './apply/egressip.ts';
import type { State } from './state/state.ts';

export function apply(state: State, stored: StoredEvent): void {
  const { event } = stored;
  const { cloudConfigs } = state;
  switch (event.kind) {
    case 'NodeObserved':
      return observeNode(state, event.node.name, event.node.uid);
    case 'NodeDeleted':
      return observeNode(state, event.name, '');
    case 'ReachabilityObserved':
      if (event.reachable) state.reachable.add(event.name);
      else if (state.reachable.delete(event.name)) state.counters.unreachable++;
      return;
    case 'ReachabilityForgotten':
      return void state.reachable.delete(event.name);

    case 'EgressIPObserved':
      return observeEgressIP(state, event.egressIP);
    case 'EgressIPDeleted':
      return deleteEgressIP(state, event.name);
    case 'EgressIPDecided':
    case 'EgressIPForgotten':
    case 'NodeDecided':
      return decideEgressIP(state, stored, event);
    case 'EgressIPPublished':
    case 'NodePublished':
      return recallEgressIP(state, stored, event);

    case 'CloudPrivateIPConfigObserved':
      return observeCloudConfig(state, event.config.name, event.config);
    case 'CloudPrivateIPConfigDeleted':
      return observeCloudConfig(state, event.name, undefined);
    case 'CloudPrivateIPConfigPublished':
      return recallCloudConfig(state, stored, event);
    case 'PlatformObserved':
      state.cloud = isCloud(event.platform);
      for (const target of cloudConfigs.all()) state.cloudConfigsToWrite.add(target);
      return;
    case 'Synced':
      state.synced = true;
      for (const target of cloudConfigs.all()) state.cloudConfigsToWrite.add(target);
      return;
    default:
      return applyRouting(state, stored);
  }
}

function applyRouting(state: State, stored: StoredEvent): void {
  const { event } = stored;
  const { routing } = state;
  switch (event.kind) {
    case 'KindObserved':
      return serveKind(state, event.plural, event.served);
    case 'ObjectObserved':
      return observeObject(state, event.observed, event.wasManaged);
    case 'ObjectDeleted':
      return deleteObject(state, routing.object(event.object, event.name), event.uid);
    case 'ObjectDecided':
      return decideObject(state, stored, event);
    case 'ObjectPublished':
      return recallObject(state, stored, event);

    case 'BgpConfigObserved': {
      const { config } = event;
      return observeResource(state, 'cudnbgpconfig', config, config.aws !== undefined);
    }
    case 'BgpRoutingObserved':
      return observeResource(state, 'cudnbgprouting', event.routing, false);
    case 'BgpConfigDeleted':
      return deleteResource(state, routing.resource('cudnbgpconfig', event.name), event.uid);
    case 'BgpRoutingDeleted':
      return deleteResource(state, routing.resource('cudnbgprouting', event.name), event.uid);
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

/** How each event of the log changes the state of bgp. */
import { isManaged, type Labels } from '../../core/annotations.ts';
import { isCopy } from '../../core/copies.ts';
import { apiOfTopic, idOf, isRoutingTopic } from '../../core/events/apis.ts';
import type { BgpConfig, BgpRouting, ManagedObject } from '../../core/events/bgp.ts';
import type { Event, StoredEvent } from '../../core/events/event.ts';
import type { Node } from '../../core/events/fact.ts';
import { topicOf } from '../../core/events/subject.ts';
import { canonicalJson } from '../../core/json.ts';
import { selectionTopics, type TopicKind } from '../../core/kinds.ts';
import { nodeSubnets, primaryIfaddr } from '../../core/node-annotations.ts';
import { settingsByNeighbor } from './desired/frr-spec.ts';
import type { Moment } from './rollout/reports.ts';
import { keyOf, type State } from './state.ts';
import { nodeNetworksOf } from './taken-subnets.ts';

export const ignores: readonly TopicKind[] = ['egressip', ...selectionTopics];

export function apply(state: State, { stream, sequence, atMs, event }: StoredEvent): void {
  // A replay includes ignored events. They must not advance the clock.
  if (ignores.includes(topicOf(event).kind)) return;
  state.advanceTime(atMs);
  if (stream === 'bgp') applyOwn(state, event);
  else if (applyFact(state, event, { sequence, atMs })) state.enqueue({ stream, sequence });
}

/** Its own decisions: after a restart, and in every cycle. */
function applyOwn(state: State, event: Event): void {
  switch (event.kind) {
    case 'BgpConfigDecided':
      state.configsDecided.set(idOf(event), event);
      break;
    case 'BgpRoutingDecided':
      state.routingsDecided.set(idOf(event), event);
      break;
    case 'ObjectDecided':
      state.objectsDecided.set(keyOf(event.object, event.name), event);
      // Rollouts and drains take account of what is decided for the other zones.
      if (event.object === 'FRRConfiguration') state.dirty = true;
      break;
    case 'ResourceForgotten': {
      const decided = isRoutingTopic(event.resource) ? state.routingsDecided : state.configsDecided;
      decided.delete(idOf({ name: event.name, ...apiOfTopic(event.resource) }));
      break;
    }
    default:
  }
}

/** Returns whether the event can change a decision. */
function applyFact(state: State, event: Event, moment: Moment): boolean {
  switch (event.kind) {
    case 'NodeObserved':
      if (event.node.ready && state.notReady.has(event.node.name))
        state.reports.observeReturn(event.node.name, moment);
      return [observePodSubnets, observeNetworks, observeIfaddr, observeService, observeNode]
        .map((observe) => observe(state, event.node))
        .includes(true);
    case 'NodeDeleted':
      state.formerLabels.delete(event.name);
      state.addresses.delete(event.name);
      state.podSubnets.delete(event.name);
      state.nodeNetworks.delete(event.name);
      state.withoutIfaddr.delete(event.name);
      state.drained.delete(event.name);
      state.notReady.delete(event.name);
      state.unreachable.delete(event.name);
      return state.nodes.delete(event.name);
    case 'ReachabilityObserved':
      if (event.reachable && state.unreachable.has(event.name))
        state.reports.observeReturn(event.name, moment);
      return setMember(state.unreachable, event.name, !event.reachable);
    case 'ReachabilityForgotten':
      return state.unreachable.delete(event.name);
    case 'FrrPodObserved':
      if (event.pod.ready && state.pods.get(event.pod.name)?.ready === false)
        state.reports.observeReturn(event.pod.node, moment);
      state.pods.set(event.pod.name, event.pod);
      return true;
    case 'FrrPodDeleted':
      return state.pods.delete(event.name);
    case 'NamespaceObserved':
      state.namespaces.set(event.namespace.name, event.namespace);
      return true;
    case 'NamespaceDeleted':
      return state.namespaces.delete(event.name);
    case 'SessionObserved':
      state.sessions.set(event.session.name, event.session);
      state.reports.observeSession(event.session, moment);
      return true;
    case 'SessionDeleted':
      state.reports.forgetSession(event.name);
      return state.sessions.delete(event.name);
    case 'KindObserved':
      state.kinds.set(event.plural, event.served);
      return true;
    case 'Synced':
      state.synced = true;
      return true;
    default:
      return applyRouting(state, event, moment);
  }
}

function applyRouting(state: State, event: Event, moment: Moment): boolean {
  switch (event.kind) {
    case 'ClusterNetworksObserved':
      state.clusterNetworks = event;
      return true;
    case 'BgpConfigObserved':
      return observeResource(state.configs, event.config);
    case 'BgpConfigDeleted':
      return state.configs.delete(idOf(event));
    case 'BgpRoutingObserved':
      return observeResource(state.routings, event.routing);
    case 'BgpRoutingDeleted':
      return state.routings.delete(idOf(event));
    case 'ObjectObserved':
      if (event.wasManaged === true) state.owned.add(event.observed.uid);
      return observeObject(state, event.observed, moment);
    case 'ObjectDeleted':
      if (isCopy(event)) return state.copies.delete(event.name);
      state.owned.delete(event.uid);
      if (event.object === 'FRRConfiguration') state.reports.forgetSettings(event.name);
      return state.objects.delete(keyOf(event.object, event.name));
    case 'NeighborsObserved':
      state.neighbors = { uid: event.uid, groups: event.groups };
      return true;
    case 'AwsDecided':
      state.awsDecided.set(idOf(event), event);
      return true;
    default:
      return false;
  }
}

/** A change of the status alone is an echo of our own decision, unless the object is new. */
function observeResource<T extends BgpConfig | BgpRouting>(
  known: Map<string, T>,
  observed: T,
): boolean {
  const before = known.get(idOf(observed));
  known.set(idOf(observed), observed);
  return before === undefined || withoutStatus(before) !== withoutStatus(observed);
}

const withoutStatus = (resource: BgpConfig | BgpRouting): string =>
  canonicalJson({ ...resource, status: undefined });

function observeObject(state: State, observed: ManagedObject, moment: Moment): boolean {
  if (isCopy(observed)) return state.copies.upsert(observed, moment.atMs);
  if (observed.object === 'FRRConfiguration') {
    const isFirstList = !state.isServed('frrconfigurations');
    state.reports.observeSettings(observed, settingsByNeighbor(observed.spec), moment, isFirstList);
  }
  if (isManaged(observed)) state.owned.add(observed.uid);
  state.objects.set(keyOf(observed.object, observed.name), observed);
  return true;
}

function observePodSubnets(state: State, { name, annotations }: Node): boolean {
  const cidrs = nodeSubnets(annotations).value ?? [];
  const subnets = cidrs.map(({ address, bits }) => `${address.text}/${bits}`);
  const hasChanged = (state.podSubnets.get(name) ?? []).join() !== subnets.join();
  state.podSubnets.set(name, subnets);
  return hasChanged && state.isUpstream;
}

function observeNetworks({ nodeNetworks }: State, { name, annotations }: Node): boolean {
  const networks = nodeNetworksOf(annotations);
  const hasChanged = (nodeNetworks.get(name) ?? []).join() !== networks.join();
  nodeNetworks.set(name, networks);
  return hasChanged;
}

function observeIfaddr({ withoutIfaddr }: State, { name, annotations }: Node): boolean {
  return setMember(withoutIfaddr, name, primaryIfaddr(annotations).value === undefined);
}

/** Notes whether the node is in service: Ready, and not drained. */
function observeService(
  state: State,
  { name, ready, lacksConditions, drainReason = '' }: Node,
): boolean {
  const hasDrainChanged = setMember(state.drained, name, drainReason !== '');
  return setMember(state.notReady, name, !ready && !lacksConditions) || hasDrainChanged;
}

/** Returns whether the set has changed. */
function setMember(names: Set<string>, name: string, isMember: boolean): boolean {
  if (!isMember) return names.delete(name);
  const isNew = !names.has(name);
  names.add(name);
  return isNew;
}

/** Of the rest of a node, only labels and addresses matter to bgp. */
function observeNode(state: State, { name, labels, internalIPs }: Node): boolean {
  const hasMoved = state.addresses.get(name)?.join() !== internalIPs.join();
  state.addresses.set(name, internalIPs);
  const before = state.nodes.get(name);
  state.nodes.set(name, labels);
  if (before !== undefined && areEqual(before, labels)) return hasMoved;
  if (before !== undefined) state.formerLabels.set(name, { labels: before, untilMs: Infinity });
  return true;
}

function areEqual(a: Labels, b: Labels): boolean {
  const keys = Object.keys(a);
  return keys.length === Object.keys(b).length && keys.every((key) => a[key] === b[key]);
}

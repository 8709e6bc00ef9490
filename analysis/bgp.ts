/**
 * The state of BGP routing for people: zones, sessions, networks, and what to do about problems.
 */
import { isProblemWhenTrue } from '../core/conditions.ts';
import type { BgpConfig, Condition, Phase } from '../core/events/bgp.ts';
import { byName } from '../core/names.ts';
import { readyNodes, type SessionState, sessionsOf } from '../services/bgp/conditions/sessions.ts';
import { ownFrrConfigurations } from '../services/bgp/desired/object.ts';
import {
  type Group,
  groupsOf,
  missingLabels,
  namesOf,
  nodesOf,
} from '../services/bgp/desired/zones.ts';
import { cudnOf } from '../services/bgp/network-owners.ts';
import type { State } from '../services/bgp/state.ts';
import type { Snapshot } from './snapshot.ts';

export interface ResourceStatus {
  /** '' = not decided yet. */
  readonly phase: Phase | '';
  readonly conditions: readonly Condition[];
  /** When the phase changed last; 0 = not known. */
  readonly sinceMs: number;
}

interface ZoneView {
  readonly zone: string;
  readonly frrConfiguration: string;
  readonly nodes: readonly string[];
  readonly sessions: readonly SessionState[];
}

export interface RoutingView extends ResourceStatus {
  readonly name: string;
  readonly network: string;
  readonly cudn: string;
  readonly subnets: readonly string[];
  readonly namespaces: readonly string[];
  /** The CUDNBgpRouting that owns the network; '' = none yet. */
  readonly owner: string;
  readonly deleting: boolean;
}

export interface ConfigView extends ResourceStatus {
  readonly localASN: number;
  readonly livenessDetection: string;
  readonly deleting: boolean;
  readonly zones: readonly ZoneView[];
  /** `bgp-router=true`: the labels of routers that no node has, or ''. */
  readonly missingLabels: string;
  /** Whether frr-k8s reports its sessions (the cluster has the kind BGPSessionState). */
  readonly sessionsReported: boolean;
  /** How AWS sees each session; undefined where there are no Route Servers. */
  readonly peers: Peers | undefined;
}

/** Undefined where there is no CUDNBgpConfig. */
export function configView(snapshot: Snapshot): ConfigView | undefined {
  const { bgp: state } = snapshot;
  const config = state.configs.get('cluster');
  if (config === undefined) return undefined;
  const { localASN, livenessDetection, deleting } = config;
  const groups = groupsOf(state, config) ?? [];
  return {
    ...statusOf(snapshot, 'cudnbgpconfig', 'cluster'),
    localASN,
    livenessDetection,
    deleting,
    zones: zonesOf(state, groups),
    missingLabels: missingLabelsOf(state, config, groups),
    sessionsReported: state.isServed('bgpsessionstates'),
    peers: config.aws === undefined ? undefined : peersOf(snapshot),
  };
}

function missingLabelsOf(state: State, config: BgpConfig, groups: readonly Group[]): string {
  const { routerNodeSelector: matchLabels } = config;
  const selectors = groups.length > 0 ? groups : [{ matchLabels, hosts: [] }];
  const empty = selectors.filter((one) => nodesOf(state, one).length === 0);
  return [...new Set(empty.map((one) => missingLabels(state, one)))].join(' or ');
}

function zonesOf(state: State, groups: readonly Group[]): readonly ZoneView[] {
  const names = namesOf(groups, ownFrrConfigurations(state));
  const sessions = sessionsOf(state, groups, readyNodes(state));
  const zones = groups.map((group, index) => ({
    zone: group.title,
    frrConfiguration: names.get(group) ?? '',
    nodes: sessions[index]?.nodes ?? [],
    sessions: sessions[index]?.sessions ?? [],
  }));
  return zones.toSorted((a, b) => (a.zone < b.zone ? -1 : 1));
}

/** By name. */
export function routingViews(snapshot: Snapshot): readonly RoutingView[] {
  const { bgp: state } = snapshot;
  const owners = new Map(
    [...state.routingsDecided.values()]
      .filter(({ ownsNetwork }) => ownsNetwork)
      .map(({ network, name }) => [network, name]),
  );
  const namespaces = Map.groupBy(
    [...state.namespaces.values()].filter(({ primary, deleting }) => primary && !deleting),
    ({ network }) => network,
  );
  return [...state.routings.values()]
    .toSorted(byName)
    .map(({ name, network, subnets, deleting }) => ({
      name,
      network,
      subnets,
      deleting,
      cudn: cudnOf({ network }),
      namespaces: (namespaces.get(network) ?? []).map((one) => one.name).toSorted(),
      owner: owners.get(network) ?? '',
      ...statusOf(snapshot, 'cudnbgprouting', name),
    }));
}

/** As the publisher wrote it, or as bgp decided it if it is not written yet. */
function statusOf(
  snapshot: Snapshot,
  kind: 'cudnbgpconfig' | 'cudnbgprouting',
  name: string,
): ResourceStatus {
  const { configsDecided, routingsDecided } = snapshot.bgp;
  const decided = (kind === 'cudnbgpconfig' ? configsDecided : routingsDecided).get(name);
  const published = snapshot.latest('publisher', kind, name)?.event;
  const { phase = '', conditions = [], sinceMs = 0 } = decided ?? {};
  if (published?.kind !== 'ResourcePublished' || published.phase === '')
    return { phase, conditions, sinceMs };
  if (published.uid !== decided?.uid) return { phase, conditions, sinceMs };
  return { phase: published.phase, conditions: published.conditions, sinceMs };
}

/**
 * AWS's side of each session, by `NODE ADDRESS-OF-THE-NEIGHBOR`: `up`, `down`, or the state of the
 * peer while it has no session.
 */
type Peers = Readonly<Record<string, string>>;

export const peerKey = (node: string, neighbor: string): string => `${node} ${neighbor}`;

/** As aws-sync observed it last. */
function peersOf(snapshot: Snapshot): Peers | undefined {
  const addresses = new Map<string, string>();
  for (const { event } of snapshot)
    if (event.kind === 'RouteServersObserved')
      for (const { endpoints } of event.servers)
        for (const { id, address } of endpoints) addresses.set(id, address);
  if (addresses.size === 0) return undefined;
  const peers: Record<string, string> = {};
  for (const { event } of snapshot)
    if (event.kind === 'PeersObserved')
      for (const { node, state, bgp, ours } of event.peers)
        if (ours && node !== '')
          peers[peerKey(node, addresses.get(event.endpoint) ?? '')] =
            state === 'available' && bgp !== '' ? bgp : state;
  return peers;
}

/** The condition that explains the phase, or that is False although it is Ready. */
export function mainCondition({ phase, conditions }: ResourceStatus): Condition | undefined {
  if (phase === '') return undefined;
  const blocked = conditions.find(
    ({ type, status }) => type === 'DeletionBlocked' && status === 'True',
  );
  const normal = conditions.filter((one) => !isProblemWhenTrue(one));
  return (
    blocked ??
    normal.find(({ status }) => status === 'False') ??
    (phase === 'Ready' ? undefined : normal.find(({ status }) => status === 'Unknown'))
  );
}

// What a person can do about a condition: one sentence for each reason.

const sessionAdvice =
  'Check address and ASN of the neighbors, then run on the node: kubectl -n NAMESPACE ' +
  "exec POD -c frr -- vtysh -c 'show bgp summary'.";

const routerAdvice =
  'Correct the selector in the CUDNBgpConfig, or label the router nodes: ' +
  'kubectl label node NODE LABEL.';

const advice: Readonly<Record<string, string>> = {
  InvalidName: 'Delete it and create one named "cluster".',
  PatchFailed:
    'Check that Network.operator.openshift.io/cluster exists and that the publisher may patch it.',
  WaitingForFRR:
    'Check the pods: kubectl -n NAMESPACE get pods -l app=frr-k8s -o wide. ' +
    'At least one router node needs a ready one.',
  WaitingForNeighbors: 'See the condition AWSEndpointsDiscovered.',
  ReplacingSessions:
    'Wait: each zone follows when the one before has a session, or after a minute.',
  ApplyFailed: 'Correct what the message names. Sluice retries by itself.',
  NoRouterNodes: routerAdvice,
  NoRouterNode: routerAdvice,
  SessionsDown: sessionAdvice,
  ZoneDown: sessionAdvice,
  RoutingCRsExist: 'Delete the CUDNBgpRoutings that the message names.',
  FRRConfigurationsExist: 'Check the finalizers of the FRRConfigurations.',
  AWSResourcesExist:
    'See the condition CleanupBlocked; an annotation leaves the AWS resources as they are.',
  AWSCredentialsInvalid:
    'Check what the message names: the token, the trust policy or the annotation of the ' +
    'ServiceAccount.',
  AWSDiscoveryFailed:
    'Check the IDs, the region and the account of the Route Servers; if an action is not ' +
    'allowed, add it to the policy of the IAM role of aws-sync.',
  AWSReconcileFailed:
    'Correct what the message names; if an action is not allowed, add it to the policy of ' +
    'the IAM role of aws-sync. Sluice retries by itself.',
  NoSession: 'See sluice why cudnbgpconfig/cluster.',
  NodesIncomplete: 'Check address, zone and providerID of the nodes that the message names.',
  ZonesUncovered:
    'Add Route Server endpoints in the subnets of these nodes, or remove their router label.',
  SubnetOverlap:
    'Move its pods to a new CUDNBgpRouting with a free subnet, or move the other network.',
  DuplicateNetwork: 'Delete one of the two, or use another network name.',
  NamespaceNotReady:
    'Create a namespace with both labels; primary-user-defined-network can only be set when the ' +
    'namespace is created.',
  WaitingForConfig: 'See kubectl get cudnbgpconfig cluster.',
  CUDNFailed: 'Correct what the message names. Sluice retries by itself.',
  RAFailed: 'Check the status of the RouteAdvertisements cudn-bgp-route-advertisements.',
  Terminating: 'Delete the pods that still use the network.',
  Deleting: 'Delete the pods that still use the network, if the message names any.',
};

/** Where it differs without a Network.operator. */
const upstreamAdvice: Readonly<Record<string, string>> = {
  PatchFailed: 'Enable route advertisements in OVN-Kubernetes, and install their CRD.',
  WaitingForFRR: `${advice['WaitingForFRR']} If frr-k8s runs elsewhere, set SLUICE_FRR_NAMESPACE.`,
};

/** '' where there is nothing to do. `missing` are the labels of routers that no node has. */
export function adviceOn(
  condition: Condition,
  missing: string,
  { frrNamespace, isUpstream }: Pick<State, 'frrNamespace' | 'isUpstream'>,
): string {
  const { status, reason } = condition;
  const good = isProblemWhenTrue(condition) ? 'False' : 'True';
  if (status === good || !Object.hasOwn(advice, reason)) return '';
  const sentence = (isUpstream ? upstreamAdvice[reason] : undefined) ?? advice[reason] ?? '';
  return sentence.replace('NAMESPACE ', `${frrNamespace} `).replace('LABEL', missing);
}

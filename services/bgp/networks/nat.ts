/** On which nodes OVN-Kubernetes 1.5 gives the pods of an advertised network NAT, and why. */
import type { Cidr } from '../../../core/address.ts';
import { NO_NAT } from '../../../core/annotations.ts';
import type { Copy } from '../../../core/copies.ts';
import type { ManagedObject } from '../../../core/events/bgp.ts';
import { parseJson, property } from '../../../core/json.ts';
import { labelSelectorOf } from '../../../core/kube-object.ts';
import { linuxNodes } from '../../../core/node-roles.ts';
import {
  conditionOf,
  faultOf,
  hasOverlay,
  liesIn,
  linesOf,
  networkSelectorsOf,
} from '../../../core/routing/networks.ts';
import { NO_NAT_NAMESPACE, NO_NAT_SHARED } from '../../../core/routing/no-nat.ts';
import { hostOf } from '../../../core/routing/node-choice.ts';
import { isOurs } from '../../../core/routing/ownership.ts';
import { isPerNodeRelease } from '../../../core/routing/release.ts';
import { compile } from '../../../core/selector.ts';
import { list } from '../../../core/sentences.ts';
import type { State } from '../state/state.ts';
import { asnLookup, observedSources, sourceLabels } from './no-nat-sources.ts';
import { arrivalsIn } from './no-nat.ts';
import { showsDynamic } from './routes.ts';

export const NAT_REASON = 'NodesUseNAT';

const MAX_NAMED = 5;

export interface PodNetwork {
  /** Undefined = the default network, or a Layer2 network that does not exist yet. */
  readonly object: ManagedObject | undefined;
  readonly cidrs: readonly Cidr[];
  readonly isLayer3: boolean;
}

interface Cause {
  /** `pending` ends by itself, and `expected` follows from what the administrator has chosen. */
  readonly state: 'fault' | 'pending' | 'expected';
  readonly because: string;
  readonly remedy: string;
}

export interface Nat extends Cause {
  readonly nodes: readonly string[];
}

/** Which of the network's address families a node exports to real neighbors. */
export type Exports = 'all' | 'some' | 'none';

const NO_ROUTER: Cause = {
  state: 'expected',
  because: 'OVN-Kubernetes omits NAT only on a node that advertises the network',
  remedy: 'make these nodes routers, or keep the pods of the network off them',
};

const HAND_WRITTEN: Cause = {
  ...NO_ROUTER,
  remedy: 'let Sluice advertise the network with a networkRef, or keep its pods off these nodes',
};

const MISSING_FAMILY: Cause = {
  state: 'fault',
  because: 'OVN-Kubernetes omits NAT only on a node that advertises each address family',
  remedy: 'give these routers a neighbor of each address family of the network',
};

const OPTED_OUT: Cause = {
  state: 'expected',
  because: `the label ${NO_NAT}=false asks for that`,
  remedy: 'remove the label, or keep the pods of the network off these nodes',
};

const pending = (because: string): Cause => ({
  state: 'pending',
  because,
  remedy: 'if that lasts, run sluice check; Sluice writes these objects from 0.16.0 on',
});

export const natText = ({ nodes, because }: Nat, pods: string = 'pods'): string =>
  `${pods} on ${list(nodes, MAX_NAMED)} have NAT, so they cannot be reached: ${because}`;

/** The nodes with NAT, by cause. Without `exportsOf`, the copies show what each node exports. */
export function natOf(
  state: State,
  network: PodNetwork,
  exportsOf?: (node: string) => Exports,
): readonly Nat[] {
  const { object } = network;
  if (!isPerNodeRelease(state) || (object !== undefined && !hasOverlay(object))) return [];
  const causeOf = causeFinder(state, network);
  const uncovered = linuxNodes(state.nodes).flatMap((node) => {
    const cause = causeOf(node);
    return cause === undefined ? [] : { node, cause };
  });
  if (uncovered.length === 0) return [];
  const exportsAt = exportsOf ?? exportsByCopies(state, network);
  const found = uncovered.flatMap(({ node, cause }) => {
    const exported = exportsAt(node);
    if (exported === 'all') return [];
    const isPartial = exported === 'some' && cause.because === NO_ROUTER.because;
    return { node, cause: isPartial ? MISSING_FAMILY : cause };
  });
  return [...Map.groupBy(found, ({ cause }) => cause)]
    .map(([cause, group]) => ({ ...cause, nodes: group.map(({ node }) => node).toSorted() }))
    .toSorted((a, b) => (a.because < b.because ? -1 : 1));
}

/** Finds why a node lacks a copy that keeps NAT off; undefined = it has one. */
function causeFinder(state: State, network: PodNetwork): (node: string) => Cause | undefined {
  const labels = network.object?.labels;
  const selects = (advertisements: ManagedObject): boolean =>
    labels !== undefined &&
    networkSelectorsOf(advertisements).some((selector) => selector.matches(labels));
  const routed = state.objectsOf('RouteAdvertisements').filter(selects);
  const sources = observedSources(state);
  const takers = sources.length === 0 ? [] : routed.filter(takesSources);
  const [first] = [...state.noNatAdvertisements.filter(selects), ...takers];
  if (first === undefined && network.isLayer3) return () => NO_ROUTER;
  const isHandWritten = routed.length > 0 && !routed.some((one) => isOurs(state, one));
  if (first === undefined && isHandWritten) return () => HAND_WRITTEN;
  const unwritten = pending(`no RouteAdvertisements ${NO_NAT_SHARED} selects the network`);
  const reportedOn = first === undefined ? () => unwritten : reportOn(state, first, network);
  const unselected = pending(`no source of ${NO_NAT_SHARED} in ${NO_NAT_NAMESPACE} selects them`);
  return (node) => {
    if (state.nodes.get(node)?.[NO_NAT] === 'false') return OPTED_OUT;
    const host = hostOf(state, node);
    // The commands that read the cluster do not read the sources, so there the status must do.
    if (sources.length > 0 && !sources.some((source) => source.has(host))) return unselected;
    return reportedOn(node);
  };
}

/** A hand-written RouteAdvertisements can select our sources too, as with an empty selector. */
function takesSources({ spec }: ManagedObject): boolean {
  const selector = labelSelectorOf(property(parseJson(spec), 'frrConfigurationSelector'));
  return compile(selector).matches(sourceLabels);
}

/** What the status of the RouteAdvertisements says about the copy of a node. */
function reportOn(
  state: State,
  advertisements: ManagedObject,
  { object }: PodNetwork,
): (node: string) => Cause | undefined {
  const { name, spec, generation } = advertisements;
  const accepted = conditionOf(advertisements, 'Accepted');
  const arrivals = arrivalsIn(spec);
  const arrival = arrivals.size === 0 ? generation : arrivals.get(object?.uid ?? '');
  // An object that was created anew has the numbers of the one before it.
  const isCovered =
    arrival !== undefined && (accepted?.observedGeneration ?? 0) >= Math.min(arrival, generation);
  const unfinished = pending(`OVN-Kubernetes has not finished the copies of ${name}`);
  const message = faultOf(advertisements);
  if (message === undefined) return () => (isCovered ? undefined : unfinished);
  const fault: Cause = {
    state: accepted?.reason === 'ConfigurationPending' ? 'pending' : 'fault',
    because: `${name} reports: ${message}`,
    remedy: 'correct what OVN-Kubernetes reports',
  };
  const named = accepted?.status === 'True' ? nodesNamedBy(state, advertisements) : undefined;
  return (node) => {
    if (named?.has(node) ?? true) return fault;
    return isCovered ? undefined : unfinished;
  };
}

/** The cluster manager has one line for each fault. Undefined = a line may concern any node. */
function nodesNamedBy(state: State, advertisements: ManagedObject): Set<string> | undefined {
  const lines = linesOf(conditionOf(advertisements, 'Degraded')?.message ?? '');
  const faults = lines.filter((line) => !line.startsWith('resource is invalid for node '));
  const names = faults.map((line) => NODE_IN_FAULT.exec(line)?.slice(1).join('') ?? '');
  return names.every((name) => state.nodes.has(name)) ? new Set(names) : undefined;
}

/** A node is named in quotes, or as the last part of the key of its copy. */
const NODE_IN_FAULT = /\bnode "([^"]+)"|FRRConfiguration for \S+\/([^\s/:]+):/;

/** All subnets must be in the copies of one RouteAdvertisements. */
function exportsByCopies(state: State, network: PodNetwork): (node: string) => Exports {
  const copiesOn = Map.groupBy(state.copies.all(), ({ node }) => node);
  const isDynamic = network.object !== undefined && showsDynamic(network.object);
  const asnsOf = asnLookup(state, isDynamic ? state.objectsOf('FRRConfiguration') : []);
  return (node) => {
    const sets = Map.groupBy(copiesOn.get(node) ?? [], ({ advertisements }) => advertisements);
    const found = [...sets.values()].map((copies) => exportsIn(state, network, node, copies));
    if (found.includes('all')) return 'all';
    if (found.includes('some')) return 'some';
    // With dynamic allocation, a router gets its copy together with its first pod.
    return asnsOf(node).size > 0 ? 'all' : 'none';
  };
}

function exportsIn(state: State, network: PodNetwork, node: string, copies: Copy[]): Exports {
  const has = (isMeant: (prefixes: ReadonlySet<string>) => boolean): boolean =>
    copies.some(({ prefixes }) => prefixes === undefined || isMeant(prefixes));
  const hasSubnet = (subnet: string): boolean => has((prefixes) => prefixes.has(subnet));
  const hasPartOf = (ranges: readonly Cidr[]): boolean =>
    has((prefixes) => prefixes.values().some((prefix) => liesIn(ranges, prefix)));
  const { object, cidrs, isLayer3 } = network;
  let found: readonly boolean[];
  if (!isLayer3) found = cidrs.map((cidr) => hasSubnet(cidr.network));
  else if (object === undefined) found = (state.podSubnets.get(node) ?? []).map(hasSubnet);
  else found = [...Map.groupBy(cidrs, ({ address }) => address.family).values()].map(hasPartOf);
  if (!found.includes(false)) return 'all';
  return found.includes(true) ? 'some' : 'none';
}

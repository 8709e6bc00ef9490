/**
 * The FRRConfigurations from which OVN-Kubernetes makes the copies that keep NAT off a node. The
 * webhook of frr-k8s allows one local ASN on a node, across all namespaces. So each ASN has its own
 * source, and a node enters a source only when its copy of the last one is gone (ADR 86).
 */
import {
  HOSTNAME,
  type Labels,
  MANAGED_BY,
  NO_NAT,
  NO_NAT_MANAGER,
} from '../../../core/annotations.ts';
import type { ManagedObject } from '../../../core/events/bgp.ts';
import { canonicalJson, parseJson, property, same } from '../../../core/json.ts';
import { parseFrrSpec, readFrrSpec } from '../../../core/routing/frr-spec.ts';
import { NO_NAT_SOURCE_NAME, noNatSourceName } from '../../../core/routing/no-nat.ts';
import { hostOf } from '../../../core/routing/node-choice.ts';
import { decidedOn, isOurs } from '../../../core/routing/ownership.ts';
import { compile, type Selector } from '../../../core/selector.ts';
import type { PendingTimes } from '../state/condition.ts';
import { configSpecProblem } from '../state/spec.ts';
import type { State } from '../state/state.ts';

const SOURCE = 'NoNatSource';
const FRR = 'FRRConfiguration';

export const sourceLabels: Labels = { [MANAGED_BY]: NO_NAT_MANAGER, [NO_NAT]: 'true' };

/** A neighbor on an interface gets both address families. No node has this interface. */
const ABSENT_INTERFACE = 'sluice-no-nat';

interface WithSpec {
  readonly spec: string;
}

export interface Source {
  readonly asn: number;
  /** Whether the host belongs to it. A node with the label that opts out still gets no copy. */
  readonly has: (host: string) => boolean;
}

/** Objects and decisions never change, so each is parsed once. */
const sources = new WeakMap<WithSpec, Source>();

const sourceOf = (object: WithSpec): Source =>
  sources.getOrInsertComputed(object, ({ spec }) => {
    const { nodeSelector, routers } = parseFrrSpec(spec);
    const term = nodeSelector.matchExpressions.find(({ key }) => key === HOSTNAME);
    const named = new Set(term?.values);
    const takesNamed = term?.operator === 'In';
    return { asn: routers[0]?.asn ?? 0, has: (host) => named.has(host) === takesNamed };
  });

const ownSources = (state: State): readonly ManagedObject[] =>
  state.objectsOf(SOURCE).filter((one) => NO_NAT_SOURCE_NAME.test(one.name) && isOurs(state, one));

export const observedSources = (state: State): readonly Source[] => ownSources(state).map(sourceOf);

/** The names of the sources that exist or have a decision. */
export function sourceNames(state: State): readonly string[] {
  const decided = state.objectsDecided.values().filter(({ object }) => object === SOURCE);
  return [...new Set([...ownSources(state), ...decided].map(({ name }) => name))].toSorted();
}

/** The sources as they will be after the pending writes. */
const comingSources = (state: State): readonly Source[] =>
  sourceNames(state).flatMap((name) => {
    const decided = decidedOn(state, SOURCE, name);
    if (decided !== undefined) return decided.desired === 'present' ? sourceOf(decided) : [];
    const observed = state.object(SOURCE, name);
    return observed === undefined ? [] : sourceOf(observed);
  });

/**
 * It selects all sources. The second term excludes nothing, but it raises the generation of the
 * RouteAdvertisements after each change of a source, so that its status covers that change.
 */
export function sourceSelector(state: State): object {
  const versions = ownSources(state).map((one) => `${sourceOf(one).asn}.${one.generation}`);
  return {
    matchLabels: { [NO_NAT]: 'true' },
    matchExpressions: [{ key: NO_NAT, operator: 'NotIn', values: ['false', ...versions] }],
  };
}

const SELECTORS = ['nodeSelector', 'frrConfigurationSelector', 'networkSelectors'] as const;

/** `isAsDesired` would overlook a further value in a selector. */
export function haveSameSelectors(decided: WithSpec, observed: WithSpec): boolean {
  const [wanted, found] = [parseJson(decided.spec), parseJson(observed.spec)];
  return SELECTORS.every((field) => same(property(wanted, field), property(found, field)));
}

/** Whether OVN-Kubernetes has deleted the copies of all nodes that have left a source. */
function areCopiesCurrent(state: State): boolean {
  const isWritten = (name: string): boolean => {
    const decided = decidedOn(state, SOURCE, name);
    const observed = state.object(SOURCE, name);
    // A source that was never created has no copies.
    if (decided === undefined || observed === undefined) return true;
    return decided.desired === 'present' && haveSameSelectors(decided, observed);
  };
  const selector = sourceSelector(state);
  const isReported = ({ spec, generation, conditions }: ManagedObject): boolean =>
    same(property(parseJson(spec), 'frrConfigurationSelector'), selector) &&
    conditions.some(({ observedGeneration }) => observedGeneration === generation);
  return sourceNames(state).every(isWritten) && state.noNatAdvertisements.every(isReported);
}

/** A router has no routes during this wait. After it, the webhook itself guards the write. */
const MAX_REPORT_WAIT_MS = 15_000;

/**
 * Whether the node may get an object with this ASN, which the webhook refuses beside another one.
 * If it may not, it is moved to the source of that ASN.
 */
export function requestAsn(state: State, times: PendingTimes, node: string, asn: number): boolean {
  const observed = observedSources(state);
  if (observed.length === 0) return true;
  state.requestedAsns.getOrInsert(node, asn);
  const host = hostOf(state, node);
  const own = [...observed, ...comingSources(state)].filter((source) => source.has(host));
  if (own.length > 0) return own.every((source) => source.asn === asn);
  return areCopiesCurrent(state) || times.isOver(`no-nat/${node}`, MAX_REPORT_WAIT_MS);
}

/** An FRRConfiguration that FRR loads, with the ASN of its default VRF. */
interface Loaded {
  readonly asn: number;
  readonly selector: Selector;
  /** The only host that it can select; '' = it can select several. */
  readonly host: string;
}

const loadedObjects = new WeakMap<WithSpec, readonly Loaded[]>();

const loadedOf = (object: WithSpec): readonly Loaded[] =>
  loadedObjects.getOrInsertComputed(object, ({ spec }) => {
    const { nodeSelector, routers } = readFrrSpec(parseJson(spec));
    const router = routers.find(({ vrf }) => vrf === '');
    if (router === undefined) return [];
    const host = nodeSelector.matchLabels[HOSTNAME] ?? '';
    return [{ asn: router.asn, selector: compile(nodeSelector), host }];
  });

/** Finds the ASNs that the objects give a node. MetalLB has one object for each node. */
export function asnLookup(
  state: State,
  objects: readonly WithSpec[],
): (node: string) => ReadonlySet<number> {
  const byHost = Map.groupBy(objects.flatMap(loadedOf), ({ host }) => host);
  return (node) => {
    const host = hostOf(state, node);
    const labels = { ...state.nodes.get(node), [HOSTNAME]: host };
    const candidates = [...(byHost.get('') ?? []), ...(byHost.get(host) ?? [])];
    const selecting = candidates.filter(({ selector }) => selector.matches(labels));
    return new Set(selecting.map(({ asn }) => asn));
  };
}

/**
 * The ASN of a node that joins. Another client's comes first, because Sluice would not learn that
 * the webhook refuses that client's object for the new node.
 */
function usualAsn(state: State): number | undefined {
  const { config } = state;
  const all = state.objectsOf(FRR);
  const foreignAsnsOf = asnLookup(
    state,
    all.filter((one) => !isOurs(state, one)),
  );
  const foreign = [...state.nodes.keys()].toSorted().values().flatMap(foreignAsnsOf).next().value;
  if (foreign !== undefined) return foreign;
  if (config !== undefined && configSpecProblem(config) === undefined) return config.localASN;
  return all.flatMap(loadedOf)[0]?.asn;
}

/** By host, the ASN of its source. Undefined = it must be in no source for now. */
type Members = ReadonlyMap<string, number | undefined>;

/** For one node with a conflict, the webhook refuses the whole source. */
type Conflicting = 'stay' | 'leave';

function membersOf(state: State, usual: number, conflicting: Conflicting): Members {
  const decided = state.objectsDecided
    .values()
    .filter(({ object, desired }) => object === FRR && desired === 'present');
  const asnsOf = asnLookup(state, [...decided, ...state.objectsOf(FRR)]);
  const [observed, coming] = [observedSources(state), comingSources(state)];
  const areOldCopiesGone = areCopiesCurrent(state);
  const advertising = new Set(Iterator.from(state.copies.all()).map(({ node }) => node));
  const asnOf = (node: string): number | undefined => {
    const asnIn = (all: readonly Source[]): number | undefined =>
      all.find((source) => source.has(hostOf(state, node)))?.asn;
    const [current, stored] = [asnIn(coming), asnIn(observed)];
    const [loaded, second] = asnsOf(node);
    if (second !== undefined || state.frrFailures.get(node) === 'lastConversionResult')
      return conflicting === 'stay' && current === stored ? current : undefined;
    // A move brings NAT for a moment, so a node stays where it is unless it needs another ASN.
    const wanted = loaded ?? state.requestedAsns.get(node) ?? current ?? usual;
    if (current !== undefined) return current === wanted ? current : undefined;
    if (stored !== undefined) return stored === wanted ? stored : undefined;
    // The webhook has accepted the node's routes, so no copy with another ASN is left.
    return areOldCopiesGone || advertising.has(node) ? wanted : undefined;
  };
  return new Map(state.nodes.keys().map((node) => [hostOf(state, node), asnOf(node)]));
}

function specOf(asn: number, operator: 'In' | 'NotIn', hosts: readonly string[]): string {
  const matchExpressions = [
    { key: NO_NAT, operator: 'NotIn', values: ['false'] },
    ...(hosts.length === 0 ? [] : [{ key: HOSTNAME, operator, values: hosts.toSorted() }]),
  ];
  const router = { asn, neighbors: [{ interface: ABSENT_INTERFACE, asn }] };
  return canonicalJson({ nodeSelector: { matchExpressions }, bgp: { routers: [router] } });
}

/** The specs by name. Undefined = no ASN is known, so the sources stay as they are. */
export function sourceSpecs(state: State): ReadonlyMap<string, string> | undefined {
  const usual = usualAsn(state);
  if (usual === undefined) return undefined;
  const specs = specsFor(membersOf(state, usual, 'stay'), usual);
  const isStored = ([name, spec]: readonly [string, string]): boolean => {
    const observed = state.object(SOURCE, name);
    return observed !== undefined && haveSameSelectors({ spec }, observed);
  };
  // A node with a conflict keeps its copy until it would stand in the way of a write.
  return specs.entries().every(isStored)
    ? specs
    : specsFor(membersOf(state, usual, 'leave'), usual);
}

function specsFor(members: Members, usual: number): ReadonlyMap<string, string> {
  const others = [...members.keys().filter((host) => members.get(host) !== usual)];
  // This source names the nodes that it leaves out, so it takes a new node while Sluice is down.
  const specs = new Map([[noNatSourceName(usual), specOf(usual, 'NotIn', others)]]);
  for (const [asn, hosts] of Map.groupBy(others, (host) => members.get(host)))
    if (asn !== undefined) specs.set(noNatSourceName(asn), specOf(asn, 'In', hosts));
  return specs;
}

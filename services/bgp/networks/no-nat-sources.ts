/**
 * The FRRConfigurations from which OVN-Kubernetes makes the copies that keep NAT off a node. The
 * webhook of frr-k8s allows one local ASN on a node, across all namespaces. So each ASN has its own
 * source, and a node enters a source only when its copy of the last one is gone (ADR 86).
 */
import { HOSTNAME, type Labels, NO_NAT } from '../../../core/annotations.ts';
import type { ManagedObject } from '../../../core/events/bgp.ts';
import { canonicalJson, parseJson, property, same } from '../../../core/json.ts';
import { parseFrrSpec, readFrrSpec } from '../../../core/routing/frr-spec.ts';
import { NO_NAT_SOURCE_NAME, noNatSourceName } from '../../../core/routing/no-nat.ts';
import { hostOf } from '../../../core/routing/node-choice.ts';
import { decidedOn, isOurs } from '../../../core/routing/ownership.ts';
import { compile, type Selector } from '../../../core/selector.ts';
import { ownLabels } from '../state/object.ts';
import { configSpecProblem } from '../state/spec.ts';
import type { State } from '../state/state.ts';

const SOURCE = 'NoNatSource';
const FRR = 'FRRConfiguration';

/** The sources and their RouteAdvertisements have these. */
export const noNatLabels: Labels = { ...ownLabels, [NO_NAT]: 'true' };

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

/**
 * Whether the webhook accepts an object with this ASN on the node. If it does not, the node is
 * moved to the source of that ASN.
 */
export function requestAsn(state: State, node: string, asn: number): boolean {
  const observed = observedSources(state);
  if (observed.length === 0) return true;
  state.requestedAsns.getOrInsert(node, asn);
  const host = hostOf(state, node);
  const own = [...observed, ...comingSources(state)].filter((source) => source.has(host));
  return own.length > 0 ? own.every((source) => source.asn === asn) : areCopiesCurrent(state);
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
  const [foreign] = all.filter((one) => !isOurs(state, one)).flatMap(loadedOf);
  if (foreign !== undefined) return foreign.asn;
  if (config !== undefined && configSpecProblem(config) === undefined) return config.localASN;
  return all.flatMap(loadedOf)[0]?.asn;
}

/** By host, the ASN of its source. Undefined = it must be in no source for now. */
function membersOf(state: State, usual: number): ReadonlyMap<string, number | undefined> {
  const decided = state.objectsDecided
    .values()
    .filter(({ object, desired }) => object === FRR && desired === 'present');
  const asnsOf = asnLookup(state, [...decided, ...state.objectsOf(FRR)]);
  const coming = comingSources(state);
  const mayEnter = areCopiesCurrent(state);
  const asnOf = (node: string): number | undefined => {
    const current = coming.find((source) => source.has(hostOf(state, node)))?.asn;
    const [loaded, conflicting] = asnsOf(node);
    // With this node, the webhook would refuse the source of all other nodes, too.
    if (conflicting !== undefined) return current;
    // A move brings NAT for a moment, so a node stays where it is unless it needs another ASN.
    const wanted = loaded ?? state.requestedAsns.get(node) ?? current ?? usual;
    if (current === undefined) return mayEnter ? wanted : undefined;
    return current === wanted ? current : undefined;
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
  const members = membersOf(state, usual);
  const others = [...members.keys().filter((host) => members.get(host) !== usual)];
  // This source names the nodes that it leaves out, so it takes a new node while Sluice is down.
  const specs = new Map([[noNatSourceName(usual), specOf(usual, 'NotIn', others)]]);
  for (const [asn, hosts] of Map.groupBy(others, (host) => members.get(host)))
    if (asn !== undefined) specs.set(noNatSourceName(asn), specOf(asn, 'In', hosts));
  return specs;
}

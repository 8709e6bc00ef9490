/** Which egress IPs OVN-Kubernetes is asked to advertise, and from which nodes it can. */
import { familyOf } from '../../core/address.ts';
import { hasLabel, type Labels, PRIMARY_UDN } from '../../core/annotations.ts';
import type { ManagedObject } from '../../core/events/bgp.ts';
import { listOf, parseJson, property } from '../../core/json.ts';
import { labelSelectorOf } from '../../core/kube-object.ts';
import { type FrrNeighbor, parseFrrSpec } from '../../core/routing/frr-spec.ts';
import { vrfName } from '../../core/routing/sessions.ts';
import { compile, type Selector } from '../../core/selector.ts';
import type { State } from '../../services/bgp/state/state.ts';
import { LabelIndex } from '../../services/watcher/selection/by-label.ts';
import { isVrfOf } from './advertisements/vrf.ts';
import type { Snapshot } from '../snapshot.ts';
import { namespacesIn } from '../why/selections.ts';

/** A RouteAdvertisements with `EgressIP` among its advertisements. */
export interface EgressAdvertisements {
  readonly name: string;
  /** The namespaces whose primary network it selects. */
  readonly namespaces: LabelIndex;
  readonly nodes: Selector;
  /** The FRRConfigurations that it selects. */
  readonly sources: readonly {
    readonly nodes: Selector;
    readonly neighbors: readonly Neighbor[];
  }[];
  /** Why OVN-Kubernetes does not accept it, or ''. */
  readonly refusal: string;
}

export interface Neighbor extends Pick<FrrNeighbor, 'address' | 'peer'> {
  readonly vrf: string;
}

export type Source = Pick<ManagedObject, 'name' | 'labels' | 'spec'>;

export const asksForEgressIPs = (spec: unknown): boolean =>
  listOf(property(spec, 'advertisements')).includes('EgressIP');

export const selectorAt = (json: unknown, ...path: string[]): Selector =>
  compile(labelSelectorOf(property(json, ...path)));

export function egressAdvertisementsOf(snapshot: Snapshot): readonly EgressAdvertisements[] {
  const { bgp: state } = snapshot;
  const asking = state
    .objectsOf('RouteAdvertisements')
    .filter(({ spec, deleting }) => !deleting && asksForEgressIPs(parseJson(spec)));
  if (asking.length === 0 || !state.isServed('frrconfigurations')) return [];
  // Then frr-k8s may run in a namespace that Sluice does not watch.
  if (state.config === undefined && state.objectsOf('FRRConfiguration').length === 0) return [];
  const sources = sourcesOf(state);
  const namespaces = namespacesIn(snapshot);
  return asking.map(({ name, spec: text, conditions }) => {
    const spec = parseJson(text);
    const isServed = namespaceTest(state, spec);
    const isTarget = vrfTest(state, spec);
    const sourceSelector = selectorAt(spec, 'frrConfigurationSelector');
    const refused = conditions.find(
      ({ type, status }) => type === 'Accepted' && status === 'False',
    );
    return {
      name,
      namespaces: new LabelIndex(namespaces.filter(({ labels }) => isServed(labels))),
      nodes: selectorAt(spec, 'nodeSelector'),
      sources: sources
        .filter(({ labels }) => sourceSelector.matches(labels))
        .map((source) => ({
          nodes: selectorAt(parseJson(source.spec), 'nodeSelector'),
          neighbors: neighborsIn(source).filter(({ vrf }) => isTarget(vrf)),
        })),
      refusal: refused === undefined ? '' : refused.message || refused.reason,
    };
  });
}

/** The FRRConfigurations once bgp's decisions are written, and a rollout has put its label back. */
export function sourcesOf(state: State): readonly Source[] {
  const sources = new Map<string, Source>(
    state.objectsOf('FRRConfiguration').map((source) => [source.name, source]),
  );
  for (const { object, name, desired, labels, spec } of state.objectsDecided.values()) {
    if (object !== 'FRRConfiguration') continue;
    if (desired === 'absent') sources.delete(name);
    if (desired !== 'present') continue;
    const observed = sources.get(name)?.labels ?? {};
    // An adopted object keeps the label of bgp-cloud-connector.
    const written = Object.entries(labels).filter(([key, text]) => !hasLabel(observed, key, text));
    sources.set(name, { name, labels: { ...observed, ...Object.fromEntries(written) }, spec });
  }
  return [...sources.values()];
}

/** The networks that the spec of a RouteAdvertisements selects. */
export function networkSelectionOf(
  state: State,
  spec: unknown,
): { readonly networks: readonly ManagedObject[]; readonly hasDefault: boolean } {
  const entries = listOf(property(spec, 'networkSelectors'));
  const byType = Map.groupBy(entries, (entry) => property(entry, 'networkSelectionType'));
  const networkSelectors = (byType.get('ClusterUserDefinedNetworks') ?? []).map((entry) =>
    selectorAt(entry, 'clusterUserDefinedNetworkSelector', 'networkSelector'),
  );
  const networks = state
    .objectsOf('ClusterUserDefinedNetwork')
    .filter(({ labels }) => networkSelectors.some((selector) => selector.matches(labels)));
  return { networks, hasDefault: byType.has('DefaultNetwork') };
}

export const neighborsIn = (source: Source | undefined): readonly Neighbor[] =>
  parseFrrSpec(source?.spec ?? '').routers.flatMap(({ vrf, neighbors }) =>
    neighbors.map(({ address, peer }) => ({ vrf: vrfName(vrf), address, peer })),
  );

/** A neighbor on an interface gets both address families. */
export const takesFamilyOf = ({ address }: Neighbor, prefix: string): boolean =>
  address === '' || familyOf(address) === familyOf(prefix);

function vrfTest(state: State, spec: unknown): (vrf: string) => boolean {
  const { networks, hasDefault } = networkSelectionOf(state, spec);
  const names = [...networks.map(({ name }) => name), ...(hasDefault ? [''] : [])];
  return (vrf) => names.some((name) => isVrfOf(vrf, name, spec));
}

function namespaceTest(state: State, spec: unknown): (labels: Labels) => boolean {
  const { networks, hasDefault } = networkSelectionOf(state, spec);
  const namespaceSelectors = networks.map((network) =>
    selectorAt(parseJson(network.spec), 'namespaceSelector'),
  );
  return (labels) =>
    PRIMARY_UDN in labels
      ? namespaceSelectors.some((selector) => selector.matches(labels))
      : hasDefault;
}

/** The neighbors to which a node with these labels would advertise the address. */
export const neighborsFor = (
  advertisements: readonly EgressAdvertisements[],
  nodeLabels: Labels,
  address: string,
): readonly Neighbor[] =>
  advertisements
    .flatMap(({ nodes, sources }) => (nodes.matches(nodeLabels) ? sources : []))
    .flatMap(({ nodes, neighbors }) => (nodes.matches(nodeLabels) ? neighbors : []))
    .filter((neighbor) => takesFamilyOf(neighbor, address));

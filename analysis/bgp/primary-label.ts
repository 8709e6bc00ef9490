/**
 * Namespaces that a routed network selects, but that lack the label of a primary network. Their
 * pods stay on the default network, and OVN-Kubernetes reports the whole network as failed.
 */
import { CLUSTER_UDN, PRIMARY_UDN } from '../../core/annotations.ts';
import type { ManagedObject } from '../../core/events/bgp.ts';
import type { Namespace } from '../../core/events/selection.ts';
import { parseJson, property } from '../../core/json.ts';
import { labelSelectorOf } from '../../core/kube-object.ts';
import { compile } from '../../core/selector.ts';
import { type Advice, Instruction, shellWord } from '../../core/shell.ts';
import { cudnOf } from '../../services/bgp/networks/network-owners.ts';
import type { State } from '../../services/bgp/state/state.ts';
import { LabelIndex } from '../../services/watcher/selection/by-label.ts';
import type { Snapshot } from '../snapshot.ts';
import { namespacesIn } from '../why/selections.ts';
import { advertisedNetworks, isPrimary } from './routed/networks.ts';

export interface UnpreparedNamespace {
  readonly name: string;
  readonly network: string;
  /** Half a sentence that begins with a verb. */
  readonly remedy: Advice;
}

const creationOf = (name: string): string =>
  `create namespace ${name} with the label ${PRIMARY_UDN}, which cannot be added later`;

export const unpreparedNamespaces = (snapshot: Snapshot): readonly UnpreparedNamespace[] => [
  ...inOwnNetworks(snapshot.bgp),
  ...inOtherNetworks(snapshot),
];

/** The remedy, if such a namespace fails this network of a routing; else undefined. */
export function primaryLabelRemedy(state: State, network: string): Advice | undefined {
  const object = state.object('ClusterUserDefinedNetwork', cudnOf({ network }));
  const created = object?.conditions.find(({ type }) => type === 'NetworkCreated');
  if (created?.status !== 'False') return undefined;
  return inOwnNetworks(state).find((one) => one.network === network)?.remedy;
}

/** The names of the networks that routings create. */
const ownNetworks = ({ routings }: State): readonly string[] =>
  [...routings.values()]
    .filter(({ networkRef }) => networkRef === undefined)
    .map(({ network }) => network);

function inOwnNetworks(state: State): readonly UnpreparedNamespace[] {
  const networks = new Set(ownNetworks(state));
  return [...state.namespaces.values()]
    .filter(({ network, primary, deleting }) => !primary && !deleting && networks.has(network))
    .map(({ name, network }) => {
      const command = `kubectl label namespace ${shellWord(name)} ${CLUSTER_UDN}-`;
      const remedy = new Instruction(
        `${creationOf(name)}, or take it out of the network: `,
        command,
      );
      return { name, network, remedy };
    });
}

/** Hand-written networks, and those of `spec.networkRef`, may have any selector. */
function inOtherNetworks(snapshot: Snapshot): readonly UnpreparedNamespace[] {
  const own = new Set(ownNetworks(snapshot.bgp).map((network) => cudnOf({ network })));
  const networks = advertisedNetworks(snapshot)
    .filter(isPrimary)
    .flatMap(({ object }) => object ?? [])
    .filter(({ name, deleting }) => !own.has(name) && !deleting);
  const selectedBy = namespaceFinder(snapshot, false);
  return networks.flatMap((object) => {
    const { name: network } = object;
    const exclusion = `take it out of the namespaceSelector of ${network}`;
    return selectedBy(object).map(({ name }) => ({
      name,
      network,
      remedy: `${creationOf(name)}, or ${exclusion}`,
    }));
  });
}

/** Finds the namespaces that a network selects, of those with or without the primary label. */
export function namespaceFinder(
  snapshot: Snapshot,
  hasLabel: boolean = true,
): (network: ManagedObject) => readonly Pick<Namespace, 'name'>[] {
  let index: LabelIndex | undefined;
  return ({ spec }) => {
    index ??= new LabelIndex(
      namespacesIn(snapshot).filter(
        ({ labels }) => Object.hasOwn(labels, PRIMARY_UDN) === hasLabel,
      ),
    );
    const selector = labelSelectorOf(property(parseJson(spec), 'namespaceSelector'));
    const { matches } = compile(selector);
    return index.candidates(selector).filter(({ labels }) => matches(labels));
  };
}

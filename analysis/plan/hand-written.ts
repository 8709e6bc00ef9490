/** What a plan can tell about BGP that Sluice does not write, and where it cannot tell. */
import { familyOf } from '../../core/address.ts';
import { isManaged, LAST_APPLIED } from '../../core/annotations.ts';
import type { ManagedKind } from '../../core/events/bgp.ts';
import type { Fact } from '../../core/events/fact.ts';
import { canonicalJson, parseJson, property, same, textOf } from '../../core/json.ts';
import { textsOf } from '../../core/kube-object.ts';
import { liesIn } from '../../core/routing/networks.ts';
import { advertisedNetworks, type Network } from '../routed/networks.ts';
import { offersOf } from '../routed/offers.ts';
import { transportOf } from '../routed/transport.ts';
import type { Snapshot } from '../snapshot.ts';
import { kinds } from '../../core/kinds.ts';
import { selectorAt } from '../why/egress-advertisements.ts';

export const handWrittenKinds = [
  'RouteAdvertisements',
  'FRRConfiguration',
  'ClusterUserDefinedNetwork',
] as const;

/** The objects of a kind in the form of manifests, from the files or else from the log. */
const manifestsOf = (snapshot: Snapshot, kind: ManagedKind): readonly unknown[] =>
  snapshot.rawObjects(kinds[kind].plural) ??
  snapshot.bgp
    .objectsOf(kind)
    .map(({ name, labels, spec }) => ({ metadata: { name, labels }, spec: parseJson(spec) }));

/** Whether the manifest may change routes. One that the cluster has already does not. */
export function changesHandWritten(snapshot: Snapshot, given: string, manifest: unknown): boolean {
  const kind = handWrittenKinds.find((one) => one === given);
  if (kind === undefined) return false;
  const advertises = manifestsOf(snapshot, 'RouteAdvertisements').length > 0;
  if (kind === 'ClusterUserDefinedNetwork' && !advertises) return false;
  const contentOf = (object: unknown): string =>
    canonicalJson([
      property(object, 'metadata', 'name') ?? '',
      textsOf(property(object, 'metadata', 'labels')),
      property(object, 'spec') ?? {},
    ]);
  const wanted = contentOf(manifest);
  const namespace = property(manifest, 'metadata', 'namespace');
  return !manifestsOf(snapshot, kind).some((known) => {
    const own = property(known, 'metadata', 'namespace');
    if (own && namespace && own !== namespace) return false;
    // The server adds defaults to what was applied.
    const applied = parseJson(textOf(property(known, 'metadata', 'annotations', LAST_APPLIED)));
    return contentOf(known) === wanted || contentOf(applied) === wanted;
  });
}

/** The networks whose routing no running bgp predicts. */
const unpredicted = (snapshot: Snapshot): readonly Network[] =>
  advertisedNetworks(snapshot).filter(
    ({ advertisements }) => !snapshot.knows('components') || !advertisements.every(isManaged),
  );

/** Those of the lost nodes that are the last to advertise such a network in an address family. */
export function lastHandWrittenRouters(
  snapshot: Snapshot,
  lost: ReadonlySet<string>,
): readonly string[] {
  if (lost.size === 0) return [];
  return unpredicted(snapshot).flatMap((network) => {
    const isEvpn = transportOf(snapshot, network.object).transport === 'EVPN';
    const sent = (offersOf(snapshot, network) ?? []).filter(
      ({ isSent, prefix }) => isSent && (isEvpn || liesIn(network.cidrs, prefix)),
    );
    return [...Map.groupBy(sent, ({ prefix }) => familyOf(prefix)).values()]
      .filter((offers) => offers.every(({ node }) => lost.has(node)))
      .flatMap((offers) => offers.map(({ node }) => node));
  });
}

/** The changed nodes whose effect on the routes is unknown. */
export function unjudgedRouters(snapshot: Snapshot, facts: readonly Fact[]): readonly string[] {
  const networks = unpredicted(snapshot);
  const usesBgp =
    snapshot.bgp.config !== undefined || manifestsOf(snapshot, 'RouteAdvertisements').length > 0;
  const knowsKinds = handWrittenKinds.every((kind) => snapshot.knows(kinds[kind].plural));
  const lacksNetworks = usesBgp && networks.length === 0 && !knowsKinds;
  const isBlind =
    lacksNetworks || networks.some((network) => offersOf(snapshot, network) === undefined);
  if (!isBlind && networks.length === 0) return [];
  const selectors = manifestsOf(snapshot, 'FRRConfiguration').map((source) =>
    selectorAt(source, 'spec', 'nodeSelector'),
  );
  return facts.flatMap((fact) => {
    if (fact.kind === 'NodeDeleted') return isBlind ? fact.name : [];
    if (fact.kind !== 'NodeObserved') return [];
    const { name, labels } = fact.node;
    const old = snapshot.assigner.nodes.get(name)?.observed?.labels ?? labels;
    if (same(old, labels)) return [];
    return isBlind || selectors.some((one) => one.matches(old) !== one.matches(labels)) ? name : [];
  });
}

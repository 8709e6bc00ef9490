/** Which objects of BGP routing belong to Sluice, and what bgp has decided about them. */
import { ADVERTISED, isManaged, isOptedIn } from '../annotations.ts';
import { type Copy, isDrainedName } from '../copies.ts';
import type { ManagedKind, ManagedObject } from '../events/bgp.ts';
import { parseJson, property } from '../json.ts';
import { keyOf, type ObjectDecided, type RoutingFacts } from './facts.ts';
import { isFrrName } from './managed-object.ts';
import { exclusionOf, nodesOf, selectorOf, wholeZone } from './node-choice.ts';

/**
 * An object with our label is ours, so those of the original operator are taken over. Without the
 * label it is still ours if it had it before, or if we decided on this very object (rule B2).
 */
export function isOurs(facts: RoutingFacts, observed: ManagedObject): boolean {
  if (observed.object === 'ClusterUserDefinedNetwork' && isOptedIn(observed)) return false;
  if (isManaged(observed) || facts.owned.has(observed.uid)) return true;
  const decided = decidedOn(facts, observed.object, observed.name);
  return decided !== undefined && decided.desired !== 'unmanaged' && decided.uid === observed.uid;
}

/**
 * The objects of the zones, each for all its nodes, drained or not. An object with another name is
 * not ours, even with our label (rule B2).
 */
export function ownFrrConfigurations(facts: RoutingFacts): readonly ManagedObject[] {
  return facts
    .objectsOf('FRRConfiguration')
    .filter((observed) => isFrrName(observed.name) && isOurs(facts, observed))
    .filter(({ name }) => !isDrainedName(name))
    .map(forWholeZone);
}

export const forWholeZone = <T extends { readonly spec: string }>(object: T): T => ({
  ...object,
  spec: wholeZone(object.spec),
});

export const decidedOn = (
  facts: RoutingFacts,
  object: ManagedKind,
  name: string,
): ObjectDecided | undefined => facts.objectsDecided.get(keyOf(object, name));

/** The object of that name: either ours, or someone else's that is in the way. */
export function ownershipOf(
  facts: RoutingFacts,
  object: ManagedKind,
  name: string,
): { readonly ours: ManagedObject | undefined; readonly foreign: ManagedObject | undefined } {
  const observed = facts.object(object, name);
  if (observed === undefined) return { ours: undefined, foreign: undefined };
  return isOurs(facts, observed)
    ? { ours: observed, foreign: undefined }
    : { ours: undefined, foreign: observed };
}

export function isOrWasOurs(facts: RoutingFacts, name: string): boolean {
  const { ours, foreign } = ownershipOf(facts, 'RouteAdvertisements', name);
  const decided = decidedOn(facts, 'RouteAdvertisements', name)?.desired ?? 'unmanaged';
  if (foreign !== undefined) return false;
  return decided !== 'unmanaged' || name.startsWith('cudn-bgp-') || ours !== undefined;
}

export const foreignAdvertisements = (facts: RoutingFacts): readonly ManagedObject[] =>
  facts.objectsOf('RouteAdvertisements').filter((found) => !isOurs(facts, found));

/** The copies that our RouteAdvertisements have led to. */
export const ownCopies = (facts: RoutingFacts): readonly Copy[] =>
  [...facts.copies.all()].filter(({ advertisements }) => isOrWasOurs(facts, advertisements));

/** Whether OVN-Kubernetes deletes the copies of this object, because it lacks our label. */
export function isDeselected(facts: RoutingFacts, { labels }: ManagedObject): boolean {
  if (labels[ADVERTISED] === 'true') return false;
  // The RouteAdvertisements of the original operator needs no label.
  const needsLabel = ({ spec }: ManagedObject): boolean =>
    property(parseJson(spec), 'frrConfigurationSelector', 'matchLabels', ADVERTISED) === 'true';
  return facts
    .objectsOf('RouteAdvertisements')
    .some((one) => isOurs(facts, one) && needsLabel(one));
}

/** The hosts that the FRRConfiguration leaves out, or will leave out after a pending write. */
export function excludedHosts(facts: RoutingFacts, name: string): ReadonlySet<string> {
  const observed = facts.object('FRRConfiguration', name);
  const decided = decidedOn(facts, 'FRRConfiguration', name);
  return exclusionOf(observed?.spec ?? '').union(exclusionOf(decided?.spec ?? ''));
}

/** The nodes that one of our FRRConfigurations selects. */
export const configuredRouters = (facts: RoutingFacts): ReadonlySet<string> =>
  new Set(ownFrrConfigurations(facts).flatMap(({ spec }) => nodesOf(facts, selectorOf(spec))));

/** Which release of OVN-Kubernetes serves the RouteAdvertisements, as far as that matters. */
import type { ManagedObject } from '../events/bgp.ts';
import type { RoutingFacts } from './facts.ts';
import { conditionOf } from './networks.ts';
import { isOurs } from './ownership.ts';

const hasDegraded = (advertisements: ManagedObject): boolean =>
  conditionOf(advertisements, 'Degraded') !== undefined;

/**
 * From 1.5 on, each node is served on its own: its faults, its hostname and its NAT. Such a release
 * always writes the condition `Degraded`, and an older one drops it with its next write. Our own
 * objects decide if they have a status, so that a stale object of another client changes nothing.
 */
export function isPerNodeRelease(facts: RoutingFacts): boolean {
  const all = facts.objectsOf('RouteAdvertisements');
  const own = all.filter((one) => one.conditions.length > 0 && isOurs(facts, one));
  if (own.length > 0) return own.every(hasDegraded);
  return [...all, ...facts.noNatAdvertisements].some(hasDegraded);
}

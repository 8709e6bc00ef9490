/** The collections that must be listed, or known not to be served, before bgp decides anything. */
import type { ManagedKind } from '../../../core/events/bgp.ts';
import { crdOf, kinds } from '../../../core/kinds.ts';

/** As `KindObserved` names them. */
export const needed = [
  kinds.CUDNBgpConfig.plural,
  kinds.CUDNBgpRouting.plural,
  kinds.Network.plural,
  kinds.FRRConfiguration.plural,
  kinds.ClusterUserDefinedNetwork.plural,
  kinds.RouteAdvertisements.plural,
  kinds.Namespace.plural,
  'frrpods',
  kinds.BGPSessionState.plural,
] as const;

/** A sentence for conditions: the CRD may be installed later. */
export const notServed = (object: ManagedKind): string =>
  `this cluster does not serve ${crdOf(kinds[object])} yet`;

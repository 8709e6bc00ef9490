/** Follows each RouteAdvertisements to the neighbors, by the objects alone. */
import { contains, parseCidr } from '../core/address.ts';
import { BGP_MANAGER, MANAGED_BY, SUCCESSOR } from '../core/annotations.ts';
import { shapeOf } from '../core/routing/networks.ts';
import { acceptanceOf } from './bgp/advertisements/acceptance.ts';
import { copyingOf } from './bgp/advertisements/copying.ts';
import { egressIPGapOf, prefixOf, uncopiedIn } from './bgp/advertisements/egress-ips.ts';
import { FrrReports } from './bgp/advertisements/frr-reports.ts';
import type { Fault, Result } from './bgp/advertisements/link.ts';
import {
  type Advertisements,
  advertisementsIn,
  labelsOf,
  nameOf,
  type NodeCopy,
} from './bgp/advertisements/objects.ts';
import { isVrfOf, routeName } from './bgp/advertisements/vrf.ts';
import type { Snapshot } from './snapshot.ts';
import type { HostWarning } from './why/host-settings.ts';

export { describeDownSessions } from './bgp/advertisements/frr-reports.ts';

const failures = {
  accepted: 'is not accepted',
  copied: 'is not copied for each node',
  loaded: 'is not loaded by frr-k8s',
  established: 'lacks a BGP session',
} as const;

type LinkName = keyof typeof failures;
export type Link = Result & { readonly link: LinkName };
export type FaultyLink = Fault & Link;

export interface Chain {
  readonly name: string;
  /** Sluice or bgp-cloud-connector has written it. */
  readonly isManaged: boolean;
  /** The ClusterUserDefinedNetworks whose pods it advertises. */
  readonly networks: readonly string[];
  readonly spec: unknown;
  readonly copies: readonly NodeCopy[];
  /** Those after the first broken one are skipped. */
  readonly links: readonly Link[];
}

/** The listed objects never change, so all snapshots of them share the result. */
const cache = new WeakMap<object, readonly Chain[]>();

/** The log of an installation gives none. */
export function chainsOf(snapshot: Snapshot): readonly Chain[] {
  const objects = snapshot.rawObjects('routeadvertisements') ?? [];
  if (objects.length === 0) return [];
  const known = cache.get(objects);
  if (known !== undefined) return known;
  const reports = new FrrReports(snapshot);
  const all = advertisementsIn(snapshot);
  const uncopied = uncopiedIn(snapshot, all);
  const chains = all.map((advertisements) => {
    const { object, networks = [], copies, advertisesPods } = advertisements;
    return {
      name: nameOf(object),
      isManaged: [BGP_MANAGER, SUCCESSOR].includes(labelsOf(object)[MANAGED_BY] ?? ''),
      networks: advertisesPods ? networks.map(nameOf) : [],
      spec: object.spec,
      copies,
      links: linksOf(advertisements, reports, egressIPGapOf(snapshot, advertisements, uncopied)),
    };
  });
  cache.set(objects, chains);
  return chains;
}

function linksOf(
  advertisements: Advertisements,
  reports: FrrReports,
  egressIPGap: Result | undefined,
): readonly Link[] {
  const { copies } = advertisements;
  const links: Link[] = [];
  const follow = (link: LinkName, check: () => Result): void => {
    const isBroken = links.some(({ state }) => state === 'broken');
    links.push(isBroken ? { link, state: 'skipped', detail: '' } : { link, ...check() });
  };
  const noCopy: Result = { state: 'skipped', detail: 'no copy is known' };
  follow('accepted', () => acceptanceOf(advertisements));
  follow('copied', () => copyingOf(advertisements, egressIPGap));
  follow('loaded', () => (copies.length === 0 ? noCopy : reports.loadingOf(copies)));
  follow('established', () => (copies.length === 0 ? noCopy : reports.sessionsOf(copies)));
  return links;
}

export const faultsOf = ({ links }: Chain): readonly FaultyLink[] =>
  links.filter((link) => 'reason' in link);

export const faultText = ({ name }: Chain, { link, state, detail }: FaultyLink): string =>
  `routeadvertisements/${name} ${state === 'broken' ? failures[link] : 'has a warning'}: ${detail}`;

/** The broken links that leave an egress IP without its route. */
export function routeWarnings(
  snapshot: Snapshot,
  egressIP: string,
  address: string,
  node: string,
): readonly HostWarning[] {
  return chainsOf(snapshot).flatMap((chain) =>
    faultsOf(chain)
      .filter(({ lost = [] }) => lost.includes(prefixOf(address)))
      .map((fault) => ({
        node,
        reason: 'NotAdvertised',
        addresses: [address],
        egressIPs: [egressIP],
        message: faultText(chain, fault),
        advice: fault.remedy,
      })),
  );
}

/** Why no RouteAdvertisements works for a ClusterUserDefinedNetwork, or ''. */
export function outageOf(snapshot: Snapshot, name: string): string {
  const network = snapshot.bgp.object('ClusterUserDefinedNetwork', name);
  if (network === undefined) return '';
  const isOwn = (prefix: string): boolean => {
    const cidr = parseCidr(prefix);
    return shapeOf(network).cidrs.some((range) => cidr && contains(range, cidr.address));
  };
  const causes = chainsOf(snapshot)
    .filter(({ networks }) => networks.includes(name))
    .map((chain) => {
      const broken = faultsOf(chain).find(({ state }) => state === 'broken');
      if (broken === undefined) return '';
      const lost = broken.lostRoutes ?? broken.lost;
      const hasRoute = chain.copies
        .filter(({ vrf }) => isVrfOf(vrf, name, chain.spec))
        .flatMap(({ vrf, prefixes }) => prefixes.filter(isOwn).map((own) => routeName(own, vrf)))
        .some((route) => lost?.includes(route) === false);
      return hasRoute ? '' : faultText(chain, broken);
    });
  return causes.includes('') ? '' : (causes[0] ?? '');
}

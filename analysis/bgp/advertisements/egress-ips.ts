/** Whether the copies have the egress IPs that a RouteAdvertisements asks for. */
import { canonicalAddress, familyOf } from '../../../core/address.ts';
import { PRIMARY_UDN } from '../../../core/annotations.ts';
import { property, textOf } from '../../../core/json.ts';
import { assignedItems } from '../../../core/kube-object.ts';
import { list } from '../../../core/sentences.ts';
import { ROUTER_REMEDY } from '../../egress-routes.ts';
import type { Snapshot } from '../../snapshot.ts';
import { asksForEgressIPs } from '../egress-advertisements.ts';
import { type Result, unknownWithout } from './link.ts';
import { type Advertisements, labelsOf, matching } from './objects.ts';

export interface Uncopied {
  readonly address: string;
  readonly node: string;
  readonly namespaceSelector: unknown;
}

export const prefixOf = (address: string): string =>
  `${address}/${familyOf(address) === 4 ? 32 : 128}`;

/** The assigned addresses that no copy for their node has; undefined = unknown. */
export function uncopiedIn(
  snapshot: Snapshot,
  all: readonly Advertisements[],
): readonly Uncopied[] | undefined {
  const copies = all.flatMap((advertisements) => advertisements.copies);
  const copied = new Set(
    copies.flatMap(({ node, prefixes }) => prefixes.map((prefix) => `${node} ${prefix}`)),
  );
  return snapshot.rawObjects('egressips')?.flatMap((egressIP) =>
    assignedItems(egressIP).flatMap((item) => {
      const address = canonicalAddress(textOf(property(item, 'egressIP')));
      const node = textOf(property(item, 'node'));
      if (node === '' || copied.has(`${node} ${prefixOf(address)}`)) return [];
      return { address, node, namespaceSelector: property(egressIP.spec, 'namespaceSelector') };
    }),
  );
}

/** An address needs a route if its EgressIP selects a namespace of an advertised network. */
export function egressIPGapOf(
  snapshot: Snapshot,
  advertisements: Advertisements,
  all: readonly Uncopied[] | undefined,
): Result | undefined {
  const { object, networks, selectsDefaultNetwork } = advertisements;
  const nodes = new Set(advertisements.nodes.map(({ metadata }) => metadata.name));
  const uncopied = all?.filter(({ node }) => nodes.has(node));
  if (!asksForEgressIPs(object.spec) || uncopied?.length === 0) return undefined;
  if (uncopied === undefined) return unknownWithout('egressips');
  const namespaces = snapshot.rawObjects('namespaces');
  if (namespaces === undefined) return undecided(uncopied, 'namespaces');
  const inNetworks = new Set(
    networks?.flatMap(({ spec }) => matching(namespaces, property(spec, 'namespaceSelector'))),
  );
  const served = namespaces.filter((namespace) =>
    PRIMARY_UDN in labelsOf(namespace) ? inNetworks.has(namespace) : selectsDefaultNetwork,
  );
  const missing = uncopied.filter(
    ({ namespaceSelector }) => matching(served, namespaceSelector).length > 0,
  );
  if (missing.length === 0)
    return networks === undefined ? undecided(uncopied, 'networks') : undefined;
  return {
    state: 'broken',
    reason: 'NotAdvertised',
    detail: missingText(missing),
    remedy: `${ROUTER_REMEDY}; then check ovnkube-control-plane`,
    nodes: [...new Set(missing.map(({ node }) => node))],
    lost: missing.map(({ address }) => prefixOf(address)),
  };
}

const missingText = (missing: readonly Uncopied[]): string =>
  `no copy has ${list(missing.map(({ address, node }) => `${address} on ${node}`))}`;

const undecided = (uncopied: readonly Uncopied[], lacking: string): Result => ({
  state: 'unknown',
  detail: `${missingText(uncopied)}; only the ${lacking} show whether one should`,
});

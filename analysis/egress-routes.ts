/** The BGP routes of egress IPs: each is a host route from the node that has the address. */
import { canonicalAddress, familyOf } from '../core/address.ts';
import type { SessionLookup } from '../core/routing/sessions.ts';
import { list } from '../core/sentences.ts';
import { knownRemedy } from './bgp/advertisements/acceptance.ts';
import { sessionsIn } from './bgp/routed/sessions.ts';
import type { Snapshot } from './snapshot.ts';
import {
  type EgressAdvertisements,
  egressAdvertisementsOf,
  type Neighbor,
  neighborsFor,
} from './bgp/egress-advertisements.ts';
import { selectedBy } from './why/selections.ts';

/** The route that an assigned address should have. */
export interface EgressRoute {
  readonly egressIP: string;
  readonly address: string;
  readonly prefix: string;
  readonly node: string;
  /** The names of the RouteAdvertisements that ask for it. */
  readonly advertisements: readonly string[];
  /** This is empty if the node is no router for the address. */
  readonly neighbors: readonly string[];
  /** This is absent if a copy has the prefix, and the node has a session. */
  readonly missing?: Missing;
}

interface Missing {
  readonly because: string;
  readonly remedy: string;
  /** Each RouteAdvertisements leaves the node out, which may be on purpose. */
  readonly isLeftOut?: true;
}

export const ROUTER_REMEDY: string =
  'make each egress node a router, with a neighbor of each address family';

export const noRouterText = ({ node, address, advertisements }: EgressRoute): string =>
  `${node} is no IPv${familyOf(address)} router of RouteAdvertisements ${list(advertisements)}`;

export function egressRoutesOf(
  snapshot: Snapshot,
  names: Iterable<string> = snapshot.assigner.egressIPs.keys(),
): readonly EgressRoute[] {
  const all = egressAdvertisementsOf(snapshot);
  if (all.length === 0) return [];
  const { assigner } = snapshot;
  const evidence = new Evidence(snapshot);
  return [...names].flatMap((egressIP) => {
    const observed = assigner.egressIPs.get(egressIP)?.observed;
    if (observed === undefined) return [];
    const asking = all.filter(({ namespaces }) => selectedBy(observed, namespaces)?.length);
    if (asking.length === 0) return [];
    const advertisements = asking.map(({ name }) => name);
    const assigned = observed.items.filter(({ node }) => node !== '');
    return assigned.map(({ egressIP: text, node }) => {
      const address = canonicalAddress(text);
      const prefix = `${address}/${familyOf(address) === 4 ? 32 : 128}`;
      const labels = assigner.nodes.get(node)?.labels ?? {};
      const peers = neighborsFor(asking, labels, address);
      const neighbors = [...new Set(peers.map((neighbor) => neighbor.address))];
      const route = { egressIP, address, prefix, node, advertisements, neighbors };
      if (!asking.some(({ nodes }) => nodes.matches(labels)))
        return { ...route, missing: { ...whyNotCopied(route, asking), isLeftOut: true as const } };
      const missing = evidence.isCopied(route)
        ? evidence.withoutSession(route, peers)
        : whyNotCopied(route, asking);
      return { ...route, ...(missing && { missing }) };
    });
  });
}

function whyNotCopied(route: EgressRoute, asking: readonly EgressAdvertisements[]): Missing {
  if (route.neighbors.length === 0) return { because: noRouterText(route), remedy: ROUTER_REMEDY };
  const refused = asking.find(({ refusal }) => refusal !== '');
  if (refused !== undefined)
    return {
      because: `RouteAdvertisements ${refused.name} is not accepted: ${refused.refusal}`,
      remedy: knownRemedy(refused.refusal) ?? `correct that${familyHint(refused.refusal)}`,
    };
  return {
    because: `no FRRConfiguration that OVN-Kubernetes has generated for ${route.node} has it`,
    remedy: 'wait for a move or an edit of the sessions to end; then check ovnkube-control-plane',
  };
}

/** OVN-Kubernetes reports a missing neighbor as a missing VRF. */
const familyHint = (refusal: string): string =>
  refusal.includes('VRF') ? '; one address without a neighbor of its family stops all others' : '';

/** What the copies and the reports of frr-k8s show. */
class Evidence {
  /** The keys are `NODE ADDRESS`, or `NODE` where the prefixes are unknown. */
  readonly #copied = new Set<string>();
  readonly #sessions: SessionLookup;

  constructor(snapshot: Snapshot) {
    this.#sessions = sessionsIn(snapshot);
    for (const { node, prefixes } of snapshot.bgp.copies.all()) {
      if (prefixes === undefined) this.#copied.add(node);
      for (const prefix of prefixes ?? []) {
        const host = /^(.+)\/(32|128)$/.exec(prefix)?.[1];
        if (host !== undefined) this.#copied.add(`${node} ${canonicalAddress(host)}`);
      }
    }
  }

  isCopied({ node, address }: EgressRoute): boolean {
    return this.#copied.has(`${node} ${address}`) || this.#copied.has(node);
  }

  withoutSession(route: EgressRoute, peers: readonly Neighbor[]): Missing | undefined {
    const { node, neighbors } = route;
    if (neighbors.length === 0) return { because: noRouterText(route), remedy: ROUTER_REMEDY };
    if (peers.some(({ vrf, peer }) => this.#sessions.get(node, vrf, peer).mayCarry))
      return undefined;
    if (!this.#sessions.running.has(node))
      return {
        because: `${node} is down, or its FRR is not ready`,
        remedy: `repair the pod of frr-k8s there, or drain ${node}`,
      };
    const names = new Set(peers.map(({ peer }) => peer));
    return {
      because: `frr-k8s reports no session of ${node} with ${list([...names])}`,
      remedy: `allow two minutes for a report; then repair the session, or drain ${node}`,
    };
  }
}

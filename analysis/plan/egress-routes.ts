/** The egress IPs that a change or a drain would leave without their BGP route. */
import { list } from '../../core/sentences.ts';
import { type EgressRoute, egressRoutesOf, noRouterText, ROUTER_REMEDY } from '../egress-routes.ts';
import { NOT_ADVERTISED } from '../problems/egress-routes.ts';
import type { Problem } from '../problems/problem.ts';
import type { Snapshot } from '../snapshot.ts';
import { egressAdvertisementsOf, neighborsFor } from '../bgp/egress-advertisements.ts';

/** It is only a warning for an address that has no route today. */
export function lostRoutes(
  before: readonly EgressRoute[],
  after: readonly EgressRoute[],
): readonly Problem[] {
  const earlier = new Map(before.map((route) => [route.address, route]));
  return after.flatMap((route): readonly Problem[] => {
    const { egressIP, address, node, neighbors } = route;
    const old = earlier.get(address);
    const hadRouter = old !== undefined && old.neighbors.length > 0;
    if (neighbors.length > 0 || (!hadRouter && old?.node === node)) return [];
    return [
      {
        kind: { ...NOT_ADVERTISED, severity: hadRouter ? 'problem' : 'warning' },
        object: `egressip/${egressIP}`,
        address,
        cause: `${address} of ${egressIP} would have no BGP route: ${noRouterText(route)}`,
        remedy: ROUTER_REMEDY,
      },
    ];
  });
}

/** No other router can stand in for a host route while the sessions of its node restart. */
export function interruptedRoutes(
  routes: readonly EgressRoute[],
  restarting: ReadonlySet<string>,
): readonly Problem[] {
  return routes
    .filter(({ node, missing }) => missing === undefined && restarting.has(node))
    .map(({ egressIP, address, node }) => ({
      kind: { ...NOT_ADVERTISED, reason: 'RouteInterrupted' },
      object: `egressip/${egressIP}`,
      address,
      cause:
        `${address} of ${egressIP} would have no BGP route ` +
        `while the sessions of ${node} restart, usually for under a minute`,
      remedy: 'apply it at a time when traffic may be interrupted',
    }));
}

/** The objects do not tell which node will be chosen, so each candidate counts. */
export function drainRisks(snapshot: Snapshot, drained: readonly string[]): readonly string[] {
  const { nodes, egressIPs } = snapshot.assigner;
  const all = egressAdvertisementsOf(snapshot);
  const staying = [...nodes.values()].filter(
    ({ name, ready, draining }) => ready && !draining && !drained.includes(name),
  );
  const leaving = egressRoutesOf(snapshot).filter(({ node }) => drained.includes(node));
  return leaving.flatMap(({ egressIP, address, advertisements }) => {
    const { group, requested, observed } = egressIPs.get(egressIP) ?? {};
    const parsed = requested?.get(address);
    const asking = all.filter(({ name }) => advertisements.includes(name));
    const risky = staying
      .filter((node) => parsed && group?.selector.matches(node.labels) && node.networkOf(parsed))
      .filter(({ name }) => !observed?.items.some(({ node }) => node === name))
      .filter(({ labels }) => neighborsFor(asking, labels, address).length === 0)
      .map(({ name }) => name);
    if (risky.length === 0) return [];
    const risk = 'loses its BGP route if it moves to a node that is no router';
    return `${address} of ${egressIP} ${risk}: ${list(risky.toSorted())}`;
  });
}

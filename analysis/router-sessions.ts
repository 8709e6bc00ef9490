/** Whether a router has the BGP sessions that it can have, as a patch night asks after a reboot. */
import { isFrrName } from '../core/routing/managed-object.ts';
import { list } from '../core/sentences.ts';
import { sessionsIn } from './bgp/routed/sessions.ts';
import type { Snapshot } from './snapshot.ts';

interface RouterSession {
  readonly node: string;
  readonly neighbor: string;
  readonly state: string;
}

/**
 * Tells whether a missing session is the fault of the neighbor: the node has another one, and this
 * neighbor is reported down by a second router and up by none.
 */
export function downForAll(
  sessions: readonly RouterSession[],
): (node: string, neighbor: string) => boolean {
  const established = sessions.filter(({ state }) => state === 'established');
  const connected = new Set(established.map(({ node }) => node));
  const working = new Set(established.map(({ neighbor }) => neighbor));
  const down = sessions.filter(({ state }) => state === 'down');
  const downAt = Map.groupBy(down, ({ neighbor }) => neighbor);
  return (node, neighbor) =>
    connected.has(node) &&
    !working.has(neighbor) &&
    downAt.get(neighbor)?.some((other) => other.node !== node) === true;
}

export interface HandWrittenRouter {
  readonly sessions: readonly RouterSession[];
  /** What it lacks to carry its routes: half a sentence, or ''. */
  readonly problem: string;
}

/**
 * Those of the nodes for which OVN-Kubernetes has copied an FRRConfiguration that Sluice did not
 * write. No config names their neighbors, so their sessions are those that frr-k8s reports.
 */
export function handWrittenRouters(
  snapshot: Snapshot,
  nodes: readonly string[],
): ReadonlyMap<string, HandWrittenRouter> {
  const { bgp: state } = snapshot;
  const copies = [...state.copies.all()].filter(({ source }) => !isFrrName(source));
  const routers = new Set(copies.map(({ node }) => node)).intersection(new Set(nodes));
  if (routers.size === 0) return new Map();
  const lookup = sessionsIn(snapshot);
  const all = [...state.sessions.values()]
    .filter((report) => !state.reports.isOwn(report))
    .map(({ node, vrf, peer }) => ({
      node,
      neighbor: peer,
      state: lookup.get(node, vrf, peer).state,
    }));
  const byNode = Map.groupBy(all, ({ node }) => node);
  const isExcused = downForAll(all);
  const problemOf = (node: string, sessions: readonly RouterSession[]): string => {
    if (!lookup.running.has(node)) return 'has no ready pod of frr-k8s';
    if (lookup.areReported && sessions.length === 0) return 'has not reported a BGP session';
    const missing = sessions
      .filter((one) => one.state !== 'established' && !isExcused(node, one.neighbor))
      .map(({ neighbor }) => neighbor);
    return missing.length === 0 ? '' : `has no BGP session with ${list(missing)}`;
  };
  return new Map(
    routers.values().map((node) => {
      const sessions = byNode.get(node) ?? [];
      return [node, { sessions, problem: problemOf(node, sessions) }];
    }),
  );
}

/** Whether a router has the BGP sessions that it can have, as a patch night asks after a reboot. */
import { parseFrrSpec } from '../core/routing/frr-spec.ts';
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

/** Returns those of the nodes that advertise through an FRRConfiguration that is not Sluice's. */
export function handWrittenRouters(
  snapshot: Snapshot,
  nodes: readonly string[],
): ReadonlyMap<string, HandWrittenRouter> {
  const { bgp: state } = snapshot;
  const copies = [...state.copies.all()].filter(({ source }) => !isFrrName(source));
  const copiesOf = Map.groupBy(copies, ({ node }) => node);
  const asked = nodes.filter((node) => copiesOf.has(node));
  if (asked.length === 0) return new Map();
  const lookup = sessionsIn(snapshot);
  const sessionsOf = (node: string): readonly RouterSession[] => {
    const sources = new Set(copiesOf.get(node)?.map(({ source }) => source));
    const routers = [...sources]
      .flatMap((name) => state.object('FRRConfiguration', name) ?? [])
      .flatMap(({ spec }) => parseFrrSpec(spec).routers);
    return routers.flatMap(({ vrf, neighbors }) =>
      neighbors.map(({ peer }) => ({
        node,
        neighbor: peer,
        state: lookup.get(node, vrf, peer).state,
      })),
    );
  };
  const isExcused = downForAll([...copiesOf.keys()].flatMap(sessionsOf));
  const problemOf = (node: string, sessions: readonly RouterSession[]): string => {
    if (!lookup.running.has(node)) return 'has no ready pod of frr-k8s';
    if (sessions.length === 0) return 'has no BGP neighbor that Sluice can read';
    const missing = sessions
      .filter(({ state }) => state !== 'established' && state !== 'unknown')
      .filter(({ neighbor }) => !isExcused(node, neighbor))
      .map(({ neighbor }) => neighbor);
    return missing.length === 0 ? '' : `has no BGP session with ${list(missing)}`;
  };
  return new Map(
    asked.map((node) => {
      const sessions = sessionsOf(node);
      return [node, { sessions, problem: problemOf(node, sessions) }];
    }),
  );
}

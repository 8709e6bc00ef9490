/** A router without sessions has no learned routes, so its pods depend on its default gateway. */
import type { RoutingFacts } from '../../../core/routing/facts.ts';
import { hostOf } from '../../../core/routing/node-choice.ts';
import { reportedPaths } from '../../../core/routing/paths.ts';
import { hostsInTurn } from '../../../core/routing/turn-labels.ts';

export const LAYER2_LOSS: string = 'lose the clients that only BGP reaches';
export const GATEWAY_REMEDY: string = 'give the routers a default gateway that reaches all clients';

/** The routers that are in their turn and have no session. */
export function interruptedRouters(facts: RoutingFacts): readonly string[] {
  const inTurn = hostsInTurn(facts);
  if (inTurn.size === 0) return [];
  const connected = new Set(reportedPaths(facts).map(({ node }) => node));
  return [...facts.nodes.keys()]
    .filter((node) => inTurn.has(hostOf(facts, node)) && !connected.has(node))
    .toSorted();
}

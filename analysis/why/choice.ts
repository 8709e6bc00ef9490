/** Why an address is on its node and not on another one that could host it now. */
import type { Address } from '../../core/address.ts';
import { type Candidate, candidateOf } from '../../services/assigner/placement/candidates.ts';
import type { EgressIPState, NodeState } from '../../services/assigner/state/entities.ts';

export interface Choice {
  readonly node: string;
  /** How many other nodes could host it. */
  readonly others: number;
  /** How many of them come last because of a cordon; absent = none. */
  readonly cordoned?: number;
  /**
   * `stays`: another node would be better by now, but an address does not move while its node
   * works.
   */
  readonly reason: 'only' | 'network' | 'preferred' | 'uncordoned' | 'fewest' | 'stays';
}

/** `others` are the other nodes that may host it. */
export function choiceOf(
  egressIP: EgressIPState,
  address: Address,
  node: NodeState,
  others: readonly NodeState[],
): Choice {
  const candidate = (one: NodeState): Candidate =>
    candidateOf(egressIP, one, one.networkOf(address)?.kind ?? 'ovn');
  const own = candidate(node);
  const rivals = others.map(candidate).filter(({ penalty }) => penalty <= own.penalty);
  const cordoned = node.cordoned ? 0 : others.filter((one) => one.cordoned).length;
  const common = { node: node.name, others: others.length, ...(cordoned > 0 && { cordoned }) };
  if (others.length === 0) return { ...common, reason: 'only' };
  if (cordoned === others.length) return { ...common, reason: 'uncordoned' };
  if (rivals.length === 0)
    return { ...common, reason: own.network === 'secondary' ? 'network' : 'preferred' };
  // Without this address, it would have one less.
  const isBest = rivals.every(
    ({ node: { load }, penalty }) => penalty === own.penalty && load >= node.load - 1,
  );
  return { ...common, reason: isBest ? 'fewest' : 'stays' };
}

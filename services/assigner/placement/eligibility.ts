/**
 * Whether a node may host an address of an EgressIP: one rule for choosing, keeping, explaining.
 */
import type { Address } from '../../../core/address.ts';
import { inCooldown } from '../state/cloud.ts';
import type { EgressIPState, NodeState } from '../state/entities.ts';
import type { State } from '../state/state.ts';
import { conditionTexts, type NodeCondition } from './node-condition.ts';

export type Eligibility =
  | 'may host'
  | 'invalid selector'
  | 'does not match'
  | 'no network'
  | Exclude<NodeCondition, 'available'>;

/** Selector ∧ infrastructure-ready ∧ ready ∧ reachable ∧ network (rule E8). */
export function eligibilityOf(
  egressIP: EgressIPState,
  address: Address,
  node: NodeState,
): Eligibility {
  const { condition } = node;
  if (condition === 'gone' || condition === 'excluded') return condition;
  if (egressIP.group?.selector.problem !== undefined) return 'invalid selector';
  if (egressIP.group?.selector.matches(node.labels) !== true) return 'does not match';
  if (condition !== 'available' && !isUndecided(condition)) return condition;
  if (node.networkOf(address) === undefined) return 'no network';
  return condition === 'available' ? 'may host' : condition;
}

/** The next probe decides: until then the node keeps its addresses, and gets no new ones. */
const isUndecided = (eligibility: Eligibility): boolean =>
  eligibility === 'not probed yet' || eligibility === 'not answering';

/**
 * With an invalid selector, an address even stays on a node that is down. It would get no other,
 * and so it works again when that node returns (rule E7).
 */
export function mayStay(eligibility: Eligibility): boolean {
  return (
    eligibility === 'may host' || eligibility === 'invalid selector' || isUndecided(eligibility)
  );
}

/** A sentence if Sluice leaves addresses where they are because of an invalid selector. */
export function describeInvalidSelector(state: State, egressIP: EgressIPState): readonly string[] {
  const problem = egressIP.group?.selector.problem;
  if (problem === undefined || egressIP.assignments.size === 0 || state.roles.chooses !== 'sluice')
    return [];
  return [
    `the egressNodeSelector is invalid: ${problem}; its addresses stay, and do not fail over`,
  ];
}

/**
 * Whether an eligible node may be chosen now. Not if it failed for the address in the cloud a short
 * time ago. A draining node only takes addresses that have no node to return to.
 */
export function mayChoose(
  state: State,
  egressIP: EgressIPState,
  address: Address,
  node: NodeState,
): boolean {
  if (node.draining && egressIP.evictions.get(address.text)?.mayReturn === true) return false;
  return egressIP.cooldowns.length === 0 || !inCooldown(state, egressIP, address.text, node.name);
}

/** What follows the name of the node: `is not ready` in a sentence, `not ready` in a table. */
export function explainEligibility(
  eligibility: Eligibility,
  node: NodeState,
  egressIP: EgressIPState,
  address: string,
  form: 'predicate' | 'verdict',
): string {
  switch (eligibility) {
    case 'may host':
      return 'may host it';
    case 'invalid selector':
      return 'gets no address while the selector is invalid';
    case 'does not match':
      return `does not match ${egressIP.group?.selector.description ?? ''}`;
    case 'not infrastructure-ready':
      return explainInfrastructure(node);
    case 'unreachable':
    case 'not answering':
      return `${conditionTexts[eligibility][form]} (${node.reachableBecause})`;
    case 'no network':
      return `has no network that contains ${address}`;
    default:
      return conditionTexts[eligibility][form];
  }
}

/** Which annotation is missing or invalid; follows the name of the node. */
export function explainInfrastructure(node: NodeState): string {
  return node.missingAnnotation === ''
    ? `has an invalid annotation: ${node.infrastructureProblem}`
    : `has no annotation ${node.missingAnnotation} yet`;
}

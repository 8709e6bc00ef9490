/** The condition of a node as a host of egress IPs, whatever the address (rules E3, E5 and E8). */
import { failureOf, type NodeCondition, type NodeHealth } from '../../../core/node-conditions.ts';

export type { NodeCondition };

interface ObservedNode extends NodeHealth {
  readonly exists: boolean;
  /** It matches `--no-hostsubnet-nodes`. */
  readonly excluded: boolean;
  /** Undefined while an annotation is missing or invalid. */
  readonly infrastructure: object | undefined;
  /** It is reachable, but its last probe failed. */
  readonly suspect: boolean;
}

export function conditionOf(node: ObservedNode): NodeCondition {
  if (!node.exists) return 'gone';
  if (node.excluded) return 'excluded';
  if (node.infrastructure === undefined) return 'not infrastructure-ready';
  const failure = failureOf(node);
  if (failure !== undefined) return failure;
  if (node.reachable === undefined) return 'not probed yet';
  return node.suspect ? 'not answering' : 'available';
}

/** Follows the name of a node whose verdict is overdue. */
export const AWAITS_CONTROL_PLANE: string =
  'is silent, and its failover waits until the API server answers the watcher';

/** A condition for people. */
interface ConditionText {
  /** Follows the name of a node. */
  readonly predicate: string;
  /** Follows `3 nodes`. */
  readonly plural: string;
  /** Stands beside the name of a node in a table. */
  readonly verdict: string;
  /** Follows a number alone. */
  readonly adjective: string;
}

const being = (adjective: string): ConditionText => ({
  predicate: `is ${adjective}`,
  plural: `are ${adjective}`,
  verdict: adjective,
  adjective,
});

export const conditionTexts: Readonly<Record<NodeCondition, ConditionText>> = {
  gone: being('gone'),
  excluded: {
    predicate: 'is a no-hostsubnet node',
    plural: 'are no-hostsubnet nodes',
    verdict: 'a no-hostsubnet node',
    adjective: 'no-hostsubnet',
  },
  'not infrastructure-ready': {
    predicate: 'has no valid OVN annotations',
    plural: 'have no valid OVN annotations',
    verdict: 'has no valid OVN annotations',
    adjective: 'without OVN annotations',
  },
  'not ready': being('not ready'),
  unreachable: being('unreachable'),
  'not probed yet': being('not probed yet'),
  'not answering': {
    predicate: 'did not answer its last probe',
    plural: 'did not answer their last probe',
    verdict: 'did not answer its last probe',
    adjective: 'not answering',
  },
  available: being('available'),
};

/**
 * Assist: a built-in controller obeys `egressNodeSelector` or ignores it. Where the CRD does not
 * show which, a label is removed only if that is safe under both readings (ADR 51).
 */
import { hasAvoidLine, requiresEgressLabel } from '../../../core/avoid.ts';
import type { Reading } from '../../../core/events/decision.ts';
import type { EgressIP } from '../../../core/events/fact.ts';
import {
  compile,
  defaultSelector,
  isDefaultSelector,
  type Selector,
} from '../../../core/selector.ts';
import type { EgressIPState, NodeState, OwnSelector } from '../state/entities.ts';
import type { State } from '../state/state.ts';
import { isEgressNode } from './label-state.ts';

export function ownSelectorOf({ nodeSelector, selectorSource }: EgressIP): OwnSelector | undefined {
  if (nodeSelector === undefined || selectorSource !== undefined) return undefined;
  if (isDefaultSelector(nodeSelector)) return undefined;
  return {
    field: nodeSelector,
    selector: compile(nodeSelector),
    requiresLabel: requiresEgressLabel(nodeSelector),
    hasLine: hasAvoidLine(nodeSelector),
  };
}

/** The nodes that the EgressIP may use under every reading that is still possible. */
export function certainSelector(
  { reading }: Pick<State, 'reading'>,
  { own }: Pick<EgressIPState, 'own'>,
): Selector {
  if (own === undefined || reading === 'ignored') return compile(undefined);
  if (reading === 'obeyed' || own.requiresLabel) return own.selector;
  const matchExpressions = [...own.field.matchExpressions, ...defaultSelector.matchExpressions];
  return compile({ ...own.field, matchExpressions });
}

export const readingsOf = ({ reading }: State): readonly Reading[] =>
  reading === undefined ? ['ignored', 'obeyed'] : [reading];

/** Whether the EgressIP may use the node, but not while Sluice withholds it. */
export function usesLabelOf(reading: Reading, { own }: EgressIPState, node: NodeState): boolean {
  if (own === undefined || reading === 'ignored') return isEgressNode(node);
  return (own.requiresLabel || own.hasLine) && own.selector.matches(node.labels);
}

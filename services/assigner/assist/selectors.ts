/**
 * Assist: a built-in controller obeys `egressNodeSelector` or ignores it, and only its assignments
 * show which (ADR 51).
 */
import { EGRESS_ASSIGNABLE } from '../../../core/annotations.ts';
import type { Reading } from '../../../core/events/decision.ts';
import type { EgressIP } from '../../../core/events/fact.ts';
import {
  compile,
  defaultSelector,
  isDefaultSelector,
  type Selector,
} from '../../../core/selector.ts';
import { BUILT_IN } from '../../../core/sentences.ts';
import type { EgressIPState, NodeState, OwnSelector } from '../state/entities.ts';
import type { State } from '../state/state.ts';
import { hasLabel } from './label-state.ts';

/** After a change, the controller gets this long to move an address that it would not leave. */
const EVIDENCE_MS = 10_000;

export function ownSelectorOf({ nodeSelector, selectorSource }: EgressIP): OwnSelector | undefined {
  if (nodeSelector === undefined || selectorSource !== undefined) return undefined;
  if (isDefaultSelector(nodeSelector)) return undefined;
  const requiresLabel =
    Object.hasOwn(nodeSelector.matchLabels, EGRESS_ASSIGNABLE) ||
    nodeSelector.matchExpressions.some(
      ({ key, operator }) => key === EGRESS_ASSIGNABLE && ['Exists', 'In'].includes(operator),
    );
  return { field: nodeSelector, selector: compile(nodeSelector), requiresLabel };
}

/** The nodes that the EgressIP may use under every reading that is still possible. */
export function certainSelector({ reading }: State, { own }: EgressIPState): Selector {
  if (own === undefined || reading === 'ignored') return compile(undefined);
  if (reading === 'obeyed' || own.requiresLabel) return own.selector;
  const matchExpressions = [...own.field.matchExpressions, ...defaultSelector.matchExpressions];
  return compile({ ...own.field, matchExpressions });
}

export const readingsOf = ({ reading }: State): readonly Reading[] =>
  reading === undefined ? ['ignored', 'obeyed'] : [reading];

/** Whether the EgressIP may use the node while it has the label, and only then. */
export function usesLabelOf(reading: Reading, { own }: EgressIPState, node: NodeState): boolean {
  if (own === undefined || reading === 'ignored') return true;
  return own.requiresLabel && own.selector.matches(node.labels);
}

/** What the nodes of its addresses show, once they have been there for long enough. */
export function weighEvidence(state: State, egressIP: EgressIPState): void {
  const { own, observed, observedMs, assignments, invalid, decided } = egressIP;
  let evidence: Reading | undefined;
  if (own !== undefined && observed !== undefined && invalid.length === 0)
    for (const [address, { node: name }] of assignments) {
      const node = state.node(name);
      const shown = shownBy(own.selector, node);
      if (shown === undefined) continue;
      const dueMs = Math.max(observedMs, node.label.changedMs) + EVIDENCE_MS;
      if (shown === decided?.selector || dueMs <= state.nowMs) evidence = shown;
      else state.setTimer(dueMs, address);
    }
  setEvidence(state, egressIP, evidence);
}

/** Only one of the two controllers leaves an address on such a node. */
function shownBy(selector: Selector, node: NodeState): Reading | undefined {
  if (node.observed === undefined) return undefined;
  const matches = selector.matches(node.observed.labels);
  if (matches === hasLabel(node)) return undefined;
  return matches ? 'obeyed' : 'ignored';
}

export function setEvidence(
  { witnesses }: State,
  egressIP: EgressIPState,
  evidence: Reading | undefined,
): void {
  if (egressIP.evidence !== undefined) witnesses[egressIP.evidence].delete(egressIP);
  egressIP.evidence = evidence;
  if (evidence !== undefined) witnesses[evidence].add(egressIP);
}

/** Undefined = no EgressIP shows it, or two contradict each other. */
export function shownReading({ witnesses: { obeyed, ignored } }: State): Reading | undefined {
  if (obeyed.size > 0 === ignored.size > 0) return undefined;
  return obeyed.size > 0 ? 'obeyed' : 'ignored';
}

/** Why the label does not move the addresses of the EgressIP, and the remedy; or ''. */
export function describeUnsteerable({ reading }: State, { name, own }: EgressIPState): string {
  if (own === undefined || own.requiresLabel || reading === 'ignored') return '';
  const doubt = reading === undefined ? ` if ${BUILT_IN} obeys selectors` : '';
  return (
    `Sluice cannot move EgressIP ${name}${doubt}, because its selector does not require the ` +
    `label. Label its nodes, then add the line "- {key: ${EGRESS_ASSIGNABLE}, operator: Exists}" ` +
    'to spec.egressNodeSelector.matchExpressions'
  );
}

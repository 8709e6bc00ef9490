/**
 * Assist: what keeps the built-in controller from assigning an address that a node could host
 * (docs/dev/built-in-controller.md, rules 12 and 13).
 */
import { HOST_CIDRS } from '../../../core/annotations.ts';
import { BUILT_IN } from '../../../core/sentences.ts';
import type { EgressIPState } from '../state/entities.ts';
import type { State } from '../state/state.ts';

/** As a sentence without its full stop, or ''. */
export function describeInvalid({ name, invalid: [text] }: EgressIPState): string {
  if (text === undefined) return '';
  return `${BUILT_IN} skips EgressIP ${name} while it lists the invalid address "${text}"`;
}

export function describeIncomplete({ incomplete: { first } }: State): string {
  if (first === '') return '';
  return (
    `${BUILT_IN} assigns no address while node ${first} has no valid ${HOST_CIDRS}; if that ` +
    `lasts, delete the node, or name it in SLUICE_NO_HOSTSUBNET_NODES if ${BUILT_IN} ignores it`
  );
}

/** Whether a node that has not finished joining keeps every address from getting a new node. */
export const isBuiltInBlocked = ({ roles, incomplete }: State): boolean =>
  roles.chooses === 'built-in' && incomplete.first !== '';

/** Why no address of the EgressIP gets a new node, or ''. */
export function obstacleTo(state: State, egressIP: EgressIPState): string {
  if (state.roles.chooses !== 'built-in') return '';
  return describeInvalid(egressIP) || describeIncomplete(state);
}

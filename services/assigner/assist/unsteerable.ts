/** Assist: an EgressIP whose selector still matches a node that Sluice withholds. */
import { adviceOnLine, describeMissingLine } from '../../../core/avoid-advice.ts';
import { BUILT_IN } from '../../../core/sentences.ts';
import { type Advice, Instruction, prefixed } from '../../../core/shell.ts';
import { lacksPlace } from '../claims/pinned.ts';
import type { EgressIPState } from '../state/entities.ts';
import type { State } from '../state/state.ts';

export const isUnsteerable = ({ reading }: State, { own }: EgressIPState): boolean =>
  own !== undefined && !own.requiresLabel && !own.hasLine && reading !== 'ignored';

/**
 * Whether a person should add the line. Sluice adds it for a claim. With one node it would move
 * nothing, and would make that node keep its label for the other EgressIPs too.
 */
export function lacksLine(state: State, egressIP: EgressIPState): boolean {
  const { observed, group } = egressIP;
  if (state.reading !== 'obeyed' || !isUnsteerable(state, egressIP)) return false;
  return observed !== undefined && observed.claim === undefined && (group?.matching ?? 0) > 1;
}

/** Why no label moves the addresses of the EgressIP, and the remedy; or ''. */
export function describeUnsteerable(state: State, egressIP: EgressIPState): Advice {
  const { name, own, observed } = egressIP;
  if (observed === undefined || !isUnsteerable(state, egressIP)) return '';
  const cannot = `Sluice cannot move EgressIP ${name}`;
  if (state.reading === undefined)
    return new Instruction(
      `${cannot} if ${BUILT_IN} obeys selectors, and the CRD of EgressIP does not show ` +
        'whether it does. Run ',
      'sluice check',
    );
  if (lacksLine(state, egressIP))
    return prefixed(`${describeMissingLine(name)}; `, adviceOnLine(observed));
  if (own?.selector.problem !== undefined) return `${cannot}, because its selector is invalid`;
  if (observed.claim === undefined || (egressIP.group?.matching ?? 0) <= 1)
    return `${cannot}, because its selector matches no other node`;
  // Otherwise the line of the claim is on its way.
  return lacksPlace(state, egressIP) ? `${cannot}, because no other node has room for it` : '';
}

/** EgressIPs that still have their addresses, although their `egressNodeSelector` is invalid. */
import { count } from '../../core/sentences.ts';
import { describeInvalidSelector } from '../../services/assigner/placement/eligibility.ts';
import type { Snapshot } from '../snapshot.ts';
import type { Kind, Problem } from './problem.ts';

export const INVALID_SELECTOR: Kind = {
  reason: 'InvalidSelector',
  severity: 'problem',
  topic: 'SELECTORS',
  headline: (number) => `${count(number, 'EgressIP')} with an invalid node selector`,
  isUnsafe: true,
};

export const invalidSelectorProblems = ({ assigner }: Snapshot): readonly Problem[] =>
  [...assigner.egressIPs.values()].flatMap((egressIP) =>
    describeInvalidSelector(assigner, egressIP).map(
      (note): Problem => ({
        kind: INVALID_SELECTOR,
        object: `egressip/${egressIP.name}`,
        egressIPs: [egressIP.name],
        cause: `${egressIP.name}: ${note}`,
        remedy: 'correct the selector',
      }),
    ),
  );

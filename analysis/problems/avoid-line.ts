/** Assist: selectors from which Sluice cannot withhold a node. */
import { adviceOnLine, describeMissingLine } from '../../core/avoid-advice.ts';
import { count } from '../../core/sentences.ts';
import type { Advice } from '../../core/shell.ts';
import { lacksLine } from '../../services/assigner/assist/unsteerable.ts';
import type { Snapshot } from '../snapshot.ts';
import { isWithoutSluice } from '../status.ts';
import type { Kind, Problem } from './problem.ts';

export const LACKS_AVOID_LINE: Kind = {
  reason: 'SelectorLacksAvoid',
  severity: 'warning',
  topic: 'ASSIST',
  showsRemedy: true,
  headline: (number) => `${count(number, 'EgressIP')} that assist cannot move`,
};

export const missingLine = (name: string, remedy: Advice): Problem => ({
  kind: LACKS_AVOID_LINE,
  object: `egressip/${name}`,
  egressIPs: [name],
  cause: describeMissingLine(name),
  remedy,
});

export function avoidLineProblems(snapshot: Snapshot): readonly Problem[] {
  const { assigner } = snapshot;
  if (isWithoutSluice(snapshot)) return [];
  return [...assigner.egressIPs.values()]
    .filter((egressIP) => lacksLine(assigner, egressIP))
    .flatMap(({ name, observed }) => (observed ? missingLine(name, adviceOnLine(observed)) : []));
}

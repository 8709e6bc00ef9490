/** Assist: what a killed `sluice rebalance` has left, and the annotation that it replaces. */
import { REBALANCE } from '../../core/annotations.ts';
import { isRebalancing } from '../../core/exclusion.ts';
import { count } from '../../core/sentences.ts';
import { Instruction } from '../../core/shell.ts';
import type { Snapshot } from '../snapshot.ts';
import { isWithoutSluice } from '../status.ts';
import type { Kind, Problem } from './problem.ts';

const UNFINISHED: Kind = {
  reason: 'RebalanceUnfinished',
  severity: 'problem',
  topic: 'SELECTORS',
  headline: (number) => `${count(number, 'EgressIP')} left in a rebalance`,
};

const IGNORED: Kind = {
  reason: 'RebalanceIgnored',
  severity: 'warning',
  topic: 'SELECTORS',
  headline: (number) => count(number, 'ignored annotation'),
  showsRemedy: true,
};

const COMMAND: string = 'sluice rebalance';

export function rebalancingProblems(snapshot: Snapshot): readonly Problem[] {
  const { egressIPs, rebalancers, roles } = snapshot.assigner;
  const about = (name: string): Pick<Problem, 'object' | 'egressIPs'> => ({
    object: `egressip/${name}`,
    egressIPs: [name],
  });
  const unfinished = [...egressIPs.values()]
    .filter(({ observed }) => observed !== undefined && isRebalancing(observed))
    .map(({ name }) => ({
      kind: UNFINISHED,
      ...about(name),
      cause: `${COMMAND} has not restored the selector of ${name}, so it may not fail over`,
      remedy: new Instruction('unless that command is still at work, run: ', COMMAND),
    }));
  if (roles.chooses !== 'built-in' || isWithoutSluice(snapshot)) return unfinished;
  const ignored = [...rebalancers].map(({ name }) => ({
    kind: IGNORED,
    ...about(name),
    cause: `the annotation ${REBALANCE} of ${name} has no effect in assist`,
    sharedCause: `the annotation ${REBALANCE} has no effect in assist`,
    remedy: new Instruction('remove it; to even out the pools, run: ', COMMAND),
  }));
  return [...unfinished, ...ignored];
}

/** Namespaces whose claims wait for their budget. A warning, because any tenant can cause it. */
import { count } from '../../core/sentences.ts';
import type { Snapshot } from '../snapshot.ts';
import type { Kind, Problem } from './problem.ts';

const kind: Kind = {
  reason: 'ClaimsDelayed',
  severity: 'warning',
  topic: 'CLAIMS',
  headline: (number) => `${count(number, 'namespace')} with delayed claims`,
};

export function budgetProblems(snapshot: Snapshot): readonly Problem[] {
  const event = snapshot.latest('watcher', 'claimlist', 'cluster')?.event;
  const delayed = event?.kind === 'ClaimListObserved' ? event.delayed : undefined;
  return (delayed?.split(',') ?? []).map((name) => ({
    kind,
    object: `namespace/${name}`,
    cause: `new and changed claims in namespace ${name} wait: the budget on the log is used up`,
    remedy: 'stop what edits claims and delete unused ones, then wait or restart the watcher',
  }));
}

/** A failover that the API server would not store, by the publisher's last dry runs. */
import { reportIn } from '../built-in/built-in.ts';
import type { Snapshot } from '../snapshot.ts';
import type { Kind, Problem } from './problem.ts';

export const FAILOVER_REFUSED: Kind = {
  reason: 'FailoverRefused',
  severity: 'problem',
  topic: 'ADDRESSES',
  headline: () => 'a failover would not be written',
};

export function failoverProblems(snapshot: Snapshot): readonly Problem[] {
  const refusal = reportIn(snapshot)?.failoverRefusal;
  if (refusal === undefined) return [];
  const cause = `a failover would not be written, as a dry run shows for ${refusal}`;
  const remedy = 'repair that rule, or exempt the publisher from it (docs/operate/alerts.md)';
  return [{ kind: FAILOVER_REFUSED, object: 'component/publisher', cause, remedy }];
}

/** Ranges and claims that are not Ready. They are warnings, because any tenant can cause one. */
import { count } from '../../core/sentences.ts';
import type { Snapshot } from '../snapshot.ts';
import {
  claimObject,
  claimTitle,
  claimViews,
  hasClaims,
  rangeViews,
  type Readiness,
  warningsOf,
} from '../why/claims.ts';
import type { Kind, Problem } from './problem.ts';

const warning = (reason: string, noun: string, state: string): Kind => ({
  reason,
  severity: 'warning',
  topic: 'CLAIMS',
  headline: (number) => `${count(number, noun)} ${state}`,
});

const RANGE = warning('RangeNotReady', 'range', 'not Ready');
const CLAIM = warning('ClaimNotReady', 'claim', 'not Ready');
const OUTSIDE = warning('ClaimNotInRange', 'claim', 'outside the rules of a range');

/** The steps of each new object. */
const passing = new Set(['Undecided', 'Unwritten', 'Assigning']);

function notReady(kind: Kind, object: string, title: string, view: Readiness): readonly Problem[] {
  if (view.ready) return [];
  const cause = `${title} is not Ready (${view.reason})${view.message && `: ${view.message}`}`;
  return [{ kind: passing.has(view.reason) ? { ...kind, passes: true } : kind, object, cause }];
}

export function claimProblems(snapshot: Snapshot): readonly Problem[] {
  if (!hasClaims(snapshot)) return [];
  const ranges = rangeViews(snapshot).flatMap((range) =>
    notReady(RANGE, `egressiprange/${range.name}`, `range ${range.name}`, range),
  );
  const claims = claimViews(snapshot).flatMap((claim) => {
    const [object, title] = [claimObject(claim), claimTitle(claim)];
    const outside = warningsOf(claim).map(({ reason, message }) => {
      return { kind: OUTSIDE, object, cause: `${title} (${reason}): ${message}` };
    });
    return [...notReady(CLAIM, object, title, claim), ...outside];
  });
  return [...ranges, ...claims];
}

/** The headline of the page and its list "Needs attention", from the list of problems. */
import { GRACE_MS } from '../../analysis/account.ts';
import {
  type Cause,
  causesOf,
  headlineOf,
  isWell,
  type Problem,
  problemRecord,
} from '../../analysis/problems.ts';
import { isMismatch } from '../../core/events/mismatch.ts';
import { partsOf } from '../shared/problem-parts.ts';
import type { CauseUpdate, VerdictUpdate } from './wire.ts';

/** The page gets no more entries than this. */
const MOST_PROBLEMS = 1_000;
const MAX_EFFECTS = 100;

export function verdictFor(problems: readonly Problem[], nowMs: number): VerdictUpdate {
  // A step of an ordinary move is in the headline at once, and in the list only when it lasts.
  const lasting = problems.filter(
    ({ kind, sinceMs = 0 }) => !kind.passes || nowMs - sinceMs >= GRACE_MS,
  );
  return {
    fine: isWell(problems),
    headline: headlineOf(problems),
    ...(problems.some(({ kind }) => isMismatch(kind.reason)) && { differs: true }),
    causes: causesOf(lasting).slice(0, MOST_PROBLEMS).map(causeUpdate),
    count: lasting.length,
    problems: lasting.slice(0, MOST_PROBLEMS).map((one) => ({
      ...problemRecord(one),
      ...(one.sinceMs !== undefined && { sinceMs: one.sinceMs }),
    })),
  };
}

function unassignedAmong(problems: readonly Problem[]): Pick<CauseUpdate, 'unassigned'> {
  const first = problems.find(({ kind }) => kind.reason === 'NoNode');
  return first === undefined ? {} : { unassigned: `${first.object}/${first.address}` };
}

const causeUpdate = ({ lead, effects, severity, summary }: Cause): CauseUpdate => ({
  ...problemRecord(lead),
  ...(lead.sinceMs !== undefined && { sinceMs: lead.sinceMs }),
  severity,
  cause: summary,
  parts: partsOf(lead, effects.length === 0 ? lead.briefCause : summary),
  count: effects.length,
  ...unassignedAmong([lead, ...effects]),
  effects: effects
    .slice(0, MAX_EFFECTS)
    .map(({ object, address }) => ({ object, ...(address !== undefined && { address }) })),
});

/**
 * Whether the cluster manager has started anew since pools last ran. It reads the statuses only
 * when it starts, and otherwise knows only its own choices, which pools has discarded (ADR 52).
 */
import type { WayReported } from '../../../core/events/outcome.ts';
import { property } from '../../../core/json.ts';
import { parseTimeMs } from '../../../core/kube-object.ts';
import { managersIn } from '../report/objections.ts';
import type { Answers } from '../report/refusals.ts';
import type { Standing } from '../state/standing.ts';
import type { State } from '../targets/kinds.ts';

/** When the leading cluster manager took its Lease; 0 = no Lease shows that. */
export function leaderSinceMs(answers: Answers): number {
  const times = managersIn(answers).map(({ lease }) =>
    parseTimeMs(property(answers.get(lease)?.body, 'spec', 'acquireTime')),
  );
  return Math.max(...times);
}

/** Takes in a report from the log. Up to format 11, a report of pools has no leader. */
export function recallReport(standing: Standing, report: WayReported, atMs: number): void {
  const { way, mode, held, poolsLeaderMs } = report;
  const wasPools = way === 'pools' && mode === 'enforce' && !held;
  standing.reported = report;
  standing.poolsReportedMs = wasPools && poolsLeaderMs === undefined ? atMs : 0;
}

/** The value of `poolsLeaderMs` for the next report. */
export function poolsLeaderOf(state: State, answers: Answers): number | undefined {
  const { way, standing, egressIPs } = state;
  const sinceMs = leaderSinceMs(answers);
  if (sinceMs === 0) return undefined;
  const isPools = way.needs === 'status-policy' && standing.pause === undefined;
  if (isPools) return sinceMs;
  const hasRunBeside =
    sinceMs === standing.reported?.poolsLeaderMs || sinceMs <= standing.poolsReportedMs;
  const hasAddresses = egressIPs.values().some(({ items }) => items.length > 0);
  return hasRunBeside && hasAddresses ? sinceMs : undefined;
}

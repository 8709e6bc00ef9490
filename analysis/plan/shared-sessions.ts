/** What a change does where frr-k8s merges objects: conflicts, and the routes that nodes accept. */
import { configTopic } from '../../core/events/apis.ts';
import { ConflictRemedies } from '../../services/bgp/rollout/conflict-remedies.ts';
import {
  conflictText,
  type ForeignConflict,
  isCertain,
} from '../../services/bgp/rollout/foreign.ts';
import type { Problem } from '../problems/problem.ts';
import { filterFindings, type Finding } from './filters.ts';
import type { SettledBgp } from './rollout.ts';

const MAX_CONFLICTS: number = 10;

export function sharedSessionProblems(before: SettledBgp, after: SettledBgp): readonly Problem[] {
  const findings = [...newConflicts(before, after), ...filterFindings(before, after)];
  return findings.map(({ reason, severity, ...texts }) => ({
    kind: {
      reason,
      severity,
      topic: 'BGP',
      showsRemedy: true,
      headline: () => 'BGP sessions would be affected',
    },
    object: `${configTopic(after.config ?? {})}/cluster`,
    ...texts,
  }));
}

/** Each difference is named once, however many nodes and neighbors have it. */
function newConflicts(before: SettledBgp, after: SettledBgp): readonly Finding[] {
  const { config, rollout } = after;
  if (config === undefined || rollout === undefined) return [];
  const known = new Set(before.rollout?.conflicts.map(conflictText));
  const added = rollout.conflicts.filter((conflict) => !known.has(conflictText(conflict)));
  const kindOf = ({ part, field, other }: ForeignConflict): string => `${part} ${field} ${other}`;
  const firsts = [...Map.groupBy(added, kindOf).values()].flatMap((same) => same.slice(0, 1));
  const remedies = new ConflictRemedies(after, config);
  return firsts.slice(0, MAX_CONFLICTS).map((conflict) => ({
    reason: 'FRRConfigurationConflict',
    severity: isCertain(conflict) || conflict.isRefused ? 'problem' : 'warning',
    cause: conflictText(conflict),
    remedy: remedies.remedyFor(conflict),
  }));
}

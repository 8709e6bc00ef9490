/** Events do not name their cluster. Two clusters show in logs that run side by side. */
import { contains, type Span } from '../../../analysis/coverage.ts';
import { exit, Failure } from '../../shared/failure.ts';
import { SKEW_MS } from '../../shared/time.ts';
import { type Archive, isWhole } from './baselines.ts';
import type { Chain, Log } from './runs.ts';

/** Two returns within so many chains are no coincidence. */
const NEAR_CHAINS = 3;

export const twoClusters = (atMs: number): Failure =>
  new Failure(
    exit.usage,
    `the events are of two clusters: two logs run side by side at ${new Date(atMs).toISOString()}`,
    'Name the files of one cluster, or select one in your log system',
  );

/** No other log can have events in the time of an archive. Throws Failure 64. */
export function refuseForeignEvents(logs: readonly Log[], { summary, candidates }: Archive): void {
  // Two clusters may write their archives at the same moment.
  const [named] = candidates;
  if (named.events > summary.baseline || named.summary.first !== summary.first)
    throw twoClusters(summary.fromMs);
  const own = { fromMs: summary.fromMs + SKEW_MS, untilMs: summary.untilMs - SKEW_MS };
  const withBaseline = { ...own, fromMs: candidates.find(isWhole)?.oldestMs ?? own.fromMs };
  const isIn = (span: Span, { fromMs, untilMs }: Chain): boolean =>
    contains(span, fromMs) || contains(span, untilMs);
  const [log, other] = logs.filter(({ chains }) => chains.some((one) => isIn(withBaseline, one)));
  if (other !== undefined) throw twoClusters(other.fromMs);
  for (const chain of log?.chains ?? []) {
    const isAbove = chain.first > summary.last + 1 && isIn(withBaseline, chain);
    const isBelow = chain.last < summary.first - 1 && isIn(own, chain);
    if (isAbove || isBelow) throw twoClusters(chain.fromMs);
  }
}

/**
 * Returns the times after which a log returns that seemed lost. Once, its successor may have a hole
 * that ends at the same sequence. Throws Failure 64 if the logs take turns.
 */
export function disputedTimes(logs: readonly Log[], archives: readonly Archive[]): readonly Span[] {
  const explained = new Set(archives.map(({ summary }) => summary.first));
  const disputed: Span[] = [];
  /** By the sequence that would follow, the last chain of each earlier log. */
  const ends = new Map<number, Chain>();
  let distance = Infinity;
  for (const [index, { chains }] of logs.entries()) {
    for (const chain of chains) {
      if (chain.isBaseline || explained.has(chain.first)) continue;
      distance++;
      const overtaken = chain === chains[0] ? logs[index - 1]?.chains : [];
      const end = overtaken?.find(({ last }) => last === chain.first - 1) ?? ends.get(chain.first);
      if (end === undefined || end.runs.at(-1)?.isBaseline) continue;
      if (distance <= NEAR_CHAINS) throw twoClusters(chain.fromMs);
      distance = 0;
      disputed.push({ fromMs: end.untilMs, untilMs: chain.fromMs });
    }
    const last = chains.at(-1);
    if (last !== undefined) ends.set(last.last + 1, last);
  }
  return disputed;
}

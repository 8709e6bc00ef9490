/** Reads the publisher's reports of its way, which tell when decisions were only advice. */
import { isOnlyAdvice } from '../../../analysis/incidents.ts';
import type { Snapshot } from '../../../analysis/snapshot.ts';
import type { StoredEvent } from '../../../core/events/event.ts';
import { topicOf } from '../../../core/events/subject.ts';
import type { LimitedReads } from './reads.ts';

interface Ways {
  /** The oldest is first. */
  readonly reports: readonly StoredEvent[];
  /** At some time of the period, decisions were only advice. */
  readonly hasAdvice: boolean;
  /** At some time of the period they were not, or no report tells. */
  readonly hasOthers: boolean;
}

export async function waysSince(
  reads: LimitedReads,
  snapshot: Snapshot,
  sinceMs: number,
): Promise<Ways> {
  const last = snapshot.latest('publisher', 'platform', 'cluster');
  if (last === undefined) return { reports: [], hasAdvice: false, hasOthers: true };
  const past = last.atMs < sinceMs ? [] : await reads.about('publisher', [topicOf(last.event)]);
  const reports = [...past.filter(({ sequence }) => sequence < last.sequence), last];
  const inForce = reports.filter((_, index) => (reports[index + 1]?.atMs ?? Infinity) >= sinceMs);
  const advice = inForce.map(({ event }) => event.kind === 'WayReported' && isOnlyAdvice(event));
  return { reports, hasAdvice: advice.includes(true), hasOthers: advice.includes(false) };
}

/** When some EgressIPs and the assigner's overview give the same answers as all (ADR 73). */
import type { StoredEvent } from '../core/events/event.ts';
import { isolationOf } from './account.ts';
import { type Answer, isCurrent } from './headroom.ts';
import { lastEventsOf } from './problems/components.ts';
import { type Diagnostic, runnableOn } from './problems/diagnostics.ts';
import type { Snapshot } from './snapshot.ts';

/** The EgressIPs with doubtful selectors. The assigner does not read these facts. */
export const warnedNames = (latest: Iterable<StoredEvent>): readonly string[] =>
  [...latest].flatMap(({ event }) =>
    event.kind === 'SelectionObserved' ? event.selection.name : [],
  );

/** Limits the snapshot to the EgressIPs that were `read`. False = discard it, and read all. */
export function abridge(
  snapshot: Snapshot,
  answer: Answer | undefined,
  read: ReadonlySet<string>,
  asked: readonly string[],
): boolean {
  const overview = answer?.assured?.overview?.();
  if (overview === undefined || !isCurrent(answer, lastEventsOf(snapshot))) return false;
  if (isolationOf(snapshot) !== '' || warnedNames(snapshot).some((one) => !read.has(one)))
    return false;
  snapshot.limitTo(read, overview.loads);
  const isServed = ({ traits, needsAll }: Diagnostic): boolean =>
    traits?.every((trait) => overview.traits?.includes(trait)) === true &&
    needsAll?.(snapshot, overview) !== true;
  if (!runnableOn(snapshot).every(isServed)) return false;
  return asked.every((name) => snapshot.assigner.egressIPs.get(name)?.observed !== undefined);
}

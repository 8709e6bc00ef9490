/** The times in which no watcher was recording. What it found at their end happened earlier. */
import type { StoredEvent } from '../../core/events/event.ts';
import { MAX_FINDING_MS } from '../../core/node-conditions.ts';
import { gapsIn, type Span } from '../coverage.ts';
import type { Trigger } from './periods.ts';

/** Those that reach `sinceMs`, the oldest first. The events may come in any order, and twice. */
export function unwatchedIn(events: readonly StoredEvent[], sinceMs: number = 0): readonly Span[] {
  const spans = events.flatMap(({ event, atMs }) =>
    event.kind === 'Synced' && event.unwatchedSinceMs !== undefined
      ? { fromMs: event.unwatchedSinceMs, untilMs: atMs }
      : [],
  );
  // The gaps between the gaps are the spans, sorted and joined where they overlap.
  return gapsIn(gapsIn(spans)).filter(({ untilMs }) => untilMs >= sinceMs);
}

/** The earliest time of something that was reported at `atMs`; undefined = it was watched. */
const earliestOf = (atMs: number, unwatched: readonly Span[]): number | undefined =>
  unwatched.find(({ fromMs, untilMs }) => fromMs < atMs && atMs <= untilMs + MAX_FINDING_MS)
    ?.fromMs;

export interface Unseen {
  /** Its beginning was not seen, and may lie as early as this; 0 = at any time before. */
  readonly earliestMs?: number;
  /** A later one of its triggers was not seen when it began, perhaps for this long. */
  readonly unseenForMs?: number;
}

export function unseenOf(
  [first, ...later]: readonly [Trigger, ...Trigger[]],
  unwatched: readonly Span[],
): Unseen {
  const earliestMs = first.isLate ? 0 : earliestOf(first.atMs, unwatched);
  const unseenForMs = later
    .map(({ atMs }) => ({ atMs, fromMs: earliestOf(atMs, unwatched) ?? atMs }))
    .filter(({ fromMs }) => fromMs !== earliestMs)
    .reduce((most, { atMs, fromMs }) => Math.max(most, atMs - fromMs), 0);
  return {
    ...(earliestMs !== undefined && { earliestMs }),
    ...(unseenForMs > 0 && { unseenForMs }),
  };
}

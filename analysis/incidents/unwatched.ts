/** The times in which no watcher was recording. What it found at their end happened earlier. */
import type { StoredEvent } from '../../core/events/event.ts';
import { gapsIn, type Span } from '../coverage.ts';

/** A watcher that returns confirms a silent agent, and reports the last sessions, within this. */
const MAX_FINDING_MS: number = 15_000;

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
export const earliestOf = (atMs: number, unwatched: readonly Span[]): number | undefined =>
  unwatched.find(({ fromMs, untilMs }) => fromMs < atMs && atMs <= untilMs + MAX_FINDING_MS)
    ?.fromMs;

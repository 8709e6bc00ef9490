/** Asks what has happened until the time that is shown. */
import type { TimelineAnswer } from '../../wire.ts';
import { useNow } from '../now.ts';
import { useMemo } from '../preact.ts';
import { type Answered, useAnswer } from './cluster.ts';
import type { Model } from './model.ts';
import type { Place } from './place.ts';

/** While the past is played, the time changes faster than the server can answer. */
const PLAYING_MS: number = 1_000;
const IDLE_MS: number = 3_600_000;

/** Without `query`, it asks nothing. */
export function useTimeline(
  model: Model,
  { atMs, speed }: Place,
  query: readonly (readonly [string, string])[] | undefined,
): Answered<TimelineAnswer> {
  const tickMs = useNow(speed > 0 ? PLAYING_MS : IDLE_MS);
  const toMs = useMemo(() => Math.round(model.atMs), [speed > 0 ? tickMs : model.atMs]);
  const isPast = atMs !== undefined;
  const until = isPast ? ([['to', toMs]] as const) : [];
  const path = query === undefined || toMs === 0 ? '' : 'timeline';
  return useAnswer<TimelineAnswer>(path, [...(query ?? []), ...until], isPast ? 0 : model);
}

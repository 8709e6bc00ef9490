/** Plays the log forward from a time in the past. */
import { sleep } from '../../adapters/clock.ts';
import { componentsUpdate, type Live } from './live.ts';
import { NO_CHANGES, View } from './view.ts';
import type { Update } from './wire.ts';

const STEP_MS = 100;
/** Playing skips a longer time in which nothing is wrong and nothing happens. */
const QUIET_MS = 1_500;

/** Everything at that time. A time that has not come yet gets the present. */
export function viewAt(live: Live, atMs: number): Update {
  const { copy, settings, nowMs } = live;
  // The clock of a component may be ahead.
  if (atMs > Math.max(nowMs, copy.events.at(-1)?.atMs ?? 0)) return live.all;
  return pastOf(live, new View(settings, copy.until(atMs), atMs, live.componentsAt(atMs)), atMs);
}

const pastOf = (live: Live, view: View, atMs: number): Update => ({
  ...view.all(atMs, false),
  components: componentsUpdate(live.componentsAt(atMs)),
  ...(Number.isFinite(live.completeSinceMs) && {
    beginsMs: live.completeSinceMs,
    logBeginsMs: live.logBeginsMs,
  }),
});

/** Whether the band is red at that time, or the list of problems has more than warnings. */
function hasTrouble({ timeline, completeSinceMs }: Live, { verdict }: View, atMs: number): boolean {
  const last = timeline.moments.findLast(({ stored }) => stored.atMs <= atMs);
  if (last !== undefined && last.unassigned + last.nodesDown + last.sessionsDown > 0) return true;
  return atMs >= completeSinceMs && !verdict.fine && !verdict.unasked;
}

/**
 * Everything at `fromMs`, then what changes, `speed` times as fast as it happened, until the
 * present. Updates without a change say which time it is.
 */
export async function* replay(
  live: Live,
  fromMs: number,
  speed: number,
  signal: AbortSignal,
): AsyncGenerator<Update> {
  const past = live.copy.until(fromMs);
  let known = live.componentsAt(fromMs);
  const view = new View(live.settings, past, fromMs, known);
  yield pastOf(live, view, fromMs);
  let next = past.length;
  for (let atMs = fromMs; !signal.aborted;) {
    await sleep(STEP_MS, signal);
    const { copy, nowMs } = live;
    const { events } = copy;
    const nextMs = Math.min(events[next]?.atMs ?? nowMs, live.nextDoubtMs(atMs));
    const isQuiet = nextMs - atMs > QUIET_MS * speed && !hasTrouble(live, view, atMs);
    const thenMs = isQuiet ? nextMs - (QUIET_MS * speed) / 3 : atMs + STEP_MS * speed;
    atMs = Math.min(thenMs, nowMs);
    for (; next < events.length && (events[next]?.atMs ?? 0) <= atMs; next++) {
      const event = events[next];
      if (event !== undefined) view.add(event);
    }
    const before = known;
    known = live.componentsAt(atMs);
    view.health = known;
    const update = view.changes(atMs, false);
    const empty = { atMs, complete: false, live: false, ...NO_CHANGES };
    if (known === before) yield update ?? { ...empty, idle: true };
    else yield { ...(update ?? empty), components: componentsUpdate(known) };
    if (atMs === nowMs) return;
  }
}

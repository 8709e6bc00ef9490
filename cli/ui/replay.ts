/** Plays the log forward from a time in the past. */
import { sleep } from '../../adapters/clock.ts';
import type { Live } from './live.ts';
import { View } from './view.ts';
import type { Update } from './wire.ts';

const STEP_MS = 100;
/** When nothing happens for longer than this, playing goes on with the next event. */
const QUIET_MS = 1_500;

/** Everything at that time. A time that has not come yet gets the present. */
export function viewAt(live: Live, atMs: number): Update {
  const { copy, settings, nowMs } = live;
  // The clock of a component may be ahead.
  if (atMs > Math.max(nowMs, copy.events.at(-1)?.atMs ?? 0)) return live.all;
  return pastOf(live, new View(settings, copy.until(atMs), atMs), atMs);
}

const pastOf = ({ completeSinceMs }: Live, view: View, atMs: number): Update => ({
  ...view.all(atMs, false),
  ...(Number.isFinite(completeSinceMs) && { beginsMs: completeSinceMs }),
});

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
  const view = new View(live.settings, past, fromMs);
  yield pastOf(live, view, fromMs);
  let next = past.length;
  for (let atMs = fromMs; !signal.aborted; ) {
    await sleep(STEP_MS, signal);
    const { copy, nowMs } = live;
    const { events } = copy;
    const nextMs = events[next]?.atMs ?? nowMs;
    const isQuiet = nextMs - atMs > QUIET_MS * speed;
    const thenMs = isQuiet ? nextMs - (QUIET_MS * speed) / 3 : atMs + STEP_MS * speed;
    atMs = Math.min(thenMs, nowMs);
    for (; next < events.length && (events[next]?.atMs ?? 0) <= atMs; next++) {
      const event = events[next];
      if (event !== undefined) view.add(event);
    }
    const nothing = { nodes: [], egressIPs: [], goneNodes: [], goneEgressIPs: [] };
    yield view.changes(atMs, false) ?? {
      atMs,
      complete: false,
      live: false,
      idle: true,
      ...nothing,
    };
    if (atMs === nowMs) return;
  }
}

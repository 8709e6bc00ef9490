/**
 * Whether slow writes wait for an admission webhook, or for a busy API server. A read passes the
 * server's queue and etcd, but no webhook. If it is much faster, the server has room for more.
 */
import type { SharedState } from '../state/state.ts';
import type { ReadAction, ReadDone } from './actions.ts';

/** A write is slow after this time, and after this many times what a read takes. */
const SLOW_MS = 200;
const SLOW_READS = 4;
const PAUSE_MS = 50;
/** For this long after a 429, slow writes keep their places: they wait in the server's queue. */
const THROTTLED_MS = 30_000;

/** Reads the object of the oldest write, if that is slow and others wait for its place. */
export function startLoadCheck(state: SharedState): ReadAction | undefined {
  const oldest = state.queue.oldestInTheWay;
  if (oldest === undefined || state.loadCheckMs === Infinity) return undefined;
  const times = [oldest.begunMs + SLOW_MS, state.loadCheckMs, state.throttledMs + THROTTLED_MS];
  const untilMs = Math.max(...times.filter((atMs) => state.isBefore(atMs)));
  if (untilMs > state.nowMs) {
    state.queue.wakeBy(untilMs);
    return undefined;
  }
  state.loadCheckMs = Infinity;
  return { kind: 'Read', target: oldest.target, unobserved: undefined };
}

export function finishLoadCheck(state: SharedState, { status, atMs, tookMs }: ReadDone): void {
  const slowMs = Math.max(SLOW_MS, SLOW_READS * tookMs);
  const isServed = status === 200 || status === 404;
  state.loadCheckMs = atMs + (isServed ? Math.max(PAUSE_MS, tookMs) : slowMs);
  if (status === 429) state.throttledMs = atMs;
  if (isServed) state.queue.vacate(atMs - slowMs, atMs + SLOW_MS);
}

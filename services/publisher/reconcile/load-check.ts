/**
 * Whether slow writes wait for an admission webhook, or for a busy API server. A read passes the
 * server's queue and etcd, but no webhook. Once it is answered, the server has worked through the
 * writes before it, and those that are still open need no slot (ADR 67).
 */
import type { SharedState } from '../state/state.ts';
import type { ReadAction, ReadDone } from './actions.ts';

/** A write is slow after this time, and after this many times what a read takes. */
const SLOW_MS = 200;
const SLOW_READS = 4;
/** For this long after a 429, slow writes keep their slots: they wait in the server's queue. */
const THROTTLED_MS = 30_000;

/** Reads the object of the oldest write, if that is slow and others wait for a slot. */
export function startLoadCheck(state: SharedState): ReadAction | undefined {
  if (state.loadCheckMs === Infinity) return undefined;
  for (const { queue, limit } of [state.lanes.write, state.lanes.retry]) {
    const oldest = limit.needsRelease && queue.first !== undefined ? limit.oldest : undefined;
    if (oldest === undefined) continue;
    const times = [oldest.begunMs + SLOW_MS, state.loadCheckMs, state.throttledMs + THROTTLED_MS];
    const untilMs = Math.max(...times.filter((atMs) => state.isBefore(atMs)));
    if (untilMs > state.nowMs) {
      state.wakeBy(untilMs);
      continue;
    }
    state.loadCheckMs = Infinity;
    return { kind: 'Read', target: oldest.item, unobserved: undefined };
  }
  return undefined;
}

export function finishLoadCheck(state: SharedState, { status, atMs, tookMs }: ReadDone): void {
  state.loadCheckMs = atMs + SLOW_MS;
  if (status === 429) state.throttledMs = atMs;
  if (status !== 200 && status !== 404) return;
  const slowMs = Math.max(SLOW_MS, SLOW_READS * tookMs);
  for (const { limit } of [state.lanes.write, state.lanes.retry]) {
    if (atMs - (limit.oldest?.begunMs ?? atMs) < slowMs) continue;
    limit.release(atMs - tookMs);
    state.loadCheckMs = 0;
  }
}

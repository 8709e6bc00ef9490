/** How far clocks may differ, and what an event from a wrong clock is taken for. */
import type { StoredEvent } from './events/event.ts';

export const MAX_SKEW_MS: number = 60_000;

/** An event from the future counts as one of now. Otherwise every wait would last until then. */
export const datedBy = (stored: StoredEvent, nowMs: number): StoredEvent =>
  stored.atMs > nowMs + MAX_SKEW_MS ? { ...stored, atMs: nowMs, statedAtMs: stored.atMs } : stored;

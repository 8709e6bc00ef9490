/** Keeps what a service assures up to date, also where nobody reads its metrics. */
import { setImmediate } from 'node:timers/promises';
import { sleep } from '../adapters/clock.ts';
import type { Logger } from './logger.ts';
import type { RuntimeStats } from './stats.ts';

const EVERY_MS = 5_000;

/** A bug in it ends only this work: commands then work out the answer themselves. */
export async function keepRefreshed(
  stats: RuntimeStats,
  logger: Logger,
  signal: AbortSignal,
): Promise<void> {
  try {
    for (await sleep(EVERY_MS, signal); !signal.aborted; await sleep(EVERY_MS, signal))
      while (!signal.aborted && stats.refreshMetrics()) await setImmediate();
  } catch (error) {
    logger.warn('cannot compute the headroom', { because: String(error) });
  }
}

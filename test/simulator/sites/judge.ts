/** Sluice takes no address from a healthy node, and costs traffic only where Limits says so. */
import type { Twins } from '../twins/twins.ts';
import { compare, EQUAL_MS } from './compare.ts';

export function judgeSites(twins: Twins): void {
  const { state } = twins.assisted;
  for (const { egressIP, downMs, groundlessMoves, lostMs } of compare(twins)) {
    if (downMs < -EQUAL_MS) state.sometimes('Sluice saved traffic');
    if (groundlessMoves > 0)
      state.fail('sites-groundless-move', `${egressIP} leaves a node that never had trouble`);
    const unexplainedMs = Math.min(downMs, lostMs.get('unknown') ?? 0);
    const sentence = `${egressIP} fails for ${unexplainedMs / 1_000} s longer than without Sluice`;
    if (unexplainedMs > EQUAL_MS) state.fail('sites-traffic', sentence);
  }
}

/** Whether the clocks of the caller, of NATS and of the components agree. */
import type { Read } from '../../adapters/nats/history-reader.ts';
import type { Finding } from '../../analysis/check.ts';
import { MAX_SWAP_MS } from '../../analysis/coverage.ts';
import { MAX_SKEW_MS } from '../../core/clock-skew.ts';
import { moment } from '../../core/sentences.ts';
import type { ComponentNow } from '../shared/components.ts';
import { age } from '../shared/time.ts';

const DAY_MS = 24 * 3_600_000;

interface Clocks {
  /** When NATS has stored the last renewal of a lease. */
  readonly renewedMs: number;
  readonly components: readonly ComponentNow[];
  /** The last event on each subject of the watcher. */
  readonly facts: readonly Read[];
}

export function clockFinding(clocks: Clocks, nowMs: number): Finding {
  const check = 'clocks';
  if (!Number.isFinite(clocks.renewedMs))
    return { check, state: 'unknown', detail: 'no component renews its lease', advice: '' };
  const apartMs = Math.abs(nowMs - clocks.renewedMs);
  const detail = `this machine and NATS are ${Math.round(apartMs / 1000)} s apart at most`;
  const faults = apartMs > MAX_SKEW_MS ? [detail] : wrongClocks(clocks, nowMs);
  const advice = 'synchronize the clocks (NTP)';
  if (faults.length > 0) return { check, state: 'problem', detail: faults.join('; '), advice };
  const spreadMs = watcherSpreadMs(clocks);
  if (spreadMs <= MAX_SWAP_MS) return { check, state: 'ok', detail, advice: '' };
  const risk = 'so sluice history --from could take its events in the wrong order';
  const spread = `the clocks of the watcher's replicas are ${age(spreadMs)} apart, ${risk}`;
  return { check, state: 'warning', detail: spread, advice };
}

/** Files may span a lost log, so the sequence orders only those events whose times are close. */
function watcherSpreadMs({ components }: Clocks): number {
  const { copies = [] } = components.find(({ component }) => component === 'watcher') ?? {};
  const offsets = copies.flatMap(({ offsetMs }) => offsetMs ?? []);
  return Math.max(...offsets) - Math.min(...offsets);
}

const skewText = (skewMs: number): string =>
  `${age(Math.abs(skewMs))} ${skewMs > 0 ? 'ahead' : 'behind'}`;

function wrongClocks({ components, facts }: Clocks, nowMs: number): readonly string[] {
  const running = components.flatMap(({ component, copies }) =>
    copies.flatMap(({ name, skewMs }) =>
      skewMs === undefined ? [] : `the clock of ${component} (${name}) is ${skewText(skewMs)}`,
    ),
  );
  // A clock that has been corrected is named until its date has come, and for a day at most.
  const misdated = facts.findLast(
    ({ atMs, aheadMs }) => aheadMs !== undefined && nowMs < atMs + Math.min(aheadMs, DAY_MS),
  );
  if (misdated === undefined) return running;
  const { stream, atMs, aheadMs = 0 } = misdated;
  return [...running, `the clock of ${stream} was ${skewText(aheadMs)} at ${moment(atMs, nowMs)}`];
}

/**
 * The names of earlier releases (docs/compatibility.md). Input is translated as it is read, and
 * output gets both names as it is written, so that the rest of the code knows only today's.
 */

/** Failed probes in a row that made a node unreachable. A grace time has replaced the count. */
export const oldProbeCount = { variable: 'SLUICE_PROBE_FAILURES', key: 'failures' } as const;

/** The default interval of the probes when they were counted. */
export const OLD_INTERVAL_MS = 5_000;

const LONGEST_GRACE_MS = 3_600_000;

/** The silence that a count tolerated: after a failure, a node was probed every half interval. */
export function graceOfCount(count: number, intervalMs: number, deadlineMs: number): number {
  if (count <= 1) return 0;
  return Math.min(Math.round(((count - 1) * intervalMs) / 2) + deadlineMs, LONGEST_GRACE_MS);
}

export const countWarning = (old: string, today: string, graceMs: number): string =>
  `${old} is deprecated: use ${today}. The grace time is ${graceMs / 1000} s`;

/** What the benchmarks with real processes share: many requests, and the cost of a process. */
import { readFileSync } from 'node:fs';

/** As many as the publisher has in flight. */
const IN_FLIGHT = 16;
/** Linux counts CPU time in hundredths of a second. */
const TICK_MS = 10;

export const range = (count: number): number[] =>
  Array.from({ length: count }, (_, index) => index);

export async function each<T>(items: readonly T[], act: (item: T, index: number) => Promise<void>) {
  const queue = items.entries();
  await Promise.all(
    range(IN_FLIGHT).map(async () => {
      for (const [index, item] of queue) await act(item, index);
    }),
  );
}

export const median = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[values.length >> 1] ?? Infinity;

/** The memory (RSS) of a process, its peak, and its CPU time so far. */
export function costOf(pid: number): Readonly<Record<'memoryMb' | 'peakMb' | 'cpuMs', number>> {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  const kb = Number(/^VmRSS:\s+(\d+)/m.exec(status)?.[1] ?? 0);
  const peakMb = Number(/^VmHWM:\s+(\d+)/m.exec(status)?.[1] ?? 0) / 1000;
  // Field 14 and 15; the name of the program, in brackets, may hold spaces.
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8')
    .replace(/^.*\) /, '')
    .split(' ');
  return {
    memoryMb: kb / 1000,
    peakMb,
    cpuMs: (Number(fields[11]) + Number(fields[12])) * TICK_MS,
  };
}

/** In milliseconds. */
export async function timed(work: () => Promise<unknown>): Promise<number> {
  const started = performance.now();
  await work();
  return performance.now() - started;
}

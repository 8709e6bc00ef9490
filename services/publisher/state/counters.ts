/** What the publisher counts of all writes, for Prometheus. */
import type { Metric } from '../../../core/service.ts';
import type { Result } from './target.ts';

/** Upper bounds in seconds: a write takes milliseconds, a struggling API server takes seconds. */
export const bounds: readonly number[] = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

export class Counters {
  readonly writes = new Map<Result, number>();
  /**
   * How many writes took at most as long as the bound of the same index, and not the one before.
   */
  readonly took: number[] = bounds.map(() => 0);
  tookSeconds = 0;
  timed = 0;

  wrote(result: Result, tookMs: number): void {
    addTo(this.writes, result, 1);
    const seconds = tookMs / 1000;
    const index = bounds.findIndex((bound) => seconds <= bound);
    if (index >= 0) this.took[index] = (this.took[index] ?? 0) + 1;
    this.tookSeconds += seconds;
    this.timed++;
  }
}

export function addTo<K>(counts: Map<K, number>, key: K, by: number): void {
  counts.set(key, (counts.get(key) ?? 0) + by);
}

const metricOf =
  (kind: Metric['kind']) =>
  (name: string, help: string, value: number, labels?: Metric['labels']): Metric => ({
    kind,
    name,
    help,
    value,
    ...(labels !== undefined && { labels }),
  });

export const gauge = metricOf('gauge');
export const counter = metricOf('counter');

/** The publisher's numbers for Prometheus. */
import type { Metric } from '../../../core/service.ts';
import { bounds, counter, type Counters, gauge } from '../state/counters.ts';
import type { Target } from '../state/target.ts';
import { missingMark } from '../targets/egressip/state.ts';
import { isAnyMarked } from '../targets/egressip/unmarked.ts';
import { allKinds, isShadowed, type State, written } from '../targets/kinds.ts';

export function* publisherMetrics(state: State): Generator<Metric> {
  const { counters } = state;
  for (const kind of allKinds) yield* kind.metrics?.(state) ?? [];
  for (const [result, value] of counters.writes)
    yield counter('writes_total', 'Writes to the cluster, by result.', value, { result });
  const targets = written(allKinds).flatMap((kind) => [...kind.targets(state)]);
  // The log may have failures of objects that are not written in this mode.
  yield* unwritten(targets.filter(({ kind }) => !isShadowed(state, kind)));
  yield gauge(
    'shadow_differences',
    'Shadow mode: how many addresses, marks and other values would be written differently.',
    targets.reduce((sum, { writes }) => sum + writes.differences, 0) - needlessMarks(state),
  );
  yield* writeSeconds(counters);
}

/** Beside a cluster manager that gives no marks, their lack is no reason for an alert. */
function needlessMarks(state: State): number {
  if (state.standing.builtIn !== 'runs' || isAnyMarked(state.egressIPs)) return 0;
  const differing = [...state.egressIPs.values()].filter(({ writes }) => writes.differences > 0);
  return differing.filter((one) => missingMark(state, one) !== 0).length;
}

/** By kind, since when the oldest decision that could not be written has been tried. */
function* unwritten(targets: readonly Target[]): Generator<Metric> {
  // Always there, so that an alert that asks for it cannot be silent because of its name.
  const since = new Map([['egressip', 0]]);
  for (const { kind, retries } of targets)
    for (const { failing, sinceMs } of retries)
      if (failing !== '') since.set(kind, Math.min(sinceMs, since.get(kind) || Infinity));
  const help =
    'When the oldest decision that is still not in the cluster first failed, in Unix time; ' +
    '0 = none.';
  for (const [kind, sinceMs] of since)
    yield gauge('unwritten_since_seconds', help, sinceMs / 1000, { kind });
}

/** In the form of a Prometheus histogram: `histogram_quantile` works on it. */
function* writeSeconds({ took, timed, tookSeconds }: Counters): Generator<Metric> {
  const name = 'write_seconds';
  const help = 'How many writes took at most le seconds.';
  let below = 0;
  for (const [index, bound] of bounds.entries()) {
    below += took[index] ?? 0;
    yield counter(`${name}_bucket`, help, below, { le: String(bound) });
  }
  yield counter(`${name}_bucket`, help, timed, { le: '+Inf' });
  yield counter(`${name}_sum`, 'How long all writes took together.', tookSeconds);
  yield counter(`${name}_count`, 'How many writes were timed.', timed);
}

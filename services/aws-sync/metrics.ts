/** The metrics of aws-sync. */
import type { Metric } from '../../core/service.ts';
import { ownerOf } from './plan/change-history.ts';
import type { State } from './state.ts';

/** The states of existing peers. */
const peerStates: readonly string[] = ['pending', 'available', 'deleting', 'failing', 'failed'];

export function* awsMetrics(state: State): Generator<Metric> {
  const { counters } = state;
  // Before the cloud has answered, its peers are unknown.
  if (state.regions.values().every(({ discoveredMs }) => discoveredMs > 0))
    yield* peerMetrics(state);
  for (const { action, code, count: value } of counters.calls.values())
    yield {
      name: 'aws_calls_total',
      kind: 'counter',
      value,
      labels: { action, code },
      help: 'Calls to AWS by action and error code; no code = success.',
    };
  yield {
    name: 'aws_rate_limited_seconds_total',
    kind: 'counter',
    value: counters.queuedMs / 1000,
    help: 'How long calls to AWS waited for the rate limit.',
  };
  yield {
    name: 'aws_source_dest_check_reverts_total',
    kind: 'counter',
    value: counters.reverts,
    help: 'Source/destination checks turned off again after something else turned them on.',
  };
}

function* peerMetrics(state: State): Generator<Metric> {
  yield {
    name: 'aws_peers_desired',
    kind: 'gauge',
    value: state.counters.desiredPeers,
    help: 'Route Server peers that should exist.',
  };
  // A state without peers is shown as 0.
  const states = new Map(peerStates.map((state) => [state, 0]));
  let up = 0;
  for (const region of state.regions.values())
    for (const peer of region.peers.values()) {
      if (ownerOf(state, peer) !== 'ours') continue;
      states.set(peer.state, (states.get(peer.state) ?? 0) + 1);
      if (peer.bgp === 'up') up++;
    }
  for (const [state, value] of states)
    yield {
      name: 'aws_peers',
      kind: 'gauge',
      value,
      labels: { state },
      help: 'Route Server peers managed by Sluice, by state.',
    };
  yield {
    name: 'aws_peers_up',
    kind: 'gauge',
    value: up,
    help: 'Route Server peers managed by Sluice whose BGP session AWS reports as up.',
  };
}

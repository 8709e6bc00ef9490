/** bgp: decides what keeps pod networks routed over BGP, and reports its condition. */
import type { Service } from '../../core/service.ts';
import { apply, ignores } from './apply.ts';
import { decide, notReadyReason } from './decide.ts';
import { bgpMetrics } from './metrics.ts';
import { State } from './state/state.ts';

export function bgp(): Service<State, never, never> {
  return {
    name: 'bgp',
    subscribes: ['watcher', 'aws-sync', 'bgp'],
    ignores,
    replayable: true,
    initialState: () => new State(),
    apply,
    observe: () => {},
    advanceTime: (state, nowMs) => state.advanceTime(nowMs),
    decide,
    notReadyReason,
    metrics: bgpMetrics,
  };
}

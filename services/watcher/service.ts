/** The watcher: reports the cluster and the health of its nodes as facts. */
import type { Service } from '../../core/service.ts';
import type { Action, Input, Settings } from './actions.ts';
import { apply } from './apply.ts';
import { decide } from './decide.ts';
import { watcherMetrics } from './metrics.ts';
import { observe } from './observe.ts';
import { State } from './state.ts';

export function watcher(settings: Settings): Service<State, Input, Action> {
  return {
    name: 'watcher',
    subscribes: ['watcher'],
    initialState: () => new State(settings),
    inherit: (state, standby, nowMs) => state.inherit(standby, nowMs),
    apply,
    observe,
    advanceTime: (state, nowMs) => state.advanceTime(nowMs),
    decide,
    notReadyReason,
    metrics: watcherMetrics,
  };
}

function notReadyReason(state: State): string {
  const missing = state.needed.find(({ listed }) => !listed);
  if (missing !== undefined) return `the list of ${missing.kind.plural}`;
  if (state.platform === undefined) return 'the platform of the cluster';
  const { complete, isolation, nodes } = state.probes;
  const hasNoAnswers = (): boolean =>
    (!complete && state.takingOver) || nodes.values().some(({ isPresumed }) => isPresumed);
  if (!isolation.isolated || !hasNoAnswers())
    return complete ? '' : 'the first answer of each probed node';
  const hint = 'is the health port right? SLUICE_PROBES=off takes over without probes';
  return `nodes to answer: ${isolation.because}; ${hint}`;
}

/** The assigner decides which node hosts which egress IP, or why none does. */
import { selectionTopics } from '../../core/kinds.ts';
import type { Service } from '../../core/service.ts';
import { apply } from './apply.ts';
import { decide, isComplete } from './decide.ts';
import { type Settings, State } from './state/state.ts';

export function assigner(settings: Settings): Service<State, never, never> {
  return {
    name: 'assigner',
    subscribes: ['watcher', 'assigner'],
    ignores: selectionTopics,
    replayable: true,
    initialState: () => new State(settings),
    apply,
    observe: () => {},
    advanceTime: (state, nowMs) => {
      state.cycleMs = nowMs;
      state.advanceTime(nowMs);
    },
    decide,
    notReadyReason: (state) => (!isComplete(state) ? 'the watcher to list the whole cluster' : ''),
  };
}

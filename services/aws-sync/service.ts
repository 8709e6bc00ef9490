/** aws-sync: manages the AWS resources of BGP routing, and reports what it finds there. */
import { selectionTopics } from '../../core/kinds.ts';
import type { Service } from '../../core/service.ts';
import { type Action, defaultTimes, type Input, type Settings } from './actions.ts';
import { apply } from './apply.ts';
import { decide } from './decide.ts';
import { awsMetrics } from './metrics.ts';
import { observe } from './observe.ts';
import { State } from './state.ts';

/** 20 peers per endpoint is the quota of a new account. */
const defaultSettings: Settings = { times: defaultTimes, peersPerEndpoint: 20 };

export function awsSync(settings: Settings = defaultSettings): Service<State, Input, Action> {
  return {
    name: 'aws-sync',
    subscribes: ['watcher', 'aws-sync'],
    ignores: ['egressip', ...selectionTopics],
    initialState: () => new State(settings),
    apply,
    observe,
    advanceTime: (state, nowMs) => state.advanceTime(nowMs),
    decide,
    metrics: awsMetrics,
    notReadyReason: () => '',
  };
}

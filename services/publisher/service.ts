/** The publisher: the only component that writes to the cluster. It writes only what differs. */
import type { Service } from '../../core/service.ts';
import { apply } from './apply.ts';
import { decide } from './decide.ts';
import { observe } from './observe.ts';
import type { Action, Input } from './reconcile/actions.ts';
import { publisherMetrics } from './report/metrics.ts';
import type { Mode } from './state/state.ts';
import { initialState, type State } from './targets/kinds.ts';

export interface Settings {
  readonly mode: Mode;
  /** Events are recorded when nothing was written for this long: statuses come first. */
  readonly quietMs?: number;
  readonly frrNamespace?: string;
  /** Why EgressIPs may not be written yet, or ''; read when the service starts, and for people. */
  readonly held?: () => string;
}

/** In shadow mode it performs no action: nothing is written to the cluster. */
export function publisher(settings: Settings = { mode: 'enforce' }): Service<State, Input, Action> {
  const { mode, quietMs = 0, frrNamespace, held = () => '' } = settings;
  return {
    name: 'publisher',
    subscribes: ['watcher', 'assigner', 'bgp', 'aws-sync', 'publisher'],
    eager: true,
    initialState: () => initialState(held() === '' ? mode : 'routing', quietMs, frrNamespace),
    apply,
    observe,
    advanceTime: (state, nowMs) => state.advanceTime(nowMs),
    decide,
    metrics: publisherMetrics,
    notReadyReason: (state) => {
      if (held() !== '') return `your confirmation: ${held()} (docs/install/migration.md)`;
      return state.mode === 'enforce' && state.statusSubresource === undefined
        ? 'the EgressIP CRD to be installed'
        : '';
    },
  };
}

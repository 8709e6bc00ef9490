/** The publisher: the only component that writes to the cluster. It writes only what differs. */
import type { Metric, Service } from '../../core/service.ts';
import { type Way, wayOf } from '../../core/ways.ts';
import { apply } from './apply.ts';
import { decide } from './decide.ts';
import { observe } from './observe.ts';
import type { Action, Input } from './reconcile/actions.ts';
import { publisherMetrics } from './report/metrics.ts';
import { gauge } from './state/counters.ts';
import type { Hold } from './report/refusals.ts';
import { initialState, type State } from './targets/kinds.ts';

export interface Settings {
  readonly way: Way;
  /** Events are recorded when nothing was written for this long: statuses come first. */
  readonly quietMs?: number;
  readonly frrNamespace?: string;
  /** Its own setting: after an upgrade it may start before the watcher has reported this. */
  readonly isBgpOff?: boolean;
  /** false = outside of assist it has no right on nodes, as in the chart (ADR 53). */
  readonly restoresAlways?: boolean;
  /** Read when the service starts, and for its metrics. */
  readonly hold?: () => Hold | undefined;
}

/** In shadow mode it performs no action: nothing is written to the cluster. */
export function publisher(
  settings: Settings = { way: wayOf('ask') },
): Service<State, Input, Action> {
  const { way, quietMs = 0, frrNamespace, isBgpOff = false, hold = () => undefined } = settings;
  return {
    name: 'publisher',
    subscribes: ['watcher', 'assigner', 'bgp', 'aws-sync', 'publisher'],
    ignores: ['namespacelabels'],
    eager: true,
    initialState() {
      const state = initialState(way, quietMs, frrNamespace);
      state.isHeld = hold() !== undefined;
      state.isBgpOff = state.staysWithoutBgp = isBgpOff;
      state.restoresAlways = settings.restoresAlways ?? true;
      return state;
    },
    apply,
    observe,
    advanceTime: (state, nowMs) => state.advanceTime(nowMs),
    decide,
    metrics: (state) => [...publisherMetrics(state), ...holdMetrics(hold())],
    notReadyReason: (state) =>
      state.mayWrite('statuses') && state.statusSubresource === undefined
        ? 'the EgressIP CRD to be installed'
        : '',
  };
}

function holdMetrics(hold: Hold | undefined): readonly Metric[] {
  const help = 'Whether no EgressIP is written until a confirmation, or until a repair.';
  return ['confirmation', 'repair'].map((until) =>
    gauge('egressip_writes_held', help, Number(hold?.until === until), { until }),
  );
}

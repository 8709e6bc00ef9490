/** The publisher: the only component that writes to the cluster. It writes only what differs. */
import type { Selector } from '../../core/selector.ts';
import type { Service } from '../../core/service.ts';
import { type Way, wayOf } from '../../core/ways.ts';
import { apply } from './apply.ts';
import { decide } from './decide.ts';
import { observe } from './observe.ts';
import type { Action, Input } from './reconcile/actions.ts';
import { publisherMetrics } from './report/metrics.ts';
import type { EvidenceSettings } from './state/standing.ts';
import { troubledNames } from './targets/egressip/state.ts';
import { initialState, type State } from './targets/kinds.ts';
import { dryRunMetrics } from './way/dry-run.ts';
import { beginLooking } from './way/look.ts';
import { pauseMetrics, wayChecks } from './way/report.ts';
import { webhookMetrics } from './way/webhook.ts';

export interface Settings {
  readonly way: Way;
  /** Events are recorded when nothing was written for this long: statuses come first. */
  readonly quietMs?: number;
  readonly frrNamespace?: string;
  /** Its own setting: after an upgrade it may start before the watcher has reported this. */
  readonly isBgpOff?: boolean;
  /** The same for these two. Without the setting, the chart gives it no right on such objects. */
  readonly areClaimsOff?: boolean;
  readonly areMachinesOff?: boolean;
  /** false = outside of assist it has no right on nodes, as in the chart (ADR 53). */
  readonly restoresAlways?: boolean;
  /** It makes only these nodes egress nodes, whatever the log says. */
  readonly egressNodes?: Selector | undefined;
  /** Absent = the cluster is known to have what the way needs, as in a rehearsal. */
  readonly evidence?: EvidenceSettings;
}

/** In shadow mode it writes nothing to the cluster, except to forget a takeover. */
export function publisher(
  settings: Settings = { way: wayOf('ask') },
): Service<State, Input, Action> {
  const { way, quietMs = 0, frrNamespace, isBgpOff = false, evidence } = settings;
  return {
    name: 'publisher',
    subscribes: ['watcher', 'assigner', 'bgp', 'aws-sync', 'publisher'],
    ignores: ['namespacelabels'],
    eager: true,
    initialState() {
      const state = initialState(way, quietMs, frrNamespace);
      if (evidence !== undefined) beginLooking(state, evidence);
      state.isBgpOff = state.staysWithoutBgp = isBgpOff;
      state.areClaimsOff = settings.areClaimsOff ?? false;
      state.areMachinesOff = settings.areMachinesOff ?? false;
      state.restoresAlways = settings.restoresAlways ?? true;
      state.nodes.egressNodes = settings.egressNodes;
      return state;
    },
    apply,
    observe,
    advanceTime: (state, nowMs) => state.advanceTime(nowMs),
    decide,
    metrics: (state) => [
      ...publisherMetrics(state),
      ...pauseMetrics(state),
      ...webhookMetrics(state),
      ...dryRunMetrics(state),
    ],
    checks: wayChecks,
    assures(state) {
      const troubled = troubledNames(state);
      return troubled === undefined ? {} : { troubled };
    },
    notReadyReason,
  };
}

function notReadyReason(state: State): string {
  if (state.standing.awaitsEvidence) return 'a look at the other controllers and the policies';
  const lacksCrd = state.mayWrite('statuses') && state.statusSubresource === undefined;
  return lacksCrd ? 'the EgressIP CRD to be installed' : '';
}

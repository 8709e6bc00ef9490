/** The assigner with its headroom, for its metrics and for `sluice status`. */
import type { InstallationPod } from '../../../core/events/fact.ts';
import type { Mismatch } from '../../../core/events/mismatch.ts';
import type { Metric, Service } from '../../../core/service.ts';
import { apply } from '../apply.ts';
import { claimMetrics } from '../claims/report.ts';
import type { State } from '../state/state.ts';
import { Headroom } from './headroom.ts';
import type { UnassignedAddress } from './impact.ts';
import { overviewOf } from './overview.ts';
import { stopsOf } from './stops.ts';

interface WithHeadroom {
  /** Undefined until the metrics are refreshed for the first time. */
  headroom: Headroom | undefined;
  pods: readonly InstallationPod[];
  /** By node. */
  readonly mismatches: Map<string, readonly Mismatch[]>;
}

type StateWithHeadroom = State & WithHeadroom;

const unread = (): WithHeadroom => ({ headroom: undefined, pods: [], mismatches: new Map() });

export const withHeadroom = <Input, Action>(
  service: Service<State, Input, Action>,
): Service<StateWithHeadroom, Input, Action> => ({
  ...service,
  initialState: () => Object.assign(service.initialState(), unread()),
  apply: (state, stored) => {
    const { event } = stored;
    if (event.kind === 'InstallationObserved') state.pods = event.pods;
    if (event.kind === 'MismatchObserved') state.mismatches.set(event.name, event.mismatches);
    if (event.kind === 'MismatchForgotten') state.mismatches.delete(event.name);
    return state.headroom === undefined ? apply(state, stored) : state.headroom.apply(stored);
  },
  refreshMetrics: (state) => (state.headroom ??= new Headroom(state)).step(),
  metrics: headroomMetrics,
  assures: (state) => ({
    ...(state.headroom?.isMet === true && { hasHeadroom: true }),
    overview: () => overviewOf(state, [...state.mismatches.values()].flat()),
  }),
});

function* headroomMetrics(state: StateWithHeadroom): Generator<Metric> {
  const kind = 'gauge';
  const help = '1 for each node or zone whose loss would stop Sluice itself.';
  for (const { lost } of stopsOf(state, state.pods))
    yield { kind, name: 'stopped_if_lost', help, value: 1, labels: { lost } };
  yield* claimMetrics(state);
  if (state.headroom === undefined) return;
  for (const lost of ['node', 'zone'] as const)
    for (const [selector, value] of worstLosses(state, state.headroom, lost))
      yield {
        kind,
        name: 'headroom_unassigned_addresses',
        help: 'Addresses without a node if the worst single node or zone were lost.',
        value,
        labels: { lost, selector },
      };
  yield {
    kind,
    name: 'headroom_pending',
    help: 'Nodes and zones whose headroom is not up to date.',
    value: state.headroom.pending,
  };
}

/** Selector → the most addresses that a single loss leaves without a node. */
function worstLosses(
  state: State,
  { losses }: Headroom,
  lost: 'node' | 'zone',
): ReadonlyMap<string, number> {
  const worst = new Map([...state.groups].map(({ selector }) => [selector.text, 0]));
  const selectorOf = ({ egressIP }: UnassignedAddress): string =>
    state.egressIPs.get(egressIP)?.group?.selector.text ?? '';
  for (const [target, unassigned] of losses) {
    if (!target.startsWith(lost)) continue;
    for (const [selector, those] of Map.groupBy(unassigned, selectorOf))
      if (worst.has(selector))
        worst.set(selector, Math.max(worst.get(selector) ?? 0, those.length));
  }
  return worst;
}

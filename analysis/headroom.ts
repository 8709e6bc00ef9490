/** Headroom (N+1): for each node and zone, the addresses that would have no node without it. */
import type { StoredEvent } from '../core/events/event.ts';
import type { InstallationPod } from '../core/events/fact.ts';
import type { Metric, Service } from '../core/service.ts';
import { apply } from '../services/assigner/apply.ts';
import { isComplete } from '../services/assigner/decide.ts';
import type { State } from '../services/assigner/state/state.ts';
import { type UnassignedAddress, unassignedWithout } from './headroom/impact.ts';
import { type Target, Targets } from './headroom/targets.ts';
import { podsOf, type Stop, stopsOf } from './installation.ts';
import { finish, settle, type Steps } from './plan/settle.ts';
import type { Snapshot } from './snapshot.ts';

/** A node or zone that cannot be lost without leaving addresses unassigned. */
export interface Loss {
  /** `node/worker-5`, `zone/eu-1b`. */
  readonly lost: Target;
  readonly unassigned: readonly UnassignedAddress[];
}

export interface HeadroomReport {
  /** The worst first. */
  readonly losses: readonly Loss[];
  /** Losses that would stop Sluice itself. */
  readonly stops: readonly Stop[];
  /** Whether nodes have zones at all. */
  readonly zones: boolean;
  /** Nodes and zones that were not computed in time. */
  readonly pending: number;
}

/**
 * Computes until `isLate`; it asks after every few milliseconds of work. Undefined until the
 * watcher has listed the whole cluster. `state` is changed.
 */
export function headroomOf(
  snapshot: Snapshot,
  isLate: () => boolean,
  state: State = snapshot.assignerFrom(snapshot),
): HeadroomReport | undefined {
  if (!isComplete(state)) return undefined;
  finish(settle(state));
  const headroom = new Headroom(state);
  while (!isLate() && headroom.step());
  const losses = [...headroom.losses].map(([lost, unassigned]) => ({ lost, unassigned }));
  losses.sort((a, b) => b.unassigned.length - a.unassigned.length || (a.lost < b.lost ? -1 : 1));
  const stops = stopsOf(state, podsOf(snapshot));
  return { losses, stops, zones: headroom.zones > 0, pending: headroom.pending };
}

/** How many nodes without effect are computed in one step: they take almost no time. */
const MAX_PER_STEP = 100;

interface Work {
  readonly target: Target;
  readonly steps: Steps<readonly UnassignedAddress[]>;
}

/** Follows a state of the assigner and computes again only what an event may have changed. */
export class Headroom {
  readonly #state: State;
  readonly #targets: Targets;
  /** Only targets whose loss leaves addresses unassigned. */
  readonly #losses = new Map<Target, readonly UnassignedAddress[]>();
  #work: Work | undefined = undefined;
  /** When the first cooldown ends: that changes the result without any event. */
  #validUntilMs = Number.POSITIVE_INFINITY;

  constructor(state: State) {
    this.#state = state;
    this.#targets = new Targets(state);
  }

  /** Applies the event to the state. */
  apply(stored: StoredEvent): void {
    this.#targets.beforeEvent(stored);
    apply(this.#state, stored);
    this.#targets.afterEvent(stored);
  }

  get losses(): ReadonlyMap<Target, readonly UnassignedAddress[]> {
    return this.#losses;
  }

  get zones(): number {
    return this.#targets.zones;
  }

  /** How many nodes and zones are not up to date. */
  get pending(): number {
    return this.#targets.pending + (this.#work === undefined ? 0 : 1);
  }

  /** Works for some milliseconds. False when all is up to date, or the assigner has work to do. */
  step(): boolean {
    if (!isAtRest(this.#state)) return false;
    this.#checkTime();
    for (let count = 0; count < MAX_PER_STEP; count++) {
      this.#work ??= this.#next();
      if (this.#work === undefined) return false;
      const { target, steps } = this.#work;
      const result = steps.next();
      if (result.done !== true) return true;
      this.#work = undefined;
      if (result.value.length > 0) this.#losses.set(target, result.value);
      else this.#losses.delete(target);
    }
    return this.pending > 0;
  }

  #checkTime(): void {
    if (this.#state.nowMs < this.#validUntilMs) return;
    this.#validUntilMs = Number.POSITIVE_INFINITY;
    this.#targets.markAll();
  }

  #next(): Work | undefined {
    const target = this.#targets.take();
    if (target === undefined) return undefined;
    const nodes = this.#targets.nodesOf(target);
    for (const { assigned } of nodes)
      for (const { cooldowns } of assigned.values())
        for (const { untilMs } of cooldowns)
          if (untilMs > this.#state.nowMs)
            this.#validUntilMs = Math.min(this.#validUntilMs, untilMs);
    return { target, steps: unassignedWithout(this.#state, nodes) };
  }
}

const isAtRest = (state: State): boolean => isComplete(state) && state.cycle.isIdle;

// The assigner with more metrics. Headroom is computed only if somebody reads them.

interface WithHeadroom {
  /** Undefined until the metrics are refreshed for the first time. */
  headroom: Headroom | undefined;
  pods: readonly InstallationPod[];
}

type StateWithHeadroom = State & WithHeadroom;

const unread: WithHeadroom = { headroom: undefined, pods: [] };

export const withHeadroom = <Input, Action>(
  service: Service<State, Input, Action>,
): Service<StateWithHeadroom, Input, Action> => ({
  ...service,
  initialState: () => Object.assign(service.initialState(), unread),
  apply: (state, stored) => {
    if (stored.event.kind === 'InstallationObserved') state.pods = stored.event.pods;
    return state.headroom === undefined ? apply(state, stored) : state.headroom.apply(stored);
  },
  refreshMetrics: (state) => (state.headroom ??= new Headroom(state)).step(),
  metrics: headroomMetrics,
});

function* headroomMetrics(state: StateWithHeadroom): Generator<Metric> {
  const kind = 'gauge';
  const help = '1 for each node or zone whose loss would stop Sluice itself.';
  for (const { lost } of stopsOf(state, state.pods))
    yield { kind, name: 'stopped_if_lost', help, value: 1, labels: { lost } };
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

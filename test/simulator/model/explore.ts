/** Runs the assigner through the states of a small cluster and checks each step. */
import { must } from '../../../core/assert.ts';
import type { Event, ServiceName, StoredEvent } from '../../../core/events/event.ts';
import type { Fact } from '../../../core/events/fact.ts';
import { topicOf } from '../../../core/events/subject.ts';
import { assigner } from '../../../services/assigner/service.ts';
import type { State } from '../../../services/assigner/state/state.ts';
import { draw } from '../draw.ts';
import { egressIPFact, type ModelCluster, type ModelState, nodeFact } from './clusters.ts';
import { type Assignments, judge } from './specification.ts';

const service = assigner({ excluded: undefined });

/** An assigner and its log. */
class Life {
  readonly state: State = service.initialState();
  readonly log: Map<string, StoredEvent>;
  #sequence = 0;

  constructor(log: ReadonlyMap<string, StoredEvent>) {
    this.log = new Map(log);
    for (const stored of log.values()) {
      this.#sequence = Math.max(this.#sequence, stored.sequence);
      service.apply(this.state, stored);
    }
  }

  subscribe(fact: Fact): void {
    this.#learn('watcher', fact);
  }

  /** The number of events. */
  decide(): number {
    for (let summary = 0; ;) {
      const turn = service.decide(this.state);
      summary += turn.events.length;
      for (const { event } of turn.events) this.#learn('assigner', event);
      if (!turn.more) return summary;
    }
  }

  #learn(stream: ServiceName, event: Event): void {
    const { kind, name } = topicOf(event);
    const sequence = ++this.#sequence;
    const stored = { stream, sequence, atMs: 1_000_000, causes: [], summary: '', event };
    this.log.delete(`${stream} ${kind} ${name}`);
    this.log.set(`${stream} ${kind} ${name}`, stored);
    service.apply(this.state, stored);
  }

  homes(): Assignments {
    const assignments = new Map<string, string>();
    for (const { event } of this.log.values())
      if (event.kind === 'EgressIPDecided')
        for (const { address, node } of event.placements)
          assignments.set(`${event.name} ${address}`, node);
    return assignments;
  }
}

function begin(cluster: ModelCluster): Life {
  const life = new Life(new Map());
  const platform = cluster.cloud ? 'AWS' : 'None';
  life.subscribe({ kind: 'PlatformObserved', platform, infrastructureName: '' });
  const kinds = ['nodes', 'egressips', 'cloudprivateipconfigs'];
  life.subscribe({ kind: 'Synced', kinds, probing: 'off' });
  life.decide();
  return life;
}

/** One node or one EgressIP becomes something else. */
interface Step {
  readonly what: 'nodes' | 'egressIPs';
  readonly index: number;
  readonly choice: number;
}

const beginning = (cluster: ModelCluster): ModelState => ({
  nodes: cluster.nodes.map(() => 0),
  egressIPs: cluster.egressIPs.map(() => 0),
});

function stepsOf(cluster: ModelCluster): readonly Step[] {
  const nodes = cluster.nodes.flatMap((_, index) =>
    cluster.nodeChoices.map((__, choice): Step => ({ what: 'nodes', index, choice })),
  );
  const egressIPs = cluster.egressIPs.flatMap((_, index) =>
    cluster.egressIPChoices.map((__, choice): Step => ({ what: 'egressIPs', index, choice })),
  );
  return [...nodes, ...egressIPs];
}

const after = (state: ModelState, { what, index, choice }: Step): ModelState => ({
  ...state,
  [what]: state[what].with(index, choice),
});

const factOf = (cluster: ModelCluster, { what, index, choice }: Step): Fact =>
  what === 'nodes'
    ? nodeFact(cluster, index, cluster.nodeChoices[choice])
    : egressIPFact(cluster, index, cluster.egressIPChoices[choice]);

function keyOf({ nodes, egressIPs }: ModelState, assignments: Assignments): string {
  const seats = [...assignments].map(([key, node]) => `${key.replace('10.', '')}${node}`).sort();
  return `${nodes.join('')}${egressIPs.join('')}${seats.join()}`;
}

export interface Explored {
  readonly states: number;
  readonly steps: number;
}

function take(
  cluster: ModelCluster,
  life: Life,
  state: ModelState,
  step: Step,
): { state: ModelState; homes: Assignments } {
  const before = life.homes();
  life.subscribe(factOf(cluster, step));
  life.decide();
  const next = after(state, step);
  const assignments = life.homes();
  const problem = judge(cluster, next, before, assignments);
  if (problem === undefined) return { state: next, homes: assignments };
  const details = JSON.stringify({ state, step, before: [...before], homes: [...assignments] });
  throw new Error(`${cluster.name}: ${problem}; ${details}`);
}

/** Every state that can be reached, and from each every step; each life begins with a restart. */
export function exhaust(cluster: ModelCluster): Explored {
  const first = begin(cluster);
  const state = beginning(cluster);
  const known = new Set([keyOf(state, first.homes())]);
  const open = [{ state, log: first.log as ReadonlyMap<string, StoredEvent> }];
  const all = stepsOf(cluster);
  let steps = 0;
  for (let at = 0; at < open.length; at++) {
    const { state: here, log } = must(open[at], 'a state');
    for (const step of all) {
      if (here[step.what][step.index] === step.choice) continue;
      const life = new Life(log);
      if (life.decide() > 0) throw new Error(`${cluster.name}: a restart says something`);
      const { state: next, homes: assignments } = take(cluster, life, here, step);
      steps++;
      const key = keyOf(next, assignments);
      if (known.has(key)) continue;
      known.add(key);
      open.push({ state: next, log: life.log });
    }
  }
  return { states: known.size, steps };
}

/** So many steps to states that are known: there are hardly any others. */
const MOST_IDLE = 200_000;

/**
 * A walk that prefers new steps, until it has reached that many states. Throws when there are
 * fewer.
 */
export function wander(
  cluster: ModelCluster,
  states: number,
  seed: number,
  onState: (met: number) => void = () => undefined,
): Explored {
  const random = draw(seed, cluster.name);
  const tried = new Map<string, number>();
  const all = stepsOf(cluster);
  let life = begin(cluster);
  let state = beginning(cluster);
  let key = keyOf(state, life.homes());
  for (let steps = 0, idle = 0; ; steps++, idle++) {
    if (tried.size >= states) return { states: tried.size, steps };
    if (idle > MOST_IDLE)
      throw new Error(`${cluster.name}: there are ${tried.size} states, no more`);
    if (!tried.has(key)) {
      idle = 0;
      onState(tried.size + 1);
    }
    const done = tried.get(key) ?? 0;
    const fresh = all.filter(
      ({ what, index, choice }, at) => state[what][index] !== choice && (done & (1 << at)) === 0,
    );
    const step = random.one(fresh.length > 0 ? fresh : all);
    tried.set(key, done | (1 << (all.indexOf(step) % 31)));
    if (random.chance(0.01)) life = new Life(life.log);
    if (life.decide() > 0) throw new Error(`${cluster.name}: it does not rest`);
    const taken = take(cluster, life, state, step);
    state = taken.state;
    key = keyOf(state, taken.homes);
  }
}

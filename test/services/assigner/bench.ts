/** The assigner with a log and a clock that the test controls. */
import assert from 'node:assert/strict';
import { withHeadroom } from '../../../services/assigner/headroom/metrics.ts';
import type { Decision } from '../../../core/events/decision.ts';
import type { ServiceName, StoredEvent } from '../../../core/events/event.ts';
import type { Fact } from '../../../core/events/fact.ts';
import { assigner } from '../../../services/assigner/service.ts';
import type { Streams } from '../../../simulation/streams.ts';
import { Driver } from '../driver.ts';

export type Decided = Extract<Decision, { kind: 'EgressIPDecided' }>;

const service = withHeadroom(assigner({ excluded: undefined }));

export class Bench {
  /** All decisions in order, and the summary of each. */
  readonly decisions: Decision[] = [];
  readonly sentences: string[] = [];
  readonly #driver = new Driver(1);
  readonly #assigner = this.#driver.start(service, {
    onEvent: ({ event, summary }) => {
      this.decisions.push(event as Decision);
      this.sentences.push(summary);
    },
  });

  constructor(probing: 'off' | 'grpc' = 'off', platform: '' | 'AWS' = '') {
    const kinds = ['nodes', 'egressips'];
    if (platform !== '') {
      kinds.push('cloudprivateipconfigs');
      this.#driver.append('watcher', {
        kind: 'PlatformObserved',
        platform,
        infrastructureName: '',
      });
    }
    this.observe([{ kind: 'Synced', kinds, probing }]);
  }

  get nowMs(): number {
    return this.#driver.nowMs;
  }

  get state(): ReturnType<typeof service.initialState> {
    return this.#assigner.state;
  }

  get log(): Streams {
    return this.#driver.log;
  }

  /** Applies the facts and returns what is decided. */
  observe(facts: readonly Fact[]): readonly Decision[] {
    for (const fact of facts) this.#driver.append('watcher', fact);
    return this.#decideOnce();
  }

  /** Time passes, and the assigner is woken when it asked for it. Returns what is decided. */
  advance(ms: number): readonly Decision[] {
    const decisions: Decision[] = [];
    this.#driver.pass(ms, () => decisions.push(...this.#decideOnce()));
    return decisions;
  }

  /** The time of the next wake-up; Infinity = never. */
  get nextWakeMs(): number {
    return Math.max(this.nowMs + 1, Math.ceil(this.#driver.wakeAtMs));
  }

  #decideOnce(): readonly Decision[] {
    const decisions = this.decide();
    assert.deepEqual(this.decide(), [], 'its own decisions lead to no further ones');
    return decisions;
  }

  decide(): readonly Decision[] {
    return this.#assigner.cycle().map(({ event }) => event as Decision);
  }

  /** The last event on each subject. */
  get events(): readonly StoredEvent[] {
    return this.#assigner.latest;
  }

  /** Every event so far. */
  get past(): readonly StoredEvent[] {
    return this.#driver.events;
  }

  /** Restarts the assigner, which reads the log in the given order. */
  replay(
    order = (log: readonly StoredEvent[]): readonly StoredEvent[] => log,
  ): readonly Decision[] {
    this.#assigner.restart(order(this.events));
    return this.decide();
  }

  /** The assigner misses this time, and the facts at its end, until it is restarted. */
  miss(ms: number, facts: readonly Fact[]): void {
    this.#driver.nowMs += ms;
    for (const fact of facts) this.log.add('watcher', fact);
  }

  /** Restarts the assigner, which reads this stream before the other one. */
  replayFrom(first: ServiceName): readonly Decision[] {
    return this.replay((log) =>
      log.toSorted((a, b) => Number(b.stream === first) - Number(a.stream === first)),
    );
  }

  /** The last decision on each EgressIP that exists. */
  get decided(): ReadonlyMap<string, Decided> {
    const found = new Map<string, Decided>();
    for (const { event } of this.events)
      if (event.kind === 'EgressIPDecided') found.set(event.name, event);
    return found;
  }

  /** Address → node, of all EgressIPs. */
  get assigned(): ReadonlyMap<string, string> {
    const placements = [...this.decided.values()].flatMap((decided) => decided.placements);
    return new Map(placements.map(({ address, node }) => [address, node]));
  }

  placements(name: string): Record<string, string> {
    const placements = this.decided.get(name)?.placements ?? [];
    return Object.fromEntries(placements.map(({ address, node }) => [address, node]));
  }

  refusals(name: string): Record<string, string> {
    const refusals = this.decided.get(name)?.refusals ?? [];
    return Object.fromEntries(refusals.map(({ address, reason }) => [address, reason]));
  }
}

/** The last event on each subject of the log, and what assigner and bgp know from these events. */
import type { ServiceName, StoredEvent } from '../core/events/event.ts';
import { topicOf } from '../core/events/subject.ts';
import { apply } from '../services/assigner/apply.ts';
import { decide } from '../services/assigner/decide.ts';
import { type Settings, State } from '../services/assigner/state/state.ts';
import { apply as applyToBgp } from '../services/bgp/apply.ts';
import { State as BgpState } from '../services/bgp/state.ts';

export type { Settings };
export { supposed } from '../services/assigner/headroom/settle.ts';

export class Snapshot {
  readonly settings: Settings;
  /** By stream, kind and name. */
  readonly #latest = new Map<string, StoredEvent>();
  #assigner: State | undefined = undefined;
  #decided: State | undefined = undefined;
  #bgp: BgpState | undefined = undefined;
  /**
   * How many nodes of each selector are in which condition, in words: the same for many addresses.
   */
  readonly nodeCounts = new Map<string, string>();

  constructor(settings: Settings, events: Iterable<StoredEvent> = []) {
    this.settings = settings;
    for (const stored of events) this.add(stored);
  }

  /** An event that is older than the known one on its subject changes nothing. */
  add(stored: StoredEvent): void {
    const { kind, name } = topicOf(stored.event);
    const key = keyOf(stored.stream, kind, name);
    const known = this.#latest.get(key);
    if (known !== undefined && known.sequence >= stored.sequence) return;
    this.#latest.set(key, stored);
    this.#assigner = undefined;
    this.#decided = undefined;
    this.#bgp = undefined;
    if (this.nodeCounts.size > 0) this.nodeCounts.clear();
  }

  latest(stream: ServiceName, kind: string, name: string): StoredEvent | undefined {
    return this.#latest.get(keyOf(stream, kind, name));
  }

  [Symbol.iterator](): Iterator<StoredEvent> {
    return this.#latest.values();
  }

  /** The assigner's state as of the log. Do not change it. */
  get assigner(): State {
    this.#assigner ??= this.assignerFrom(this);
    return this.#assigner;
  }

  /** The same to change it, after its last reader. This saves building a second one. */
  takeAssigner(): State {
    const state = this.assigner;
    this.#assigner = undefined;
    return state;
  }

  /** The same once the assigner has decided everything. */
  get decided(): State {
    if (this.#decided === undefined) {
      this.#decided = this.assignerFrom(this);
      decideAll(this.#decided);
    }
    return this.#decided;
  }

  /** BGP routing is switched off, so what the log has about it is out of date. */
  get isBgpOff(): boolean {
    const event = this.latest('watcher', 'platform', 'cluster')?.event;
    return event?.kind === 'PlatformObserved' && event.bgp === 'off';
  }

  /** The state of bgp as of the log; empty if it is switched off. Do not change it. */
  get bgp(): BgpState {
    if (this.#bgp === undefined) {
      const state = new BgpState();
      const streams = this.isBgpOff ? [] : (['watcher', 'aws-sync', 'bgp'] as const);
      for (const stored of inOrder(this, streams)) applyToBgp(state, stored);
      this.#bgp = state;
    }
    return this.#bgp;
  }

  /** A new state of the assigner from these events. */
  assignerFrom(events: Iterable<StoredEvent>): State {
    const state = new State(this.settings);
    for (const stored of inOrder(events, ['watcher', 'assigner'])) apply(state, stored);
    for (const group of [...state.groups.toCount]) state.recount(group);
    return state;
  }

  /** What the watcher reported about a node: the object and its probe. */
  factsOf(node: string): readonly StoredEvent[] {
    const facts = [this.latest('watcher', 'node', node), this.latest('watcher', 'probe', node)];
    return facts.filter((stored) => stored !== undefined);
  }
}

const keyOf = (stream: string, kind: string, name: string): string => `${stream} ${kind} ${name}`;

/** The events of these streams, one stream after the other. */
const inOrder = (
  events: Iterable<StoredEvent>,
  streams: readonly ServiceName[],
): readonly StoredEvent[] =>
  [...events]
    .filter(({ stream }) => streams.includes(stream))
    .sort(
      (a, b) => streams.indexOf(a.stream) - streams.indexOf(b.stream) || a.sequence - b.sequence,
    );

/** Runs the assigner's rules until nothing is left to decide. Returns the number of events. */
export function decideAll(state: State): number {
  let events = 0;
  for (let more = true; more; ) {
    const output = decide(state);
    events += output.events.length;
    more = output.more;
  }
  return events;
}

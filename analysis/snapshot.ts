/** The last event on each subject of the log, and what assigner and bgp know from these events. */
import type { ServiceName, StoredEvent } from '../core/events/event.ts';
import { topicOf } from '../core/events/subject.ts';
import { kinds, type TopicKind } from '../core/kinds.ts';
import type { Knowledge, Need, Plural } from '../core/knowledge.ts';
import type { NorthboundEvidence } from '../core/northbound.ts';
import type { KubeObject } from '../core/ports.ts';
import type { Overview } from '../core/service.ts';
import { apply } from '../services/assigner/apply.ts';
import { decide } from '../services/assigner/decide.ts';
import { type Settings, State } from '../services/assigner/state/state.ts';
import { apply as applyToBgp } from '../services/bgp/apply.ts';
import { State as BgpState } from '../services/bgp/state/state.ts';

export type { Settings };
export { supposed } from '../services/assigner/headroom/settle.ts';

/** The events of all components about an object, or without a name about a whole kind. */
export interface Subject {
  readonly kind: TopicKind;
  readonly name?: string;
}

const topicsByPlural: ReadonlyMap<string, string> = new Map(
  Object.values(kinds).flatMap((kind) =>
    'topic' in kind && kind.topic ? [[kind.plural, kind.topic]] : [],
  ),
);

/** The states of the services are for `analysis/` alone; `test/tidy.test.ts` checks that. */
export class Snapshot {
  readonly #settings: Settings;
  /** In the order in which their subjects appeared. */
  readonly #events: StoredEvent[] = [];
  /** Their positions, by stream, kind and name. */
  readonly #index: Partial<Record<ServiceName, Map<TopicKind, Map<string, number>>>> = {};
  #assigner: State | undefined = undefined;
  #decided: State | undefined = undefined;
  #bgp: BgpState | undefined = undefined;
  /** How many addresses belong to EgressIPs that were not read; undefined = all were read. */
  unread: number | undefined = undefined;
  /** The names that were read of each kind, with '*' for all; undefined = all was read. */
  #read: Map<string, Set<string>> | undefined = undefined;
  /** Undefined = the events are from the log of an installation. */
  #knowledge: Knowledge | undefined = undefined;
  /**
   * How many nodes of each selector are in which condition, in words: the same for many addresses.
   */
  readonly nodeCounts = new Map<string, string>();

  constructor(settings: Settings, events: Iterable<StoredEvent> = []) {
    this.#settings = settings;
    for (const stored of events) this.add(stored);
  }

  /** A snapshot that knows only the subjects which `addRead` gives it. */
  static excerpt(settings: Settings): Snapshot {
    const snapshot = new Snapshot(settings);
    snapshot.#read = new Map();
    return snapshot;
  }

  addRead({ kind, name = '*' }: Subject, events: readonly StoredEvent[]): void {
    this.#read?.set(kind, (this.#read.get(kind) ?? new Set<string>()).add(name));
    for (const stored of events) this.add(stored);
  }

  hasRead({ kind, name = '*' }: Subject): boolean {
    const names = this.#read?.get(kind);
    return this.#read === undefined || (names !== undefined && (names.has('*') || names.has(name)));
  }

  get settings(): Settings {
    return this.knows('probes') ? this.#settings : { ...this.#settings, presumesFailures: true };
  }

  /** An event that is older than the known one on its subject changes nothing. */
  add(stored: StoredEvent): void {
    this.#knowledge ??= stored.knowledge;
    const { kind, name } = topicOf(stored.event);
    const byKind = (this.#index[stored.stream] ??= new Map());
    const names: Map<string, number> = byKind.get(kind) ?? new Map();
    const position = names.get(name) ?? this.#events.length;
    if ((this.#events[position]?.sequence ?? -1) >= stored.sequence) return;
    byKind.set(kind, names.set(name, position));
    this.#events[position] = stored;
    // Neither service reads outcomes.
    if (stored.stream === 'publisher') return;
    this.#assigner = undefined;
    this.#decided = undefined;
    this.#bgp = undefined;
    if (this.nodeCounts.size > 0) this.nodeCounts.clear();
  }

  /** What is not known is never taken for absent. An installation reports its gaps as problems. */
  knows(need: Need): boolean {
    const topic = need === 'namespaces' ? undefined : topicsByPlural.get(need);
    const isUnread = topic !== undefined && this.#read?.has(topic) === false;
    return !isUnread && this.sourceKnows(need);
  }

  /** Whether the log or the dump has it, even if none of it was read into this snapshot. */
  sourceKnows(need: Need): boolean {
    if (need === 'northbound') return this.northbound !== undefined;
    if (need !== 'namespaces') return this.#knowledge?.known.has(need) ?? true;
    const event = this.latest('watcher', 'namespacelist', 'cluster')?.event;
    return event?.kind === 'NamespaceListObserved' && event.listed;
  }

  /**
   * The objects as they were listed; a plan does not change them. Undefined = the kind is unknown
   * or not served, or the events are from an installation.
   */
  rawObjects(plural: Plural): readonly KubeObject[] | undefined {
    return this.#knowledge?.objects?.get(plural);
  }

  /** The pods in the files, which may be only some. */
  get dumpedPods(): readonly KubeObject[] {
    return this.#knowledge?.pods ?? [];
  }

  get northbound(): NorthboundEvidence | undefined {
    return this.#knowledge?.northbound;
  }

  /** Where the objects prove that frr-k8s runs. */
  get frrNamespace(): string | undefined {
    return this.#knowledge?.frrNamespace;
  }

  latest(stream: ServiceName, kind: TopicKind, name: string): StoredEvent | undefined {
    const position = this.#index[stream]?.get(kind)?.get(name);
    return position === undefined ? undefined : this.#events[position];
  }

  [Symbol.iterator](): Iterator<StoredEvent> {
    return this.#events.values();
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
    if (this.#decided === state) this.#decided = undefined;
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

  /** The assigner has nothing to decide on these events, which saves building a second state. */
  markDecided(): void {
    this.#decided = this.assigner;
  }

  /** The assigner's state gets only these EgressIPs. Afterwards, add nothing but outcomes. */
  limitTo(names: ReadonlySet<string>, loads: Overview['loads']): void {
    const topics = this.#events.map(({ event }) => topicOf(event));
    const isRead = topics.map(({ kind, name }) => kind !== 'egressip' || names.has(name));
    this.#assigner = this.assignerFrom(this.#events.filter((_, index) => isRead[index]));
    this.markDecided();
    this.unread = 0;
    for (const [name, load] of loads) {
      const node = this.#assigner.node(name);
      node.unread = load - node.assigned.size;
      this.unread += node.unread;
    }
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
      // Nodes take long to read, and matter only to a configuration or a routing.
      const isUsed = this.#events.some(
        ({ event }) =>
          event.kind.startsWith('Bgp') ||
          (event.kind === 'ObjectObserved' &&
            ['FRRConfiguration', 'RouteAdvertisements'].includes(event.observed.object)),
      );
      for (const stored of inOrder(this, streams))
        if (isUsed || stored.event.kind !== 'NodeObserved') applyToBgp(state, stored);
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

  /** The nodes that the log knows, with those that only a decision names. */
  get nodeNames(): readonly string[] {
    return [...this.assigner.nodes.keys()];
  }

  /** What the watcher reported about a node: the object and its probe. */
  factsOf(node: string): readonly StoredEvent[] {
    const facts = [this.latest('watcher', 'node', node), this.latest('watcher', 'probe', node)];
    return facts.filter((stored) => stored !== undefined);
  }
}

/** The events of these streams, one stream after the other. */
const inOrder = (
  events: Iterable<StoredEvent>,
  streams: readonly ServiceName[],
): readonly StoredEvent[] => {
  const all = [...events];
  return streams.flatMap((one) =>
    all.filter(({ stream }) => stream === one).sort((a, b) => a.sequence - b.sequence),
  );
};

/** Runs the assigner's rules until nothing is left to decide. Returns the number of events. */
export function decideAll(state: State): number {
  let events = 0;
  for (let more = true; more;) {
    const output = decide(state);
    events += output.events.length;
    more = output.more;
  }
  return events;
}

/** One FRRConfiguration while a rollout decides on it: its settings, its nodes and its turns. */
import type { Labels } from '../../../core/annotations.ts';
import { drainedNameOf } from '../../../core/copies.ts';
import type { ManagedObject } from '../../../core/events/bgp.ts';
import { same } from '../../../core/json.ts';
import { parseFrrSpec, withNodeSelector } from '../../../core/routing/frr-spec.ts';
import {
  choiceByName,
  nodeSelectorOf,
  nodesOf,
  selectorOf,
  withSessionsClosed,
} from '../../../core/routing/node-choice.ts';
import { isTurnLabel, type Turn, turnLabels, turnsOn } from '../../../core/routing/turn-labels.ts';
import { areIncompatible } from '../../../core/routing/frr-merge.ts';
import { type DesiredContent, frrLabels } from '../state/object.ts';
import type { PendingTimes } from '../state/condition.ts';
import type { State } from '../state/state.ts';
import type { Wait } from '../state/waits.ts';

/** The watcher shows the repair of an object within this time. */
const MAX_RESTORE_MS: number = 5_000;

/** A write that was on its way has arrived within this time. */
const MAX_WRITE_DELAY_MS: number = 60_000;

export const haveSameMembers = (a: ReadonlySet<string>, b: ReadonlySet<string>): boolean =>
  a.size === b.size && a.isSubsetOf(b);

export const peersOf = (spec: string): ReadonlySet<string> =>
  new Set(parseFrrSpec(spec).neighbors.map(({ peer }) => peer));

export class Draft {
  readonly name: string;
  readonly observed: ManagedObject | undefined;
  readonly observedNodes: ReadonlySet<string>;
  readonly observedTurns: ReadonlyMap<string, Turn>;
  /** These nodes still get its sessions, if only through a copy or as drained routers. */
  readonly servedNodes: ReadonlySet<string>;
  /** Nodes and turns begin as they were last decided, because that write may have happened. */
  readonly nodes: Set<string>;
  /** The keys are host names. */
  readonly turns: Map<string, Turn>;
  /** Its selector is written only while that selects exactly `nodes`. */
  spec: string;
  /** Its nodes run other settings than were last decided, although no turn is open. */
  readonly isAltered: boolean;
  readonly #state: State;
  readonly #times: PendingTimes;
  readonly #decidedPeers: ReadonlySet<string>;

  constructor(
    { state, times }: { readonly state: State; readonly times: PendingTimes },
    name: string,
    observed: ManagedObject | undefined,
    decided: Pick<ManagedObject, 'labels' | 'spec'>,
  ) {
    this.#state = state;
    this.#times = times;
    this.#decidedPeers = peersOf(decided.spec);
    this.name = name;
    this.observed = observed;
    this.observedNodes = this.#selectedBy(observed);
    this.observedTurns = observed === undefined ? new Map() : turnsOn(observed);
    const drained = this.#selectedBy(state.object('FRRConfiguration', drainedNameOf(name)));
    this.servedNodes = this.observedNodes.union(drained).union(state.copies.nodesOf(name));
    this.nodes = this.#selectedBy(decided);
    this.turns = turnsOn(decided);
    const { nodeSelector } = parseFrrSpec(decided.spec);
    this.spec = withNodeSelector(this.#runningSpec() ?? decided.spec, nodeSelector);
    const isBehind = this.#lacksRetakenPeers(decided.spec);
    if (this.#canBeRestored(decided.spec, times) || isBehind) this.spec = decided.spec;
    this.isAltered = this.turns.size === 0 && areIncompatible(this.spec, decided.spec);
  }

  #selectedBy(object: { readonly spec: string } | undefined): Set<string> {
    return new Set(object && nodesOf(this.#state, selectorOf(object.spec)));
  }

  #runningSpec(): string | undefined {
    return this.servedNodes.size > 0 ? this.observed?.spec : undefined;
  }

  /** The publisher undoes the edit of another client, unless frr-k8s refuses that beside a copy. */
  #canBeRestored(decided: string, times: PendingTimes): boolean {
    if (this.turns.size > 0 || !areIncompatible(this.spec, decided)) return false;
    return (
      !this.#state.copies.has(this.name) || !times.isOver(`restoring/${this.name}`, MAX_RESTORE_MS)
    );
  }

  /** After all steps, this notes whether they have kept a neighbor whose removal was decided. */
  noteRetakenPeers(): void {
    if (this.observed === undefined) return;
    const retaken = this.peers.difference(this.#decidedPeers);
    if (!retaken.isDisjointFrom(peersOf(this.observed.spec))) this.#times.note(this.#retakenWait);
  }

  get #retakenWait(): Wait {
    return `retaken/${this.name}`;
  }

  /** That removal may still arrive. If bgp followed it, each of two writes would cause the next. */
  #lacksRetakenPeers(decided: string): boolean {
    const wait = this.#retakenWait;
    if (!this.#times.has(wait)) return false;
    if (this.#times.isOver(wait, MAX_WRITE_DELAY_MS)) {
      this.#times.forget(wait);
      return false;
    }
    return this.peers.isSubsetOf(this.#decidedPeers) && !areIncompatible(this.spec, decided);
  }

  /** The cluster shows its nodes and its turns. */
  get isObserved(): boolean {
    const hasTurns = same(turnLabels(this.turns), turnLabels(this.observedTurns));
    return hasTurns && haveSameMembers(this.nodes, this.observedNodes);
  }

  get peers(): ReadonlySet<string> {
    return peersOf(this.spec);
  }

  /** Whether it is this home object, or one of its temporary objects. */
  belongsTo(home: string): boolean {
    return this.name === home || this.name.endsWith(`.${home}`);
  }

  conflictsWith({ spec }: { readonly spec: string }): boolean {
    return areIncompatible(this.spec, spec);
  }

  get content(): DesiredContent {
    const labels: Labels = { ...frrLabels, ...turnLabels(this.turns) };
    const found = Object.keys(this.observed?.labels ?? {}).toSorted();
    const removedLabels = found.filter((key) => isTurnLabel(key) && !(key in labels));
    return { labels, removedLabels, spec: this.#specForNodes() };
  }

  #specForNodes(): string {
    if (haveSameMembers(this.nodes, this.#selectedBy(this))) return this.spec;
    const { matchLabels } = parseFrrSpec(this.spec).nodeSelector;
    const choice = choiceByName(this.#state, [...this.nodes], matchLabels);
    const spec = withNodeSelector(this.spec, nodeSelectorOf(choice));
    return this.nodes.size === 0 ? withSessionsClosed(spec) : spec;
  }
}

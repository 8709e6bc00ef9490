/** Headroom (N+1): for each node and zone, the addresses that would have no node without it. */
import type { StoredEvent } from '../../../core/events/event.ts';
import { apply } from '../apply.ts';
import { isComplete } from '../decide.ts';
import { whyNotKept } from '../placement/release.ts';
import type { State } from '../state/state.ts';
import { type UnassignedAddress, unassignedWithout } from './impact.ts';
import type { Steps } from './settle.ts';
import { type Target, Targets } from './targets.ts';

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

  /** Nothing is left to decide or compute, and any one node or zone can be lost. */
  get isMet(): boolean {
    const state = this.#state;
    if (!isAtRest(state) || state.nowMs >= this.#validUntilMs) return false;
    // An address that waits for a node may take the room of another one.
    const waits = [...state.groups].some(({ waiting }) => waiting.size > 0);
    return this.pending + this.#losses.size === 0 && !waits && !hasMoveDue(state);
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

/** The built-in controller has yet to move an address, which will then use up a spare node. */
function hasMoveDue(state: State): boolean {
  if (!state.follows) return false;
  for (const egressIP of state.egressIPs.values())
    for (const address of egressIP.assignments.keys())
      if (whyNotKept(state, egressIP, address) !== undefined) return true;
  return false;
}

export const isAtRest = (state: State): boolean => isComplete(state) && state.cycle.isIdle;

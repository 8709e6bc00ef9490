/** The work of the current cycle: which EgressIPs each step has still to process, oldest first. */
import type { PoolDescription } from '../../../core/sentences.ts';
import { bySeniority, type EgressIPState, type NodeState, type SelectorGroup } from './entities.ts';

export type Step = 'check' | 'place' | 'rebalance' | 'emit releases' | 'emit decisions';

/** EgressIPs that are sorted at once, so that no call of `decide` takes more than 20 ms. */
const SORTED_AT_ONCE = 500;

export class Cycle {
  readonly toCheck = new Set<EgressIPState>();
  readonly toPlace = new Set<EgressIPState>();
  readonly toRebalance = new Set<EgressIPState>();
  readonly toEmit = new Set<EgressIPState>();
  /** They are checked once more after their decisions have been emitted. */
  readonly toReconsider = new Set<EgressIPState>();
  readonly nodesToEmit = new Set<NodeState>();
  /** The step that is being worked on. */
  step: Step | undefined = undefined;
  #unsorted = new Set<EgressIPState>();
  /** The step still sorts its EgressIPs. Those that are added later belong to the next cycle. */
  isSorting = false;
  readonly #urgent = new SortedQueue();
  readonly #others = new SortedQueue();
  /** EgressIPs that only got other nodes. Their decisions do not wait for the end of the step. */
  readonly moved: EgressIPState[] = [];
  /** EgressIPs whose releases were emitted, and whose decisions follow. */
  readonly released: EgressIPState[] = [];
  /** Sentences about the nodes of a selector, valid during a step. */
  readonly poolDescriptions = new Map<SelectorGroup, PoolDescription>();
  /** Nodes that cannot make room for an address of the family during a step. */
  readonly fullNodes = { 4: new Set<NodeState>(), 6: new Set<NodeState>() };

  begin(step: Step, egressIPs: Set<EgressIPState>): void {
    this.step = step;
    this.#unsorted = egressIPs;
    this.isSorting = true;
    this.poolDescriptions.clear();
    this.fullNodes[4].clear();
    this.fullNodes[6].clear();
  }

  /** Sorts the next EgressIPs of the step. */
  sort(isUrgent: (egressIP: EgressIPState) => boolean): void {
    const urgent: EgressIPState[] = [];
    const others: EgressIPState[] = [];
    for (const egressIP of this.#unsorted) {
      if (urgent.length + others.length === SORTED_AT_ONCE) break;
      this.#unsorted.delete(egressIP);
      (isUrgent(egressIP) ? urgent : others).push(egressIP);
    }
    this.#urgent.add(urgent);
    this.#others.add(others);
    this.isSorting = this.#unsorted.size > 0;
  }

  /** The next EgressIP of the step. */
  take(): EgressIPState | undefined {
    return this.#urgent.take() ?? this.#others.take();
  }

  /** Nothing is left to check, to place or to emit. */
  get isIdle(): boolean {
    const { step, toCheck, toPlace, toEmit } = this;
    return step === undefined && toCheck.size + toPlace.size + toEmit.size === 0;
  }

  /** How many of the EgressIPs that it sorted the step has yet to process. */
  get remaining(): number {
    return this.#urgent.size + this.#others.size;
  }
}

/** A sorted list, and how many of it were taken. */
interface Run {
  readonly egressIPs: EgressIPState[];
  taken: number;
}

/**
 * EgressIPs by seniority: sorted runs that are merged while they are taken. Mostly there is one.
 */
class SortedQueue {
  #runs: Run[] = [];
  size = 0;

  add(egressIPs: readonly EgressIPState[]): void {
    const sorted = egressIPs.toSorted(bySeniority);
    const [first] = sorted;
    if (first === undefined) return;
    this.size += sorted.length;
    const run = this.#runs.at(-1);
    const last = run?.egressIPs.at(-1);
    if (run !== undefined && last !== undefined && bySeniority(last, first) <= 0)
      run.egressIPs.push(...sorted);
    else this.#runs.push({ egressIPs: sorted, taken: 0 });
  }

  /** The oldest one. */
  take(): EgressIPState | undefined {
    let best: Run | undefined;
    let oldest: EgressIPState | undefined;
    for (const run of this.#runs) {
      const egressIP = run.egressIPs[run.taken];
      if (egressIP === undefined || (oldest !== undefined && bySeniority(oldest, egressIP) <= 0))
        continue;
      best = run;
      oldest = egressIP;
    }
    if (best === undefined) return undefined;
    best.taken++;
    this.size--;
    if (best.taken === best.egressIPs.length) this.#runs = this.#runs.filter((run) => run !== best);
    return oldest;
  }
}

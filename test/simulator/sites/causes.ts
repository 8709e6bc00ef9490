/** Why an EgressIP fails only with Sluice. docs/reference/limits.md names each of these causes. */
import type { Item } from '../truth.ts';
import type { Fabric } from '../twins/fabric.ts';
import { type Fault, hasEffect } from '../twins/faults.ts';
import { TICK_MS } from '../twins/kubernetes.ts';
import type { Status } from '../twins/play.ts';
import { CALM_MS } from '../twins/scenario.ts';
import type { Twins } from '../twins/twins.ts';

export const causes = {
  reboot: 'an address goes to a node that boots',
  secondFault: 'an address moves to a node that fails too',
  cloud: 'a cloud takes long for a move',
  join: 'a node joins just as a label goes',
  noRoom: 'an address without another node waits for the label',
  rounds: "OVN-Kubernetes' own probes fall on other moments",
  unknown: 'none that Limits names',
} as const;

export type Cause = keyof typeof causes;

/** A round of the manager takes 5 s, and one more for each silent node. */
const ROUND_MS: number = 11_000;
/** Sluice has probed a node that is back by then, and has restored its label. */
const RETURN_MS: number = 2_500;
/** Sluice knows of a new node by then. */
const NEWS_MS: number = 1_000;
/** Sluice has reminded the manager of an address by then, once the join has ended. */
const REMINDER_MS: number = 20_000;

/** This is one moment of one EgressIP in the twin with Sluice. */
export class Loss {
  readonly #twins: Twins;
  readonly #fabric: Fabric;
  readonly #past: readonly Status[];
  readonly #nowMs: number;

  constructor(twins: Twins, fabric: Fabric, statuses: readonly Status[], nowMs: number) {
    this.#twins = twins;
    this.#fabric = fabric;
    this.#past = statuses.filter(({ atMs }) => atMs <= nowMs);
    this.#nowMs = nowMs;
  }

  get cause(): Cause {
    // Until then Sluice has changed nothing, and only the latencies of the twins differ.
    if (!this.#hasRemovedLabel) return 'rounds';
    const items = this.#past.at(-1)?.items ?? [];
    const broken = items.find(({ node }) => !this.#fabric.forwards(node, this.#nowMs));
    return broken === undefined ? this.#ofUnassigned() : this.#ofBroken(broken);
  }

  #ofBroken({ egressIP, node }: Item): Cause {
    const isThere = ({ items }: Status): boolean =>
      items.some((item) => item.egressIP === egressIP && item.node === node);
    const arrivalMs = this.#past[this.#past.findLastIndex((one) => !isThere(one)) + 1]?.atMs ?? 0;
    const failures = this.#outages.filter((one) => one.node === node && one.fromMs <= this.#nowMs);
    const sinceMs = Math.max(arrivalMs, ...failures.map(({ fromMs }) => fromMs));
    // The manager forgives the first probe, and can move nothing while it is away itself.
    const isUnnoticed = this.#nowMs - sinceMs <= 2 * ROUND_MS || this.#wasManagerAway();
    if (!isUnnoticed) return 'unknown';
    if (arrivalMs < CALM_MS) return 'rounds';
    return this.#fabric.hasFault(node, 'node boots', arrivalMs) ? 'reboot' : 'secondFault';
  }

  #ofUnassigned(): Cause {
    const { layout, faults, assisted } = this.#twins;
    const isUnforeseen = ({ kind, fromMs }: Fault): boolean =>
      kind === 'node joins' &&
      assisted.removals.some(({ atMs }) => atMs >= fromMs - ROUND_MS && atMs <= fromMs + NEWS_MS);
    if (faults.some((one) => isUnforeseen(one) && this.#isRecent(one, REMINDER_MS))) return 'join';
    const { node, atMs: leftMs } = this.#lastDeparture;
    const moveMs = 2 * (layout.cloudCallMs ?? 0);
    if (moveMs > 0 && this.#nowMs - leftMs <= moveMs + ROUND_MS) return 'cloud';
    const isBorrowed = (atMs: number): boolean =>
      assisted.samples.findLast((one) => one.atMs <= atMs)?.unlabelled.includes(node) === true;
    const hasReturned = (one: Fault, withinMs: number): boolean =>
      one.toMs <= this.#nowMs && this.#isRecent(one, withinMs);
    const own = this.#outages.filter((one) => one.node === node);
    if (isBorrowed(this.#nowMs) && own.some((one) => hasReturned(one, RETURN_MS))) return 'noRoom';
    // Where the manager took the address by itself, it may also have noticed an outage first.
    const isOfManager = !isBorrowed(leftMs + TICK_MS);
    const explains = (one: Fault): boolean =>
      isOfManager ? this.#isRecent(one, ROUND_MS + moveMs) : hasReturned(one, ROUND_MS + moveMs);
    return this.#outages.some(explains) ? 'rounds' : 'unknown';
  }

  /** The node that an address has last left without getting another one. */
  get #lastDeparture(): { readonly node: string; readonly atMs: number } {
    const departures = this.#past.flatMap(({ atMs, items }, index) =>
      (this.#past[index - 1]?.items ?? [])
        .filter(({ egressIP }) => items.every((item) => item.egressIP !== egressIP))
        .map(({ node }) => ({ node, atMs })),
    );
    return departures.at(-1) ?? { node: '', atMs: 0 };
  }

  get #outages(): readonly Fault[] {
    return this.#twins.faults.filter((one) => hasEffect(one, 'no traffic'));
  }

  get #hasRemovedLabel(): boolean {
    return this.#twins.assisted.removals.some(({ atMs }) => atMs <= this.#nowMs);
  }

  #wasManagerAway(): boolean {
    const { managerNode } = this.#twins.layout;
    return this.#outages.some((one) => one.node === managerNode && this.#isRecent(one, ROUND_MS));
  }

  /** The fault lasts, or has ended within that time. */
  #isRecent({ fromMs, toMs }: Fault, withinMs: number): boolean {
    return fromMs <= this.#nowMs && this.#nowMs <= toMs + withinMs;
  }
}

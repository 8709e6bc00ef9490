/** Assist: finds the addresses that concern a node, without a look at those of all other pools. */
import type { NodeState } from '../state/entities.ts';
import type { State } from '../state/state.ts';
import type { Displaced } from './room.ts';

export const byAddress = (a: Displaced, b: Displaced): number =>
  a.address.text < b.address.text ? -1 : 1;

/** The nodes to which the line limits an address; undefined = any node may suit it. */
export const poolOf = (
  { reading, lines }: State,
  { egressIP }: Displaced,
): ReadonlySet<NodeState> | undefined =>
  reading === 'obeyed' ? lines.nodesOf(egressIP) : undefined;

export class ByNode {
  readonly #anywhere: readonly Displaced[];
  readonly #pooled: Map<NodeState, (readonly Displaced[])[]> = new Map();

  constructor(state: State, addresses: readonly Displaced[]) {
    const groups = Map.groupBy(addresses, (one) => poolOf(state, one));
    this.#anywhere = groups.get(undefined) ?? [];
    for (const [pool, group] of groups)
      for (const node of pool ?? []) this.#pooled.getOrInsertComputed(node, () => []).push(group);
  }

  /** All that the node may suit, by address. */
  near(node: NodeState): readonly Displaced[] {
    const groups = this.#pooled.get(node);
    return groups === undefined
      ? this.#anywhere
      : [this.#anywhere, ...groups].flat().sort(byAddress);
  }
}

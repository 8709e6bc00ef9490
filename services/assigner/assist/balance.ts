/** Assist: the addresses that `sluice rebalance` could move to an emptier node. */
import { byName } from '../../../core/names.ts';
import type { Selector } from '../../../core/selector.ts';
import { type Candidate, candidatesFor } from '../placement/candidates.ts';
import { blockerOf } from '../placement/ownership.ts';
import { isBetter, MIN_LOAD_GAP } from '../placement/rebalance.ts';
import type { EgressIPState, NodeState, SelectorGroup } from '../state/entities.ts';
import type { State } from '../state/state.ts';
import { type Displaced, displaced } from './room.ts';

export interface Improvement extends Displaced {
  readonly from: NodeState;
  readonly to: Candidate;
}

/** `closed` has the nodes that must get no address. */
export function improvementOf(
  state: State,
  { egressIP, address }: Displaced,
  closed: ReadonlySet<string> = new Set(),
): Improvement | undefined {
  const from = state.nodes.get(egressIP.assignments.get(address.text)?.node ?? '');
  if (from === undefined || !isSettled(state, egressIP)) return undefined;
  const candidates = candidatesFor(state, egressIP, address, closed.size + 1);
  const to = candidates.find(({ node }) => !closed.has(node.name));
  return to && isBetter(egressIP, address, from, to) ? { egressIP, address, from, to } : undefined;
}

/** An edit makes the controller judge all its addresses, and it must find a node for each. */
function isSettled(state: State, egressIP: EgressIPState): boolean {
  const { observed, requested, invalid, assignments, group } = egressIP;
  if (observed?.selectorSource !== undefined || invalid.length > 0) return false;
  if (assignments.size !== requested.size) return false;
  return assignments.entries().every(([text, { node }]) => {
    const host = state.nodes.get(node);
    if (host?.usable !== true || host.draining || !group?.selector.matches(host.labels))
      return false;
    return blockerOf(state, text) === undefined;
  });
}

/** One for each uneven pool: that of its first EgressIP, which is the same in a short reading. */
export function improvementsIn(state: State): readonly Improvement[] {
  if (!state.follows || state.reading !== 'obeyed') return [];
  return [...state.groups].flatMap((group) => {
    const mayImprove = screenFor(state, group);
    const all = [...group.egressIPs].sort(byName).values().filter(mayImprove);
    const addresses = all.flatMap((one) =>
      one.requested.keys().flatMap((text) => displaced(one, text)),
    );
    return addresses.map((one) => improvementOf(state, one)).find(Boolean) ?? [];
  });
}

/**
 * With `sluice.dev/prefer`, the search for a better node walks the whole pool. It is not needed
 * for an address whose node is about as empty as the emptiest that is no less preferred.
 */
function screenFor(state: State, group: SelectorGroup): (egressIP: EgressIPState) => boolean {
  const leastLoads = new Map<string, number>();
  const leastLoadOf = (among: Selector): number =>
    leastLoads.getOrInsertComputed(among.text, () =>
      state.nodes
        .values()
        .filter(({ usable, draining, cordoned }) => usable && !draining && !cordoned)
        .filter(({ labels }) => group.selector.matches(labels) && among.matches(labels))
        .reduce((least, { load }) => Math.min(least, load), Infinity),
    );
  return ({ prefer, assignments }) =>
    prefer === undefined ||
    assignments.values().some(({ node }) => {
      const host = state.nodes.get(node);
      if (host === undefined) return false;
      const among = prefer.matches(host.labels) ? prefer : group.selector;
      return leastLoadOf(among) + MIN_LOAD_GAP <= host.load;
    });
}

/** Which addresses some facts would move or leave without a node. */
import type { Fact } from '../../../core/events/fact.ts';
import { apply } from '../apply.ts';
import type { State } from '../state/state.ts';
import { lingeringIn, objectionsTo } from './lingering.ts';
import { type Reasons, settle, type Steps, supposed } from './settle.ts';

/** What happens to one address of one EgressIP. */
export interface Change {
  /** Canonical text. */
  readonly address: string;
  readonly egressIP: string;
  /** Its node without the change, or ''. */
  readonly from: string;
  /** Its node with the change, or ''. */
  readonly to: string;
  /**
   * `moves`, `placed` (it had no node), `released` (no longer listed), `unassigned` (it loses its
   * node and finds no other, or it replaces a working address and finds none), `refused` (newly
   * listed, and there is no node for it).
   */
  readonly what: 'moves' | 'placed' | 'released' | 'unassigned' | 'refused';
}

interface Changes {
  /** By EgressIP, in the order of its spec. */
  readonly changed: readonly Change[];
  readonly reasons: Reasons;
  /** How many events the assigner had still to write before the facts. */
  readonly undecided: number;
}

/**
 * The cluster comes to rest without the facts and then with them. With `fromStatuses`, an address
 * that the facts concern starts on the node in its status. Changes `state`.
 */
export function* changesBy(
  state: State,
  facts: readonly Fact[],
  fromStatuses: boolean = true,
): Steps<Changes> {
  const { events: undecided } = yield* settle(state);
  const before = assignmentsOf(state);
  const lingering = fromStatuses ? lingeringIn(state) : [];
  const objections = new Map(lingering.map((entry) => [entry, objectionsTo(entry)]));
  for (const fact of facts) apply(state, supposed(fact));
  const reasons = new Map((yield* settle(state)).reasons);
  const after = assignmentsOf(state);
  for (const [entry, earlier] of objections) {
    const { egressIP, address, node } = entry;
    const added = objectionsTo(entry).find((objection) => !earlier.includes(objection));
    const start = before.get(egressIP.name);
    const differs = start?.get(address)?.node !== after.get(egressIP.name)?.get(address)?.node;
    if (added !== undefined) reasons.set(`${egressIP.name} ${address}`, added);
    if (added !== undefined || (differs && state.roles.chooses === 'built-in'))
      start?.set(address, { node: node.name, listed: true });
  }
  const names = [...new Set([...before.keys(), ...after.keys()])].sort();
  const changed = names.flatMap((name) =>
    changesOf(name, before.get(name) ?? none, after.get(name) ?? none),
  );
  return { changed, reasons, undecided };
}

/** Address → its node, or ''. All that the spec lists come first, in its order. */
type Assignments = Map<string, { readonly node: string; readonly listed: boolean }>;

const none: Assignments = new Map();

const assignmentsOf = (state: State): ReadonlyMap<string, Assignments> =>
  new Map(
    [...state.egressIPs.values()].map(({ name, requested, invalid, assignments }) => {
      const addresses = new Set([...requested.keys(), ...invalid, ...assignments.keys()]);
      const entries = [...addresses].map((address) => {
        const node = assignments.get(address)?.node ?? '';
        return [
          address,
          { node, listed: requested.has(address) || invalid.includes(address) },
        ] as const;
      });
      return [name, new Map(entries)];
    }),
  );

function changesOf(egressIP: string, before: Assignments, after: Assignments): readonly Change[] {
  const changes = [...new Set([...after.keys(), ...before.keys()])].flatMap((address) => {
    const from = before.get(address)?.node ?? '';
    const to = after.get(address)?.node ?? '';
    const isListed = after.get(address)?.listed === true;
    const isNew = isListed && before.get(address)?.listed !== true;
    const what = whatHappens(from, to, isListed, isNew);
    return what === undefined ? [] : [{ address, egressIP, from, to, what }];
  });
  const countOf = (what: Change['what']): number =>
    changes.filter((one) => one.what === what).length;
  // A mistyped address takes a working one away.
  if (countOf('released') <= countOf('placed')) return changes;
  return changes.map((one) => (one.what === 'refused' ? { ...one, what: 'unassigned' } : one));
}

function whatHappens(
  from: string,
  to: string,
  isListed: boolean,
  isNew: boolean,
): Change['what'] | undefined {
  if (from === to) return from === '' && isNew ? 'refused' : undefined;
  if (to !== '') return from === '' ? 'placed' : 'moves';
  return isListed ? 'unassigned' : 'released';
}

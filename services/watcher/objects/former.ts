/** The addresses that an EgressIP has had, so that `sluice history` need not read every past. */
import type { Fact, Former } from '../../../core/events/fact.ts';

/** With more, the list begins again. */
const MOST_ADDRESSES = 100;

const addressesIn = (fact: Fact): readonly string[] =>
  fact.kind === 'EgressIPObserved'
    ? [...fact.egressIP.addresses, ...fact.egressIP.items.map(({ egressIP }) => egressIP)]
    : [];

/** `reported` is the last fact on the same name. */
export function withFormer(fact: Fact, reported: Fact | undefined, nowMs: number): Fact {
  if (fact.kind !== 'EgressIPObserved' && fact.kind !== 'EgressIPDeleted') return fact;
  const unknown: Former = { addresses: [], sinceMs: nowMs };
  if (reported === undefined) return { ...fact, former: { addresses: [], sinceMs: 0 } };
  const before = 'former' in reported ? reported.former : undefined;
  if (before === undefined) return { ...fact, former: unknown };
  const all = new Set([...before.addresses, ...addressesIn(reported)]);
  const addresses = [...all.difference(new Set(addressesIn(fact)))];
  const fits = addresses.length <= MOST_ADDRESSES;
  return { ...fact, former: fits ? { addresses, sinceMs: before.sinceMs } : unknown };
}

/** A deletion as the cache of objects knows it. */
export const withoutFormer = (fact: Fact | undefined): Fact | undefined =>
  fact?.kind === 'EgressIPDeleted' ? { kind: fact.kind, name: fact.name, uid: fact.uid } : fact;

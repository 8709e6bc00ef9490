/** The items in the status of an EgressIP. */
import { canonicalAddress } from '../../../../core/address.ts';
import type { Item } from '../../../../core/events/fact.ts';
import { property, textOf } from '../../../../core/json.ts';
import { EGRESSIPS } from '../../../../core/kinds.ts';
import { assignedItems } from '../../../../core/kube-object.ts';
import type { Precondition } from '../../reconcile/actions.ts';
import { objectPath } from '../../reconcile/requests.ts';

/** `status.items` of an EgressIP. */
export function itemsIn(object: unknown): readonly Item[] {
  return assignedItems(object).map((item) => ({
    egressIP: textOf(property(item, 'egressIP')),
    node: textOf(property(item, 'node')),
  }));
}

/** Status lists are sets: their order carries no meaning (rule E16). */
export function sameItems(a: readonly Item[], b: readonly Item[]): boolean {
  if (a.length !== b.length) return false;
  const keys = new Set(a.map(({ egressIP, node }) => `${egressIP} ${node}`));
  return keys.size === a.length && b.every(({ egressIP, node }) => keys.has(`${egressIP} ${node}`));
}

export const hasItem = (items: readonly Item[], { egressIP, node }: Item): boolean =>
  items.some((item) => item.egressIP === egressIP && item.node === node);

/** '' = none. */
export const nodeOf = (items: readonly Item[], address: string): string =>
  items.find(({ egressIP }) => egressIP === address)?.node ?? '';

/** The status of this EgressIP does not have the address, or there is no such EgressIP. */
export const absentFrom = (name: string, address: string): Precondition => ({
  path: objectPath(EGRESSIPS, name),
  isMet: (object) => !itemsIn(object).some((item) => canonicalAddress(item.egressIP) === address),
});

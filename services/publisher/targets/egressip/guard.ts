/** The publisher's own rules for the addresses in a status. */
import { canonicalAddress, contains, parseAddress, parseCidr } from '../../../../core/address.ts';
import { must } from '../../../../core/assert.ts';
import type { Item } from '../../../../core/events/fact.ts';
import type { EgressIPState } from './state.ts';
import type { EgressIPTarget } from './target.ts';

/** Unspecified, loopback, link-local, multicast, and the metadata services of clouds. */
const reserved = [
  '0.0.0.0/8',
  '127.0.0.0/8',
  '169.254.0.0/16',
  '224.0.0.0/3',
  '100.100.100.200/32',
  '168.63.129.16/32',
  '192.0.0.192/32',
  '::/127',
  'fe80::/10',
  'fd00:ec2::/32',
  'ff00::/8',
].map((text) => must(parseCidr(text), text));

const isReserved = (text: string): boolean => {
  const address = parseAddress(text);
  return address === undefined || reserved.some((cidr) => contains(cidr, address));
};

/** Why these items may not be written, or requested from the cloud; '' = they may. */
export function objectionToItems(
  state: EgressIPState,
  target: EgressIPTarget,
  items: readonly Item[],
): string {
  if (target.selector === 'hidden')
    return `a write would erase the hidden egressNodeSelector of EgressIP ${target.name}`;
  const own = ownAddresses(target);
  for (const { egressIP, node } of items) {
    if (!own.has(egressIP)) return `${egressIP} is not in the spec of EgressIP ${target.name}`;
    if (isReserved(egressIP))
      return `${egressIP} is a reserved address (such as loopback or multicast)`;
    if (!state.nodes.exists(node)) return `node ${node} does not exist`;
  }
  return '';
}

const ownAddresses = ({ addresses }: EgressIPTarget): ReadonlySet<string> =>
  new Set(addresses.map(canonicalAddress));

/** Another client gave it an address that is not in its spec. */
export function hasForeignAddress(egressIP: EgressIPTarget): boolean {
  const own = ownAddresses(egressIP);
  return egressIP.items.some(({ egressIP }) => !own.has(canonicalAddress(egressIP)));
}

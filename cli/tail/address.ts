/** Picks the events about an address from those about EgressIPs. */
import { isAddress } from '../../analysis/why.ts';
import { addressOfCloudName } from '../../core/cloud-private-ip.ts';
import type { Event, StoredEvent } from '../../core/events/event.ts';
import { topicOf } from '../../core/events/subject.ts';

function addressesIn(event: Event): readonly string[] {
  switch (event.kind) {
    case 'EgressIPObserved':
      return [...event.egressIP.addresses, ...event.egressIP.items.map((one) => one.egressIP)];
    case 'EgressIPDecided':
      return [...event.placements, ...event.refusals].map(({ address }) => address);
    case 'EgressIPPublished':
      return event.items.map(({ egressIP }) => egressIP);
    default:
      return [];
  }
}

/** `address` is canonical. */
export const mentions = (event: Event, address: string): boolean =>
  addressesIn(event).some((text) => isAddress(text, address));

export class AddressEvents {
  readonly #addresses: readonly string[];
  /** The subjects whose last event had one of them. */
  readonly #subjects = new Set<string>();

  constructor(addresses: readonly string[]) {
    this.#addresses = addresses;
  }

  /** Takes the events in order. The first one without the address passes too, like a deletion. */
  passes({ stream, event }: StoredEvent): boolean {
    const { kind, name } = topicOf(event);
    if (kind === 'cloudprivateipconfig')
      return this.#addresses.includes(addressOfCloudName(name)?.text ?? '');
    if (kind !== 'egressip') return false;
    const subject = `${stream} ${name}`;
    if (!this.#addresses.some((one) => mentions(event, one))) return this.#subjects.delete(subject);
    this.#subjects.add(subject);
    return true;
  }
}

/** How the built-in controller brings EgressIPs in line with its memory. */
import type { Item } from '../../../core/events/fact.ts';
import { EGRESSIPS } from '../../../core/kinds.ts';
import type { KubeObject } from '../../../core/ports.ts';
import type { CloudAddresses } from './cloud.ts';
import { addressesIn, hasInvalidAddress, itemsIn, markIn, type Memory } from './memory.ts';
import { isAccepted, type Requests } from './requests.ts';
import type { Retries } from './retries.ts';

const textOf = (items: readonly Item[]): string =>
  items
    .map(({ egressIP, node }) => `${egressIP} ${node}`)
    .sort()
    .join();

export class Assignments {
  /** It hears the cloud's confirmations only after it has reserved the marks. */
  hearsCloud = false;
  readonly #memory: Memory;
  readonly #requests: Requests;
  readonly #retries: Retries;
  readonly #cloud: CloudAddresses | undefined;

  constructor(
    memory: Memory,
    requests: Requests,
    retries: Retries,
    cloud: CloudAddresses | undefined,
  ) {
    this.#memory = memory;
    this.#requests = requests;
    this.#retries = retries;
    this.#cloud = cloud;
  }

  /** A status that differs from the memory is replaced. What the server stored is ignored. */
  async reconcile(egressIP: KubeObject): Promise<void> {
    this.#retries.note(egressIP.metadata.name, await this.#write(egressIP));
  }

  /** Returns false if a request has failed. */
  async #write(egressIP: KubeObject): Promise<boolean> {
    const { name } = egressIP.metadata;
    const memory = this.#memory;
    if (!memory.noteSelector(egressIP) || hasInvalidAddress(egressIP)) return true;
    if (memory.trusts(egressIP)) memory.adopt(egressIP);
    const isComplete = memory.assign(egressIP);
    if (!isComplete && !memory.awaitsProbe(egressIP)) await this.#requests.recordNoNode(egressIP);
    const assigned = memory.itemsOf(name);
    const items = assigned.filter((item) => this.#cloud?.isConfirmed(item) ?? true);
    const isEarly = this.#cloud !== undefined && !this.hearsCloud && itemsIn(egressIP).length === 0;
    if (!isEarly && textOf(items) !== textOf(itemsIn(egressIP))) {
      const mark = memory.release.givesMarks && markIn(egressIP) === '' ? memory.markFor(name) : '';
      const answer = await this.#requests.patchEgressIP(name, mark, items);
      if (!isAccepted(answer)) return false;
    } else if (memory.release.restoresMarks && memory.hasLostMark(egressIP))
      await this.#requests.patchEgressIP(name, memory.markFor(name));
    return (await this.#cloud?.request(name, assigned)) ?? true;
  }

  /** The same with the object as the server has it now. */
  async reread(name: string): Promise<void> {
    const answer = await this.#requests.send('GET', `${EGRESSIPS}/${name}`);
    if (isAccepted(answer)) await this.reconcile(answer.body as KubeObject);
    else if (answer.status === 404) await this.forget(name);
    else this.#retries.note(name, false);
  }

  async forget(name: string): Promise<void> {
    this.#memory.forget(name);
    this.#retries.note(name, (await this.#cloud?.request(name, [])) ?? true);
  }

  /** Moves the addresses whose status names the node. False if the list failed. */
  leave(node: string): Promise<boolean> {
    return this.#reconcileAll((one) => itemsIn(one).some((item) => item.node === node));
  }

  /** A node has become usable: only incomplete EgressIPs are looked at. */
  complete(): Promise<boolean> {
    return this.#reconcileAll((one) => itemsIn(one).length !== addressesIn(one).length);
  }

  async #reconcileAll(isConcerned: (egressIP: KubeObject) => boolean): Promise<boolean> {
    const listed = await this.#requests.listEgressIPs();
    for (const egressIP of listed ?? []) if (isConcerned(egressIP)) await this.reconcile(egressIP);
    return listed !== undefined;
  }
}

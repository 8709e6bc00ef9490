/** The memory of the built-in controller: the node of each address, and the marks it gave. */
import { type Address, canonicalAddress, parseAddress } from '../../../core/address.ts';
import { EGRESSIP_MARK, type Labels } from '../../../core/annotations.ts';
import type { Item, LabelSelector } from '../../../core/events/fact.ts';
import { isObject, listOf, property, textOf } from '../../../core/json.ts';
import { textsOf } from '../../../core/kube-object.ts';
import type { KubeObject } from '../../../core/ports.ts';
import { compile, type Selector } from '../../../core/selector.ts';
import type { EgressNode } from './nodes.ts';
import type { Release } from './releases.ts';

const FIRST_MARK = 50_000;

/** Whether a node with these labels is one for egress IPs. */
export type Selection = (labels: Labels) => boolean;

export const itemsIn = (egressIP: KubeObject): readonly Item[] =>
  listOf(property(egressIP['status'], 'items')).map((item) => ({
    node: textOf(property(item, 'node')),
    egressIP: canonicalAddress(textOf(property(item, 'egressIP'))),
  }));

export const addressesIn = (egressIP: KubeObject): readonly Address[] =>
  listOf(property(egressIP['spec'], 'egressIPs')).flatMap((one) => parseAddress(textOf(one)) ?? []);

export const hasInvalidAddress = (egressIP: KubeObject): boolean =>
  addressesIn(egressIP).length < listOf(property(egressIP['spec'], 'egressIPs')).length;

/** '' = it has none. */
export const markIn = (egressIP: KubeObject): string =>
  textOf(property(egressIP.metadata, 'annotations', EGRESSIP_MARK));

const selectorOf = (field: unknown): LabelSelector => ({
  matchLabels: textsOf(property(field, 'matchLabels')),
  matchExpressions: listOf(property(field, 'matchExpressions')).map((one) => ({
    key: textOf(property(one, 'key')),
    operator: textOf(property(one, 'operator')),
    values: listOf(property(one, 'values')).map(textOf),
  })),
});

export class Memory {
  readonly nodes = new Map<string, EgressNode>();
  readonly release: Release;
  readonly #cloud: boolean;
  /** The last valid selector of each EgressIP. */
  readonly #selectors = new Map<string, Selector>();
  readonly #items = new Map<string, readonly Item[]>();
  readonly #marks = new Map<string, string>();
  #nextMark = FIRST_MARK;
  #choices = 0;

  constructor(cloud: boolean, release: Release) {
    this.release = release;
    this.#cloud = cloud;
  }

  /** The nodes that the EgressIP may use. */
  selectorIn(egressIP: KubeObject): Selector {
    const field = property(egressIP, 'spec', 'egressNodeSelector');
    return compile(this.release.obeysSelectors && isObject(field) ? selectorOf(field) : undefined);
  }

  /** From now on, the nodes of its selector are probed. False if that selector is invalid. */
  noteSelector(egressIP: KubeObject): boolean {
    const selector = this.selectorIn(egressIP);
    if (selector.problem === undefined) this.#selectors.set(egressIP.metadata.name, selector);
    return selector.problem === undefined;
  }

  selection(): Selection {
    const all = this.release.obeysSelectors ? this.#selectors.values() : [compile(undefined)];
    const distinct = [...new Map([...all].map((one) => [one.text, one])).values()];
    return (labels) => distinct.some((one) => one.matches(labels));
  }

  /** None of its nodes is usable, and one of them has not been probed yet. */
  awaitsProbe(egressIP: KubeObject): boolean {
    if (!this.release.forgetsReachability || this.#usableBy(egressIP).length > 0) return false;
    const selector = this.selectorIn(egressIP);
    return this.nodes
      .values()
      .some((one) => one.isEligible && one.reachable === undefined && selector.matches(one.labels));
  }

  #usableBy(egressIP: KubeObject): readonly EgressNode[] {
    const selector = this.selectorIn(egressIP);
    return [...this.nodes.values()].filter(
      (one) => one.isAvailable && selector.matches(one.labels),
    );
  }

  itemsOf(name: string): readonly Item[] {
    return this.#items.get(name) ?? [];
  }

  /** The EgressIP that has the address. */
  ownerOf(address: string): string | undefined {
    for (const [name, items] of this.#items)
      if (items.some(({ egressIP }) => egressIP === address)) return name;
    return undefined;
  }

  trusts(egressIP: KubeObject): boolean {
    if (!this.release.trustsStatuses) return false;
    const usable = this.#usableBy(egressIP).map(({ name }) => name);
    const valid = itemsIn(egressIP).filter(({ node }) => usable.includes(node));
    return valid.length === addressesIn(egressIP).length;
  }

  adopt(egressIP: KubeObject): void {
    const items = itemsIn(egressIP).filter(({ node }) => node !== '');
    this.#items.set(egressIP.metadata.name, items);
  }

  forget(name: string): void {
    this.#items.delete(name);
    this.#selectors.delete(name);
  }

  /** Keeps what may stay, and finds nodes for the rest. False if an address has none. */
  assign(egressIP: KubeObject): boolean {
    const { name } = egressIP.metadata;
    const addresses = addressesIn(egressIP);
    const usable = this.#usableBy(egressIP);
    const items = this.itemsOf(name).filter(
      (item) =>
        addresses.some(({ text }) => text === item.egressIP) &&
        usable.some((node) => node.name === item.node),
    );
    this.#items.set(name, items);
    // It compares each address with those of all hosts, and gives up at one that lists none.
    const givesUp =
      this.release.stopsAtIncompleteNode && this.nodes.values().some((one) => !one.hasHostCidrs);
    for (const address of givesUp ? [] : addresses) {
      const owner = this.ownerOf(address.text);
      if (owner === name) continue;
      const isTaken = owner !== undefined || this.nodes.values().some((one) => one.lists(address));
      if (isTaken && this.release.stopsAtConflict) break;
      const node = isTaken ? '' : this.#choose(address, items, usable);
      if (node !== '') items.push({ node, egressIP: address.text });
    }
    return items.length === addresses.length;
  }

  /** The least loaded node without an address of the same EgressIP, or ''. Ties vary. */
  #choose(address: Address, own: readonly Item[], usable: readonly EgressNode[]): string {
    const loads = new Map<string, number>();
    for (const items of this.#items.values())
      for (const { node } of items) loads.set(node, (loads.get(node) ?? 0) + 1);
    const loadOf = ({ name }: EgressNode): number => loads.get(name) ?? 0;
    const fitting = usable.filter(
      (node) =>
        node.hasNetworkOf(address, this.#cloud) &&
        (!this.#cloud || loadOf(node) < node.capacityFor(address)) &&
        own.every((item) => item.node !== node.name),
    );
    const least = Math.min(...fitting.map(loadOf));
    const best = fitting.filter((node) => loadOf(node) === least);
    return best[++this.#choices % best.length]?.name ?? '';
  }

  hasLostMark(egressIP: KubeObject): boolean {
    const given = this.#marks.get(egressIP.metadata.name);
    return given !== undefined && given !== markIn(egressIP);
  }

  /** The same for each call. It avoids only the marks that were given or reserved so far. */
  markFor(name: string): string {
    const known = this.#marks.get(name);
    if (known !== undefined) return known;
    const taken = new Set(this.#marks.values());
    while (taken.has(String(this.#nextMark))) this.#nextMark++;
    const mark = String(this.#nextMark++);
    this.#marks.set(name, mark);
    return mark;
  }

  releaseMark(name: string): void {
    this.#marks.delete(name);
  }

  /** Reserves the marks on the objects. Returns one that another has or was offered, or ''. */
  reserveMarks(egressIPs: readonly KubeObject[]): string {
    const owners = new Map([...this.#marks].map(([name, mark]) => [mark, name]));
    for (const egressIP of egressIPs) {
      const mark = markIn(egressIP);
      if (mark === '') continue;
      const { name } = egressIP.metadata;
      if ((owners.get(mark) ?? name) !== name) return mark;
      owners.set(mark, name);
      this.#marks.set(name, mark);
    }
    return '';
  }
}

/** Checks every write to the cluster: no address is assigned twice or moves without need. */
import type { EgressIP, Item } from '../../dev/cluster/objects.ts';
import type { Write } from './etcd-watch.ts';

const place = '/registry/k8s.ovn.org/egressips/';
/** The API server also writes its own objects and leases, which do not count. */
const counted = /^\/registry\/(k8s\.ovn\.org|minions|events|configmaps\/default)\//;

/** The state of the nodes, known to `Traffic`, which changes them. */
export interface Nodes {
  /** Whether it matches and is Ready. */
  isGood(node: string): boolean;
  /** Whether it has been so since the round began. */
  stayedGood(node: string): boolean;
  /** Whether it has no power. */
  isDark?(node: string): boolean;
}

export class Judge {
  readonly objects = new Map<string, EgressIP>();
  /** Violations, as sentences. */
  readonly doubles: string[] = [];
  /** Addresses that left a node which matched all the time. */
  readonly moves: string[] = [];
  /** How many writes there were, without those of the API server itself. */
  writes = 0;
  readonly #nodes: Nodes;
  /** Addresses that were removed from a spec while a status still listed them. */
  #released = new Set<string>();

  constructor(nodes: Nodes) {
    this.#nodes = nodes;
  }

  /** A round starts when every status matches its spec. */
  beginRound(): void {
    this.#released.clear();
  }

  observe({ key, deleted, object }: Write): void {
    if (counted.test(key)) this.writes += 1;
    if (!key.startsWith(place)) return;
    const name = key.slice(place.length);
    const before = this.objects.get(name);
    if (deleted) return void this.objects.delete(name);
    const now = object as EgressIP;
    this.objects.set(name, now);
    if (before?.metadata.uid === now.metadata.uid) this.#compare(before, now);
    for (const { egressIP } of itemsOf(now))
      if (!now.spec.egressIPs.includes(egressIP)) this.#released.add(keyOf(now, egressIP));
    this.#count(now);
  }

  #compare(before: EgressIP, now: EgressIP): void {
    for (const { egressIP, node } of itemsOf(now)) {
      const wasThere = itemsOf(before).some(
        (old) => old.egressIP === egressIP && old.node === node,
      );
      if (!wasThere && this.#nodes.isDark?.(node))
        this.moves.push(`${now.metadata.name}: ${egressIP} went to ${node}, which has no power`);
    }
    for (const { egressIP, node } of itemsOf(before)) {
      if (!now.spec.egressIPs.includes(egressIP) || !this.#nodes.stayedGood(node)) continue;
      const homes = itemsOf(now).filter((item) => item.egressIP === egressIP);
      if (homes.some((item) => item.node === node)) continue;
      // It was removed from the spec and added again: a new assignment.
      if (this.#released.delete(keyOf(now, egressIP))) continue;
      const to = homes[0]?.node ?? 'nowhere';
      this.moves.push(`${now.metadata.name}: ${egressIP} went from ${node} to ${to}`);
    }
  }

  /** Checks the object that was just written against all others. */
  #count(now: EgressIP): void {
    const all = [...this.objects.values()].flatMap((one) =>
      itemsOf(one).map((item) => ({ name: one.metadata.name, ...item })),
    );
    for (const { egressIP } of itemsOf(now)) {
      const homes = all.filter((item) => item.egressIP === egressIP);
      if (homes.length < 2) continue;
      const where = homes.map(({ name, node }) => `${node} for ${name}`);
      this.doubles.push(`${egressIP} is on ${where.join(' and on ')}`);
    }
    const hosts = itemsOf(now).map(({ node }) => node);
    if (new Set(hosts).size < hosts.length)
      this.doubles.push(`addresses of ${now.metadata.name} share a node: ${hosts.join(', ')}`);
  }

  /** Addresses that are unassigned, or on a node that does not match. */
  unsettled(): string[] {
    const taken = new Set(
      [...this.objects.values()].flatMap((one) => itemsOf(one).map(({ egressIP }) => egressIP)),
    );
    return [...this.objects.values()].flatMap((one) => [
      // Of two objects that ask for the same address one has it.
      ...one.spec.egressIPs.filter((address) => !taken.has(address)),
      ...itemsOf(one).flatMap(({ egressIP, node }) => {
        const wanted = one.spec.egressIPs.includes(egressIP) && this.#nodes.isGood(node);
        return wanted ? [] : [`${egressIP} on ${node}`];
      }),
    ]);
  }
}

const keyOf = ({ metadata }: EgressIP, address: string): string => `${metadata.uid} ${address}`;
const itemsOf = (one: EgressIP): readonly Item[] => one.status?.items ?? [];

/** The optimum, found by brute force: it shares no code with the assigner. */
import {
  type ModelCluster,
  type ModelState,
  type NodeChoice,
  wantsOf,
  type EgressIPChoice,
} from './clusters.ts';

/** `x 10.0.0.100` → the node. */
export type Assignments = ReadonlyMap<string, string>;

interface AddressOf {
  readonly owner: string;
  readonly address: string;
}

const addressOf = (key: string): AddressOf => {
  const [owner = '', address = ''] = key.split(' ');
  return { owner, address };
};

class Snapshot {
  readonly cluster: ModelCluster;
  readonly state: ModelState;

  constructor(cluster: ModelCluster, state: ModelState) {
    this.cluster = cluster;
    this.state = state;
  }

  node(name: string): NodeChoice | undefined {
    return this.cluster.nodeChoices[this.state.nodes[this.cluster.nodes.indexOf(name)] ?? 0];
  }

  egressIPChoice(owner: string): EgressIPChoice | undefined {
    return this.cluster.egressIPChoices[
      this.state.egressIPs[this.cluster.egressIPs.indexOf(owner)] ?? 0
    ];
  }

  wants(owner: string): readonly string[] {
    const choice = this.egressIPChoice(owner);
    if (choice === undefined) return [];
    return wantsOf(this.cluster, this.cluster.egressIPs.indexOf(owner), choice);
  }

  /** Whether the node could host the address if it were empty. */
  mayHost({ owner, address }: AddressOf, name: string): boolean {
    const node = this.node(name);
    const choice = this.egressIPChoice(owner);
    if (node === undefined || choice === undefined || !node.ready) return false;
    if (!this.wants(owner).includes(address)) return false;
    if (choice.zone !== '' && choice.zone !== node.zone) return false;
    return address.startsWith('10.0.') || node.secondary;
  }

  service(name: string): number {
    return this.cluster.cloud ? (this.node(name)?.capacity ?? 0) : Infinity;
  }
}

/**
 * What is wrong with `after`, decided in `state` when `before` was the case; undefined = nothing.
 */
export function judge(
  cluster: ModelCluster,
  state: ModelState,
  before: Assignments,
  after: Assignments,
): string | undefined {
  const snapshot = new Snapshot(cluster, state);
  return (
    wrong(snapshot, before, after) ??
    moved(snapshot, before, after) ??
    short(snapshot, before, after) ??
    onCordon(snapshot, before, after)
  );
}

/** A node whose capacity was reduced keeps its addresses, but gets no new ones. */
function wrong(snapshot: Snapshot, before: Assignments, after: Assignments): string | undefined {
  const taken = new Set<string>();
  const loads = new Map<string, number>();
  for (const [key, node] of after) {
    const seat = addressOf(key);
    if (!snapshot.mayHost(seat, node)) return `${key} is on ${node}, which is not good for it`;
    for (const one of [seat.address, `${seat.owner} on ${node}`]) {
      if (taken.has(one)) return `${one} twice`;
      taken.add(one);
    }
    const load = (loads.get(node) ?? 0) + 1;
    loads.set(node, load);
  }
  for (const [key, node] of after)
    if (before.get(key) !== node && (loads.get(node) ?? 0) > snapshot.service(node))
      return `${key} comes to ${node}, which has no room`;
  return undefined;
}

/** An address comes to a cordoned node only if no other one is free for it. */
function onCordon(snapshot: Snapshot, before: Assignments, after: Assignments): string | undefined {
  for (const [key, node] of after) {
    if (before.get(key) === node || snapshot.node(node)?.cordoned !== true) continue;
    const seat = addressOf(key);
    const used = [...after].filter(([one]) => addressOf(one).owner === seat.owner);
    const better = snapshot.cluster.nodes
      .filter((name) => snapshot.mayHost(seat, name) && snapshot.node(name)?.cordoned !== true)
      .find((name) => used.every(([, other]) => other !== name));
    if (better !== undefined) return `${key} comes to the cordoned ${node}, not to ${better}`;
  }
  return undefined;
}

const isGood = (snapshot: Snapshot, [key, node]: readonly [string, string]): boolean =>
  snapshot.mayHost(addressOf(key), node);

/** What was good stays. */
function moved(snapshot: Snapshot, before: Assignments, after: Assignments): string | undefined {
  const good = [...before].filter((home) => isGood(snapshot, home));
  for (const [key, node] of good) {
    if (after.get(key) !== node) return `${key} left ${node}, which was good for it`;
  }
  return undefined;
}

/**
 * As many addresses as possible have a node, and valid assignments are kept. An address without a
 * node belongs to one of its requesters; only history tells which, so any is accepted.
 */
function short(snapshot: Snapshot, before: Assignments, after: Assignments): string | undefined {
  const owned = new Map(
    [...after.keys()].map((key) => [addressOf(key).address, addressOf(key).owner]),
  );
  const kept = new Map([...after].filter(([key, node]) => before.get(key) === node));
  let fewest: string | undefined;
  for (const owners of ownerships(snapshot, owned)) {
    const open = owners.filter((key) => !kept.has(key));
    const best = most(snapshot, open, kept);
    const has = open.filter((key) => after.has(key)).length;
    if (has >= best) return undefined;
    fewest = `${has} of ${open.join(', ')} have a node, and ${best} could`;
  }
  return fewest;
}

/** Every way to give each requested address to one EgressIP. */
function ownerships(
  snapshot: Snapshot,
  owned: ReadonlyMap<string, string>,
): readonly (readonly string[])[] {
  const askers = new Map<string, string[]>();
  for (const owner of snapshot.cluster.egressIPs)
    for (const address of snapshot.wants(owner))
      if ((owned.get(address) ?? owner) === owner)
        askers.set(address, [...(askers.get(address) ?? []), `${owner} ${address}`]);
  let ways: readonly (readonly string[])[] = [[]];
  for (const keys of askers.values())
    ways = ways.flatMap((way) => keys.map((key) => [...way, key]));
  return ways;
}

/** The maximum number that can get a node besides the existing assignments. */
function most(
  snapshot: Snapshot,
  open: readonly string[],
  assignments: Map<string, string>,
): number {
  const [key, ...rest] = open;
  if (key === undefined) return 0;
  const seat = addressOf(key);
  const held = [...assignments.keys()].some((one) => addressOf(one).address === seat.address);
  let best = most(snapshot, rest, assignments);
  if (held) return best;
  for (const node of snapshot.cluster.nodes) {
    if (best === open.length) break;
    if (!snapshot.mayHost(seat, node)) continue;
    const there = [...assignments].filter(([, other]) => other === node);
    if (there.length >= snapshot.service(node)) continue;
    if (there.some(([one]) => addressOf(one).owner === seat.owner)) continue;
    assignments.set(key, node);
    best = Math.max(best, 1 + most(snapshot, rest, assignments));
    assignments.delete(key);
  }
  return best;
}

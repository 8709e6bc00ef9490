/** The assigner on a cloud with limited capacity, compared with an exhaustive search. */
import assert from 'node:assert/strict';
import type { EgressIP, Fact, Node } from '../../../../core/events/fact.ts';
import { seeded } from '../../../../dev/every.ts';
import { egressIP, seen, where } from '../../../facts.ts';
import { Bench } from '../bench.ts';
import { type Capacity, capacityOf, cloudNode, isIPv6 } from '../capacity.ts';
import { selects } from '../ownership.ts';
import { seeds } from '../../../seeds.ts';

const WORLDS = seeds(1_500);

type Draw = ReturnType<typeof seeded>;

const nodeNames = ['a', 'b', 'c', 'd'];
/** An address without a node, and the nodes that its EgressIP selects. */
interface PendingAddress {
  readonly owner: string;
  readonly address: string;
  readonly nodes: readonly Node[];
}

/** The exhaustive search: it shares no code with the assigner. */
class Search {
  /** The addresses on each node by IP family, and their EgressIPs. */
  readonly #taken = new Map<string, { 4: number; 6: number; owners: Set<string> }>();

  take(node: string, address: string, owner: string): void {
    const taken = this.on(node);
    taken[isIPv6(address) ? 6 : 4]++;
    taken.owners.add(owner);
  }

  on(node: string): { 4: number; 6: number; owners: Set<string> } {
    const known = this.#taken.get(node) ?? { 4: 0, 6: 0, owners: new Set<string>() };
    this.#taken.set(node, known);
    return known;
  }

  fits(node: Node, { owner, address }: PendingAddress): boolean {
    const taken = this.on(node.name);
    const { ip, ipv4, ipv6 } = capacityOf(node);
    const own = isIPv6(address) ? taken[6] < ipv6 : taken[4] < ipv4;
    return own && taken[4] + taken[6] < ip && !taken.owners.has(owner);
  }

  /** How many of the addresses can have a node. */
  most(pending: readonly PendingAddress[], from = 0, enough = pending.length): number {
    const next = pending[from];
    if (next === undefined || enough === 0) return 0;
    const family = isIPv6(next.address) ? 6 : 4;
    let best = 0;
    for (const node of next.nodes) {
      if (best === Math.min(enough, pending.length - from)) return best;
      if (!this.fits(node, next)) continue;
      const taken = this.on(node.name);
      taken[family]++;
      taken.owners.add(next.owner);
      best = Math.max(best, 1 + this.most(pending, from + 1, enough - 1));
      taken[family]--;
      taken.owners.delete(next.owner);
    }
    if (best === Math.min(enough, pending.length - from)) return best;
    return Math.max(best, this.most(pending, from + 1, enough));
  }
}

/** One family; two that share the service, as on Azure, GCP and OpenStack; two apart, as on AWS. */
type Kind = 'one family' | 'shared capacity' | 'capacity by family';

function randomCapacity(draw: Draw, kind: Kind): Capacity {
  const limit = (): number => draw.one([0, 1, 2, 3]);
  const by =
    kind === 'one family' ? draw.one(['shared capacity', 'capacity by family'] as const) : kind;
  return by === 'shared capacity' ? { ip: limit() } : { ipv4: limit(), ipv6: limit() };
}

interface Cloud {
  nodes: Node[];
  egressIPs: EgressIP[];
}

function randomNode(draw: Draw, name: string, kind: Kind): Node {
  const labels: Record<string, string> = {};
  for (const key of ['p', 'q']) if (draw.next() < 0.7) labels[key] = '1';
  return cloudNode(name, randomCapacity(draw, kind), { labels, ready: draw.next() < 0.85 });
}

/** At most 8 addresses in at most 4 EgressIPs, on at most 4 nodes. */
function randomCloud(draw: Draw, kind: Kind): Cloud {
  const some = nodeNames.slice(0, draw.one([1, 2, 3, 4]));
  const nodes = some.map((name) => randomNode(draw, name, kind));
  const egressIPs: EgressIP[] = [];
  let left = draw.one([2, 4, 6, 8]);
  for (const [index, name] of ['w', 'x', 'y', 'z'].entries()) {
    const size = Math.min(left, draw.one([1, 2, 3]));
    left -= size;
    if (size === 0) break;
    const addresses = Array.from({ length: size }, (_, at) =>
      kind !== 'one family' && draw.next() < 0.5
        ? `fd00::${index + 1}${at}`
        : `10.0.0.${100 + 10 * index + at}`,
    );
    const nodeSelector = draw.one([where({}), where({ p: '1' }), where({ q: '1' })]);
    const fact = egressIP(name, addresses, { nodeSelector, createdMs: index });
    if (fact.kind === 'EgressIPObserved') egressIPs.push(fact.egressIP);
  }
  return { nodes, egressIPs };
}

const factsOf = ({ nodes, egressIPs }: Cloud): Fact[] => [
  ...nodes.map(seen),
  ...egressIPs.map((one): Fact => ({ kind: 'EgressIPObserved', egressIP: one })),
];

/** How many addresses could have had a node and have none; 0 = nothing was left out. */
function gapOf(bench: Bench, cloud: Cloud, before: ReadonlyMap<string, string>): number {
  const search = new Search();
  const pending: PendingAddress[] = [];
  let placed = 0;
  for (const spec of cloud.egressIPs)
    for (const address of spec.addresses) {
      const node = cloud.nodes.find(({ name }) => name === before.get(address));
      if (node !== undefined && selects(spec, node)) {
        assert.equal(bench.assigned.get(address), node.name, `${address} had a good node`);
        search.take(node.name, address, spec.name);
        continue;
      }
      const nodes = cloud.nodes.filter((one) => selects(spec, one));
      pending.push({ owner: spec.name, address, nodes });
      if (bench.assigned.has(address)) placed++;
    }
  checkCapacity(bench, cloud, search);
  return search.most(pending) - placed;
}

/** Every address is on an eligible node that has the capacity, and on its own one. */
function checkCapacity(bench: Bench, cloud: Cloud, stayed: Search): void {
  const now = new Search();
  for (const [name, { placements }] of bench.decided) {
    const spec = cloud.egressIPs.find((one) => one.name === name);
    assert.ok(spec !== undefined);
    for (const { address, node } of placements) {
      const host = cloud.nodes.find((one) => one.name === node);
      assert.ok(host !== undefined && selects(spec, host), `${address} on ${node}`);
      assert.ok(!now.on(node).owners.has(name), `two addresses of ${name} on ${node}`);
      now.take(node, address, name);
    }
  }
  for (const node of cloud.nodes) {
    const { ip, ipv4, ipv6 } = capacityOf(node);
    const [is, was] = [now.on(node.name), stayed.on(node.name)];
    const grew = is[4] + is[6] > was[4] + was[6];
    assert.ok(!grew || is[4] + is[6] <= ip, `${node.name} holds more than ${ip}`);
    assert.ok(is[4] <= Math.max(ipv4, was[4]), `${node.name} holds more than ${ipv4} IPv4`);
    assert.ok(is[6] <= Math.max(ipv6, was[6]), `${node.name} holds more than ${ipv6} IPv6`);
  }
}

/** Creates a cluster, then changes it twice; returns the gaps of the three cycles. */
function gapsOf(seed: number, kind: Kind): readonly number[] {
  const draw = seeded(seed);
  const cloud = randomCloud(draw, kind);
  const bench = new Bench('off', 'AWS');
  bench.observe(factsOf(cloud));
  const gaps = [gapOf(bench, cloud, new Map())];
  for (let change = 0; change < 2; change++) {
    const before = bench.assigned;
    const name = draw.one(cloud.nodes).name;
    const changed = randomNode(draw, name, kind);
    cloud.nodes = cloud.nodes.map((one) => (one.name === name ? changed : one));
    bench.observe([seen(changed)]);
    gaps.push(gapOf(bench, cloud, before));
  }
  return gaps;
}

/** The cycles that left out addresses which could have a node. */
function sweep(kind: Kind): readonly string[] {
  const gaps: string[] = [];
  for (let seed = 1; seed <= WORLDS; seed++)
    for (const [cycle, gap] of gapsOf(seed, kind).entries())
      if (gap !== 0) gaps.push(`seed ${seed} cycle ${cycle}: ${gap} left out`);
  console.log(`      ${3 * WORLDS} cycles with ${kind}, ${gaps.length} with a gap`);
  return gaps;
}

describe('the assigner, compared with an exhaustive search,', function () {
  for (const kind of ['one family', 'shared capacity'] as const)
    it(`places all addresses that fit without moving one that was decided: ${kind}`, () => {
      assert.deepEqual(sweep(kind).slice(0, 5), []);
    });

  /**
   * With a capacity for each family, placing all that can be placed is a matching in three
   * dimensions, which no fast search always finds. In these clusters, which are as full as
   * possible, the assigner misses an address in fewer than one cycle of a thousand.
   */
  it('misses one address at most, and rarely, if each IP family has its own capacity', () => {
    const gaps = sweep('capacity by family');
    assert.ok(gaps.length <= Math.ceil((3 * WORLDS) / 1_000), `${gaps.length} gaps`);
    assert.deepEqual(
      gaps.filter((text) => !text.endsWith(': 1 left out')),
      [],
    );
  });
});

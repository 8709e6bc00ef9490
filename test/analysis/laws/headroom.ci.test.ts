/** A law: headroom is the plan of losing each single node and zone, whatever happened before. */
import assert from 'node:assert/strict';
import { Headroom } from '../../../services/assigner/headroom/headroom.ts';
import { unassignedWithout } from '../../../services/assigner/headroom/impact.ts';
import { planOf } from '../../../analysis/plan.ts';
import { finish } from '../../../services/assigner/headroom/settle.ts';
import { Snapshot } from '../../../analysis/snapshot.ts';
import type { Fact } from '../../../core/events/fact.ts';
import { seeded } from '../../../dev/every.ts';
import { configObserved, egressIP, node, seen } from '../../facts.ts';
import { Bench } from '../../services/assigner/bench.ts';
import { withCapacity } from '../../services/assigner/capacity.ts';
import { Cluster, gone, randomChange, randomCluster, ZONE, zoneOf } from '../random-clusters.ts';
import { seeds } from '../../seeds.ts';

const SEEDS = seeds(120);
const CHANGES = 6;

type Losses = Readonly<Record<string, readonly string[]>>;

/** The slow way: a plan for each node and zone. */
function byPlans(cluster: Cluster): Losses {
  const snapshot = new Snapshot({ excluded: undefined });
  for (const stored of cluster.bench.events) snapshot.add(stored);
  const found: [string, readonly string[]][] = [];
  const lose = (target: string, changes: readonly Fact[]): void => {
    const { addresses } = planOf(snapshot, changes);
    const unassigned = addresses.filter(({ what }) => what === 'unassigned');
    const names = unassigned.map(({ egressIP, address }) => `${egressIP} ${address}`);
    if (names.length > 0) found.push([target, names.toSorted()]);
  };
  for (const node of cluster.nodes.values()) lose(`node/${node.name}`, [gone(node)]);
  const zones = new Set([...cluster.nodes.values()].map(({ labels }) => labels[ZONE] ?? ''));
  for (const zone of zones) lose(`zone/${zone}`, zoneOf(cluster, zone).map(gone));
  return Object.fromEntries(found.toSorted(([a], [b]) => (a < b ? -1 : 1)));
}

/** The headroom that the assigner keeps up to date once it was read. */
const followed = ({ state }: Bench): Headroom => (state.headroom ??= new Headroom(state));

function lossesOf(headroom: Headroom): Losses {
  let steps = 0;
  while (headroom.step()) assert.ok(++steps < 100_000, 'it comes to an end');
  const found = [...headroom.losses].map(([target, unassigned]): [string, readonly string[]] => {
    const names = unassigned.map(({ egressIP, address }) => `${egressIP} ${address}`);
    return [target, names.toSorted()];
  });
  return Object.fromEntries(found.toSorted(([a], [b]) => (a < b ? -1 : 1)));
}

describe('headroom in random clusters', () => {
  it(`is the plan of losing each node and zone, kept up to date (${SEEDS} clusters)`, () => {
    let [short, clouds] = [0, 0];
    for (let seed = 1; seed <= SEEDS; seed++) {
      const cluster = randomCluster(seed);
      const headroom = followed(cluster.bench);
      const draw = seeded(seed + 2_000_000);
      for (let change = 0; change < CHANGES; change++) {
        const dumb = byPlans(cluster);
        assert.deepEqual(lossesOf(headroom), dumb, `seed ${seed}, after ${change} changes`);
        assert.deepEqual(lossesOf(new Headroom(cluster.bench.state)), dumb, `seed ${seed}, anew`);
        short += Object.keys(dumb).length;
        if (cluster.cloud) clouds++;
        if (cluster.nodes.size < 2 || cluster.egressIPs.size < 2) break;
        cluster.change(randomChange(cluster, draw));
      }
    }
    assert.ok(short > SEEDS * 2, `only ${short} losses left an address without a node`);
    assert.ok(clouds > SEEDS, `only ${clouds} were on a cloud`);
  });

  it('is the same when it sums up the free capacity for many displaced addresses', () => {
    let safe = 0;
    for (let seed = 1; seed <= SEEDS; seed++) {
      const cluster = randomCluster(seed);
      const dumb = byPlans(cluster);
      for (const host of cluster.bench.state.nodes.values()) {
        const found = finish(unassignedWithout(cluster.bench.state, new Set([host]), 0));
        const names = found.map(({ egressIP, address }) => `${egressIP} ${address}`).toSorted();
        assert.deepEqual(names, dumb[`node/${host.name}`] ?? [], `seed ${seed}, ${host.name}`);
        if (cluster.cloud && host.load > 0 && names.length === 0) safe++;
      }
    }
    assert.ok(safe > SEEDS / 4, `only ${safe} nodes of clouds could be lost`);
  });

  it('has nothing to compute while nothing changes', () => {
    const cluster = randomCluster(7);
    const headroom = followed(cluster.bench);
    lossesOf(headroom);
    assert.deepEqual([headroom.pending, headroom.step()], [0, false]);
  });

  it('leaves out a node that refused an address, until that node may be tried again', () => {
    const cluster = new Cluster(true, 'off');
    const { bench } = cluster;
    const [a, b] = [withCapacity(node('a', 1), {}), withCapacity(node('b', 2), {})];
    cluster.change([seen(a), seen(b), egressIP('x', ['10.0.0.100'])]);
    const headroom = followed(bench);
    assert.deepEqual(lossesOf(headroom), {});
    const failed = { owner: 'x', node: 'a', statusNode: 'a', assigned: 'False', message: 'full' };
    bench.observe([configObserved('10.0.0.100', failed)]);
    bench.state.advanceTime(60_000);
    bench.decide();
    cluster.change([seen(b)]);
    assert.deepEqual(bench.placements('x'), { '10.0.0.100': 'b' });
    assert.deepEqual(lossesOf(headroom), { 'node/b': ['x 10.0.0.100'] });
    bench.state.advanceTime(60_000 + 15 * 60_000);
    bench.decide();
    assert.deepEqual(lossesOf(headroom), {});
  });

  it('is not computed before the initial state is complete', () => {
    assert.equal(new Headroom(new Bench('off').state).step(), false);
  });
});

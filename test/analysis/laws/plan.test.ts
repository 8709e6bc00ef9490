/** A law: the plan is what the assigner then decides when the change really happens. */
import assert from 'node:assert/strict';
import { type Plan, planOf } from '../../../analysis/plan.ts';
import { Snapshot } from '../../../analysis/snapshot.ts';
import { seeded } from '../../../dev/every.ts';
import { type Cluster, randomChange, randomCluster } from '../random-clusters.ts';
import { seeds } from '../../seeds.ts';

const SEEDS = seeds(600);

function snapshotOf({ bench }: Cluster): Snapshot {
  const snapshot = new Snapshot({ excluded: undefined });
  for (const stored of bench.events) snapshot.add(stored);
  return snapshot;
}

/** The differences between two states of the cluster, as a plan lists them. */
function differences(before: ReadonlyMap<string, string>, after: ReadonlyMap<string, string>) {
  const keys = [...new Set([...before.keys(), ...after.keys()])].sort();
  const all = keys.map((key) => `${key} ${before.get(key) ?? '–'} → ${after.get(key) ?? '–'}`);
  return all.filter((_, at) => before.get(keys[at] ?? '') !== after.get(keys[at] ?? ''));
}

const changesOf = ({ addresses }: Plan): readonly string[] =>
  addresses
    .filter(({ from, to }) => from !== to)
    .map(
      ({ egressIP, address, from, to }) => `${egressIP} ${address} ${from || '–'} → ${to || '–'}`,
    )
    .toSorted();

function checkWords({ addresses }: Plan, cluster: Cluster, seed: number): void {
  for (const { egressIP, address, what, because } of addresses) {
    const isRequested = cluster.egressIPs.get(egressIP)?.addresses.includes(address) === true;
    if (what === 'unassigned' || what === 'refused') {
      assert.ok(isRequested, `seed ${seed}: ${address} is in the spec`);
      assert.notEqual(because, '', `seed ${seed}: ${address} ${what}, and why`);
    }
    if (what === 'released') assert.ok(!isRequested, `seed ${seed}: ${address} is not in the spec`);
    if (what === 'moves') assert.notEqual(because, '', `seed ${seed}: ${address} moves, and why`);
  }
}

describe('sluice plan in random clusters', () => {
  it(`predicts exactly what the assigner then decides (${SEEDS} changes)`, () => {
    const seen = {
      moves: 0,
      unassigned: 0,
      placed: 0,
      released: 0,
      refused: 0,
      clouds: 0,
      more: 0,
    };
    for (let seed = 1; seed <= SEEDS; seed++) {
      const cluster = randomCluster(seed);
      const change = randomChange(cluster, seeded(seed + 1_000_000));
      const before = cluster.assigned;
      const plan = planOf(snapshotOf(cluster), change);
      assert.equal(plan.undecided, 0, `seed ${seed}: the cluster is at rest`);
      const { rounds } = cluster;
      cluster.change(change);
      assert.deepEqual(changesOf(plan), differences(before, cluster.assigned), `seed ${seed}`);
      checkWords(plan, cluster, seed);
      for (const { what } of plan.addresses) seen[what]++;
      if (cluster.cloud) seen.clouds++;
      if (cluster.rounds > rounds + 1) seen.more++;
    }
    for (const [what, times] of Object.entries(seen))
      assert.ok(times > SEEDS / 40, `${what} happened ${times} times only`);
  });

  it('leaves the snapshot unchanged: the same question gets the same answer', () => {
    for (let seed = 1; seed <= 50; seed++) {
      const cluster = randomCluster(seed);
      const snapshot = snapshotOf(cluster);
      const change = randomChange(cluster, seeded(seed + 1_000_000));
      assert.deepEqual(planOf(snapshot, change), planOf(snapshot, change), `seed ${seed}`);
      assert.deepEqual(changesOf(planOf(snapshot, [])), [], `seed ${seed}: no change, no plan`);
    }
  });
});

/** Under the same faults, a pool with the line fares exactly as nodes with the egress label do. */
import assert from 'node:assert/strict';
import type { Labels } from '../../../core/annotations.ts';
import { AVOID_LINE, showsWithholding } from '../../../core/avoid.ts';
import { EGRESSIPS, NODES } from '../../../core/kinds.ts';
import { readiness } from '../../../dev/cluster/objects.ts';
import { seeds, TIMEOUT_MS } from '../../seeds.ts';
import { type Draw, draw } from '../../simulator/draw.ts';
import { assistWorld, startBoth } from '../../worlds/assist.ts';
import { assertVerified } from '../../worlds/verify.ts';
import { labelled, type World } from '../../worlds/world.ts';

const SEEDS: number = seeds(60, 6);
const STEPS: number = 10;

const nodes: readonly string[] = ['a', 'b', 'c', 'd'];
const egressIPs: Readonly<Record<string, readonly string[]>> = {
  web: ['10.0.1.1'],
  db: ['10.0.1.2'],
  pair: ['10.0.1.3', '10.0.1.4'],
};
const pool: Labels = { pool: 'dmz' };

async function begin(isPool: boolean): Promise<World> {
  const world = assistWorld();
  for (const node of nodes) world.node(node, { labels: isPool ? pool : labelled });
  const egressNodeSelector = { matchLabels: pool, matchExpressions: [AVOID_LINE] };
  for (const [name, addresses] of Object.entries(egressIPs)) {
    world.egressIP(name, addresses);
    if (isPool) world.patch(`${EGRESSIPS}/${name}`, { spec: { egressNodeSelector } });
  }
  await startBoth(world);
  return world;
}

const setReady = (world: World, node: string, isReady: boolean): void =>
  world.patch(`${NODES}/${node}/status`, { status: readiness(isReady) });

async function disturb(world: World, random: Draw): Promise<void> {
  const node = random.one(nodes);
  const isOn = random.chance(0.6);
  const faults: readonly (() => unknown)[] = [
    () => world.prober.setReachable(node, !isOn),
    () => world.prober.setReachable(node, !isOn),
    () => world.drain(node, isOn),
    () => world.drain(node, isOn),
    () => setReady(world, node, !isOn),
    () => (isOn ? world.restart() : world.log.lose()),
  ];
  await random.one(faults)();
}

const withheldIn = ({ cluster }: World): readonly string[] =>
  cluster.list(NODES).flatMap(({ metadata }) => (showsWithholding(metadata) ? metadata.name : []));

/** After each step: the nodes of the addresses, and the nodes that Sluice withholds. */
async function historyOf(seed: number, isPool: boolean): Promise<readonly string[]> {
  const world = await begin(isPool);
  const random = draw(seed);
  const history: string[] = [];
  try {
    for (let step = 0; step < STEPS; step++) {
      await disturb(world, random);
      await world.advance(random.one([1_000, 4_000, 15_000, 25_000]));
      const hosts = Object.keys(egressIPs).map((name) => world.nodesOf(name));
      history.push(`${hosts.join(' | ')}; withheld: ${withheldIn(world).join(' ')}`);
    }
    for (const node of nodes) {
      world.prober.setReachable(node, true);
      setReady(world, node, true);
      world.drain(node, false);
    }
    await world.advance(30_000);
    assert.deepEqual(withheldIn(world), [], `seed ${seed}`);
    await assertVerified(world);
    return history;
  } finally {
    await world.end();
  }
}

describe('a pool whose selectors have the line for assist', () => {
  it('has the same history as nodes with the egress label', async () => {
    let withholdings = 0;
    for (let seed = 1; seed <= SEEDS; seed++) {
      const history = await historyOf(seed, true);
      assert.deepEqual({ seed, history }, { seed, history: await historyOf(seed, false) });
      withholdings += history.filter((line) => !line.endsWith(': ')).length;
    }
    assert.ok(withholdings > SEEDS);
  }).timeout(TIMEOUT_MS + 10_000 * SEEDS);
});

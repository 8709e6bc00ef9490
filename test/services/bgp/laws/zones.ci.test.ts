/** Zones in any number and order get the same FRRConfigurations, independent of each other. */
import assert from 'node:assert/strict';
import type { Zone } from '../../../../core/events/bgp.ts';
import { BgpBench } from '../bench.ts';
import { givenConfig, neighbor } from '../givens.ts';
import { everyAsync, seeded } from '../../../../dev/every.ts';

const ZONE = 'topology.kubernetes.io/zone';

/** With and without a name, two of one name, and names that cannot be used as they are. */
const all: readonly Zone[] = [
  { [ZONE]: 'a' },
  { rack: '7' },
  { [ZONE]: 'b', subnet: '1' },
  { [ZONE]: 'b', subnet: '2' },
  { [ZONE]: 'az-1' },
  { [ZONE]: 'Zone.C' },
  { [ZONE]: `${'long-'.repeat(11)}zone` },
].map((nodeSelector, index) => ({ nodeSelector, neighbors: [neighbor(`10.0.${index}.1`)] }));

function shuffled<T>(seed: number, list: readonly T[]): T[] {
  const draw = seeded(seed);
  return list
    .map((one) => ({ one, at: draw.next() }))
    .toSorted((a, b) => a.at - b.at)
    .map(({ one }) => one);
}

/** Name → the whole decision, as text. */
function decisions(cluster: BgpBench): Map<string, string> {
  const found = [...cluster.state.objectsDecided.values()].filter(
    ({ object, desired }) => object === 'FRRConfiguration' && desired === 'present',
  );
  return new Map(found.map((one) => [one.name, JSON.stringify(one)]));
}

async function withZones(zones: readonly Zone[]): Promise<BgpBench> {
  const cluster = BgpBench.withNodes('x');
  await cluster.config(givenConfig({ zones })).rest();
  return cluster;
}

async function edit(cluster: BgpBench, zones: readonly Zone[]): Promise<void> {
  const config = cluster.configs.get('cluster')!;
  await cluster.config({ ...config, zones, generation: config.generation + 1 }).rest();
}

describe('the zones of a CUDNBgpConfig', () => {
  it('get the same FRRConfigurations in whatever order they are listed', async () => {
    await everyAsync(async (choose) => {
      const zones = all.filter(() => choose.one([true, false]));
      if (zones.length === 0) return;
      const names = [...decisions(await withZones(zones)).keys()].toSorted();
      assert.equal(new Set(names).size, zones.length, 'each has a name of its own');
      for (const name of names) assert.match(name, /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/);
      assert.ok(!names.includes('cudn-bgp-az-1'), 'the original operator numbers its objects so');
      const other = decisions(await withZones(shuffled(zones.length, zones)));
      assert.deepEqual([...other.keys()].toSorted(), names);
    });
  });

  it('can be added, removed and reordered without a change to the others', async () => {
    for (let seed = 1; seed <= 40; seed++) {
      const draw = seeded(seed);
      const cluster = await withZones(shuffled(seed, all).slice(0, 3));
      for (let step = 0; step < 8; step++) {
        const before = decisions(cluster);
        const specs = new Map([...before].map(([name, text]) => [specOf(text), name]));
        const next = shuffled(seed * 100 + step, all).slice(0, draw.one([1, 2, 3, 4]));
        await edit(cluster, next);
        const now = decisions(cluster);
        for (const [name, text] of now) {
          const was = specs.get(specOf(text));
          if (was === undefined) continue;
          assert.equal(was, name, 'a zone keeps its object');
          assert.equal(text, before.get(name), 'byte by byte');
        }
        assert.equal(now.size, next.length);
        assert.deepEqual(cluster.denied, []);
      }
    }
  });

  const specOf = (text: string): string => (JSON.parse(text) as { spec: string }).spec;
});

describe('the order of the events', () => {
  it('does not change the decisions of bgp', () => {
    const make = (): BgpBench => {
      const cluster = new BgpBench();
      cluster.nowMs = 1;
      return cluster;
    };
    const first = make();
    first.serve();
    for (const letter of 'abc') first.addNode(`worker-${letter}`, letter);
    first.config(givenConfig());
    const facts = first.log.map(({ event }) => event);
    first.decide();
    const expected = JSON.stringify([...first.state.objectsDecided.values()]);
    for (let seed = 1; seed <= 30; seed++) {
      const cluster = make();
      for (const event of shuffled(seed, facts)) cluster.observe(event);
      cluster.decide();
      assert.equal(
        JSON.stringify([...cluster.state.objectsDecided.values()]),
        expected,
        `seed ${seed}`,
      );
      assert.deepEqual(cluster.configState(), first.configState());
    }
  });
});

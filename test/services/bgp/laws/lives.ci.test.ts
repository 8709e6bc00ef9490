/** Random runs of bgp in a cluster that is slow, edited by others and restarted. */
import assert from 'node:assert/strict';
import type { Zone } from '../../../../core/events/bgp.ts';
import { BgpBench } from '../bench.ts';
import { givenConfig, givenRouting, neighbor, zones3 } from '../givens.ts';
import { advertised } from '../ovnk.ts';
import type { FrrSpec } from '../../../../dev/emulators/frrk8s/objects.ts';
import { seeded } from '../../../../dev/every.ts';
import { seeds } from '../../../seeds.ts';

const SEEDS = seeds(40);
const STEPS = 60;
const letters = ['a', 'b', 'c'];
const names = ['prod', 'second', 'third', 'rival'];
const subnets = { prod: '10.1.0.0/16', second: '10.2.0.0/16', third: '10.2.128.0/17' } as const;
const kinds = ['FRRConfiguration', 'ClusterUserDefinedNetwork', 'RouteAdvertisements'] as const;

class Life {
  readonly draw: ReturnType<typeof seeded>;
  readonly bench = new BgpBench();
  uids = 0;

  constructor(seed: number) {
    this.draw = seeded(seed);
    this.bench.serve();
    for (const letter of letters) this.bench.addNode(`worker-${letter}`, letter);
    for (const network of Object.keys(subnets)) this.bench.namespace(`app-${network}`, network);
  }

  async step(): Promise<void> {
    const { draw, bench: cluster } = this;
    const changes: readonly (() => unknown)[] = [
      () => this.putConfig(),
      () => this.putRouting(draw.one(names)),
      () => this.deleteRouting(draw.one(names)),
      () => cluster.pod(`worker-${draw.one(letters)}`, draw.next() < 0.7),
      () => this.listen(draw.one(zones3).neighbors[0]!.address),
      () => this.vandalise(),
      () => cluster.restart(),
      () => cluster.pass(draw.one([1_000, 30_000, 400_000])),
      () => (cluster.ovnStopped = !cluster.ovnStopped),
      () => draw.next() < 0.2 && this.deleteConfig(),
    ];
    await draw.one(changes)();
    // The cluster runs on for a moment.
    const pace = draw.one([0, 1, 2, 3]);
    for (let round = 0; round < pace; round++) {
      cluster.decide();
      if (draw.next() < 0.8) await cluster.react();
    }
  }

  putConfig(): void {
    const { draw, bench: cluster } = this;
    const known = cluster.configs.get('cluster');
    if (known?.deleting === true) return;
    const zones = zones3
      .filter(() => draw.next() < 0.7)
      .map((zone): Zone => (draw.next() < 0.2 ? this.changed(zone) : zone));
    const more = {
      zones: zones.length > 0 ? zones : zones3,
      localASN: draw.one([65001, 65001, 65002]),
      livenessDetection: draw.one(['bgp-keepalive', 'bgp-keepalive', 'bfd']),
    };
    if (known === undefined) cluster.config(givenConfig({ uid: `config-${++this.uids}`, ...more }));
    else cluster.config({ ...known, ...more, generation: known.generation + 1 });
  }

  changed(zone: Zone): Zone {
    const [first] = zone.neighbors;
    return { ...zone, neighbors: [neighbor(first!.address, 64513)] };
  }

  putRouting(name: string): void {
    const { bench: cluster, draw } = this;
    if (cluster.routings.has(name)) return;
    const network = name === 'rival' ? draw.one(Object.keys(subnets)) : name;
    const subnet = subnets[network as 'prod'];
    const uid = `routing-${++this.uids}`;
    const createdMs = cluster.nowMs - draw.one([0, 5_000]);
    cluster.routing(givenRouting(name, { uid, network, subnets: [subnet], createdMs }));
  }

  deleteRouting(name: string): void {
    if (this.bench.routings.get(name)?.deleting === false) this.bench.deleteRouting(name);
  }

  deleteConfig(): void {
    if (this.bench.configs.get('cluster')?.deleting === false) this.bench.deleteConfig();
  }

  listen(address: string): void {
    if (!this.bench.silentPeers.delete(address)) this.bench.silentPeers.add(address);
  }

  /** Somebody edits or deletes an object of Sluice. */
  vandalise(): void {
    const { draw, bench: cluster } = this;
    const kind = draw.one(kinds);
    const all = cluster.names(kind);
    if (all.length === 0) return;
    const name = draw.one(all);
    if (draw.next() < 0.5) cluster.remove(kind, name);
    else cluster.put(kind, name, { labels: {} });
  }

  /** What all of it must come to. */
  async end(): Promise<void> {
    const { bench: cluster } = this;
    cluster.ovnStopped = false;
    cluster.silentPeers.clear();
    for (const letter of letters) cluster.pod(`worker-${letter}`, true);
    await cluster.rest();
    for (let minute = 0; minute < 12; minute++) await cluster.pass(60_000);
    await cluster.rest();
    assert.equal(await cluster.rest(), 0, 'nothing else is written');
    cluster.restart();
    assert.equal(await cluster.rest(), 0, 'a restart writes nothing');
    assert.equal(await cluster.react(), false, 'nothing is left to be done');
    this.zonesAreServed();
    this.networksAreServed();
  }

  zonesAreServed(): void {
    const { bench: cluster } = this;
    const config = cluster.configs.get('cluster');
    if (config === undefined || config.deleting) return;
    const expected = config.zones.map(({ neighbors }) => neighbors.map((n) => n.address).join());
    const there = cluster.names('FRRConfiguration').map((name) => {
      const { bgp } = cluster.spec('FRRConfiguration', name) as FrrSpec;
      assert.equal(bgp?.routers?.[0]?.asn, config.localASN);
      assert.equal(bgp?.bfdProfiles !== undefined, config.livenessDetection === 'bfd');
      return bgp?.routers?.[0]?.neighbors?.map((n) => n.address).join() ?? '';
    });
    assert.deepEqual(there.toSorted(), expected.toSorted());
    assert.equal(cluster.configState().phase, 'Ready');
  }

  networksAreServed(): void {
    const { bench: cluster } = this;
    const config = cluster.configs.get('cluster');
    const open = config !== undefined && !config.deleting;
    const live = [...cluster.routings.values()];
    const there = cluster.names('ClusterUserDefinedNetwork');
    const claimed = new Set(live.map(({ network }) => `cluster-udn-${network}`));
    for (const name of there) assert.ok(claimed.has(name), `${name} is claimed`);
    if (!open) return;
    assert.deepEqual(advertised(cluster).toSorted(), there);
    // Second and third overlap: one of them at most runs, and all others that are claimed do.
    assert.ok(!(there.includes('cluster-udn-second') && there.includes('cluster-udn-third')));
    const both = claimed.has('cluster-udn-second') && claimed.has('cluster-udn-third');
    assert.equal(there.length, claimed.size - Number(both));
  }
}

describe('BGP routing', function () {
  it(`converges after random edits, failures and restarts (${SEEDS} runs)`, async () => {
    for (let seed = 1; seed <= SEEDS; seed++) {
      const life = new Life(seed);
      try {
        for (let step = 0; step < STEPS; step++) await life.step();
        await life.end();
      } catch (error) {
        throw new Error(`seed ${seed}`, { cause: error });
      }
    }
  });
});

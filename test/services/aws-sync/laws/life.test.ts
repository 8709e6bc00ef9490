/** Random runs of aws-sync with an AWS that lags and fails, and that others change. */
import assert from 'node:assert/strict';
import { canonicalJson } from '../../../../core/json.ts';
import type { CloudOptions, Machine } from '../../../../dev/emulators/aws/model.ts';
import { seeded } from '../../../../dev/every.ts';
import { gone, node, OWNER, type Scene, scene, standing } from '../cluster.ts';
import { playBgp } from '../played-bgp.ts';
import { seeds } from '../../../seeds.ts';

const SEEDS = seeds(10);
const STEPS = 25;
const MINUTE = 60_000;
const LATER_MS = 40_000;

const kinds = [
  'throttle',
  'unavailable',
  'internal',
  'fail-after-apply',
  'lost-reply',
  'cut',
] as const;
const actions = [
  ...['CreateRouteServerPeer', 'DeleteRouteServerPeer', 'CreateTags', 'DescribeRouteServerPeers'],
  ...['DescribeInstances', 'ModifyNetworkInterfaceAttribute', '*'],
] as const;

class Life {
  readonly scene: Scene;
  readonly draw: ReturnType<typeof seeded>;
  readonly machines = new Map<string, Machine>();
  #serial = 0;
  #later: { name: string; machine: Machine; dueMs: number }[] = [];

  constructor(seed: number) {
    this.draw = seeded(seed);
    const { draw } = this;
    const manners: Partial<CloudOptions> = {
      lagsMs: draw.one([[0], [0, 5_000], [0, 12_000, 25_000]]),
      pageSize: draw.one([2, 1000]),
      tagOnCreate: draw.one([true, false]),
      emptyPages: draw.one([true, false]),
      tagDelayMs: draw.one([0, 10_000]),
      pendingMs: draw.one([1_000, 20_000]),
    };
    const aws = { adoptionPolicy: draw.one(['IfMatches', 'IfUntagged', 'Never']) };
    this.scene = scene({ seed, awsOptions: manners, aws, size: { zones: 2, nodes: 3 } });
    playBgp(this.scene.bench);
    for (const [index, machine] of this.scene.made.nodes.entries())
      this.machines.set(`worker-${index}`, machine);
  }

  step(): void {
    const { draw, scene: s } = this;
    const { bench } = s;
    const { region } = bench;
    const roll = draw.next();
    const name = draw.one([...this.machines.keys(), 'none']);
    const machine = this.machines.get(name);
    const peers = region.livePeers();
    const peer = peers.length > 0 ? draw.one(peers) : undefined;
    if (roll < 0.25)
      return bench.aws.fault({
        action: draw.one(actions),
        kind: draw.one(kinds),
        times: draw.one([1, 2, 5]),
        skip: draw.one([0, 1, 3]),
      });
    if (roll < 0.35) return bench.restart();
    if (roll < 0.45) return this.join();
    if (roll < 0.6 && machine !== undefined) return this.leave(name, machine);
    if (roll < 0.7 && peer?.state === 'available')
      return void region.setPeer(peer.id, { state: draw.one(['deleting', 'failed', 'failing']) });
    if (roll < 0.75 && machine !== undefined) return region.sourceDestCheck(machine.id, true);
    if (roll < 0.85) return s.edit({ localASN: draw.one([65_001, 65_002]) });
    if (roll < 0.9 && machine !== undefined)
      return bench.observe(
        node(name, machine, draw.one([{ providerID: '' }, { internalIPs: [] }, {}])),
      );
  }

  join(): void {
    if (this.machines.size >= 6) return;
    const { bench, made } = this.scene;
    const machine = bench.region.instance({ subnet: this.draw.one(made.subnets).id });
    const name = `joined-${this.#serial++}`;
    if (this.draw.next() < 0.6) {
      this.machines.set(name, machine);
      return bench.observe(node(name, machine));
    }
    // The foreign peer is in every list by the time the node joins.
    this.squat(machine);
    this.#later.push({ name, machine, dueMs: bench.clock.nowMs() + LATER_MS });
  }

  /** Nodes whose machine exists already. */
  joinLate(): void {
    const { bench } = this.scene;
    const due = this.#later.filter(({ dueMs }) => dueMs <= bench.clock.nowMs());
    this.#later = this.#later.filter((one) => !due.includes(one));
    for (const { name, machine } of due) {
      this.machines.set(name, machine);
      bench.observe(node(name, machine));
    }
  }

  /** Another owner creates a peer for its address before the node joins. */
  squat({ subnet, address }: Machine): void {
    const { bench, made } = this.scene;
    const { draw } = this;
    const place = made.endpoints.find(({ subnetId }) => subnetId === subnet);
    const tags = draw.one<Record<string, string>>([{}, { 'managed-by': 'somebody/else' }]);
    bench.region.peer(place?.id ?? '', address, { tags, asn: draw.one([65_001, 65_002]) });
  }

  leave(name: string, { id }: Machine): void {
    const { bench } = this.scene;
    this.machines.delete(name);
    bench.region.setInstance(id, { state: 'terminated' });
    if (this.draw.next() < 0.7) bench.observe(gone(name));
  }

  async live(): Promise<void> {
    for (let step = 0; step < STEPS; step++) {
      this.step();
      this.joinLate();
      await this.scene.bench.run(this.draw.one([100, 1_000, 4_000, 20_000]));
    }
    const { bench } = this.scene;
    bench.aws.clearFaults();
    await bench.run(LATER_MS);
    this.joinLate();
    for (const [name, machine] of this.machines) bench.observe(node(name, machine));
    await bench.run(14 * MINUTE);
  }

  /** The final state only depends on the desired one. */
  check(): void {
    const { bench, made, config } = this.scene;
    bench.aws.check();
    const living = bench.region.livePeers();
    const ours = living.filter(({ tags }) => tags['managed-by'] === OWNER);
    const desired = new Set<string>();
    let conflicts = 0;
    for (const { id, subnetId } of made.endpoints)
      for (const machine of this.machines.values()) {
        if (machine.subnet !== subnetId) continue;
        desired.add(`${id} ${machine.address}`);
        const here = living.filter((p) => p.endpointId === id && p.address === machine.address);
        assert.equal(here.length, 1, `one peer at ${id} ${machine.address}`);
        const [peer] = here;
        if (peer?.tags['managed-by'] !== OWNER) conflicts++;
        else {
          assert.equal(peer.asn, config.localASN);
          assert.ok(peer.state === 'available' || peer.state === 'failing', peer.state);
          if (peer.state === 'failing') conflicts++;
        }
      }
    if (this.machines.size > 0)
      assert.deepEqual(
        ours.filter((p) => !desired.has(`${p.endpointId} ${p.address}`)),
        [],
        'no unneeded peer of Sluice is left',
      );
    for (const { eni } of this.machines.values()) {
      const check = bench.region.interfaces.find(({ id }) => id === eni)?.sourceDestCheck;
      if (!standing(bench).includes('ConflictingWriter')) assert.equal(check, false);
    }
    assert.equal(standing(bench) === 'True Reconciled', conflicts === 0, standing(bench));
  }

  async rest(): Promise<void> {
    const { bench } = this.scene;
    const before = bench.events.length;
    bench.aws.rest(6 * 60);
    bench.restart();
    await bench.run(5 * MINUTE);
    const news = bench.events.slice(before).map(({ event }) => canonicalJson(event));
    assert.deepEqual(news, [], 'at rest it writes no event, not even after a restart');
    bench.aws.check();
  }
}

describe('aws-sync', () => {
  for (let seed = 1; seed <= SEEDS; seed++)
    it(`converges after random failures and edits (seed ${seed})`, async function () {
      const life = new Life(seed);
      await life.live();
      life.check();
      await life.rest();
    });
});

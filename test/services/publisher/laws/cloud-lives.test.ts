/**
 * Random runs of the publisher on a cloud, checked by an independent model.
 */
import assert from 'node:assert/strict';
import type { Decision } from '../../../../core/events/decision.ts';
import { seeded } from '../../../../dev/every.ts';
import { ClusterModel } from '../cluster-model.ts';
import { PublisherHarness } from '../harness.ts';
import { nodeSeen } from '../egress-bench.ts';
import { cloudStep, judge } from '../cloud-judge.ts';
import { seeds } from '../../../seeds.ts';

const SEEDS = seeds(150);
const STEPS = 120;
const objects = ['w', 'x', 'y'];
const nodes = ['n1', 'n2', 'n3'];
const addresses = ['10.0.0.1', '10.0.0.2', '10.0.0.3'];
const STRANGE = '10.0.0.9';
const faults = [404, 409, 429, 500, 503];

type Draw = ReturnType<typeof seeded>;
type Placed = Map<string, { name: string; node: string }>;

class Life {
  readonly draw: Draw;
  readonly model = new ClusterModel();
  readonly bench: PublisherHarness;
  readonly nodes = new Set<string>();
  readonly canMove: boolean;
  /** What the publisher did against the rules. */
  readonly violations: string[] = [];
  /** Address → its EgressIP and node, as decided. */
  readonly placed: Placed = new Map();
  storm = true;

  constructor(seed: number) {
    this.draw = seeded(seed);
    this.canMove = this.draw.next() < 0.5;
    for (const node of nodes) this.addNode(node);
    for (const name of objects) this.model.ask(name);
    this.model.setCloudConfig(STRANGE, { node: 'n1', statusNode: 'n1', assigned: 'True' });
    judge(this.model, this.violations);
    this.bench = new PublisherHarness(this.model);
  }

  addNode(name: string): void {
    if (this.nodes.has(name)) return;
    this.nodes.add(name);
    this.model.facts.push(nodeSeen(name));
  }

  cloudStep(address: string, fails = false): boolean {
    const { model, nodes, canMove } = this;
    return cloudStep(model, address, { nodes, canMove, fails });
  }

  /** One EgressIP gets an address; the one that loses it is decided first. */
  decide(address: string, name: string, node: string): void {
    const before = this.placed.get(address);
    if (node === '') this.placed.delete(address);
    else this.placed.set(address, { name, node });
    const touched = new Set([before?.name ?? name, name]);
    this.bench.receiveAll(
      'assigner',
      [...touched].map((one) => this.decision(one)),
    );
  }

  decision(name: string): Decision {
    const uid = this.model.egressIP(name)?.uid;
    if (uid === undefined)
      return { kind: 'EgressIPForgotten', name, uid: '', mark: 0, markSerial: 0 };
    const placements = [...this.placed]
      .filter(([, home]) => home.name === name)
      .map(([address, { node }]) => ({ address, node, previous: '' }));
    const level = { name, uid, placements, refusals: [], mark: 50_000, markSerial: 0 };
    return { kind: 'EgressIPDecided', ...level, cloud: true, cooldowns: [], kubeEvents: [] };
  }

  async step(): Promise<void> {
    const { draw, bench } = this;
    const roll = draw.next();
    if (roll < 0.3) bench.deliver(1 + Math.floor(draw.next() * 3));
    else if (roll < 0.6) await this.serve();
    else if (roll < 0.8) this.cloudStep(draw.one(addresses), this.storm && draw.next() < 0.2);
    else if (roll < 0.88) await bench.sleep(draw.one([200, 1_000, 10_000]));
    else this.disturb();
    if (draw.next() < 0.8) await bench.decide();
    if (this.storm && draw.next() < 0.03) await bench.restart({ arrives: () => draw.next() < 0.5 });
  }

  async serve(): Promise<void> {
    const { draw, bench } = this;
    const index = Math.floor(draw.next() * bench.pending.length);
    const fault = this.storm && draw.next() < 0.15 ? draw.one(faults) : 0;
    await bench.serve(index, fault, this.storm && draw.next() < 0.08);
  }

  disturb(): void {
    const { draw, model, bench } = this;
    if (!this.storm) return;
    const roll = draw.next();
    const living = objects.filter((name) => model.egressIP(name) !== undefined);
    const address = draw.one([...addresses, ...addresses, STRANGE]);
    const node = draw.one([...this.nodes, '']);
    if (roll < 0.6 && living.length > 0) return this.decide(address, draw.one(living), node);
    if (roll < 0.7) return this.replace(draw.one(objects));
    if (roll < 0.8) return this.loseOrFind(draw.one(['n2', 'n3']));
    if (roll < 0.85) model.statusSubresource = !model.statusSubresource;
    // Users do not delete it between a read and a write of the publisher.
    else if (bench.pending.length === 0) this.loseConfig(draw.one(addresses));
  }

  replace(name: string): void {
    if (this.model.egressIP(name) !== undefined) {
      this.model.remove('egressips', name);
      for (const [address, home] of this.placed)
        if (home.name === name) this.placed.delete(address);
    } else this.model.ask(name);
    this.bench.deliver(Number.POSITIVE_INFINITY);
    this.bench.receiveAll('assigner', [this.decision(name)]);
  }

  /** Somebody deletes the object without waiting for the cloud. */
  loseConfig(address: string): void {
    if (this.model.cloudConfig(address) === undefined) return;
    const plural = 'cloudprivateipconfigs';
    this.model.edit(plural, address, ({ metadata }) => (metadata.finalizers = []));
    this.model.remove(plural, address);
  }

  loseOrFind(node: string): void {
    if (!this.nodes.has(node)) return this.addNode(node);
    this.nodes.delete(node);
    this.model.facts.push({ kind: 'NodeDeleted', name: node, uid: `uid-${node}` });
    for (const [address, home] of this.placed)
      if (home.node === node) this.decide(address, home.name, this.draw.one(['n1', '']));
  }

  /** Runs without failures until nothing changes. */
  async settle(): Promise<void> {
    const { model, bench } = this;
    this.storm = false;
    for (let quiet = 0, rounds = 0; quiet < 3; rounds++) {
      assert.ok(rounds < 400, `comes to rest: ${model.writes.slice(-6).join(', ')}`);
      let busy = model.facts.length > 0;
      bench.deliver(Number.POSITIVE_INFINITY);
      await bench.decide();
      for (; bench.pending.length > 0; busy = true) await bench.serve(0, 0, false);
      const cloud = addresses.map((address) => this.cloudStep(address)).some((did) => did);
      await bench.sleep(60_000);
      quiet = busy || cloud ? 0 : quiet + 1;
    }
  }

  judgeAtRest(seed: string): void {
    for (const name of objects) {
      const items = this.model.egressIP(name)?.items ?? [];
      const homes = [...this.placed].filter(([a, home]) => home.name === name && a !== STRANGE);
      const expected = homes.map(([address, { node }]) => `${address} ${node}`).sort();
      const got = items.map(({ egressIP, node }) => `${egressIP} ${node}`).sort();
      assert.deepEqual(got, expected, `${seed}: the status of ${name}`);
    }
    const claimed = addresses.flatMap((address) => this.model.cloudConfig(address) ?? []);
    const got = claimed.map(({ name, owner, node }) => `${name} ${owner} ${node}`).sort();
    const expected = [...this.placed].filter(([address]) => address !== STRANGE);
    const texts = expected.map(([address, { name, node }]) => `${address} ${name} ${node}`).sort();
    assert.deepEqual(got, texts, `${seed}: the claims`);
  }
}

async function live(seed: number): Promise<number> {
  const life = new Life(seed);
  for (let step = 0; step < STEPS; step++) {
    await life.step();
    assert.deepEqual(life.violations, [], `seed ${seed} step ${step}`);
  }
  await life.settle();
  assert.deepEqual(life.violations, [], `seed ${seed} at rest`);
  life.judgeAtRest(`seed ${seed}`);
  const { model, bench } = life;
  const [writes, words] = [model.writes.length, bench.events.length];
  model.events.length = 0;
  await bench.restart();
  await life.settle();
  assert.deepEqual(
    [model.writes.slice(writes), model.events],
    [[], []],
    `seed ${seed}: a restart at rest writes nothing`,
  );
  assert.equal(bench.events.length, words, `seed ${seed}: a restart at rest says nothing`);
  return writes;
}

describe('the publisher on a cloud, in random histories', function () {
  it('never outruns the cloud, converges after every storm, and is silent at rest', async () => {
    let writes = 0;
    for (let seed = 1; seed <= SEEDS; seed++) writes += await live(seed);
    console.log(`      ${SEEDS} lives of ${STEPS} steps, ${writes} writes`);
    assert.ok(writes > SEEDS * 5, 'the lives are eventful');
  });
});

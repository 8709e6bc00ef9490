/** The assigner in random clusters: probes fail, nodes are replaced, specs change, it restarts. */
import assert from 'node:assert/strict';
import type { EgressIP, Fact, Node } from '../../../../core/events/fact.ts';
import { seeded } from '../../../../dev/every.ts';
import { egressIP, node, seen, where } from '../../../facts.ts';
import { Bench } from '../bench.ts';
import { hostCidrs, isNear, Observed, selects } from '../ownership.ts';
import { seeds } from '../../../seeds.ts';

const SEEDS = seeds(400);
const STEPS = 60;
const names = ['a', 'b', 'c', 'd', 'e'];
const objects = ['w', 'x', 'y', 'z'];
const addresses = [
  '10.0.0.100',
  '10.0.0.101',
  '10.0.0.102',
  '10.1.0.100',
  '10.1.0.101',
  '10.9.9.9',
  'garbage',
];

type Draw = ReturnType<typeof seeded>;

const octet = (name: string): number => 1 + names.indexOf(name);

function randomFact({ one, next }: Draw, truth: Observed, step: number): Fact {
  const roll = next();
  const name = one(names);
  if (roll < 0.1) return { kind: 'NodeDeleted', name, uid: truth.nodes.get(name)?.uid ?? '' };
  if (roll < 0.35) {
    const hosts = one([[], [`10.1.0.${octet(name)}/24`], ['10.0.0.101/32']]);
    const labels = { tier: one(['p', 'q']) };
    const known = truth.nodes.get(name)?.uid;
    const uid = known !== undefined && next() < 0.8 ? known : `uid-${name}-${step}-${roll}`;
    return seen(node(name, octet(name), { uid, labels, ready: next() < 0.8, hosts }));
  }
  if (roll < 0.6) {
    const known = truth.nodes.get(name);
    if (next() < 0.2 || known === undefined) return { kind: 'ReachabilityForgotten', name };
    const reachable = next() < 0.8;
    return { kind: 'ReachabilityObserved', name, uid: known.uid, reachable, because: 'probe' };
  }
  const object = one(objects);
  if (roll < 0.65)
    return { kind: 'EgressIPDeleted', name: object, uid: truth.egressIPs.get(object)?.uid ?? '' };
  const chosen = [one(addresses), one(addresses), one(addresses)].slice(0, one([1, 2, 3]));
  const nodeSelector = one([where({}), where({ tier: 'p' }), where({ tier: 'q' })]);
  const known = truth.egressIPs.get(object)?.uid;
  const uid = known !== undefined && next() < 0.8 ? known : `uid-${object}-${step}-${roll}`;
  return egressIP(object, chosen, { uid, nodeSelector, createdMs: objects.indexOf(object) });
}

const mayHost = (truth: Observed, host: Node, spec: EgressIP, address: string): boolean =>
  truth.answers.get(host.name) === true && selects(spec, host) && isNear(host, address);

/** Once every node has answered, every address must have a node that can have one. */
function judgeAtRest(bench: Bench, truth: Observed, seed: string): void {
  const owners = new Map<string, string>();
  for (const [name, { placements }] of bench.decided)
    for (const { address } of placements) {
      assert.ok(!owners.has(address), `${seed}: ${address} is in two places`);
      owners.set(address, name);
    }
  for (const [name, spec] of truth.egressIPs) {
    const decided = bench.decided.get(name);
    assert.equal(decided?.uid, spec.uid, `${seed}: ${name} is decided`);
    const placed = decided?.placements ?? [];
    assert.equal(
      new Set(placed.map((p) => p.node)).size,
      placed.length,
      `${seed}: each on its own node`,
    );
    for (const p of placed) {
      const host = truth.nodes.get(p.node);
      const isGood = host !== undefined && mayHost(truth, host, spec, p.address);
      assert.ok(isGood, `${seed}: ${p.address} on ${p.node}`);
    }
    for (const address of new Set(spec.addresses)) {
      if (owners.has(address) || truth.ownership.ownerOf(address) !== name) continue;
      const conflict = [...truth.nodes.values()].some((one) =>
        hostCidrs(one).includes(`${address}/32`),
      );
      const open = [...truth.nodes.values()].filter(
        (one) => mayHost(truth, one, spec, address) && !placed.some((p) => p.node === one.name),
      );
      assert.ok(
        (conflict && !truth.ownership.has(name, address)) || open.length === 0,
        `${seed}: ${address} of ${name} could be on ${open.map((o) => o.name).join()}`,
      );
    }
  }
}

/** What must hold at any time. */
function judgeAnytime(bench: Bench, seed: string): void {
  const all = [...bench.decided.values()].flatMap(({ placements }) => placements);
  const addresses = new Set(all.map(({ address }) => address));
  assert.equal(addresses.size, all.length, `${seed}: an address twice`);
  for (const { placements } of bench.decided.values()) {
    const nodes = new Set(placements.map((p) => p.node));
    assert.equal(nodes.size, placements.length, `${seed}: two addresses on one node`);
  }
}

function run(seed: number): number {
  const draw = seeded(seed);
  const truth = new Observed();
  const bench = new Bench('grpc');
  for (let step = 0; step < STEPS; step++) {
    const at = `seed ${seed} step ${step}`;
    const batch = Array.from({ length: 1 + Math.floor(draw.next() * 4) }, () =>
      randomFact(draw, truth, step),
    );
    for (const fact of batch) truth.learn(fact);
    bench.observe(batch);
    judgeAnytime(bench, at);
    truth.ownership.check(bench, at);
    if (draw.next() < 0.1)
      assert.deepEqual(bench.replayFrom(draw.one(['watcher', 'assigner'])), [], `${at}: a restart`);
    if (draw.next() < 0.3) settle(bench, truth, draw, at);
  }
  return bench.decisions.length;
}

function settle(bench: Bench, truth: Observed, draw: Draw, seed: string): void {
  const silent = [...truth.nodes.values()].filter(({ name }) => !truth.answers.has(name));
  const answers = silent.map(({ name, uid }): Fact => {
    const reachable = draw.next() < 0.9;
    return { kind: 'ReachabilityObserved', name, uid, reachable, because: 'probe' };
  });
  for (const fact of answers) truth.learn(fact);
  bench.observe(answers);
  truth.ownership.check(bench, seed);
  // What a node has just lost is not free yet.
  bench.advance(60_000);
  truth.ownership.check(bench, seed);
  judgeAtRest(bench, truth, seed);
}

describe('the assigner, in random clusters,', () => {
  it('never doubles an address, survives restarts and places all that can be placed', () => {
    let decisions = 0;
    for (let seed = 1; seed <= SEEDS; seed++) decisions += run(seed);
    console.log(`      ${SEEDS} runs of ${STEPS} steps, ${decisions} decisions`);
    assert.ok(decisions > SEEDS * 10, 'enough happens');
  });
});

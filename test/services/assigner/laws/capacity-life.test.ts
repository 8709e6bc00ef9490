/** The assigner on a random cloud: nodes and assignments fail, and it restarts. */
import assert from 'node:assert/strict';
import type { CloudPrivateIPConfig, Fact, Node } from '../../../../core/events/fact.ts';
import { seeded } from '../../../../dev/every.ts';
import { configObserved, egressIP, seen, where } from '../../../facts.ts';
import { Bench } from '../bench.ts';
import { capacityOf, cloudNode, isIPv6 } from '../capacity.ts';
import { Observed, selects } from '../ownership.ts';
import { seeds } from '../../../seeds.ts';

const SEEDS = seeds(300);
const STEPS = 100;
const PATIENCE_MS = 5_000;
const COOLDOWN_MS = 15 * 60_000;

const names = ['a', 'b', 'c', 'd'];
const pools = [where({}), where({ pool: 'p' }), where({ pool: 'q' })];
const requests: Readonly<Record<string, readonly string[]>> = {
  w: ['10.0.0.100', 'fd00::100'],
  x: ['10.0.0.101', '10.0.0.102'],
  y: ['10.0.0.103'],
  z: ['10.0.0.104', 'fd00::104', '10.0.0.105'],
};

type Draw = ReturnType<typeof seeded>;

const ownerOf = (address: string): string =>
  Object.keys(requests).find((name) => requests[name]?.includes(address)) ?? '';

/** The assigner and what the facts say, and for how long a node is in cooldown for an address. */
class Run {
  readonly draw: Draw;
  readonly bench = new Bench('off', 'AWS');
  readonly truth = new Observed();
  /** By address, not by name. */
  readonly claims = new Map<string, CloudPrivateIPConfig>();
  /** `address node` → the end of the cooldown. */
  readonly cooldowns = new Map<string, number>();
  decisions = 0;
  moves = 0;

  constructor(seed: number) {
    this.draw = seeded(seed);
  }

  learn(fact: Fact): void {
    this.truth.learn(fact);
    if (fact.kind !== 'EgressIPDeleted') return;
    for (const key of this.cooldowns.keys())
      if (requests[fact.name]?.includes(key.split(' ')[0] ?? '')) this.cooldowns.delete(key);
  }

  isEligible(address: string, node: string): boolean {
    const spec = this.truth.egressIPs.get(ownerOf(address));
    const host = this.truth.nodes.get(node);
    if (spec === undefined || host === undefined) return false;
    return selects(spec, host) && spec.addresses.includes(address);
  }

  /** Since when the cloud has failed to assign the address to the node. */
  failedMs(address: string, node: string): number | undefined {
    const claim = this.claims.get(address);
    if (claim === undefined || claim.deleting || claim.assigned !== 'False') return undefined;
    return claim.node === node && claim.statusNode === node ? claim.sinceMs : undefined;
  }

  /** The addresses that use capacity of the node: decided, assigned by the cloud, or in release. */
  taken(
    node: string,
    assigned: ReadonlyMap<string, string>,
  ): { readonly 4: number; readonly 6: number } {
    const all = new Set([...assigned].filter(([, at]) => at === node).map(([address]) => address));
    for (const [address, claim] of this.claims)
      if (claim.node === node || claim.statusNode === node) all.add(address);
    const six = [...all].filter(isIPv6).length;
    return { 4: all.size - six, 6: six };
  }
}

function randomNode(draw: Draw, name: string): Node {
  const some = [1, 2, 3, 3, 0];
  const families = { ipv4: draw.one(some), ipv6: draw.one(some) };
  const capacity = draw.one([{ ip: draw.one(some) }, families]);
  const labels = { pool: draw.one(['p', 'q']) };
  return cloudNode(name, capacity, { labels, ready: draw.next() < 0.8 });
}

function randomFact(run: Run): Fact | undefined {
  const { draw } = run;
  const roll = draw.next();
  const name = draw.one(names);
  if (roll < 0.03) return { kind: 'NodeDeleted', name, uid: `uid-${name}` };
  if (roll < 0.15) return seen(randomNode(draw, name));
  const object = draw.one(Object.keys(requests));
  if (roll < 0.17) return { kind: 'EgressIPDeleted', name: object, uid: `uid-${object}` };
  if (roll < 0.25) {
    const addresses = (requests[object] ?? []).filter(() => draw.next() < 0.8);
    return egressIP(object, addresses, { nodeSelector: draw.one(pools) });
  }
  return claimStep(run, draw.one(Object.values(requests).flat()));
}

/** One step of the publisher or of the cloud controller (rule C2). */
function claimStep(run: Run, address: string): Fact | undefined {
  const desired = run.bench.assigned.get(address);
  const claim = run.claims.get(address);
  const writeConfig = (more: Partial<CloudPrivateIPConfig>): Fact => {
    const fact = configObserved(address, { ...claim, owner: ownerOf(address), ...more });
    if (fact.kind === 'CloudPrivateIPConfigObserved') run.claims.set(address, fact.config);
    return fact;
  };
  const sinceMs = run.bench.nowMs;
  if (claim === undefined)
    return desired === undefined ? undefined : writeConfig({ node: desired });
  if (claim.deleting) {
    run.claims.delete(address);
    return { kind: 'CloudPrivateIPConfigDeleted', name: claim.name, uid: claim.uid };
  }
  if (desired === undefined) return writeConfig({ deleting: true });
  if (claim.node !== desired) return writeConfig({ node: desired });
  if (claim.statusNode !== '' && claim.statusNode !== desired)
    return writeConfig({ statusNode: '', assigned: 'True', sinceMs });
  if (claim.assigned === 'Unknown')
    return writeConfig({ assigned: run.draw.next() < 0.6 ? 'True' : 'False', sinceMs });
  const stays = claim.assigned === 'True' || (claim.assigned === 'False' && run.draw.next() < 0.9);
  if (claim.statusNode === desired && stays) return undefined;
  return writeConfig({ statusNode: desired, assigned: 'Unknown', sinceMs });
}

/** What must hold after every cycle; `before` = the assignments before it. */
function judgeCycle(run: Run, before: ReadonlyMap<string, string>, at: string): void {
  const { bench } = run;
  const now = bench.assigned;
  for (const [address, node] of before) giveUp(run, address, node);
  for (const [address, node] of now) {
    assert.ok(run.isEligible(address, node), `${at}: ${address} on ${node}`);
    const old = before.get(address);
    if (old === node) continue;
    judgeGain(run, address, node, at);
    if (old === undefined) continue;
    run.moves++;
    judgeMove(run, address, old, at);
  }
  for (const { name, placements } of bench.decided.values()) {
    const nodes = placements.map(({ node }) => node);
    assert.equal(new Set(nodes).size, nodes.length, `${at}: two addresses of ${name} on one node`);
  }
}

function judgeGain(run: Run, address: string, node: string, at: string): void {
  const host = run.truth.nodes.get(node);
  assert.ok(host !== undefined);
  // What the cloud has already assigned there is adopted, and uses no further capacity.
  if (run.claims.get(address)?.node === node) return;
  const { ip, ipv4, ipv6 } = capacityOf(host);
  const taken = run.taken(node, run.bench.assigned);
  assert.ok(taken[4] + taken[6] <= ip, `${at}: ${address} is one too many on ${node}`);
  const family = isIPv6(address) ? taken[6] <= ipv6 : taken[4] <= ipv4;
  assert.ok(family, `${at}: ${address} is one too many of its family on ${node}`);
  const untilMs = run.cooldowns.get(`${address} ${node}`) ?? 0;
  assert.ok(untilMs <= run.bench.nowMs, `${at}: ${node} is in cooldown for ${address}`);
}

/** An address only moves if its node is not eligible, or has failed for five seconds. */
function judgeMove(run: Run, address: string, from: string, at: string): void {
  if (!run.isEligible(address, from)) return;
  const sinceMs = run.failedMs(address, from);
  assert.ok(sinceMs !== undefined, `${at}: ${address} had a good node: ${from}`);
  assert.ok(run.bench.nowMs >= sinceMs + PATIENCE_MS, `${at}: ${from} was given up too early`);
}

/** A node is in cooldown once it has failed for five seconds, even if the address stays. */
function giveUp(run: Run, address: string, node: string): void {
  const { nowMs } = run.bench;
  const key = `${address} ${node}`;
  const sinceMs = run.failedMs(address, node);
  if (sinceMs === undefined || nowMs < sinceMs + PATIENCE_MS) return;
  if ((run.cooldowns.get(key) ?? 0) <= nowMs) run.cooldowns.set(key, nowMs + COOLDOWN_MS);
}

/** Every address has a node that can have one without moving another. */
function judgeRest(run: Run, at: string): void {
  const { bench, truth } = run;
  for (const [name, { addresses }] of run.truth.egressIPs)
    for (const address of addresses) {
      if (bench.assigned.has(address)) continue;
      const others = addresses.map((other) => bench.assigned.get(other));
      const open = [...truth.nodes.values()].filter((node) => {
        if (!run.isEligible(address, node.name) || others.includes(node.name)) return false;
        if (inCooldown(run, name, address, node.name)) return false;
        const assigned = new Map(bench.assigned).set(address, node.name);
        const taken = run.taken(node.name, assigned);
        const { ip, ipv4, ipv6 } = capacityOf(node);
        const own = isIPv6(address) ? taken[6] <= ipv6 : taken[4] <= ipv4;
        return own && taken[4] + taken[6] <= ip;
      });
      const names = open.map((node) => node.name).join();
      assert.equal(names, '', `${at}: ${address} of ${name} could be on ${names}`);
    }
}

/** According to the assigner. */
function inCooldown(run: Run, name: string, address: string, node: string): boolean {
  const cooldowns = run.bench.state.egressIPs.get(name)?.cooldowns ?? [];
  return cooldowns.some(
    (one) => one.address === address && one.node === node && one.untilMs > run.bench.nowMs,
  );
}

function play(seed: number): Run {
  const run = new Run(seed);
  const { bench, draw } = run;
  for (let step = 0; step < STEPS; step++) {
    const at = `seed ${seed} step ${step}`;
    if (draw.next() < 0.2) run.decisions += advance(run, at);
    const fact = randomFact(run);
    if (fact !== undefined) {
      const before = bench.assigned;
      run.learn(fact);
      run.decisions += bench.observe([fact]).length;
      judgeCycle(run, before, at);
    }
    judgeRest(run, at);
    if (draw.next() < 0.05) {
      const before = bench.assigned;
      assert.deepEqual(bench.replayFrom(draw.one(['watcher', 'assigner'])), [], `${at}: a restart`);
      assert.deepEqual(bench.assigned, before);
    }
  }
  return run;
}

/** Some seconds, or longer than a cooldown; each wake-up is checked by itself. */
function advance(run: Run, at: string): number {
  const ms = run.draw.one([1_000, 6_000, 16 * 60_000]);
  const endMs = run.bench.nowMs + ms;
  let decisions = 0;
  while (run.bench.nowMs < endMs) {
    const before = run.bench.assigned;
    decisions += run.bench.advance(Math.min(endMs, run.bench.nextWakeMs) - run.bench.nowMs).length;
    judgeCycle(run, before, at);
  }
  return decisions;
}

describe('the assigner on a random cloud', function () {
  it('respects capacity, cooldowns and good nodes, and uses free capacity', () => {
    const total = { decisions: 0, moves: 0, cooldowns: 0 };
    for (let seed = 1; seed <= SEEDS; seed++) {
      const { decisions, moves, cooldowns } = play(seed);
      total.decisions += decisions;
      total.moves += moves;
      total.cooldowns += cooldowns.size;
    }
    const { decisions, moves, cooldowns } = total;
    console.log(
      `      ${SEEDS} runs of ${STEPS} steps: ${decisions} decisions, ${moves} moves, ` +
        `${cooldowns} nodes given up after a failure`,
    );
    assert.ok(decisions > 15 * SEEDS && moves > SEEDS && 4 * cooldowns > SEEDS, 'enough happens');
  });
});

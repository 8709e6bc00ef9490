/** What must hold for the decisions of the assigner in every small cluster. */
import assert from 'node:assert/strict';
import type { Decision } from '../../../core/events/decision.ts';
import type { EgressIP, Fact, Node } from '../../../core/events/fact.ts';
import { byName } from '../../../core/names.ts';
import { type Choose, every } from '../../../dev/every.ts';
import { egressIP, node, seen, where } from '../../facts.ts';
import { Bench } from './bench.ts';
import { hostCidrs, isNear, Observed, selects } from './ownership.ts';

/** The specification: it shares no code with the assigner. */
const hosts = (host: Node | undefined, spec: EgressIP, address: string): boolean =>
  host !== undefined && selects(spec, host) && isNear(host, address);

const conflicts = (truth: Observed, address: string): boolean =>
  [...truth.nodes.values()].some((one) =>
    hostCidrs(one).some((cidr) => cidr.split('/')[0] === address),
  );

/** How many addresses of one EgressIP can have a node, by an exhaustive search. */
function most(
  nodes: readonly Node[],
  spec: EgressIP,
  addresses: readonly string[],
  used: ReadonlySet<string>,
): number {
  const [first, ...rest] = addresses;
  if (first === undefined) return 0;
  let best = most(nodes, spec, rest, used);
  for (const one of nodes)
    if (!used.has(one.name) && hosts(one, spec, first))
      best = Math.max(best, 1 + most(nodes, spec, rest, new Set([...used, one.name])));
  return best;
}

/** What must hold when the assigner has nothing left to decide. */
function check(bench: Bench, truth: Observed): void {
  const decided = bench.decided;
  assert.deepEqual(
    [...decided.keys()].sort(),
    [...truth.egressIPs.keys()].sort(),
    'a decision for each EgressIP',
  );
  const owners = new Map<string, string>();
  for (const [name, { placements }] of decided) {
    const spec = truth.egressIPs.get(name)!;
    assert.equal(
      new Set(placements.map((p) => p.node)).size,
      placements.length,
      'one address per node',
    );
    for (const { address, node: place } of placements) {
      assert.ok(!owners.has(address), `${address} is in ${owners.get(address)} and in ${name}`);
      owners.set(address, name);
      assert.ok(spec.addresses.includes(address), `${address} is in the spec`);
      assert.ok(hosts(truth.nodes.get(place), spec, address), `${place} may host ${address}`);
    }
  }
  for (const [name, { placements, refusals }] of decided) {
    const spec = truth.egressIPs.get(name)!;
    const explained = [...placements, ...refusals].map(({ address }) => address).sort();
    assert.deepEqual(explained, [...spec.addresses].sort(), 'each address has a node or a reason');
    checkMaximum(bench, truth, owners, spec);
  }
}

/** Every address has a node that can have one without moving another one. */
function checkMaximum(
  bench: Bench,
  truth: Observed,
  owners: ReadonlyMap<string, string>,
  spec: EgressIP,
): void {
  const placements = bench.decided.get(spec.name)!.placements;
  const used = new Set(placements.map((p) => p.node));
  const open = spec.addresses.filter(
    (address) =>
      !placements.some((p) => p.address === address) &&
      !owners.has(address) &&
      truth.ownership.ownerOf(address) === spec.name &&
      (truth.ownership.has(spec.name, address) || !conflicts(truth, address)),
  );
  const could = most([...truth.nodes.values()], spec, open, used);
  assert.equal(could, 0, `${open.join()} of ${spec.name} could have had a node`);
}

/** An address only moves if its node is no longer eligible. */
function checkStays(before: Bench['decided'], truth: Observed, after: Bench['decided']): void {
  for (const [name, { placements }] of before) {
    const spec = truth.egressIPs.get(name);
    if (spec === undefined) continue;
    for (const { address, node: place } of placements) {
      if (!spec.addresses.includes(address) || !hosts(truth.nodes.get(place), spec, address))
        continue;
      const now: { node: string } | undefined = after
        .get(name)
        ?.placements.find((p) => p.address === address);
      assert.equal(now?.node, place, `${address} of ${name} had a good node`);
    }
  }
}

/** After each single decision of a cycle, no address is assigned twice. */
function checkPrefixes(before: Bench['decided'], decisions: readonly Decision[]): void {
  const state = new Map([...before].map(([name, decided]) => [name, decided.placements]));
  for (const decision of decisions) {
    if (decision.kind === 'EgressIPForgotten') state.delete(decision.name);
    if (decision.kind === 'EgressIPDecided') state.set(decision.name, decision.placements);
    const all = [...state.values()].flat().map(({ address }) => address);
    assert.equal(new Set(all).size, all.length, 'no address is assigned twice within a cycle');
  }
}

const nets = { none: [], second: ['10.1.0.%/24'] };

function chooseNode(choose: Choose, name: string, host: number): Fact {
  const state = choose.one(['staging', 'production', 'not ready', 'gone'] as const);
  if (state === 'gone') return { kind: 'NodeDeleted', name, uid: `uid-${name}` };
  const ready = state !== 'not ready';
  const hostsMore = nets[choose.one(['none', 'second'] as const)].map((text) =>
    text.replace('%', String(host)),
  );
  return seen(
    node(name, host, { ready, labels: { tier: ready ? state : 'staging' }, hosts: hostsMore }),
  );
}

function chooseEgressIP(choose: Choose, name: string, choices: string[][]): Fact {
  const nodeSelector = choose.one([where({}), where({ tier: 'staging' })]);
  return egressIP(name, choose.one(choices), { nodeSelector, createdMs: name === 'x' ? 1 : 2 });
}

function play(bench: Bench, truth: Observed, facts: readonly Fact[]): void {
  const before = bench.decided;
  for (const fact of facts) truth.learn(fact);
  checkPrefixes(before, bench.observe(facts));
  truth.ownership.check(bench, 'at rest');
  check(bench, truth);
  checkStays(before, truth, bench.decided);
}

describe('the assigner, in every small cluster,', () => {
  it('keeps good nodes, places all that can be placed, and gives a reason for the rest', () => {
    const worlds = every((choose) => {
      const bench = new Bench();
      const truth = new Observed();
      const opening = [
        chooseNode(choose, 'a', 1),
        chooseNode(choose, 'b', 2),
        chooseEgressIP(choose, 'x', [
          ['10.0.0.100', '10.1.0.100'],
          ['10.0.0.100', '10.0.0.101', '10.1.0.1'],
        ]),
        egressIP('y', ['10.0.0.101'], { nodeSelector: where({}), createdMs: 2 }),
      ];
      play(bench, truth, opening);
      const reversed = new Bench();
      reversed.observe([...opening].reverse());
      assert.deepEqual(levels(reversed), levels(bench), 'the order of the facts does not matter');
      const change = choose.one(['a', 'x', 'swap'] as const);
      if (change === 'a') play(bench, truth, [chooseNode(choose, 'a', 1)]);
      if (change === 'x')
        play(bench, truth, [
          chooseEgressIP(choose, 'x', [['10.0.0.101'], ['10.0.0.101', '10.1.0.100']]),
        ]);
      if (change === 'swap')
        play(bench, truth, [
          egressIP('x', ['10.0.0.101'], { nodeSelector: where({}), createdMs: 1 }),
          egressIP('y', ['10.0.0.100'], { nodeSelector: where({}), createdMs: 2 }),
        ]);
      const level = levels(bench);
      assert.deepEqual(bench.replay(), [], 'a restart decides nothing');
      const reverse = bench.replay((log) => log.toReversed());
      assert.deepEqual(reverse, [], 'in whatever order the log is read');
      assert.deepEqual(levels(bench), level);
      truth.egressIPs.forEach((_, name) =>
        play(bench, truth, [{ kind: 'EgressIPDeleted', name, uid: `uid-${name}` }]),
      );
    });
    console.log(`      ${worlds} clusters`);
  });
});

/** The decisions without their Events. */
function levels(bench: Bench): unknown {
  return [...bench.decided]
    .map(([name, { placements, refusals }]) => ({ name, placements, refusals }))
    .sort(byName);
}

describe('an EgressIP that is replaced while the assigner is down', () => {
  for (const first of ['watcher', 'assigner'] as const)
    it(`leaves its address to the oldest EgressIP (the log of the ${first} is read first)`, () => {
      const bench = new Bench();
      const address = '10.0.0.100';
      const here = { nodeSelector: where({ pool: 'here' }) };
      const labels = { pool: 'here' };
      bench.observe([seen(node('a', 1, { labels })), egressIP('web', [address], here)]);
      bench.observe([seen(node('b', 2)), egressIP('old', [address], { createdMs: 1 })]);
      bench.observe([seen(node('a', 1, { labels, ready: false }))]);
      assert.deepEqual(bench.refusals('old'), { [address]: 'AddressInUse' });
      bench.log.add('watcher', egressIP('web', [address], { ...here, uid: 'new', createdMs: 2 }));
      bench.replayFrom(first);
      assert.deepEqual(bench.placements('old'), { [address]: 'b' });
    });
});

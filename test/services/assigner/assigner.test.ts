/** What must hold for the decisions of the assigner in every small cluster. */
import assert from 'node:assert/strict';
import type { Decision } from '../../../core/events/decision.ts';
import type { EgressIP, Fact, Node } from '../../../core/events/fact.ts';
import { byName } from '../../../core/names.ts';
import { type Choose, every } from '../../../dev/every.ts';
import { Bench, egressIP, node, nodeObserved, on } from './bench.ts';
import { hostCidrs, isNear, Observed, selects } from './ownership.ts';

/** The specification: it shares no code with the assigner. */
const hosts = (seen: Node | undefined, spec: EgressIP, address: string): boolean =>
  seen !== undefined && selects(spec, seen) && isNear(seen, address);

const conflicts = (seen: Observed, address: string): boolean =>
  [...seen.nodes.values()].some((one) =>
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
function check(bench: Bench, seen: Observed): void {
  const decided = bench.decided;
  assert.deepEqual(
    [...decided.keys()].sort(),
    [...seen.egressIPs.keys()].sort(),
    'a decision for each EgressIP',
  );
  const owners = new Map<string, string>();
  for (const [name, { placements }] of decided) {
    const spec = seen.egressIPs.get(name)!;
    assert.equal(
      new Set(placements.map((p) => p.node)).size,
      placements.length,
      'one address per node',
    );
    for (const { address, node: where } of placements) {
      assert.ok(!owners.has(address), `${address} is in ${owners.get(address)} and in ${name}`);
      owners.set(address, name);
      assert.ok(spec.addresses.includes(address), `${address} is in the spec`);
      assert.ok(hosts(seen.nodes.get(where), spec, address), `${where} may host ${address}`);
    }
  }
  for (const [name, { placements, refusals }] of decided) {
    const spec = seen.egressIPs.get(name)!;
    const explained = [...placements, ...refusals].map(({ address }) => address).sort();
    assert.deepEqual(explained, [...spec.addresses].sort(), 'each address has a node or a reason');
    checkMaximum(bench, seen, owners, spec);
  }
}

/** Every address has a node that can have one without moving another one. */
function checkMaximum(
  bench: Bench,
  seen: Observed,
  owners: ReadonlyMap<string, string>,
  spec: EgressIP,
): void {
  const placements = bench.decided.get(spec.name)!.placements;
  const used = new Set(placements.map((p) => p.node));
  const open = spec.addresses.filter(
    (address) =>
      !placements.some((p) => p.address === address) &&
      !owners.has(address) &&
      seen.ownership.ownerOf(address) === spec.name &&
      (seen.ownership.has(spec.name, address) || !conflicts(seen, address)),
  );
  const could = most([...seen.nodes.values()], spec, open, used);
  assert.equal(could, 0, `${open.join()} of ${spec.name} could have had a node`);
}

/** An address only moves if its node is no longer eligible. */
function checkStays(before: Bench['decided'], seen: Observed, after: Bench['decided']): void {
  for (const [name, { placements }] of before) {
    const spec = seen.egressIPs.get(name);
    if (spec === undefined) continue;
    for (const { address, node: where } of placements) {
      if (!spec.addresses.includes(address) || !hosts(seen.nodes.get(where), spec, address))
        continue;
      const now: { node: string } | undefined = after
        .get(name)
        ?.placements.find((p) => p.address === address);
      assert.equal(now?.node, where, `${address} of ${name} had a good node`);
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
  return nodeObserved(
    node(name, host, { ready, labels: { tier: ready ? state : 'staging' }, hosts: hostsMore }),
  );
}

function chooseEgressIP(choose: Choose, name: string, choices: string[][]): Fact {
  const nodeSelector = choose.one([on({}), on({ tier: 'staging' })]);
  return egressIP(name, choose.one(choices), { nodeSelector, createdMs: name === 'x' ? 1 : 2 });
}

function play(bench: Bench, seen: Observed, facts: readonly Fact[]): void {
  const before = bench.decided;
  for (const fact of facts) seen.learn(fact);
  checkPrefixes(before, bench.observe(facts));
  seen.ownership.check(bench, 'at rest');
  check(bench, seen);
  checkStays(before, seen, bench.decided);
}

describe('the assigner, in every small cluster,', function () {
  this.timeout(240_000);

  it('keeps good nodes, places all that can be placed, and gives a reason for the rest', () => {
    const worlds = every((choose) => {
      const bench = new Bench();
      const seen = new Observed();
      const opening = [
        chooseNode(choose, 'a', 1),
        chooseNode(choose, 'b', 2),
        chooseEgressIP(choose, 'x', [
          ['10.0.0.100', '10.1.0.100'],
          ['10.0.0.100', '10.0.0.101', '10.1.0.1'],
        ]),
        egressIP('y', ['10.0.0.101'], { nodeSelector: on({}), createdMs: 2 }),
      ];
      play(bench, seen, opening);
      const reversed = new Bench();
      reversed.observe([...opening].reverse());
      assert.deepEqual(levels(reversed), levels(bench), 'the order of the facts does not matter');
      const change = choose.one(['a', 'x', 'swap'] as const);
      if (change === 'a') play(bench, seen, [chooseNode(choose, 'a', 1)]);
      if (change === 'x')
        play(bench, seen, [
          chooseEgressIP(choose, 'x', [['10.0.0.101'], ['10.0.0.101', '10.1.0.100']]),
        ]);
      if (change === 'swap')
        play(bench, seen, [
          egressIP('x', ['10.0.0.101'], { nodeSelector: on({}), createdMs: 1 }),
          egressIP('y', ['10.0.0.100'], { nodeSelector: on({}), createdMs: 2 }),
        ]);
      const level = levels(bench);
      assert.deepEqual(bench.replay(), [], 'a restart decides nothing');
      const reverse = bench.replay((log) => log.toReversed());
      assert.deepEqual(reverse, [], 'in whatever order the log is read');
      assert.deepEqual(levels(bench), level);
      seen.egressIPs.forEach((_, name) =>
        play(bench, seen, [{ kind: 'EgressIPDeleted', name, uid: `uid-${name}` }]),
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
      const here = { nodeSelector: on({ pool: 'here' }) };
      const labels = { pool: 'here' };
      bench.observe([nodeObserved(node('a', 1, { labels })), egressIP('web', [address], here)]);
      bench.observe([nodeObserved(node('b', 2)), egressIP('old', [address], { createdMs: 1 })]);
      bench.observe([nodeObserved(node('a', 1, { labels, ready: false }))]);
      assert.deepEqual(bench.refusals('old'), { [address]: 'AddressInUse' });
      bench.log.add('watcher', egressIP('web', [address], { ...here, uid: 'new', createdMs: 2 }));
      bench.replayFrom(first);
      assert.deepEqual(bench.placements('old'), { [address]: 'b' });
    });
});

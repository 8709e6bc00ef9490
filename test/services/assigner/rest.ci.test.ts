/** The assigner stops deciding, however full the cloud is and whatever is drained. */
import assert from 'node:assert/strict';
import type { Fact } from '../../../core/events/fact.ts';
import { seeded } from '../../../dev/every.ts';
import { ASSIGNABLE, configObserved, egressIP, node, seen, where } from '../../facts.ts';
import { Bench } from './bench.ts';
import { cloudNode } from './capacity.ts';

const RUNS = 150;
const STEPS = 40;
const any = where({});

type Draw = ReturnType<typeof seeded>;

const nodes = ['a', 'b', 'c', 'd'];
const addresses = [
  ...['10.0.0.101', '10.0.0.102', '10.0.0.103', '10.0.0.104'],
  ...['fd00::a1', 'fd00::a2', 'fd00::a3'],
];
const capacities = [{ ip: 1 }, { ip: 2 }, { ipv4: 1, ipv6: 1 }, { ipv4: 2, ipv6: 1 }];

function randomNode({ one, next }: Draw): Fact {
  const made = cloudNode(one(nodes), one(capacities), { ready: next() < 0.85 });
  const drain: Record<string, string> = next() < 0.4 ? { 'sluice.dev/drain': 'true' } : {};
  return seen({ ...made, annotations: { ...made.annotations, ...drain } });
}

function randomEgressIP({ one, next }: Draw): Fact {
  const requested = Array.from({ length: one([1, 2, 2, 3]) }, () => one(addresses));
  const annotations: Record<string, string> =
    next() < 0.2 ? { 'sluice.dev/rebalance': '3/min' } : {};
  const more = { nodeSelector: any, annotations, createdMs: one([0, 1, 2]) };
  return egressIP(one(['e1', 'e2', 'e3', 'e4', 'e5']), requested, more);
}

function randomClaim({ one, next }: Draw, nowMs: number): Fact {
  const host = one(nodes);
  return configObserved(one(addresses.slice(0, 4)), {
    owner: one(['e1', 'e2', 'e3']),
    node: host,
    statusNode: next() < 0.7 ? host : '',
    assigned: one(['True', 'False', '']),
    sinceMs: nowMs - one([0, 10_000]),
  });
}

function randomFact(draw: Draw, nowMs: number): Fact {
  const { one, next } = draw;
  const roll = next();
  if (roll < 0.4) return randomNode(draw);
  if (roll < 0.5) return { kind: 'NodeDeleted', name: one(nodes), uid: '' };
  if (roll < 0.6) return { kind: 'EgressIPDeleted', name: one(['e1', 'e2']), uid: '' };
  return roll < 0.75 ? randomClaim(draw, nowMs) : randomEgressIP(draw);
}

describe('the assigner', () => {
  it('stops deciding in a full cloud, whatever happens to its nodes', () => {
    for (let seed = 1; seed <= RUNS; seed++) {
      const draw = seeded(seed);
      const bench = new Bench('off', 'AWS');
      // Each call fails when the assigner does not stop.
      for (let step = 0; step < STEPS; step++) {
        bench.advance(draw.one([1, 3_000, 61_000]));
        const count = draw.one([1, 2, 6]);
        bench.observe(Array.from({ length: count }, () => randomFact(draw, bench.nowMs)));
      }
    }
  });

  it('names the owner of an address that stays on its drained node', () => {
    const bench = new Bench();
    const plain = node('a', 1);
    const annotations = { ...plain.annotations, 'sluice.dev/drain': 'true' };
    bench.observe([seen(plain), seen(node('b', 2, { labels: {} }))]);
    bench.observe([egressIP('z', ['10.0.0.200'], { nodeSelector: where({ [ASSIGNABLE]: '' }) })]);
    bench.observe([egressIP('a', ['10.0.0.200', '10.0.0.201'], { nodeSelector: any })]);
    const held = { '10.0.0.200': 'AddressInUse' };
    assert.deepEqual(bench.refusals('a'), held);
    const ill = seen(node('b', 2, { labels: {}, ready: false }));
    bench.observe([seen({ ...plain, annotations }), ill]);
    assert.equal(bench.refusals('a')['10.0.0.200'], 'AddressInUse');
    assert.deepEqual(bench.placements('z'), { '10.0.0.200': 'a' });
    assert.deepEqual(bench.replay(), [], 'a restart decides nothing');
  });

  const releases: Record<string, Fact> = {
    'is edited': egressIP('z', ['10.0.0.201']),
    'is deleted': { kind: 'EgressIPDeleted', name: 'z', uid: 'uid-z' },
  };
  for (const [how, release] of Object.entries(releases))
    it(`names the next owner of an address without a node when its owner ${how}`, () => {
      const bench = new Bench();
      bench.observe([seen(node('a', 1)), egressIP('z', ['10.0.0.200'])]);
      bench.observe([egressIP('x', ['10.0.0.200']), egressIP('y', ['10.0.0.200'])]);
      bench.observe([seen(node('a', 1, { labels: {} }))]);
      bench.observe([release]);
      assert.equal(bench.decided.get('y')?.refusals[0]?.egressIP, 'x');
      assert.deepEqual(bench.replay(), [], 'a restart decides nothing');
    });
});

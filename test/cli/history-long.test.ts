/** `sluice history --from` keeps of a long log only what a narrow question needs. */
import assert from 'node:assert/strict';
import {
  contains,
  type Covered,
  type Observation,
  observationOf,
  openDoubts,
} from '../../analysis/coverage.ts';
import { neededFacts } from '../../analysis/why.ts';
import { addressHistoryOf } from '../../cli/history/address.ts';
import { askedSpan } from '../../cli/history/at.ts';
import type { Fact } from '../../core/events/fact.ts';
import { range } from '../bench/measure.ts';
import { type Draw, draw } from '../simulator/draw.ts';
import { egressIP, where } from './scene.ts';

const ADDRESS = '203.0.113.100';
const STEP_MS = 1_500;
const FACTS = 400;

function ownerFact(random: Draw, uid: string): Fact {
  const fact = egressIP('web', [ADDRESS], where({}));
  assert.ok(fact.kind === 'EgressIPObserved');
  const items = [{ egressIP: ADDRESS, node: random.one(['a', 'a', 'b']) }];
  const namespaceSelector = where({ team: random.one(['x', 'x', 'y']) });
  return { ...fact, egressIP: { ...fact.egressIP, uid, items, namespaceSelector } };
}

function randomFact(random: Draw, index: number): Fact {
  const name = random.one(['p', 'q', 'r']);
  const uid = `uid-${Math.floor(index / 150)}`;
  if (index % 150 === 149) return { kind: 'EgressIPDeleted', name: 'web', uid };
  if (random.chance(0.2)) return ownerFact(random, uid);
  if (random.chance(0.3)) return { kind: 'NamespaceLabelsDeleted', name, uid: name };
  const labels = { team: random.one(['x', 'y', 'z']) };
  return { kind: 'NamespaceLabelsObserved', namespace: { name, uid: name, labels } };
}

function randomPast(random: Draw): readonly Observation[] {
  const listed: Fact = { kind: 'NamespaceListObserved', listed: true, tooComplex: false };
  return [listed, ...range(FACTS).map((index) => randomFact(random, index))].map(
    (event, sequence) => {
      const stored = { event, sequence, atMs: sequence * STEP_MS, causes: [], summary: '' };
      return observationOf({ ...stored, stream: 'watcher' }, Infinity);
    },
  );
}

describe('a long past', () => {
  it('gives a narrow question the same answer from a fraction of its facts', () => {
    for (const seed of range(30)) {
      const random = draw(seed, 'past');
      const all = randomPast(random);
      const atMs = seed % 2 === 0 ? random.between(0, FACTS) * STEP_MS : undefined;
      const untilMs = seed % 4 === 1 ? random.between(10, FACTS) * STEP_MS : undefined;
      const sinceMs = atMs === undefined ? (untilMs ?? FACTS * STEP_MS) - 10 * STEP_MS : undefined;
      const asked = askedSpan({ atMs, sinceMs, untilMs });
      let kept: Observation[] = [];
      for (const fact of all) {
        kept.push(fact);
        if (fact.sequence % 20 === 0)
          kept = neededFacts(kept, { address: ADDRESS, atMs, sinceMs, untilMs }, fact.atMs);
      }
      const covered = [{ fromMs: 0, untilMs: Infinity, doubts: [] }];
      const ownersBy = (observations: readonly Observation[]): unknown => {
        const { owners, served } = addressHistoryOf({ observations, covered }, ADDRESS, asked);
        return { owners, served };
      };
      assert.deepEqual(ownersBy(kept), ownersBy(all), `seed ${seed}`);
      assert.ok(kept.length < FACTS / 4, `seed ${seed} keeps ${kept.length}`);
    }
  });

  it('keeps a doubt open exactly where no archive knows its object', () => {
    for (const seed of range(100)) {
      const random = draw(seed, 'doubts');
      const span = () => ({ fromMs: random.between(0, 12), untilMs: random.between(8, 20) });
      const doubts = () => range(3).map(() => ({ ...span(), object: random.one(['a', 'b']) }));
      const covered: Covered[] = range(3).map(() => ({ ...span(), doubts: doubts() }));
      const open = openDoubts(covered, () => true);
      for (const atMs of range(20)) {
        const isIn = (some: Covered['doubts']): boolean =>
          some.some((doubt) => doubt.object === 'a' && contains(doubt, atMs));
        const isKnown = covered.some((one) => contains(one, atMs) && !isIn(one.doubts));
        assert.equal(isIn(open), !isKnown && covered.some((one) => isIn(one.doubts)));
      }
    }
  });
});

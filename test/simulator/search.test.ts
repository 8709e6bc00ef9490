/** `make simulate` tries new seeds of all subjects by turns. */
import assert from 'node:assert/strict';
import * as plan from './plan.ts';
import { KNOWN_SEEDS, seedsByTurns, within } from './search.ts';
import { simulate } from './simulate.ts';
import { seedsOf, subjects } from './subjects.ts';

const rounds = (search: number, count: number): readonly number[] => [
  ...seedsByTurns(search, subjects).take(count * subjects.length),
];

describe('the search for bugs', () => {
  it('has a subject for each range of seeds', () => {
    const constants = Object.entries(plan).filter(([name]) => /^FIRST_\w+_SEED$/.test(name));
    const firsts = constants.map(([, seed]) => Number(seed)).toSorted((a, b) => a - b);
    assert.deepEqual(
      subjects.map(({ first }) => first),
      [1, ...firsts],
    );
  });

  it('gives each subject as many consecutive seeds, and none that the tests use', () => {
    for (let search = 0; search < 100; search++)
      for (const subject of subjects) {
        const [seed = 0, ...later] = seedsOf(subject, rounds(search, 3));
        assert.ok(seed >= subject.first + KNOWN_SEEDS);
        assert.deepEqual(later, [seed + 1, seed + 2]);
      }
  });

  it('repeats its seeds only for the same number', () => {
    assert.deepEqual(rounds(1, 50), rounds(1, 50));
    assert.ok(new Set(rounds(1, 50)).isDisjointFrom(new Set(rounds(2, 50))));
  });

  it('ends with the range of its subject', () => {
    const end = 2 * KNOWN_SEEDS;
    assert.equal([...seedsByTurns(1, [{ name: 'small', first: 0, end }])].at(-1), end - 1);
  });

  it('begins nothing after its time', () => {
    const begun: string[] = [];
    for (const item of within(1, 'abcde', () => begun.length * 25_000)) begun.push(item);
    assert.deepEqual(begun, ['a', 'b', 'c']);
  });

  const harmless = [
    ['a drained router stays for one neighbor', 5_731_243, [3, 5, 6]],
    ['the spare router is deleted during an edit', 5_613_428, [2, 3, 6, 8]],
    [
      'a node that was drained is replaced under its name',
      1_913_427,
      [3, 4, 6, 8, 11, 14, 18, 19, 20],
    ],
  ] as const;
  for (const [story, seed, steps] of harmless)
    it(`gives no false alarm when ${story}`, async function () {
      const { failure } = await simulate(plan.planOf(seed, new Set(steps)));
      assert.equal(failure, undefined);
    });

  const mended = [
    ['a watcher starts while most nodes were never heard', 579_901, new Set([27, 28, 29])],
    ['an FRRConfiguration is deleted while bgp starts', 2_064_040, undefined],
    ['a router gets its first peer just before an edit', 2_742_911, undefined],
    ['a drain ends during a turn with a mistyped ASN', 5_731_091, new Set([1, 2, 3, 4, 5])],
  ] as const;
  for (const [story, seed, steps] of mended)
    it(`finds no fault when ${story}`, async function () {
      const { failure } = await simulate(plan.planOf(seed, steps));
      assert.equal(failure, undefined);
    });
});

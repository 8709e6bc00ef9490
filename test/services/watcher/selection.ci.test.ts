/** EgressIPs that select no namespace, or the same pods: found in slices, and without waste. */
import assert from 'node:assert/strict';
import type { Labels } from '../../../core/annotations.ts';
import type { LabelSelector, Requirement } from '../../../core/events/fact.ts';
import type { Namespace, Selection } from '../../../core/events/selection.ts';
import { NAMESPACES } from '../../../core/kinds.ts';
import { compile } from '../../../core/selector.ts';
import { compareSelections } from '../../../services/watcher/selection/compare.ts';
import { Selections } from '../../../services/watcher/selection/selections.ts';
import type { Selecting } from '../../../services/watcher/selection/selectors.ts';
import { range } from '../../bench/measure.ts';

const where = (matchLabels: Labels, ...matchExpressions: Requirement[]): LabelSelector => ({
  matchLabels,
  matchExpressions,
});

function picker(seed: number): <T>(some: readonly T[]) => T {
  let state = seed;
  return (some) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return some[(state >>> 16) % some.length]!;
  };
}

const valuesOf = (key: string): Labels[] => [{}, ...['x', 'y', 'z'].map((one) => ({ [key]: one }))];
/** All that selectors on `a` and `b` with the values `x` and `y` can tell apart. */
const everyLabels = valuesOf('a').flatMap((a) => valuesOf('b').map((b) => ({ ...a, ...b })));
const requirements = ['a', 'b'].flatMap((key): Requirement[] => [
  ...['Exists', 'DoesNotExist'].map((operator) => ({ key, operator, values: [] })),
  ...['In', 'In', 'NotIn'].flatMap((operator) =>
    [['x'], ['y'], ['x', 'y']].map((values) => ({ key, operator, values })),
  ),
]);

describe('the comparison of selectors', () => {
  it('agrees with trying every pod in every namespace', () => {
    for (let seed = 1; seed <= 300; seed++) {
      const pick = picker(seed);
      const selector = () => where({}, ...range(pick([0, 1, 1, 2])).map(() => pick(requirements)));
      const namespaces = range(3).map(
        (index): Namespace => ({ name: `n${index}`, uid: '', labels: pick(everyLabels) }),
      );
      const egressIPs = range(6).map((index) => ({
        ...{ name: `e${index}`, uid: '' },
        ...{ namespaceSelector: selector(), podSelector: selector() },
      }));
      const found = new Map<string, Selection>();
      compareSelections(egressIPs, namespaces, found).toArray();
      type One = (typeof egressIPs)[number];
      const has = (one: One, { labels }: Namespace) =>
        compile(one.namespaceSelector).matches(labels);
      const share = (both: One[], namespace: Namespace): boolean =>
        both.every((one) => has(one, namespace)) &&
        everyLabels.some((pod) => both.every((one) => compile(one.podSelector).matches(pod)));
      for (const one of egressIPs) {
        const {
          unmatched = '',
          overlaps = [],
          hasMoreOverlaps = false,
        } = found.get(one.name) ?? {};
        const others = egressIPs.filter(
          (other) => other !== one && namespaces.some((each) => share([one, other], each)),
        );
        assert.deepEqual(
          [unmatched !== '', overlaps.length, hasMoreOverlaps],
          [
            !namespaces.some((each) => has(one, each)),
            Math.min(3, others.length),
            others.length > 3,
          ],
          `seed ${seed}`,
        );
        for (const { egressIP, namespace } of overlaps) {
          const other = egressIPs.find(({ name }) => name === egressIP)!;
          assert.ok(share([one, other], namespaces.find(({ name }) => name === namespace)!));
        }
      }
    }
  });
});

describe('with 10,000 namespaces and EgressIPs', () => {
  const tenants = range(10_000).map((index) => `t${index}`);
  const objects = tenants.map((name) => ({
    metadata: { name, uid: name, resourceVersion: '1', labels: { tenant: name } },
  }));

  /** The facts until it rests, other than labels. */
  function factsOn(egressIPs: readonly Selecting[]) {
    const selections = new Selections();
    selections.observe({ kind: 'Replaced', collection: NAMESPACES, objects });
    for (const one of egressIPs) selections.observeEgressIP(one.name, one);
    const slices = [];
    for (let nowMs = 1; nowMs < Infinity; nowMs = selections.wakeAtMs) {
      slices.push(selections.next(nowMs));
      // The runtime reads its inputs only after a call without events.
      if (slices.at(-1)?.length) assert.deepEqual(selections.next(nowMs + 1_000), []);
    }
    assert.ok(slices.every(({ length }) => length <= 100));
    return slices.flat().filter(({ event }) => event.kind !== 'NamespaceLabelsObserved');
  }
  const each = (selectors: (name: string) => Partial<Selecting>): readonly Selecting[] =>
    tenants.map((name) => ({ name, uid: name, ...selectors(name) }));

  it('one that selects everything is reported on all, in short sentences', () => {
    const bank = { name: 'bank', uid: 'bank', namespaceSelector: where({}) };
    const facts = factsOn([bank, ...each((tenant) => ({ namespaceSelector: where({ tenant }) }))]);
    assert.equal(facts.length, 10_002);
    assert.ok(facts.every(({ summary }) => summary.length < 200));
    assert.match(facts[1]?.summary ?? '', /^can select the same pods as t0 in .*, and others;/);
  });

  it('different pods of the same namespaces are no overlap', () => {
    const apart = each((app) => ({ namespaceSelector: where({}), podSelector: where({ app }) }));
    assert.deepEqual(
      factsOn(apart).map(({ summary }) => summary),
      ['listed 10000 namespaces'],
    );
  });

  it('only the same traffic of the same pods is an overlap', () => {
    const sharing = (name: string, group?: string) => ({
      ...{ name, uid: name, namespaceSelector: where({ tenant: 't0' }) },
      ...(group && { trafficSelector: where({ group }) }),
    });
    const facts = factsOn([
      sharing('all'),
      sharing('a', 'x'),
      sharing('b', 'y'),
      sharing('c', 'y'),
    ]);
    assert.deepEqual(
      facts.slice(1).map(({ summary }) => summary.split(' in ')[0]),
      ['can select the same pods as c', 'can select the same pods as b'],
    );
  });

  it('too many combinations end the comparison, and that is reported', () => {
    const allBut = (name: string) =>
      where({}, { key: 'tenant', operator: 'NotIn', values: [name] });
    const last = factsOn(each((name) => ({ namespaceSelector: allBut(name) }))).at(-1);
    assert.deepEqual(last?.event, {
      kind: 'NamespaceListObserved',
      listed: true,
      tooComplex: true,
    });
  });
});

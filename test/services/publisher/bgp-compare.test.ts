/** When an object is as desired: defaults of the API server are no drift, anything else is. */
import assert from 'node:assert/strict';
import { canonicalJson } from '../../../core/json.ts';
import { differs } from '../../../services/publisher/targets/bgp-object/differences.ts';
import { every } from '../../../dev/every.ts';

type Json = Record<string, unknown>;

const desired = {
  nodeSelector: { matchLabels: { router: 'true' } },
  bgp: { routers: [{ asn: 1, neighbors: [{ address: 'x', asn: 2 }] }] },
};
const labels = { ours: 'yes' };

const pathsOf = (spec: unknown, accepted = '', seenLabels: Json = labels): readonly string[] =>
  differs(
    {
      object: 'FRRConfiguration',
      spec: canonicalJson(spec),
      labels: seenLabels as Record<string, string>,
    },
    { spec: canonicalJson(desired), labels, removedLabels: ['not'], accepted },
  ).map(({ path }) => path);

/** Added values, and whether the API server may have added them. */
const extras: readonly (readonly [value: unknown, harmless: boolean])[] = [
  ...([false, 0, '', null, [], {}] as const).map((value) => [value, true] as const),
  ...([true, 1, 'x', ['x'], [0], { x: 1 }] as const).map((value) => [value, false] as const),
  [{ deep: { x: 0, y: [] } }, true],
  [{ deep: { x: 0, y: [false] } }, false],
];

/** Puts a field into a copy of the spec, at one of the places where there are objects. */
const places: Readonly<Record<string, (spec: typeof desired) => Json>> = {
  spec: (spec) => spec,
  'spec.bgp': (spec) => spec.bgp,
  'spec.bgp.routers[0]': (spec) => spec.bgp.routers[0] as Json,
  'spec.bgp.routers[0].neighbors[0]': (spec) => spec.bgp.routers[0]?.neighbors[0] as Json,
  'spec.nodeSelector': (spec) => spec.nodeSelector,
  'spec.nodeSelector.matchLabels': (spec) => spec.nodeSelector.matchLabels,
};

describe('the comparison of an object with its desired spec', () => {
  it('accepts empty values that a server may add anywhere, and reports any other field', () => {
    const runs = every((choose) => {
      const place = choose.one(Object.keys(places));
      const [value, harmless] = choose.one(extras);
      const spec = structuredClone(desired);
      const there = places[place]?.(spec) ?? {};
      there['extra'] = value;
      const tolerated = harmless && !place.endsWith('matchLabels');
      assert.deepEqual(pathsOf(spec), tolerated ? [] : [`${place}.extra`]);
      const known = canonicalJson(spec);
      assert.deepEqual(pathsOf(spec, known), [], 'the server had made just this of it');
    });
    assert.equal(runs, Object.keys(places).length * extras.length);
  });

  it('reports every desired field that is missing or different', () => {
    const runs = every((choose) => {
      const place = choose.one(Object.keys(places));
      const spec = structuredClone(desired);
      const there = places[place]?.(spec) ?? {};
      const key = choose.one(Object.keys(there));
      if (choose.one([true, false])) delete there[key];
      else there[key] = 'another';
      assert.notDeepEqual(pathsOf(spec), []);
      assert.notDeepEqual(pathsOf(spec, canonicalJson(desired)), []);
    });
    assert.ok(runs > 10);
  });

  it('reports a list of another length', () => {
    const spec = structuredClone(desired);
    spec.bgp.routers[0]?.neighbors.unshift({ address: 'y', asn: 2 });
    assert.deepEqual(pathsOf(spec), ['spec.bgp.routers[0].neighbors']);
  });

  it('accepts the documented defaults of FRR fields, and no other value', () => {
    const place = places['spec.bgp.routers[0].neighbors[0]'];
    for (const [key, value, fine] of [
      ['port', 179, true],
      ['port', 180, false],
      ['holdTime', '180s', true],
      ['holdTime', '9s', false],
      ['toReceive', { allowed: { mode: 'filtered' } }, true],
      ['toReceive', { allowed: { mode: 'all' } }, false],
    ] as const) {
      const spec = structuredClone(desired);
      Object.assign(place?.(spec) ?? {}, { [key]: value });
      assert.equal(pathsOf(spec).length === 0, fine, `${key} ${JSON.stringify(value)}`);
    }
  });

  it('reports missing and forbidden labels, and ignores labels of others', () => {
    assert.deepEqual(pathsOf(desired, '', { ours: 'yes', theirs: 'yes' }), []);
    assert.deepEqual(pathsOf(desired, '', {}), ['label ours']);
    assert.deepEqual(pathsOf(desired, '', { ours: 'no' }), ['label ours']);
    assert.deepEqual(pathsOf(desired, '', { ours: 'yes', not: '' }), ['label not']);
  });

  it('reports a difference from what the server stored for the same desired spec', () => {
    const made = { ...structuredClone(desired), tuned: 'by a webhook' };
    const accepted = canonicalJson(made);
    assert.deepEqual(pathsOf(made, accepted), []);
    assert.deepEqual(pathsOf({ ...made, tuned: 'by hand' }, accepted), ['spec.tuned']);
    assert.deepEqual(pathsOf(desired, accepted), [], 'exactly as desired');
  });
});

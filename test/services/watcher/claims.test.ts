/** The facts about ranges and claims. */
import assert from 'node:assert/strict';
import { type Claim, claimLabels, MOST_ENTRIES, MOST_GROUPS } from '../../../core/events/claims.ts';
import { CLAIMS, EGRESSIPS, NAMESPACES, RANGES } from '../../../core/kinds.ts';
import type { KubeObject } from '../../../core/ports.ts';
import { compile } from '../../../core/selector.ts';
import { egressIPOf } from '../../../services/watcher/objects/project.ts';
import { claimOf, rangeOf } from '../../../services/watcher/objects/project-claims.ts';
import { listed, noProbes, put, Watched } from './bench.ts';

const on = { ...noProbes, claims: true };

function object(name: string, more: object = {}, spec: object = {}): KubeObject {
  return { metadata: { name, uid: `uid-${name}`, resourceVersion: '1', ...more }, spec };
}

const claimIn = (namespace: string): KubeObject =>
  object('web', { namespace, uid: `uid-${namespace}-web` }, { range: 'dmz' });

function listAll(one: Watched, namespaces: readonly string[]): Watched {
  return one.observe(
    listed(CLAIMS, namespaces.map(claimIn)),
    listed(RANGES, [object('dmz')]),
    listed(EGRESSIPS, []),
    listed(
      NAMESPACES,
      namespaces.map((name) => object(name)),
    ),
  );
}

const topics = ({ written }: Watched): readonly string[] =>
  written
    .splice(0)
    .map(([topic]) => topic)
    .filter((topic) => /claim|range/.test(topic));

function claim({ log }: Watched, key: string): Claim | undefined {
  const fact = log.get(`egressipclaim/${key}`);
  return fact?.kind === 'ClaimObserved' ? fact.claim : undefined;
}

describe('the watcher and claims', () => {
  it('keeps claims of the same name apart, also when one is deleted', () => {
    const one = listAll(new Watched(on), ['bank', 'shop']);
    const claims = ['egressipclaim/bank:web', 'egressipclaim/shop:web'];
    assert.deepEqual(topics(one), ['egressiprange/dmz', ...claims, 'claimlist/cluster']);
    one.observe({ kind: 'Deleted', collection: CLAIMS, name: 'web', uid: 'uid-bank-web' });
    assert.equal(one.log.get('egressipclaim/bank:web')?.kind, 'ClaimDeleted');
    one.observe(listed(CLAIMS, [claimIn('shop')]));
    assert.deepEqual(topics(one), ['egressipclaim/bank:web']);
  });

  it('reports after a restart only what has changed', () => {
    const one = listAll(new Watched(on), ['bank', 'shop']);
    topics(one);
    assert.deepEqual(topics(listAll(one.restart(), ['shop'])), ['egressipclaim/bank:web']);
  });

  it('follows the namespace of a claim, and remembers a deleted one', () => {
    const one = listAll(new Watched(on), []).observe(put(CLAIMS, claimIn('shop')));
    assert.equal(claim(one, 'shop:web')?.namespaceUid, '');
    one.observe(put(NAMESPACES, object('shop')));
    one.observe(put(NAMESPACES, object('shop', { labels: { egress: 'yes' } })));
    one.observe(listed(NAMESPACES, []));
    const { namespaceUid, namespaceLabels } = claim(one, 'shop:web') ?? {};
    assert.deepEqual([namespaceUid, namespaceLabels], ['uid-shop', { egress: 'yes' }]);
  });

  it('reports the list as complete only after the last of many claims', () => {
    const one = listAll(
      new Watched(on),
      Array.from({ length: 3_000 }, (_, at) => `n${at}`),
    );
    const all = topics(one.tick());
    assert.deepEqual([all.length, all.at(-1)], [3_002, 'claimlist/cluster']);
  });

  it('withdraws the list, and no claim, when it cannot see them', () => {
    assert.deepEqual(topics(listAll(new Watched(noProbes), [])), []);
    const off = (one: Watched): Watched => one.restart(noProbes);
    const unserved = [RANGES, CLAIMS, NAMESPACES].map(
      (collection) => (one: Watched) => one.observe({ kind: 'NotServed', collection }),
    );
    for (const lose of [off, ...unserved]) {
      const one = listAll(new Watched(on), ['shop']);
      topics(one);
      assert.deepEqual(topics(lose(lose(one))), ['claimlist/cluster']);
      assert.equal(one.sentences.filter((text) => text.endsWith('keep what they have')).length, 1);
      assert.deepEqual(topics(listAll(one.restart(), ['shop'])), ['claimlist/cluster']);
    }
  });

  it('knows the EgressIP of a claim by all four labels and its name', () => {
    const owner = { name: 'web', namespace: 'shop', namespaceUid: 'u', range: 'dmz' };
    const all = Object.entries(owner).map(([key, text]) => [claimLabels[key as 'name'], text]);
    const ownerWith = (name: string, labels: typeof all): unknown =>
      egressIPOf(object(name, { labels: Object.fromEntries(labels) })).claim;
    assert.deepEqual(ownerWith('claim.shop.web', all), owner);
    assert.equal(ownerWith('copy', all), undefined);
    for (const at of all.keys())
      assert.equal(ownerWith('claim.shop.web', all.toSpliced(at, 1)), undefined);
  });

  it('reads durations, and limits what it reads', () => {
    const ms = (holdFor?: string): number => rangeOf(object('r', {}, { holdFor })).holdForMs;
    assert.deepEqual(
      [undefined, '0s', '1h30m', '1.5s'].map(ms),
      [604_800_000, 0, 5_400_000, 1_500],
    );
    assert.deepEqual(['', '7M', '-1h', '5us', `${'9'.repeat(20)}h`].map(ms), [-1, -1, -1, -1, -1]);
    const many = Array.from({ length: 500 }, () => 'x'.repeat(500));
    const groups = many.map((name) => ({ name, addresses: many }));
    const range = rangeOf(object('r', {}, { groups }));
    assert.deepEqual(
      [range.groups.length, range.groups[0]?.addresses.length],
      [MOST_GROUPS + 1, MOST_ENTRIES + 1],
    );
    assert.equal(compile(range.namespaceSelector).matches({}), false);
    const podSelector = { matchExpressions: [{ key: 'a', operator: 'NotIn', values: many }] };
    const large = claimOf(object('c', {}, { podSelector, addresses: many }));
    assert.match(compile(large.podSelector).problem ?? '', /too large/);
    assert.ok(JSON.stringify(large).length < 2_000);
  });
});

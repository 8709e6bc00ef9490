/** What a tenant can put on the log. */
import assert from 'node:assert/strict';
import { encode } from '../../../adapters/nats/envelope.ts';
import { headersOf } from '../../../adapters/nats/writer.ts';
import { budgetProblems } from '../../../analysis/problems/budget.ts';
import type { Snapshot } from '../../../analysis/snapshot.ts';
import { CLUSTER_UDN } from '../../../core/annotations.ts';
import { serviceNames } from '../../../core/events/event.ts';
import { isOfTenant } from '../../../core/events/expiry.ts';
import { CLAIMS, claimsIn, EGRESSIPS, NAMESPACES, NODES, RANGES } from '../../../core/kinds.ts';
import { claimObject, rangeObject } from '../../../dev/cluster/claim-objects.ts';
import { Budget, OWN_BYTES, OWN_PER_DAY } from '../../../services/watcher/objects/budget.ts';
import { costOf } from '../../../services/watcher/objects/claim-budget.ts';
import { addClaim, claimsWorld } from '../../worlds/claims.ts';
import { gone, listed, noProbes, put, Watched } from './bench.ts';

const DAY_MS = 86_400_000;
const values = Array.from({ length: 64 }, (_, at) => `${at}`.padEnd(63, 'x'));
const matchExpressions = 'abcdefg'.split('').map((key) => ({ key, operator: 'In', values }));
const small = (round: number) => ({ matchLabels: { round: `${round}` } });
const large = (round: number) => ({ ...small(round), matchExpressions });
const granted = { status: { addresses: ['10.0.0.1'] } };

const namespaceOf = (name: string, more = {}) => ({
  metadata: { name, uid: name, resourceVersion: '1', ...more },
});
const claimOf = (name: string, round = 0, more = {}, namespace = 'evil') => ({
  ...namespaceOf(name, { namespace }),
  spec: { range: 'dmz', podSelector: large(round) },
  ...more,
});
const many = (prefix: string, more = {}) =>
  Array.from({ length: 100 }, (_, at) => claimOf(`${prefix}${at}`, 0, more));

const listAll = (
  claims: ReturnType<typeof claimOf>[],
  one = new Watched({ ...noProbes, claims: true }),
) =>
  one.observe(
    ...[RANGES, EGRESSIPS, NODES].map((collection) => listed(collection, [])),
    listed(NAMESPACES, [namespaceOf('evil'), namespaceOf('shop')]),
    listed(CLAIMS, claims),
  );

function exhausted(more = {}): Watched {
  const one = listAll([claimOf('web', 0, more)]);
  for (let round = 1; round <= 100; round++) one.observe(put(CLAIMS, claimOf('web', round, more)));
  return one;
}

const claimsOn = (one: Watched) =>
  [...one.log.values()].flatMap((fact) => (fact.kind === 'ClaimObserved' ? fact.claim : []));
const warned = (one: Watched) => {
  const snapshot = { latest: () => ({ event: one.log.get('claimlist/cluster') }) };
  return budgetProblems(snapshot as unknown as Snapshot).map(({ object }) => object);
};

describe('the budget of a namespace on the log', () => {
  it('delays edits with a warning, and later reports only the last', () => {
    const one = exhausted();
    assert.ok(one.written.splice(0).length < 50);
    assert.deepEqual(warned(one), ['namespace/evil']);
    one.advanceTo(Date.UTC(2100));
    assert.equal(one.written.filter(([, { kind }]) => kind === 'ClaimObserved').length, 1);
    assert.equal(claimsOn(one)[0]?.podSelector?.matchLabels['round'], '100');
    assert.deepEqual(warned(one), []);
  });

  it('delays no other namespace and no release, and reports no name that came and went', () => {
    const one = exhausted(granted);
    one.written.length = 0;
    one.observe(put(CLAIMS, claimOf('brief'))).observe(gone(CLAIMS, 'brief', 'brief'));
    one.observe(put(CLAIMS, claimOf('pay', 0, {}, 'shop')), gone(CLAIMS, 'web', 'web'));
    assert.deepEqual(
      one.written
        .filter(([topic]) => topic.startsWith('egressipclaim'))
        .map(([topic, { kind }]) => `${kind} ${topic}`),
      ['ClaimObserved egressipclaim/shop:pay', 'ClaimDeleted egressipclaim/evil:web'],
    );
  });

  it('lets no claim profit from a namespace that has changed', () => {
    const relabeled = put(NAMESPACES, namespaceOf('evil', { labels: { trusted: 'no' } }));
    assert.deepEqual(claimsOn(exhausted().observe(relabeled)), []);
    assert.equal(claimsOn(exhausted(granted).observe(relabeled)).length, 1);
    const replaced = exhausted(granted).observe(
      put(NAMESPACES, namespaceOf('evil', { uid: 'new' })),
    );
    assert.equal(claimsOn(replaced)[0]?.namespaceUid, 'new');
  });

  it('has each claim with addresses in the first list', () => {
    const topics = listAll([...many('refused'), ...many('granted', granted)]).written.map(
      ([topic]) => topic,
    );
    const first = topics.slice(0, topics.indexOf('claimlist/cluster') + 1);
    assert.equal(first.filter((topic) => topic.includes('granted')).length, 100);
    assert.ok(first.length < 150);
  });

  it('admits no more claims with time or a restart, but after a deletion', () => {
    const one = listAll(many('c'));
    const { length } = claimsOn(one);
    listAll(many('c'), one.advanceTo(Date.UTC(2100)).restart());
    assert.equal(claimsOn(one).length, length);
    one.observe(gone(CLAIMS, 'c0', 'c0')).advanceTo(Date.UTC(2101));
    assert.equal(claimsOn(one).length, length);
  });

  it('delays no claim however often all namespaces are relabelled', () => {
    const names = Array.from({ length: 200 }, (_, at) => `team-${at}`);
    const watched = listAll([]).observe(...names.map((name) => put(NAMESPACES, namespaceOf(name))));
    watched.observe(...names.map((name) => put(CLAIMS, claimOf('web', 0, granted, name))));
    for (let round = 0; round < 14; round++) {
      const labels = { round: `${round}` };
      watched.observe(...names.map((name) => put(NAMESPACES, namespaceOf(name, { labels }))));
    }
    watched.observe(put(CLAIMS, claimOf('new', 0, {}, 'team-0')));
    assert.ok(claimsOn(watched).some(({ name }) => name === 'new'));
    assert.deepEqual(warned(watched), []);
  });

  it('lets no claim beyond it block a release by coming back at once', async () => {
    const world = claimsWorld();
    addClaim(world, 'evil');
    world.start();
    await world.advance(3_000);
    for (let round = 0; round < 40; round++) {
      const spec = { range: 'none', podSelector: large(round) };
      world.create(claimsIn('evil'), claimObject('evil', `c${round}`, spec));
    }
    await world.advance(3_000);
    world.delete(`${claimsIn('evil')}/web`);
    assert.ok(world.cluster.get(EGRESSIPS, 'claim.evil.web'), 'the release has not ended');
    addClaim(world, 'evil');
    await world.advance(50_000);
    assert.equal(world.cluster.get(EGRESSIPS, 'claim.evil.web'), undefined);
    await world.end();
  });

  it('covers the labels of a namespace', () => {
    const one = listAll([]);
    const labels = Object.fromEntries(
      Array.from({ length: 900 }, (_, at) => [`${at}`.padEnd(300, 'k'), '']),
    );
    for (let round = 0; round < 100; round++) {
      one.observe(
        put(NAMESPACES, namespaceOf('evil', { labels: { ...labels, round: `${round}` } })),
      );
      for (const ms of [0, 100]) one.advanceTo(Date.UTC(2100) + 200 * round + ms);
    }
    assert.ok(JSON.stringify(one.written).length < 1.02 * OWN_BYTES);
    one.advanceTo(Date.UTC(2101));
    assert.match(JSON.stringify(one.log.get('namespacelabels/evil')), /"round":"99"/);
  });

  it('covers new namespaces in a loop', () => {
    const routed = `${NAMESPACES}?labelSelector=${CLUSTER_UDN}`;
    const one = listAll([]).observe(listed(routed, []));
    for (let round = 0; round < 35; round++)
      one.observe(
        listed(
          routed,
          Array.from({ length: 1_000 }, (_, at) => namespaceOf(`n${round}-${at}`)),
        ),
      );
    assert.ok(one.log.has('namespace/n20-0') && !one.log.has('namespace/n34-0'));
    assert.ok(one.advanceTo(Date.UTC(2100)).log.has('namespace/n34-0'));
  });

  it('grows by the day, and keeps half of what all share for modest namespaces', () => {
    const budget = new Budget(512);
    const drain = (namespace: string): number => {
      let bytes = 0;
      for (; budget.isOpen(namespace); bytes += 4_096) budget.spend(namespace, 4_096);
      return bytes;
    };
    budget.refill(0);
    assert.equal(drain('evil'), OWN_BYTES);
    budget.refill(DAY_MS);
    assert.equal(drain('evil'), OWN_PER_DAY);
    for (let at = 0; at < 1_000; at++) drain(`n${at}`);
    assert.ok(budget.isOpen('shop'));
  });

  for (const [size, selector] of Object.entries({ small, large }))
    it(`pays for all events that follow ${size} claims which come and go`, async () => {
      const world = claimsWorld();
      addClaim(world, 'evil', { range: 'none' });
      world.create(RANGES, rangeObject('quick', ['10.0.1.20-10.0.1.29'], { holdFor: '0s' }));
      world.start();
      let bytes = 0;
      for (let round = 0; round < 20; round++) {
        const name = `c${round}`.padEnd(63, 'x');
        world.create(
          claimsIn('evil'),
          claimObject('evil', name, { range: 'quick', podSelector: selector(round) }),
        );
        await world.advance(3_000);
        assert.ok(world.cluster.get(EGRESSIPS, `claim.evil.${name}`));
        world.delete(`${claimsIn('evil')}/${name}`);
        await world.advance(3_000);
      }
      // 300 bytes are for the subject, and for what NATS adds.
      for (const stream of serviceNames)
        for (const stored of world.log.events(stream).filter(({ event }) => isOfTenant(event)))
          bytes +=
            encode(stored).length + JSON.stringify(headersOf(stream, stored, 'id', 0)).length + 300;
      const costs = new Map<string, number>();
      for (const { event } of world.log.events('watcher').toReversed())
        if (event.kind === 'ClaimObserved') costs.set(event.claim.uid, costOf(event.claim));
      const paid = costs.values().reduce((sum, cost) => sum + cost);
      await world.end();
      assert.ok(bytes < paid, `${bytes} bytes for ${paid}`);
    });
});

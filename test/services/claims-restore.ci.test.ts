/** An address stays with its tenant through restores, replaced ranges and refusals. */
import assert from 'node:assert/strict';
import { KEY_DIGEST, restoreAnnotations } from '../../core/events/claims.ts';
import { listOf, property } from '../../core/json.ts';
import { CLAIMS, claimsIn, EGRESSIPS, EVENTS, NAMESPACES, RANGES } from '../../core/kinds.ts';
import { wayOf } from '../../core/ways.ts';
import { backupOf } from '../../dev/cluster/backup.ts';
import { rangeObject } from '../../dev/cluster/claim-objects.ts';
import { SimulatedCloud } from '../../simulation/cloud.ts';
import { mergePatch } from '../../simulation/patch.ts';
import {
  addClaim,
  claimsWorld,
  egressIPOf,
  endAllHeld,
  keyOf,
  reasonOf,
  statusOf,
} from '../worlds/claims.ts';
import type { World } from '../worlds/world.ts';

const RANGE = `${RANGES}/dmz`;
const KINDS = [NAMESPACES, CLAIMS, RANGES, EGRESSIPS];

const ordersOf = (all: readonly string[]): string[][] =>
  all.length === 0
    ? [[]]
    : all.flatMap((one, at) => ordersOf(all.toSpliced(at, 1)).map((rest) => [one, ...rest]));

describe('the addresses of claims', () => {
  let world: World;
  let backup: Map<string, object[]>;
  afterEach(() => world.end());

  const does = (work: () => unknown) => world.writesOf(work, 5_000);
  /** The last numbers of the addresses, or the reasons. */
  const has = (...namespaces: string[]): string =>
    namespaces
      .map((one) =>
        reasonOf(world, one) === 'Assigned'
          ? listOf(property(egressIPOf(world, one), 'spec', 'egressIPs'))
              .join()
              .replace('10.0.1.', '')
          : reasonOf(world, one),
      )
      .join(' ');
  const range = (name: string) => world.create(RANGES, rangeObject(name, ['10.0.1.10-10.0.1.19']));

  function save(): void {
    backup = new Map(KINDS.map((kind) => [kind, world.cluster.list(kind).map(backupOf)]));
  }

  async function restoreAll(): Promise<void> {
    await newCluster();
    for (const kind of [NAMESPACES, RANGES, CLAIMS]) restore(kind);
    await does(() => world.start());
  }

  function restore(kind: string, changes = {}, only = /./): void {
    for (const one of backup.get(kind) ?? []) {
      const path =
        kind === CLAIMS ? claimsIn(String(property(one, 'metadata', 'namespace'))) : kind;
      const exists = world.cluster.get(kind, String(property(one, 'metadata', 'name')));
      if (!exists && only.test(JSON.stringify(one)))
        world.create(path, mergePatch(one, changes) as object);
    }
  }

  async function newCluster(): Promise<void> {
    await world.end();
    world = claimsWorld({ startMs: world.nowMs });
    // No uid of the old cluster may return.
    for (let times = 0; times < 50; times++) {
      world.delete(RANGE);
      range('dmz');
    }
    world.delete(RANGE);
  }

  // The first address is held, and the order of the others is not that of the names.
  beforeEach(async () => {
    world = claimsWorld();
    world.start();
    for (const name of ['old', 'shop', 'lab']) await does(() => addClaim(world, name));
    await does(() => world.delete(`${NAMESPACES}/old`));
    assert.equal(has('shop', 'lab'), '11 12');
    save();
  });

  for (const isRunning of [true, false])
    it(`return in any order, with Sluice ${isRunning ? 'running' : 'stopped'}`, async () => {
      for (const order of [...ordersOf(KINDS), ...ordersOf(KINDS.slice(0, 3))]) {
        if (order.indexOf(CLAIMS) < order.indexOf(NAMESPACES)) continue;
        await newCluster();
        if (isRunning) world.start();
        addClaim(world, 'early');
        addClaim(world, 'thief', { addresses: ['10.0.1.11'] });
        for (const kind of order) await does(() => restore(kind));
        await does(() => world.start());
        assert.equal(has('shop', 'lab', 'early'), '11 12 RangeFull', order.join());
        await does(() => endAllHeld(world));
        assert.equal(
          has('shop', 'lab', 'early', 'thief'),
          '11 12 13 AddressUnavailable',
          order.join(),
        );
        assert.deepEqual(await does(() => world.restart()), []);
      }
    });

  it('that were given after the backup go to nobody until a hold has passed', async () => {
    await does(() => addClaim(world, 'bank'));
    assert.equal(has('bank'), '13');
    await restoreAll();
    await does(() => world.log.lose());
    addClaim(world, 'next');
    await does(() => addClaim(world, 'asks', { addresses: ['10.0.1.13'] }));
    assert.equal(has('shop', 'next', 'asks'), '11 RangeFull AddressUnavailable');
    await world.writesOf(() => world.patch(RANGE, { spec: { holdFor: '1m' } }), 120_000);
    assert.equal(has('next', 'asks'), '10 13');
  });

  it('are all held after the restore of an empty range, also under its next name', async () => {
    await newCluster();
    // The range gets another uid than it will have in the next cluster.
    world.node('c');
    range('empty');
    await does(() => world.start());
    save();
    await restoreAll();
    await does(() => world.delete(`${RANGES}/empty`));
    await does(() => world.restart());
    range('dmz');
    await does(() => addClaim(world, 'next'));
    assert.equal(has('next'), 'RangeFull');
    await does(() => endAllHeld(world));
    assert.equal(has('next'), '10');
  });

  it('are not all held after a lost log', async () => {
    await does(() => world.log.lose());
    await does(() => addClaim(world, 'next'));
    assert.equal(has('next'), '13');
  });

  for (const pauseMs of [0, 5_000])
    for (const [word, spec, expected] of [
      ['a lost right', { namespaceSelector: { matchLabels: { pci: 'yes' } } }, 'NotAllowed'],
      ['a hand-over', { handOver: [{ address: '10.0.1.11', claim: 'bank/web' }] }, '13'],
    ] as const)
      it(`do not return after ${word} to a claim that is recreated in ${pauseMs} ms`, async () => {
        await does(() => world.patch(RANGE, { spec }));
        await world.writesOf(() => world.delete(`${claimsIn('shop')}/web`), pauseMs);
        await does(() => addClaim(world, 'shop'));
        assert.equal(has('shop'), expected);
      });

  it('do not return by a receipt through another range', async () => {
    world.create(RANGES, rangeObject('open', ['10.0.2.10-10.0.2.19']));
    await does(() => world.delete(`${claimsIn('shop')}/web`));
    await does(() => restore(CLAIMS, { spec: { range: 'open' } }, /shop/));
    assert.equal(has('shop'), 'InvalidAddresses');
  });

  it('have a key that no event, other object or other cluster shows', async () => {
    const key = keyOf(world, 'shop');
    const shown = [
      world.events,
      ...[EVENTS, RANGES, EGRESSIPS].map((kind) => world.cluster.list(kind)),
    ];
    assert.ok(!JSON.stringify(shown).includes(key));
    await world.end();
    world = claimsWorld();
    world.start();
    for (const name of ['old', 'shop']) await does(() => addClaim(world, name));
    assert.notEqual(keyOf(world, 'shop'), key);
  });

  it('return by a key of 0.4.0, until that is replaced', async () => {
    const withKey = (key: unknown) => ({
      metadata: { annotations: { [restoreAnnotations.key]: key } },
    });
    const uid = world.cluster.get(CLAIMS, 'shop/web')?.metadata.uid;
    const comeBack = async (key: unknown): Promise<string> => {
      await does(() => world.delete(`${NAMESPACES}/shop`));
      world.namespace('shop');
      await does(() => restore(CLAIMS, withKey(key), /shop/));
      return has('shop');
    };
    await does(() => world.patch(`${claimsIn('shop')}/web`, withKey(uid)));
    assert.equal(await comeBack(uid), '11');
    await does(() => world.patch(`${claimsIn('shop')}/web`, withKey(null)));
    const key = keyOf(world, 'shop');
    assert.equal(await comeBack(uid), 'AddressUnavailable');
    assert.equal(await comeBack(key), '11');
  });

  it('return where the range comes from its manifest', async () => {
    await newCluster();
    await does(() => [world.start(), range('dmz'), restore(NAMESPACES), restore(CLAIMS)]);
    assert.equal(has('shop', 'lab'), '11 12');
  });

  it('return from a backup of 0.3.0 by their EgressIPs, but not to a later namespace', async () => {
    await newCluster();
    const old = { metadata: { annotations: null, labels: { [KEY_DIGEST]: null } } };
    restore(NAMESPACES, {}, /shop/);
    await does(() => [restore(EGRESSIPS, old), range('dmz')]);
    await does(() => [restore(NAMESPACES, {}, /"lab"/), restore(CLAIMS, old), world.start()]);
    assert.equal(has('shop', 'lab'), '11 10');
  });

  it('are all held after the restore of a damaged record', async () => {
    await newCluster();
    restore(RANGES, {
      metadata: { annotations: { [restoreAnnotations.record]: 'complete 1\n10.0.' } },
    });
    await does(() => [world.start(), addClaim(world, 'early')]);
    assert.equal(has('early'), 'RangeFull');
  });

  it('return with a namespace, each time, and also after the log is lost', async () => {
    for (const isLost of [false, true]) {
      await does(() => world.delete(`${NAMESPACES}/shop`));
      if (isLost) await does(() => world.log.lose());
      await does(() => [restore(NAMESPACES, {}, /shop/), restore(CLAIMS, {}, /shop/)]);
      assert.equal(has('shop'), '11');
    }
  });

  it('do not go to another tenant who copies all that the EgressIP shows', async () => {
    for (const guess of Object.values(
      property(egressIPOf(world, 'shop'), 'metadata', 'labels') as object,
    )) {
      await world.stop();
      world.delete(`${NAMESPACES}/shop`);
      restore(NAMESPACES, {}, /shop/);
      restore(CLAIMS, { metadata: { annotations: { [restoreAnnotations.key]: guess } } }, /shop/);
      await does(() => world.start());
      assert.deepEqual([has('shop'), egressIPOf(world, 'shop')], ['AddressUnavailable', undefined]);
      assert.match(JSON.stringify(statusOf(world, 'shop')), /held for an earlier namespace/);
    }
  });

  it('are handed to a namespace that was created again, in place of its new address', async () => {
    await does(() => [world.delete(`${NAMESPACES}/shop`), addClaim(world, 'shop')]);
    assert.equal(has('shop'), '13');
    await does(() =>
      world.patch(RANGE, { spec: { handOver: [{ address: '10.0.1.11', claim: 'shop/web' }] } }),
    );
    await does(() => addClaim(world, 'next'));
    assert.equal(has('shop', 'next'), '11 14');
  });

  for (const name of ['dmz', 'renamed'])
    it(`stay held while range and claims are pruned, and return with range ${name}`, async () => {
      await does(() => world.delete(RANGE));
      for (const one of ['shop', 'lab']) await does(() => world.delete(`${claimsIn(one)}/web`));
      await does(() => world.restart());
      await does(() => range(name));
      await does(() => world.log.lose());
      for (const one of ['early', 'lab', 'shop'])
        await does(() => addClaim(world, one, { range: name }));
      assert.equal(has('shop', 'lab', 'early'), '11 12 13');
    });

  for (const way of ['ask', 'assist'] as const) {
    async function onCloud(): Promise<SimulatedCloud> {
      await world.end();
      const cloud = new SimulatedCloud();
      world = claimsWorld({ way: wayOf(way), cloud });
      world.patch(RANGE, { spec: { holdFor: '1m' } });
      world.start();
      if (way === 'assist') world.builtIn.start();
      return cloud;
    }

    it(`are replaced and skipped if the cloud never took them, in ${way}`, async () => {
      const cloud = await onCloud();
      for (const last of [10, 11, 19]) cloud.addresses.set(`10.0.1.${last}`, 'a load balancer');
      addClaim(world, 'asks', { addresses: ['10.0.1.19'] });
      await world.writesOf(() => addClaim(world, 'shop'), 240_000);
      assert.equal(has('shop', 'asks'), '12 CloudRefused');
      await does(() => world.log.lose());
      await does(() => addClaim(world, 'lab'));
      assert.equal(has('lab'), '13');
      assert.match(
        JSON.stringify(world.cluster.get(RANGES, 'dmz')),
        /has refused 10.0.1.10, 10.0.1.11/,
      );
    });

    it(`stay if they have worked, or if the cloud lacks room, in ${way}`, async () => {
      const cloud = await onCloud();
      await world.writesOf(() => addClaim(world, 'shop'));
      for (const node of ['a', 'b']) cloud.limits.set(node, 0);
      await world.writesOf(() => addClaim(world, 'lab'), 120_000);
      assert.deepEqual(
        [has('lab'), property(statusOf(world, 'lab'), 'addresses')],
        ['CloudRefused', ['10.0.1.11']],
      );
      for (const node of ['a', 'b']) cloud.assignFailures.set(node, 'it is in use');
      await world.writesOf(() => world.label(world.nodesOf('claim.shop.web'), false), 120_000);
      assert.deepEqual(
        [has('shop'), property(statusOf(world, 'shop'), 'addresses')],
        ['CloudRefused', ['10.0.1.10']],
      );
    });
  }
});

/** 30 s after the cluster is whole and quiet, each address that can be hosted has a node. */
import assert from 'node:assert/strict';
import { RETRY } from '../../../core/annotations.ts';
import { property } from '../../../core/json.ts';
import { EGRESSIPS, NODES } from '../../../core/kinds.ts';
import { wayOf } from '../../../core/ways.ts';
import { seeded } from '../../../dev/every.ts';
import { NEWEST, type ReleaseName } from '../../../dev/emulators/built-in/releases.ts';
import { SimulatedCloud } from '../../../simulation/cloud.ts';
import { seeds, TIMEOUT_MS } from '../../seeds.ts';
import { addClaim, claimsWorld, reasonOf, statusOf } from '../../worlds/claims.ts';
import type { World } from '../../worlds/world.ts';

const SEEDS = seeds(80, 12);
const addresses = { x: ['10.0.2.1'], y: ['10.0.2.2'], pair: ['10.0.2.3', '10.0.2.4'] };
const names = ['x', 'y', 'pair'] as const;

describe('assist finishes what the built-in controller leaves', function () {
  this.timeout(TIMEOUT_MS + 10_000 * SEEDS);
  let world: World;
  afterEach(() => world.end());

  async function begin(release: ReleaseName, cloud?: SimulatedCloud): Promise<void> {
    world = claimsWorld({ way: wayOf('assist'), cloud });
    world.builtIn.release = release;
    world.builtIn.start();
    world.start();
    await world.advance(10_000);
  }

  const create = (name: (typeof names)[number]) =>
    world.egressIP(name, [], {
      spec: { egressIPs: addresses[name], namespaceSelector: { matchLabels: { name } } },
    });

  it('when a node dies while another joins, and no node is empty', async () => {
    await begin('1.3');
    await world.writesOf(() => [create('x'), addClaim(world, 'shop')], 5_000);
    const [dead, other] = [world.nodesOf('claim.shop.web'), world.nodesOf('x')];
    assert.notEqual(dead, other);
    world.joining('new');
    await world.writesOf(() => world.prober.setReachable(dead, false));
    assert.equal(world.nodesOf('claim.shop.web'), '');
    assert.match(JSON.stringify(statusOf(world, 'shop')), /while a node joins/);
    const before = world.cluster.get(EGRESSIPS, 'x');
    await world.writesOf(() => world.node('new', {}), 1_000);
    assert.match(JSON.stringify(statusOf(world, 'shop')), /Sluice makes it try again/);
    await world.advance(3_000);
    assert.deepEqual(
      [world.nodesOf('claim.shop.web'), reasonOf(world, 'shop')],
      [other, 'Assigned'],
    );
    assert.equal(world.cluster.get(EGRESSIPS, 'x'), before);
  });

  it('and rests after three attempts if that controller is down, also on a cloud', async () => {
    for (const cloud of [undefined, new SimulatedCloud()]) {
      await begin(NEWEST, cloud);
      await world.builtIn.stop();
      assert.equal((await world.writesOf(() => create('x'), 300_000)).length, 3);
      assert.deepEqual(await world.writesOf(() => world.restart()), []);
      await world.end();
    }
  });

  it('after any deaths, drains, joins and restarts', async () => {
    let reminded = 0;
    for (let seed = 1; seed <= SEEDS; seed++) {
      const { one } = seeded(seed);
      await begin(
        seed % 2 === 0 ? NEWEST : '1.3',
        seed % 3 === 0 ? new SimulatedCloud() : undefined,
      );
      const dead = new Set<string>();
      const drain = (value: string | null) => (node: string) =>
        world.patch(`${NODES}/${node}`, {
          metadata: { annotations: { 'sluice.dev/drain': value } },
        });
      const deeds: readonly ((node: string) => unknown)[] = [
        () => create(one(names.filter((name) => !world.cluster.get(EGRESSIPS, name)))),
        (node) => [dead.add(node), world.prober.setReachable(node, false)],
        (node) => [dead.delete(node), world.prober.setReachable(node, true)],
        () => world.joining('new'),
        () => world.joining('new'),
        drain('true'),
        drain(null),
        () => one([() => world.restart(), () => world.log.lose()])(),
      ];
      create('x');
      for (let round = 0; round < 3; round++) {
        for (let step = 0; step < 5; step++) {
          await one(deeds.slice(Number(world.cluster.list(EGRESSIPS).length === names.length)))(
            one(['a', 'b']),
          );
          await world.advance(one([0, 1_000, 15_000]));
        }
        one([() => world.node('new', {}), () => world.delete(`${NODES}/new`)])();
        await world.advance(30_000);
        for (const name of names.filter((own) => world.cluster.get(EGRESSIPS, own))) {
          const hosts = world
            .nodesOf(name)
            .split(' ')
            .filter((node) => node !== '' && !dead.has(node));
          assert.equal(
            hosts.length,
            Math.min(addresses[name].length, 2 - dead.size),
            `seed ${seed}, round ${round}: ${name}`,
          );
          if (property(world.annotationsOf(name), RETRY)) reminded++;
        }
      }
      await world.end();
    }
    assert.ok(reminded > 0);
  });
});

/** 30 s after the cluster is whole and quiet, each address that can be hosted has a node. */
import assert from 'node:assert/strict';
import { RETRY } from '../../../core/annotations.ts';
import { property } from '../../../core/json.ts';
import { EGRESSIPS, NODES } from '../../../core/kinds.ts';
import { wayOf } from '../../../core/ways.ts';
import { seeded } from '../../../dev/every.ts';
import { SimulatedCloud } from '../../../simulation/cloud.ts';
import { seeds } from '../../seeds.ts';
import { ClaimsScene } from '../claims-scene.ts';

const SEEDS = seeds(80, 12);
const addresses = { x: ['10.0.2.1'], y: ['10.0.2.2'], pair: ['10.0.2.3', '10.0.2.4'] };
const names = ['x', 'y', 'pair'] as const;

describe('assist finishes what the built-in controller leaves', function () {
  this.timeout(10_000 * SEEDS);
  let scene: ClaimsScene;
  afterEach(() => scene.end());

  async function begin(cloud?: SimulatedCloud): Promise<void> {
    scene = new ClaimsScene(wayOf('assist'), cloud);
    scene.builtIn.start();
    scene.start();
    await scene.advance(10_000);
  }

  const create = (name: (typeof names)[number]) =>
    scene.egressIP(name, [], {
      spec: { egressIPs: addresses[name], namespaceSelector: { matchLabels: { name } } },
    });

  it('when a node dies while another joins, and no node is empty', async () => {
    await begin();
    await scene.writesOf(() => [create('x'), scene.claim('shop')], 5_000);
    const [dead, other] = [scene.nodesOf('claim.shop.web'), scene.nodesOf('x')];
    assert.notEqual(dead, other);
    scene.joining('new');
    await scene.writesOf(() => scene.prober.setReachable(dead, false));
    assert.equal(scene.nodesOf('claim.shop.web'), '');
    assert.match(JSON.stringify(scene.statusOf('shop')), /while a node joins/);
    const before = scene.cluster.get(EGRESSIPS, 'x');
    await scene.writesOf(() => scene.node('new', {}), 1_000);
    assert.match(JSON.stringify(scene.statusOf('shop')), /Sluice makes it try again/);
    await scene.advance(3_000);
    assert.deepEqual(
      [scene.nodesOf('claim.shop.web'), scene.reasonOf('shop')],
      [other, 'Assigned'],
    );
    assert.equal(scene.cluster.get(EGRESSIPS, 'x'), before);
  });

  it('and rests after three attempts if that controller is down, also on a cloud', async () => {
    for (const cloud of [undefined, new SimulatedCloud()]) {
      await begin(cloud);
      await scene.builtIn.stop();
      assert.equal((await scene.writesOf(() => create('x'), 300_000)).length, 3);
      assert.deepEqual(await scene.writesOf(() => scene.restart()), []);
      await scene.end();
    }
  });

  it('after any deaths, drains, joins and restarts', async () => {
    let reminded = 0;
    for (let seed = 1; seed <= SEEDS; seed++) {
      const { one } = seeded(seed);
      await begin(seed % 3 === 0 ? new SimulatedCloud() : undefined);
      const dead = new Set<string>();
      const drain = (value: string | null) => (node: string) =>
        scene.patch(`${NODES}/${node}`, {
          metadata: { annotations: { 'sluice.dev/drain': value } },
        });
      const deeds: readonly ((node: string) => unknown)[] = [
        () => create(one(names.filter((name) => !scene.cluster.get(EGRESSIPS, name)))),
        (node) => [dead.add(node), scene.prober.setReachable(node, false)],
        (node) => [dead.delete(node), scene.prober.setReachable(node, true)],
        () => scene.joining('new'),
        () => scene.joining('new'),
        drain('true'),
        drain(null),
        () => one([() => scene.restart(), () => scene.log.lose()])(),
      ];
      create('x');
      for (let round = 0; round < 3; round++) {
        for (let step = 0; step < 5; step++) {
          await one(deeds.slice(Number(scene.cluster.list(EGRESSIPS).length === names.length)))(
            one(['a', 'b']),
          );
          await scene.advance(one([0, 1_000, 15_000]));
        }
        one([() => scene.node('new', {}), () => scene.delete(`${NODES}/new`)])();
        await scene.advance(30_000);
        for (const name of names.filter((own) => scene.cluster.get(EGRESSIPS, own))) {
          const hosts = scene
            .nodesOf(name)
            .split(' ')
            .filter((node) => node !== '' && !dead.has(node));
          assert.equal(
            hosts.length,
            Math.min(addresses[name].length, 2 - dead.size),
            `seed ${seed}, round ${round}: ${name}`,
          );
          if (property(scene.annotationsOf(name), RETRY)) reminded++;
        }
      }
      await scene.end();
    }
    assert.ok(reminded > 0);
  });
});

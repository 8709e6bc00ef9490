/** In pools, each EgressIP gets a free mark, and the cluster manager starts. */
import assert from 'node:assert/strict';
import { EGRESS_NODE_SELECTOR } from '../../core/annotations.ts';
import { listOf, property } from '../../core/json.ts';
import { EGRESSIPS } from '../../core/kinds.ts';
import { createInPool, poolsWorld } from '../worlds/pools.ts';
import { begin } from '../worlds/ways.ts';
import type { World } from '../worlds/world.ts';

const three = ['10.0.1.2', '10.0.1.3', '10.0.1.4'];

describe('marks in pools', () => {
  let world: World;
  afterEach(() => world.end());

  /** A placeholder is an empty text. */
  const nodes = () =>
    listOf(property(world.cluster.get(EGRESSIPS, 'new'), 'status', 'items'))
      .map((item) => String(property(item, 'node')))
      .sort();

  async function startManager() {
    await world.builtIn.restart();
    await world.advance(70_000);
    assert.deepEqual([world.builtIn.exit, world.markOf('new')], ['', '50001']);
  }

  for (const guard of ['policy', 'webhook'] as const)
    describe(`with the ${guard}`, () => {
      beforeEach(async () => void (world = await poolsWorld(guard)));

      it('places a new EgressIP at once, although no node has the label', async () => {
        world.label('b', false);
        createInPool(world, three);
        await world.advance(1_000);
        assert.deepEqual([nodes(), world.markOf('new')], [['a', 'c'], '50001']);
      });

      it('removes the placeholders of an empty pool, and then rests', async () => {
        createInPool(world, three, 'none');
        await world.advance(1_000);
        assert.deepEqual([nodes(), world.markOf('new')], [[], '50001']);
        const stored = world.cluster.get(EGRESSIPS, 'new');
        await begin(world);
        await world.advance(30_000);
        assert.deepEqual(world.cluster.get(EGRESSIPS, 'new'), stored);
      });

      it('keeps a placeholder for each address while the manager is down', async () => {
        await world.builtIn.stop();
        createInPool(world, ['10.0.1.2']);
        await world.advance(1_000);
        world.patch(`${EGRESSIPS}/new`, { spec: { egressIPs: three } });
        await world.advance(1_000);
        assert.deepEqual(nodes(), ['', '', '']);
        await startManager();
        assert.deepEqual(nodes(), ['a', 'c']);
      });

      it('protects an EgressIP that is older than admission', async () => {
        await world.builtIn.stop();
        world.egressIP('new', three);
        await world.advance(1_000);
        await startManager();
      });

      it('keeps the traffic of an unmarked EgressIP that loses one of its nodes', async () => {
        await world.builtIn.stop();
        world.placed('new', 2, 'a', 'c');
        const annotations = { [EGRESS_NODE_SELECTOR]: 'pool=dmz' };
        world.patch(`${EGRESSIPS}/new`, { metadata: { annotations } });
        await world.advance(11_000);
        world.prober.setReachable('c', false);
        await world.advance(15_000);
        assert.deepEqual(nodes(), ['a']);
      });
    });

  it('gets the mark after an outage of the webhook in which the manager gave up', async () => {
    world = await poolsWorld('webhook');
    createInPool(world, three);
    world.builtIn.webhook = 'down';
    await world.advance(25 * 60_000);
    assert.deepEqual(nodes(), ['', '', '']);
    world.builtIn.webhook = 'up';
    await world.advance(11_000);
    assert.deepEqual([nodes(), world.markOf('new')], [['a', 'c'], '50001']);
  });

  it('fails over within the pool while the webhook is down', async () => {
    world = await poolsWorld('webhook');
    createInPool(world, ['10.0.1.2']);
    await world.advance(11_000);
    world.builtIn.webhook = 'hanging';
    await begin(world);
    await startManager();
    assert.deepEqual(nodes(), ['a']);
    world.prober.setReachable('a', false);
    await world.advance(5_000);
    assert.deepEqual(nodes(), ['c']);
  });
});

/** What the commands say when pools ends, judged by whether an address then fails over. */
import assert from 'node:assert/strict';
import { EGRESS_NODE_SELECTOR } from '../../core/annotations.ts';
import { EGRESSIPS } from '../../core/kinds.ts';
import { type Way, wayOf } from '../../core/ways.ts';
import { createInPool, poolsWorld } from '../worlds/pools.ts';
import { begin, keepStatus, wayWorld } from '../worlds/ways.ts';
import type { World } from '../worlds/world.ts';
import { askAll } from './all-commands.ts';
import { ask as askLine } from './direct/ask.ts';
import { logOf } from './stage.ts';

let world: World;

const ask = (egressIP = 'new') =>
  askAll(logOf(world.events), world.events, world.nowMs, egressIP, 'a');

describe('the end of pools', () => {
  beforeEach(async () => {
    world = await poolsWorld('policy');
    world.label('c', true);
    createInPool(world, ['10.0.1.2']);
    await world.advance(30_000);
    assert.equal(world.nodesOf('new'), 'a');
  });
  afterEach(() => world.end());

  async function changeTo(way: Way): Promise<void> {
    keepStatus(world, way.needs === 'status-policy');
    await begin(world, way);
    await world.advance(30_000);
  }

  async function handBack(): Promise<void> {
    world.label('a', true);
    await world.stop(['publisher']);
    await world.builtIn.resign();
    world.builtIn.start();
    await world.advance(10_000);
  }

  async function failsOver(): Promise<boolean> {
    const node = world.nodesOf('new');
    world.prober.setReachable(node, false);
    await world.advance(120_000);
    return ![node, ''].includes(world.nodesOf('new'));
  }

  for (const way of [wayOf('ask'), wayOf('never'), wayOf('pools', 'shadow')]) {
    const name = way.isShadow ? 'shadow mode' : way.name;

    it(`is a problem in ${name} without a hand-back, also after a restart`, async () => {
      await changeTo(way);
      await changeTo(way);
      const { status, why, headline } = await ask();
      assert.deepEqual([status.code, why.code, headline.isWell], [1, 1, false]);
      assert.match(status.text, /pools has ended without a hand-back/);
      assert.doesNotMatch(status.text, /N\+1 ok|and fails over/);
      assert.equal(await failsOver(), false);
    });

    it(`is no problem in ${name} after a hand-back`, async () => {
      await handBack();
      await changeTo(way);
      assert.doesNotMatch((await ask()).status.text, /hand-back/);
      assert.equal(await failsOver(), true);
    });
  }

  it('is not made up by a restart in shadow mode, where pools has written nothing', async () => {
    await handBack();
    await changeTo(wayOf('pools', 'shadow'));
    await changeTo(wayOf('pools', 'shadow'));
    const { out } = await askLine(['status'], { log: logOf(world.events), nowMs: world.nowMs });
    assert.match(out, /10\.0\.1\.2/);
    assert.doesNotMatch(out, /hand-back/);
    assert.equal(await failsOver(), true);
  });

  it('is mended by a late hand-back', async () => {
    await changeTo(wayOf('never'));
    await handBack();
    await changeTo(wayOf('never'));
    assert.doesNotMatch((await ask()).status.text, /hand-back/);
    assert.equal(await failsOver(), true);
  });

  it('is mended by the return to pools', async () => {
    await changeTo(wayOf('ask'));
    await changeTo(wayOf('pools'));
    assert.equal((await ask()).status.code, 0);
    assert.equal(await failsOver(), true);
  });

  it('is not excused by a restart of the cluster manager during pools', async () => {
    await world.builtIn.resign();
    world.builtIn.start();
    await world.advance(30_000);
    await changeTo(wayOf('never'));
    assert.match((await ask()).status.text, /without a hand-back/);
    assert.equal(await failsOver(), false);
  });

  it('is noticed on a log whose reports name no leader', async () => {
    await world.stop(['publisher']);
    for (const { event } of world.log.events('publisher'))
      Reflect.deleteProperty(event, 'poolsLeaderMs');
    await changeTo(wayOf('never'));
    assert.match((await ask()).status.text, /without a hand-back/);
  });

  it('is no problem if no address had a node', async () => {
    for (const name of ['old', 'new']) world.delete(`${EGRESSIPS}/${name}`);
    await changeTo(wayOf('never'));
    world.egressIP('new', ['10.0.1.3']);
    await world.advance(30_000);
    assert.doesNotMatch((await ask()).status.text, /hand-back/);
  });
});

describe('an annotated pool in assist', () => {
  afterEach(() => world.end());

  it('is a problem while the address is on a node outside of it', async () => {
    world = wayWorld(wayOf('assist'));
    world.node('a');
    world.egressIP('web', ['10.0.1.1']);
    world.builtIn.start();
    await begin(world);
    await world.advance(10_000);
    const annotations = { [EGRESS_NODE_SELECTOR]: 'pool=dmz' };
    world.patch(`${EGRESSIPS}/web`, { metadata: { annotations } });
    await world.advance(10_000);
    const { status } = await ask('web');
    assert.deepEqual([world.nodesOf('web'), status.code], ['a', 1]);
    assert.match(status.text, /10\.0\.1\.1 of web is outside its pool: a does not match pool=dmz/);
    world.patch('/api/v1/nodes/a', { spec: { unschedulable: true } });
    await world.advance(1_500);
    assert.match((await ask('web')).status.text, /outside its pool/);
    world.patch('/api/v1/nodes/a', { metadata: { labels: { pool: 'dmz' } } });
    await world.advance(10_000);
    assert.doesNotMatch((await ask('web')).status.text, /outside/);
  });
});

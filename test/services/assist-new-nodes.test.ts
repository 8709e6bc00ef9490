/** Assist makes the nodes of SLUICE_EGRESS_NODES egress nodes. */
import assert from 'node:assert/strict';
import { status } from '../../cli/status/status.ts';
import type { Labels } from '../../core/annotations.ts';
import { NODES } from '../../core/kinds.ts';
import { readSelector } from '../../core/selector.ts';
import { wayOf } from '../../core/ways.ts';
import { readConfig } from '../../runtime/config/config.ts';
import { watcherSettingsOf } from '../../runtime/config/watcher-settings.ts';
import { logOf, screenAt } from '../cli/stage.ts';
import { assistWorld, labelsIn, notesIn, reasonsIn, startBoth } from '../worlds/assist.ts';
import { assertVerified } from '../worlds/verify.ts';
import type { World } from '../worlds/world.ts';

const labels: Labels = { pool: 'egress' };
const SOON_MS: number = 3_000;

describe('assist with a selector of egress nodes', () => {
  let world: World;
  afterEach(() => world.end());

  beforeEach(async () => {
    world = assistWorld({ settings: { egressNodes: readSelector('pool=egress') } });
    world.node('a');
    world.placed('web', 1, 'a');
    await startBoth(world);
  });

  async function join(name: string): Promise<void> {
    world.node(name, { labels });
    await world.advance(SOON_MS);
  }

  it('labels a node that matches once, and no other', async () => {
    world.node('other', { labels: { pool: 'web' } });
    await join('b');
    assert.equal(labelsIn(world), 'a b');
    await world.restart();
    await world.advance(60_000);
    assert.deepEqual(world.writes, ['nodes/b']);
    assert.deepEqual(reasonsIn(world), ['LabelAdded']);
    assert.match(notesIn(world, 'LabelAdded'), /it matches pool=egress/);
    await assertVerified(world);
  });

  it('waits until the node can host addresses', async () => {
    world.node('booting', { labels, ready: false });
    world.joining('bare');
    world.patch(`${NODES}/bare`, { metadata: { labels } });
    world.node('drained', { labels });
    world.drain('drained');
    world.prober.setReachable('silent', false);
    await join('silent');
    await world.advance(20_000);
    assert.deepEqual(world.writes, []);
    world.prober.setReachable('silent', true);
    world.drain('drained', false);
    await world.advance(10_000);
    assert.equal(labelsIn(world), 'a drained silent');
    await assertVerified(world);
  });

  it('finishes the drain of the last node when its successor has come', async () => {
    world.drain('a');
    await world.advance(20_000);
    await join('b');
    assert.equal(labelsIn(world), 'a b');
    await world.advance(10_000);
    assert.equal(world.nodesOf('web'), 'b');
    await assertVerified(world);
  });

  it('labels each successor of the same name', async () => {
    for (let round = 0; round < 2; round++) {
      world.delete(`${NODES}/a`);
      await join('a');
      assert.equal(labelsIn(world), 'a');
      assert.equal(world.nodesOf('web'), 'a');
    }
  });

  it('leaves a dead node without its label, also after a restart', async () => {
    await join('b');
    world.prober.setReachable('b', false);
    await world.advance(SOON_MS);
    assert.equal(labelsIn(world), 'a (b)');
    assert.deepEqual(await world.writesOf(() => world.restart()), []);
  });

  it('gives a deleted label back after a pause, but only while the node matches', async () => {
    await join('b');
    assert.deepEqual(await world.writesOf(() => world.label('b', false), 25_000), []);
    await world.advance(10_000);
    world.patch(`${NODES}/b`, { metadata: { labels: { pool: 'web' } } });
    await world.advance(60_000);
    assert.equal(labelsIn(world), 'a b');
    assert.deepEqual(await world.writesOf(() => world.label('b', false)), []);
    await assertVerified(world);
  });

  it('follows a selector that is removed and set again', async () => {
    world.settings.egressNodes = undefined;
    await world.restart();
    await join('b');
    assert.equal(labelsIn(world), 'a');
    world.settings.egressNodes = readSelector('pool');
    await world.restart();
    await world.advance(10_000);
    assert.equal(labelsIn(world), 'a b');
  });

  it("obeys the publisher's own selector, and status shows the refusal", async () => {
    world.publisher.egressNodes = undefined;
    await world.startAnew();
    await join('b');
    assert.deepEqual(world.writes, []);
    const screen = screenAt(world.nowMs);
    const ask = { watch: false, headers: true, settings: { excluded: undefined }, place: 'here' };
    assert.equal(await status(logOf(world.events), { ...ask, output: 'table' }, screen), 1);
    assert.match(screen.text(), /should get its label, but .* not match SLUICE_EGRESS_NODES/);
  });

  for (const way of [wayOf('never'), wayOf('assist', 'shadow')])
    it(`labels nothing in ${way.isShadow ? 'shadow mode' : 'another way'}`, async () => {
      await world.startAnew(way);
      await join('b');
      assert.deepEqual(world.writes, []);
    });
});

describe('SLUICE_EGRESS_NODES', () => {
  const selectorIn = (way: string, text: string): string | undefined =>
    watcherSettingsOf(readConfig({ SLUICE_TAKE_OVER: way, SLUICE_EGRESS_NODES: text })).egressNodes
      ?.text;

  it('counts only in assist', () => {
    assert.equal(selectorIn('assist', 'c in (d, e), a.io/b='), 'a.io/b=,c in (d,e)');
    assert.equal(selectorIn('assist', ''), undefined);
    assert.equal(selectorIn('pools', 'a'), undefined);
  });

  it('refuses negations and what is no selector', () => {
    for (const text of ['!a', 'a!=b', 'a notin (b)', 'a in ()', 'a,', ' ', "a='b'"])
      assert.throws(() => selectorIn('assist', text), /SLUICE_EGRESS_NODES is .* allowed/, text);
  });
});

/** The log alone explains the assigner's decisions, and a wrong clock delays none of them. */
import assert from 'node:assert/strict';
import { readSelector } from '../../core/selector.ts';
import { simulated } from '../../simulation/services.ts';
import { gone } from '../adapters/nats-words.ts';
import { assertVerified, say } from '../worlds/verify.ts';
import { labelled, World } from '../worlds/world.ts';
import { assigner } from '../../services/assigner/service.ts';

describe('the event log', () => {
  let world: World;
  afterEach(() => world.end());

  it('has the excluded nodes, so that verify needs no setting', async () => {
    world = new World({ settings: { excluded: readSelector('os=windows') } });
    world.node('n1', { labels: { ...labelled, os: 'windows' } });
    world.egressIP('web', ['10.0.0.100']);
    world.start();
    await world.advance(10_000);
    assert.equal(world.nodesOf('web'), '');
    await assertVerified(world);
  });

  for (const hours of [2, 24 * 365])
    it(`lets the time of the assigner go on after an event ${hours} hours ahead`, async () => {
      const service = assigner({ excluded: undefined });
      const state = service.initialState();
      const watched = simulated({ ...service, initialState: () => state }, () => ({}));
      world = new World({ services: [watched] });
      world.start();
      await say(world, 'watcher', { ...gone('n1'), atMs: world.nowMs + hours * 3_600_000 });
      await world.advance(5_000);
      await say(world, 'watcher', gone('n2'));
      await world.advance(100);
      assert.ok(Math.abs(state.nowMs - world.nowMs) <= 100);
    });
});

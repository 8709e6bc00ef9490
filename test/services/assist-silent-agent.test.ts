/** The built-in controller may give up on a node that Sluice only suspects. */
import assert from 'node:assert/strict';
import type { StoredEvent } from '../../core/events/event.ts';
import { assistWorld, startBoth } from '../worlds/assist.ts';
import { assertVerified } from '../worlds/verify.ts';
import type { World } from '../worlds/world.ts';

describe('assist when the agent of a node is silent, and its host answers', () => {
  let world: World;
  afterEach(() => world.end());

  beforeEach(async () => {
    world = assistWorld();
    for (const node of ['a', 'b']) world.node(node);
    world.placed('web', 1, 'a');
    await startBoth(world);
    await world.advance(3_000);
    world.prober.setReachable('a', 'host');
  });

  const lastDecision = (): StoredEvent | undefined =>
    world.events.findLast(({ event }) => event.kind === 'EgressIPDecided');

  it('gives the agent as the reason of the move, and its probe as a cause', async () => {
    await world.advance(9_000);
    assert.equal(world.nodesOf('web'), 'b');
    const { summary = '', causes = [] } = lastDecision() ?? {};
    assert.match(summary, /the agent of a does not answer/);
    const probe = world.events.find(
      ({ event }) => event.kind === 'ReachabilityObserved' && event.suspect === true,
    );
    assert.ok(causes.some((one) => one.stream === 'watcher' && one.sequence === probe?.sequence));
    await assertVerified(world);
  });

  it('gives a label that is removed meanwhile as the reason', async () => {
    await world.advance(2_000);
    world.label('a', false);
    await world.advance(500);
    assert.equal(world.nodesOf('web'), 'b');
    assert.match(lastDecision()?.summary ?? '', /a does not match/);
  });
});

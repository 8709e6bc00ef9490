/** In assist, the commands say why the built-in controller leaves an address without a node. */
import assert from 'node:assert/strict';
import { wayOf } from '../../core/ways.ts';
import { claimsWorld } from '../worlds/claims.ts';
import type { World } from '../worlds/world.ts';
import { askAll } from './all-commands.ts';
import { logOf } from './stage.ts';

describe('an address whose node dies while another joins', () => {
  let world: World;
  afterEach(() => world.end());

  async function assertSaid(pattern: RegExp): Promise<void> {
    const { events } = world;
    const { status, why } = await askAll(logOf(events), events, world.nowMs, 'web', 'a');
    for (const { code, text } of [status, why]) {
      assert.match(text.replace(/\s+/g, ' '), pattern);
      assert.equal(code, 1);
    }
  }

  it('has its cause and a remedy in status and why', async () => {
    world = claimsWorld({ way: wayOf('assist') });
    world.builtIn.release = '1.3';
    world.builtIn.start();
    await world.writesOf(() => [world.start(), world.egressIP('web', ['10.0.2.1'])]);
    world.joining('new');
    await world.writesOf(() => world.prober.setReachable(world.nodesOf('web'), false));
    await assertSaid(
      /while node new has no valid \S+; if that lasts, name the node .* or delete it/,
    );
    await world.builtIn.stop();
    await world.writesOf(() => world.node('new', {}));
    await assertSaid(/although a node could host it; it tries again only after a change/);
  });
});

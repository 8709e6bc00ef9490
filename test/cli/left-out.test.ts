/** In assist, the commands say why the built-in controller leaves an address without a node. */
import assert from 'node:assert/strict';
import { serviceNames } from '../../core/events/event.ts';
import { wayOf } from '../../core/ways.ts';
import { ClaimsScene } from '../services/claims-scene.ts';
import { askAll } from './all-commands.ts';
import { logOf } from './stage.ts';

describe('an address whose node dies while another joins', () => {
  let scene: ClaimsScene;
  afterEach(() => scene.end());

  async function assertSaid(pattern: RegExp): Promise<void> {
    const events = serviceNames.flatMap((name) => scene.log.events(name));
    const { status, why } = await askAll(logOf(events), events, scene.clock.nowMs(), 'web', 'a');
    for (const { code, text } of [status, why]) {
      assert.match(text.replace(/\s+/g, ' '), pattern);
      assert.equal(code, 1);
    }
  }

  it('has its cause and a remedy in status and why', async () => {
    scene = new ClaimsScene(wayOf('assist'));
    scene.builtIn.start();
    await scene.writesOf(() => [scene.start(), scene.egressIP('web', ['10.0.2.1'])]);
    scene.joining('new');
    await scene.writesOf(() => scene.prober.setReachable(scene.nodesOf('web'), false));
    await assertSaid(/while node new has no valid \S+; let it join, or delete it/);
    await scene.builtIn.stop();
    await scene.writesOf(() => scene.node('new', {}));
    await assertSaid(/although a node could host it; it tries again only after a change/);
  }).timeout(30_000);
});

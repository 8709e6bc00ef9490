/** How a duplicate mark ends the cluster manager: rule 10 of docs/dev/built-in-controller.md. */
import assert from 'node:assert/strict';
import { egressIPs } from '../../dev/cluster/objects.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import { whichManager } from '../../dev/ovnkube/choice.ts';
import { steps } from '../hooks.ts';
import { EgressScene } from './egress-scene.ts';

describe(`the contract for a duplicate mark, with ${whichManager}`, function () {
  this.timeout(240_000);
  steps();
  let scene: EgressScene;
  let launchedMs = 0;
  before(async () => {
    scene = await EgressScene.open({ probing: 'off' });
  });
  after(() => scene?.stop());

  it('10: at its start it gives a mark that is taken to an EgressIP without a node', async () => {
    await scene.startWith('a');
    await scene.place('old', '10.0.1.1');
    await scene.manager.stop();
    await scene.request('new', ['10.0.1.2']);
    launchedMs = performance.now();
    await scene.manager.launch();
    await scene.untilAssigned('new', '10.0.1.2 on a');
    assert.deepEqual([scene.markOf('old'), scene.markOf('new')], ['50000', '50000']);
  });

  it('10: then assigns nothing, and exits after a minute even if that one is deleted', async () => {
    await scene.pause();
    await scene.api.delete(`${egressIPs}/new`);
    await scene.assertNoReaction(async () => {
      await scene.request('meanwhile', ['10.0.1.3']);
      await eventually('it exits', { withinMs: 180_000 }, () => !scene.manager.isRunning);
    });
    assert.ok(performance.now() - launchedMs >= 59_000);
  });

  it('10: works again from its next start, if each EgressIP has a mark of its own', async () => {
    await scene.api.delete(`${egressIPs}/meanwhile`);
    await scene.manager.restart();
    await scene.place('later', '10.0.1.4');
    assert.deepEqual([scene.markOf('old'), scene.markOf('later')], ['50000', '50001']);
  });
});

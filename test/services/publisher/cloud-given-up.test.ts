/** The cloud controller gives up, and never deletes an object that is on no node (rule C2). */
import assert from 'node:assert/strict';
import { CLOUD_FINALIZER } from '../../../core/cloud-private-ip.ts';
import { item, openScene, type Scene } from './scene.ts';

const ADDRESS = '10.0.0.1';
const CONFIGS = 'cloudprivateipconfigs';
const MINUTE = 60_000;
const failed = { statusNode: 'n1', assigned: 'False', message: 'quota' };
const released = { statusNode: '', assigned: 'True' };
const pending = { statusNode: 'n1', assigned: 'Unknown' };

async function requested(status: object): Promise<Scene> {
  const scene = await openScene(['web'], { cloud: true });
  await scene.assign('web', [item(ADDRESS, 'n1')]);
  await report(scene, status);
  scene.writes();
  return scene;
}

async function report(scene: Scene, status: object): Promise<void> {
  scene.model.setCloudConfig(ADDRESS, status);
  await scene.rest();
}

async function writesIn(scene: Scene, ms: number): Promise<readonly string[]> {
  await scene.sleep(ms);
  await scene.rest();
  return scene.writes();
}

describe('a CloudPrivateIPConfig that the cloud controller has given up', () => {
  it('is created again after 4, 8, 15 and 15 minutes', async () => {
    const scene = await requested(failed);
    for (const minutes of [4, 8, 15, 15]) {
      assert.deepEqual(await writesIn(scene, minutes * MINUTE - 5_000), []);
      assert.deepEqual(await writesIn(scene, 6_000), [`DELETE ${ADDRESS}`]);
      scene.model.edit(CONFIGS, ADDRESS, ({ metadata }) => (metadata.finalizers = []));
      await scene.rest();
      assert.deepEqual(scene.writes(), [`POST ${ADDRESS}`]);
      await report(scene, failed);
    }
  });

  it('is found after a restart', async () => {
    const scene = await requested(failed);
    await scene.restart();
    assert.deepEqual(await writesIn(scene, 5 * MINUTE), [`DELETE ${ADDRESS}`]);
  });

  it('is not deleted while the controller still tries', async () => {
    const scene = await requested(failed);
    for (const attempt of [2, 3, 4]) {
      assert.deepEqual(await writesIn(scene, 164_000), []);
      await report(scene, { message: `attempt ${attempt}` });
    }
  });

  it('is not deleted if the cloud has confirmed it and no fact says so', async () => {
    const scene = await requested(failed);
    scene.model.isWatched = false;
    await report(scene, { assigned: 'True' });
    assert.deepEqual(await writesIn(scene, 5 * MINUTE), []);
  });

  it('loses the finalizer before it is deleted, if it is on no node', async () => {
    const scene = await requested(released);
    const writes = ['PATCH', 'DELETE', 'POST'].map((method) => `${method} ${ADDRESS}`);
    assert.deepEqual(await writesIn(scene, 5 * MINUTE), writes);
    assert.equal(scene.model.cloudConfig(ADDRESS)?.deleting, false);
  });
});

describe('the deletion of a CloudPrivateIPConfig', () => {
  for (const [what, before, meanwhile] of [
    ['keeps the finalizer if the controller begins to assign it', released, pending],
    ['is refused if the controller releases it', failed, released],
  ] as const)
    it(`${what} between the read and the write`, async () => {
      const scene = await requested(before);
      await scene.sleep(4 * MINUTE - 2_000);
      scene.model.fault = () => {
        scene.model.setCloudConfig(ADDRESS, meanwhile);
        return undefined;
      };
      assert.equal((await writesIn(scene, 3_000)).length, 1);
      const { finalizers, deletionTimestamp } = scene.model.get(CONFIGS, ADDRESS).metadata;
      assert.deepEqual([finalizers, deletionTimestamp], [[CLOUD_FINALIZER], undefined]);
    });

  it('waits for the facts if it has another owner by now', async () => {
    const scene = await requested(failed);
    scene.model.isWatched = false;
    await report(scene, { owner: 'other' });
    await scene.assign('web', []);
    assert.deepEqual(await writesIn(scene, MINUTE), []);
  });

  it('by somebody else is finished if it is on no node; other finalizers stay', async () => {
    const scene = await requested(released);
    scene.model.edit(CONFIGS, ADDRESS, ({ metadata }) => metadata.finalizers.unshift('a.b/hold'));
    scene.model.remove(CONFIGS, ADDRESS);
    await scene.rest();
    assert.deepEqual(await writesIn(scene, 60 * MINUTE), [`PATCH ${ADDRESS}`]);
    assert.deepEqual(scene.model.get(CONFIGS, ADDRESS).metadata.finalizers, ['a.b/hold']);
  });
});

/** The manual's first installation, pasted as one block beside the built-in controller. */
import assert from 'node:assert/strict';
import { Addresses } from './addresses.ts';
import { startBuiltIn, untilStatusIsFine } from './assist.ts';
import { workTree } from './cluster/images.ts';
import { documentedBlock } from './documented.ts';
import { describeCluster } from './scene.ts';

const shape = { workers: 3, controlPlanes: 0, storage: true };

describeCluster('the first installation', shape, (scene) => {
  it('passes its test without a pause between the commands, and moves no address', async () => {
    const { cluster } = scene;
    await startBuiltIn(cluster);
    scene.addresses = new Addresses(cluster);
    await scene.addresses.cover();
    const commands = documentedBlock('docs/install/install.md', 'helm install sluice');

    const printed = await cluster.shell(commands.replace('IMAGE', workTree.image));

    assert.match(printed, /Phase: +Succeeded[\s\S]*POD LOGS[\s\S]*No problem found\./);
    await untilStatusIsFine(cluster);
    scene.assertNoMove();
  });
});
